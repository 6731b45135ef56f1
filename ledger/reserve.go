package ledger

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/ledger/group"
	"reprise.dev/reprise/schema/failpoint"
)

// Reservation is the right to make one attempt. It belongs to the caller until the ledger's sweep age. A call that
// could not finish by then must not begin (see [Ledger.TimeLeft]).
type Reservation struct {
	Effect
	Attempt       int       // number of attempts that may have left, including this one
	OnFailure     OnFailure // policy of this attempt; an earlier attempt's policy stays in force
	Resend        bool      // a person allowed this attempt
	Overlaps      bool      // see [Attempt]
	RefusedBefore bool      // see [Attempt]
	token         string
	since         time.Time     // just before the reservation was requested: at least as old as the row
	window        time.Duration // a retry must end within this of since, while the provider deduplicates; 0: no limit
	handOver      func() bool   // see [Ledger.Relay]
	turn          int           // how many recoveries had been confirmed when it was granted
	wave          *group.Wave   // the calls that were allowed by the same commit; nil outside a relay
	within        pgx.Tx        // the open transaction that made it; nil once it is committed
}

// followsDoubt reports whether an earlier attempt may have acted or may still act. A person who allows a resend after
// the quarantine has ruled that out.
func (r Reservation) followsDoubt() bool { return r.Overlaps || r.Attempt > 1 && !r.Resend }

// patience limits how long a reservation is retried while the database is down.
const patience = time.Minute

// insertReservations begins the statements that reserve. $1 to $7: arrays, one element an effect; $8: policy on
// failure; $9: deduplication window; $10: who deduplicates, or null; $11: sweep age; $12: contexts, one element an
// effect, or null; $13: quarantine. Durations in microseconds. The arrays advance side by side in the select list,
// where the server need not copy each of them to a table first.
const insertReservations = `
insert into efeito_aplicado as e (
    chave, evento_id, tipo_efeito, estado, execucao_id, criado_em, atualizado_em,
    dono, tentativas, primeira_tentativa_em, tentativa_em, ao_falhar, pode_ter_saido,
    conteudo, conteudo_hash, deduplica_ate, reservada_ate, quarentena_ate, deduplicador, contexto)
select unnest($1::text[]) as chave, unnest($2::text[]), unnest($3::text[]), 'reservado', unnest($4::text[]),
    agora, agora, unnest($5::text[]), 1, agora, agora, $8::text, true,
    unnest($6::text[])::jsonb, unnest($7::bytea[]), agora + $9::bigint * interval '1 microsecond',
    agora + $11::bigint * interval '1 microsecond', agora + $13::bigint * interval '1 microsecond', $10::text,
    unnest($12::text[])::jsonb
from clock_timestamp() agora
order by chave -- everybody locks rows in the same order
`

// reserveSQL reserves new keys, and abandoned ones if a retry is safe. This statement alone decides that. $14: maximum
// of attempts; $15: how long a call may take, with the margin.
const reserveSQL = insertReservations + `
on conflict (chave) do update set
    execucao_id = excluded.execucao_id,
    atualizado_em = excluded.atualizado_em,
    dono = excluded.dono,
    tentativas = e.tentativas + 1,
    primeira_tentativa_em = coalesce(e.primeira_tentativa_em, excluded.primeira_tentativa_em),
    tentativa_em = excluded.tentativa_em,
    -- What may have left keeps the policy and the window of its first attempt; a consumer without tokens stored none.
    ao_falhar = case when e.pode_ter_saido then coalesce(e.ao_falhar, excluded.ao_falhar) else excluded.ao_falhar end,
    deduplica_ate = case
        when not e.pode_ter_saido then excluded.deduplica_ate
        when e.ao_falhar is null then e.criado_em + $9::bigint * interval '1 microsecond'
        else e.deduplica_ate end,
    deduplicador = coalesce(excluded.deduplicador, e.deduplicador),
    reservada_ate = excluded.reservada_ate,
    quarentena_ate = greatest(e.quarentena_ate, excluded.quarentena_ate), -- an earlier call may be the last to end
    anterior_viva = (e.pode_ter_saido and e.quarentena_ate > clock_timestamp()) is true,
    espera = null,
    motivo = null,
    pode_ter_saido = true,
    livre = false,
    reenvio = e.livre and e.reenvio, -- spent when this attempt ends, unless it is given back unsent
    contexto = case when e.pode_ter_saido then coalesce(e.contexto, excluded.contexto) else excluded.contexto end,
    conteudo = excluded.conteudo,
    conteudo_hash = excluded.conteudo_hash
where e.estado = 'reservado'
  -- Nobody's call can be alive, by what the row says itself: see consumerAge.
  and (e.livre or coalesce(e.reservada_ate, e.atualizado_em + interval '5 minutes') < clock_timestamp())
  and (
      -- Nothing has left,
      not e.pode_ter_saido
      -- or the same is sent once more (what a consumer without tokens sent is not known)
      or (e.conteudo_hash is null or e.conteudo_hash = excluded.conteudo_hash)
         and (
             -- because a person allowed it,
             e.livre and e.reenvio
             -- or because the provider deduplicates, and still will when the call ends.
             or coalesce(e.ao_falhar, excluded.ao_falhar) = 'liberar'
                and (e.deduplicador = excluded.deduplicador) is not false
                and e.tentativas < $14::int
                and (e.atualizado_em + e.espera > clock_timestamp()) is not true
                and coalesce(case when e.ao_falhar is null then e.criado_em + $9::bigint * interval '1 microsecond'
                                  else e.deduplica_ate end, 'infinity')
                    >= clock_timestamp() + $15::bigint * interval '1 microsecond'))
returning e.chave, e.tentativas, e.ao_falhar, e.reenvio, e.deduplica_ate, clock_timestamp(),
    e.anterior_viva is true, e.reaberto is true, e.contexto::text`

// reserving is one effect's request within a group.
type reserving struct {
	ctx    context.Context
	r      Reservation
	status Status
	hash   []byte
	err    error
	done   chan struct{}
}

func (q *reserving) EffectKey() string { return q.r.Key() }
func (q *reserving) Finish(err error)  { q.err = err; close(q.done) }
func (q *reserving) Patient(now time.Time) bool {
	return q.ctx.Err() == nil && now.Sub(q.r.since) < patience
}

// Reserve requests the right to attempt the effect. The caller may call the provider only with the standing [Mine];
// every other standing gives the reason against it. After an error the state is unknown, and the caller must not send.
//
// Prefer [Ledger.Do]. A caller of the single steps makes one request within [Ledger.TimeLeft], and then records it with
// [Ledger.Complete], [Ledger.Refuse], [Ledger.GiveBack] or [Ledger.Doubt], before [Ledger.Close].
func (l *Ledger) Reserve(ctx context.Context, e Effect) (Reservation, Status, error) {
	return l.reserve(ctx, e, false)
}

func (l *Ledger) reserve(ctx context.Context, e Effect, relayed bool) (Reservation, Status, error) {
	q, err := l.newReserving(ctx, e)
	if err != nil {
		return Reservation{}, Status{}, err
	}
	var taken bool
	if relayed {
		taken, err = l.reserveNew(q)
	}
	if err == nil && !taken {
		err = l.reserveAny(q)
	}
	if err != nil {
		return Reservation{}, Status{}, fmt.Errorf("reserve %s: %w", e.Key(), l.explained(err))
	}
	_, q.r.turn = l.place.last()
	return q.r, q.status, nil
}

func (l *Ledger) reserveAny(q *reserving) error {
	if !l.reservations.Add(q) {
		return ErrClosed
	}
	if err := l.reservations.Await(q.ctx, q, q.done); err != nil {
		return err
	}
	return q.err
}

func (l *Ledger) newReserving(ctx context.Context, e Effect) (*reserving, error) {
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("reserve %s: %w", e.Key(), err)
	}
	if err := l.check(&e); err != nil {
		return nil, fmt.Errorf("reserve %s: %w", e.Key(), err)
	}
	return &reserving{
		ctx: ctx, hash: canonical.Hash(e.Content), done: make(chan struct{}),
		r: Reservation{Effect: e, OnFailure: e.Policy.OnFailure, token: l.token(), since: time.Now()},
	}, nil
}

// check rejects effects for which the protocol cannot keep its promises, and computes the content's canonical form.
func (l *Ledger) check(e *Effect) error {
	if err := e.Policy.Validate(e.Kind, l.SweepAge, l.Margin); err != nil {
		return err
	}
	return e.Validate()
}

// Validate returns an [ErrInvalid] if the ledger cannot store the effect under any policy: a name is too long, or the
// content is not storable. It replaces the content by its canonical form.
func (e *Effect) Validate() error {
	if err := checkNames(e); err != nil {
		return err
	}
	if len(e.Context) > 0 {
		if _, err := canonical.JSON(e.Context); err != nil {
			return fmt.Errorf("%w: context: %w", ErrInvalid, err)
		}
	}
	if e.checked != nil && bytes.Equal(e.checked, e.Content) {
		return nil
	}
	content, err := canonical.JSON(e.Content)
	if err != nil {
		return fmt.Errorf("%w: content: %w", ErrInvalid, err)
	}
	e.Content, e.checked = content, content
	return nil
}

func checkNames(e *Effect) error {
	if err := errors.Join(ValidKind(e.Kind), ValidPart(e.Kind, e.Part)); err != nil {
		return fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	for _, id := range [...]struct{ name, text string }{{"event id", e.EventID}, {"execution id", e.Execution}} {
		if id.text == "" || !utf8.ValidString(id.text) || strings.ContainsRune(id.text, 0) {
			return fmt.Errorf("%w: %s %q: it must be text, without NUL, and not empty", ErrInvalid, id.name, id.text)
		}
		if len(id.text) > MaxName {
			return fmt.Errorf("%w: %s %q…: it has %d bytes, %d at most", ErrInvalid, id.name, id.text[:40],
				len(id.text), MaxName)
		}
	}
	return nil
}

// reserveGroup reserves a group, with one statement for each policy.
func (l *Ledger) reserveGroup(requests []*reserving) {
	byPolicy := make(map[Policy][]*reserving, 1)
	for _, q := range requests {
		byPolicy[q.r.Policy] = append(byPolicy[q.r.Policy], q)
	}
	for policy, part := range byPolicy {
		group.Persist(l.Logger, interrupted, part,
			func(part []*reserving) error { return l.reserveOnce(policy, part) })
	}
}

// reservationArgs returns the arguments of insertReservations.
func (l *Ledger) reservationArgs(p Policy, part []*reserving) []any {
	n := len(part)
	keys, events, kinds, executions := make([]string, n), make([]string, n), make([]string, n), make([]string, n)
	tokens, contents, hashes := make([]string, n), make([]string, n), make([][]byte, n)
	var contexts []*string
	for i, q := range part {
		keys[i], events[i], kinds[i], executions[i] = q.r.Key(), q.r.EventID, q.r.Kind, q.r.Execution
		tokens[i], contents[i], hashes[i] = q.r.token, string(q.r.Content), q.hash
		if len(q.r.Context) > 0 {
			if contexts == nil {
				contexts = make([]*string, n)
			}
			contexts[i] = new(string(q.r.Context))
		}
	}
	return []any{
		keys, events, kinds, executions, tokens, contents, hashes, string(p.OnFailure), p.windowMicros(),
		p.deduplicator(), microseconds(l.SweepAge), contexts, microseconds(l.quarantine(p)),
	}
}

// reserveOnce is safe to repeat with the same tokens: they identify a reservation whose reply was lost.
func (l *Ledger) reserveOnce(p Policy, part []*reserving) error {
	byKey := make(map[string]*reserving, len(part))
	for _, q := range part {
		byKey[q.r.Key()] = q
		failpoint.Hit(failpoint.BeforeReserve)
	}
	if err := l.upsertIfContinuous(reserveSQL, l.reserveArgs(p, part), takeReserved(byKey)); err != nil {
		return err
	}
	return l.explain(byKey)
}

// reserveArgs returns the arguments of reserveSQL.
func (l *Ledger) reserveArgs(p Policy, part []*reserving) []any {
	return append(l.reservationArgs(p, part), p.maxAttempts(), microseconds(p.CallTimeout+l.Margin))
}

// takeReserved reads the rows of reserveSQL, and leaves in byKey the requests that got no reservation.
func takeReserved(byKey map[string]*reserving) func(pgx.Rows) error {
	return func(rows pgx.Rows) error {
		var key string
		var taken row
		_, err := pgx.ForEachRow(rows,
			[]any{
				&key, &taken.attempts, &taken.onFailure, &taken.resend, &taken.windowEnd, &taken.now,
				&taken.overlaps, &taken.reopened, &taken.context,
			},
			func() error {
				byKey[key].mine(&taken)
				delete(byKey, key)
				return nil
			})
		return err
	}
}

// mine gives the reservation to the caller. An effect that never left, or that a person released, needs no
// deduplication.
func (q *reserving) mine(r *row) {
	q.r.Attempt, q.r.OnFailure, q.r.Resend = r.attempts, r.onFailure, r.resend
	q.r.Overlaps, q.r.RefusedBefore, q.r.Context = r.overlaps, r.reopened, r.context
	if r.attempts > 1 && !r.resend && r.windowEnd != nil {
		q.r.window = max(r.windowEnd.Sub(r.now), 1)
	}
	q.status = Status{Standing: Mine, Execution: q.r.Execution}
}

// explain reads the rows that were not reserved and reports the reason. A row with the caller's own token is a
// reservation whose reply was lost.
func (l *Ledger) explain(refused map[string]*reserving) error {
	if len(refused) == 0 {
		return nil
	}
	asked := make([]*reserving, 0, len(refused))
	var keys []string
	var hashes [][]byte
	for key, q := range refused {
		asked, keys, hashes = append(asked, q), append(keys, key), append(hashes, q.hash)
		q.status = Status{Standing: InFlight} // if the row is gone by now: ask again
	}
	found, err := l.read(context.Background(), keys, hashes)
	if err != nil {
		return err
	}
	for i := range found {
		row, q := &found[i], asked[found[i].index]
		if row.ownedBy(q.r.token) {
			q.mine(row)
			continue
		}
		row.wanted = q.r.Content
		q.status = row.status(q.r.Policy, l)
		if q.status.Standing == Absent {
			q.status.Standing = InFlight // became free between the two statements: ask again
		}
	}
	return nil
}
