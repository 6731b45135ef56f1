package ledger

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema"
)

// Reasons that the ledger itself gives for an uncertain effect or one that needs review.
const (
	ReasonUnknown   = "erro-desconhecido"    // an error that does not classify the request
	ReasonPanic     = "panico"               // the call panicked
	ReasonAbandoned = "abandonada"           // the process that reserved it never reported a result
	ReasonWindow    = "janela-encerrada"     // the provider may no longer deduplicate
	ReasonAttempts  = "tentativas-esgotadas" // the policy's maximum of attempts is reached
	// the current provider is not the one that may have acted and deduplicates
	ReasonProvider = "provedor-difere"
	ReasonContent  = "conteudo-difere" // the current content differs from the one that may have been sent
	ReasonNotFound = "consulta-nao-encontrado"
	ReasonNotSent  = "nao-enviado" // given back; no request left in that attempt

	ReasonRefusedRetry = "recusa-apos-duvida" // a refusal after an attempt that may have acted
	ReasonOverlap      = "anterior-em-curso"  // see [Attempt.Overlaps]; a retry waits until no attempt can act
	ReasonBackoff      = "aguarda-tentativa"  // of [InFlight]: the next retry is not due yet
)

// readSQL reads rows by key. The inner limit forces one index look-up a key, even without statistics. $1: keys; $2:
// hashes of the caller's contents.
const readSQL = `
select n.posicao::int, e.estado, e.execucao_id, e.desfecho, e.motivo, e.dono, e.tentativas, e.ao_falhar,
    e.pode_ter_saido, e.livre, e.reenvio, e.criado_em, e.atualizado_em, e.reservada_ate, e.deduplica_ate,
    	e.deduplicador, e.conteudo_hash,
    case when e.conteudo_hash is distinct from n.conteudo_hash then e.conteudo::text end,
    n.conteudo_hash, clock_timestamp(),
    e.anterior_viva is true, e.reaberto is true, (e.atualizado_em + e.espera > clock_timestamp()) is true,
    case when e.estado = 'reservado' then e.contexto::text end
from unnest($1::text[], $2::bytea[]) with ordinality as n(chave, conteudo_hash, posicao)
    cross join lateral (select * from efeito_aplicado where chave = n.chave limit 1) e`

// row holds the columns that an effect's standing depends on.
type row struct {
	index      int // position in the query
	state      State
	execution  string
	result     Result
	reason     string
	token      string
	attempts   int
	onFailure  OnFailure // "": reserved by a consumer without tokens
	mayHaveRun bool      // a request may have left
	free       bool
	resend     bool
	overlaps   bool // an earlier attempt could still act when the last one began
	reopened   bool // after a refusal
	backsOff   bool // the next retry is not due
	created    time.Time
	updated    time.Time
	until      *time.Time // end of the owner's lease
	windowEnd  *time.Time
	dedupes    *string // who deduplicates; nil if unknown
	hash       []byte
	context    []byte          // of a reservation
	content    string          // if its hash is not the caller's
	wouldSend  []byte          // hash of the caller's content
	wanted     json.RawMessage // the caller's content
	now        time.Time
}

func scanRow(rows pgx.CollectableRow) (row, error) {
	var r row
	var result *Result
	var reason, token, content *string
	var onFailure *OnFailure
	err := rows.Scan(&r.index, &r.state, &r.execution, &result, &reason, &token, &r.attempts, &onFailure,
		&r.mayHaveRun, &r.free, &r.resend, &r.created, &r.updated, &r.until, &r.windowEnd, &r.dedupes, &r.hash,
		&content, &r.wouldSend, &r.now, &r.overlaps, &r.reopened, &r.backsOff, &r.context)
	r.index--
	r.result, r.reason, r.token, r.onFailure, r.content = value(result), value(reason), value(token), value(onFailure),
		value(content)
	return r, err
}

// read has its statement planned each time, like [collect]. But the statement is prepared where the pool allows that,
// because a chunk's keys and hashes take longer to write and parse as text than to look up.
func (l *Ledger) read(ctx context.Context, keys []string, hashes [][]byte) ([]row, error) {
	ctx, cancel := l.bounded(ctx)
	defer cancel()
	var found []row
	batch := &pgx.Batch{}
	batch.Queue(`select set_config('plan_cache_mode', 'force_custom_plan', true)`)
	batch.Queue(readSQL, keys, hashes).Query(func(rows pgx.Rows) (err error) {
		found, err = pgx.CollectRows(rows, scanRow)
		return err
	})
	err := l.pool.SendBatch(ctx, batch).Close()
	if schema.StalePlan(err) {
		// Other connections may have the same obsolete plan, so the second try uses none.
		return collect(ctx, l, readSQL, scanRow, keys, hashes)
	}
	return found, l.explained(err)
}

// Look predicts for each effect, in order, what [Ledger.Do] would do. It never writes, and costs one round trip and one
// index look-up an effect. It stores the canonical form of each content, so that Do need not compute it again.
func (l *Ledger) Look(ctx context.Context, effects []Effect) ([]Status, error) {
	statuses := make([]Status, len(effects))
	keys, hashes := make([]string, len(effects)), make([][]byte, len(effects))
	for i := range effects {
		e := &effects[i]
		if err := l.check(e); err != nil {
			return nil, fmt.Errorf("look at %s: %w", e.Key(), err)
		}
		keys[i], hashes[i] = e.Key(), canonical.Hash(e.Content)
		statuses[i] = Status{Standing: Absent}
	}
	found, err := l.read(ctx, keys, hashes)
	if err != nil {
		return nil, fmt.Errorf("look at %d effects: %w", len(effects), err)
	}
	for i := range found {
		found[i].wanted = effects[found[i].index].Content
		statuses[found[i].index] = found[i].status(effects[found[i].index].Policy, l)
	}
	return statuses, nil
}

func (r *row) ownedBy(token string) bool {
	return r.state == Reserved && r.token == token && !r.free
}

// status returns the row's standing for a caller with this content and policy.
func (r *row) status(p Policy, l *Ledger) Status {
	s := Status{Execution: r.execution, Reason: r.reason}
	switch {
	case r.state == Done:
		s.Standing, s.Result = AlreadyDone, r.result
		if s.Result == "" {
			s.Result = Applied // a consumer that stores no results
		}
		s.Differs = r.otherValue() && (s.Result == Applied || s.Result == Confirmed)
		s.Unknown = r.stored().ContentUnknown() && (s.Result == Applied || s.Result == Confirmed)
	case r.state == Uncertain:
		s.Standing = AlreadyUncertain
		s.Differs = r.otherValue()
	default:
		s.Standing, s.Reason = r.reservedStanding(p, l)
		s.Differs = r.otherValue() && r.mayHaveRun
	}
	if s.Differs {
		s.Content = json.RawMessage(r.content)
	}
	return s
}

func (r *row) stored() Entry { return Entry{Hash: r.hash, Content: json.RawMessage(r.content)} }

// otherValue reports a difference that is worth a correction.
func (r *row) otherValue() bool {
	return !bytes.Equal(r.hash, r.wouldSend) && !r.stored().HasContent(r.wanted)
}

// otherContent reports other bytes: a provider that deduplicates may refuse them in a retry, even with the same value.
func (r *row) otherContent() bool { return r.hash != nil && !bytes.Equal(r.hash, r.wouldSend) }

// reservedStanding mirrors the conditions of reserveSQL. It decides nothing: it predicts for readers, and explains a
// refused reservation.
func (r *row) reservedStanding(p Policy, l *Ledger) (Standing, string) {
	allowed := r.free && r.resend
	switch why := r.notRetakable(p, l); {
	case !r.free && !r.stale():
		return InFlight, ""
	case !r.mayHaveRun:
		return Absent, ""
	case allowed && r.otherContent():
		return InFlight, ReasonContent // a person allowed the stored content: that is sent first
	case allowed:
		return Absent, ""
	case why != "":
		return NeedsReview, why
	case r.otherContent():
		return NeedsReview, ReasonContent
	case r.backsOff:
		return InFlight, ReasonBackoff
	default:
		return Absent, ""
	}
}

// consumerAge is the lease of a reservation that stores none: a consumer without tokens takes a reservation over after
// it.
const consumerAge = 5 * time.Minute

func (r *row) stale() bool {
	if r.until == nil {
		return r.now.After(r.updated.Add(consumerAge))
	}
	return r.now.After(*r.until)
}

// notRetakable returns the reason why no automatic attempt may follow one that may have left; "" if a retry with the
// same content is allowed. Time and attempts only ever add reasons.
func (r *row) notRetakable(p Policy, l *Ledger) string {
	policy, windowEnd := r.onFailure, r.windowEnd
	if policy == "" {
		policy, windowEnd = p.OnFailure, new(r.created.Add(p.window()))
	}
	switch {
	case policy != Release:
		return ReasonAbandoned
	case r.dedupes != nil && p.deduplicator() != nil && *r.dedupes != p.Deduplicator:
		return ReasonProvider
	case r.attempts >= p.maxAttempts():
		return ReasonAttempts
	case windowEnd != nil && windowEnd.Before(r.now.Add(p.CallTimeout+l.Margin)):
		return ReasonWindow
	default:
		return ""
	}
}
