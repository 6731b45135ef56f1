package query

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/provider/sentkey"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// About describes an effect's order and what has changed since.
type About struct {
	Key, Order string
	Now        *Outdated      // the correct content, if the newest replay found that something else was sent
	Measure    record.Measure // of the handler's state

	Corrects bool  // it corrects another effect
	Behind   int64 // effects that wait behind it

	// SentKey is the key as the provider knows it. It is empty if that is Key, or if the provider is not configured.
	SentKey string `json:",omitempty"`
	// MayLackKey says that a restore may have lost a resend, which left under another key than SentKey.
	MayLackKey bool `json:",omitempty"`
	// RepeatsUntil is the time until which the provider may give a resend its stored answer, and do nothing.
	RepeatsUntil time.Time `json:",omitzero"`
	// IsLostWrite says that the effect is an SQL statement which a restore has put in doubt. Like SentKey, it needs the
	// host's configuration, so a store alone leaves it false.
	IsLostWrite bool `json:",omitempty"`

	same bool // the effect itself has the correct content
}

// Instead returns the correct content if the effect has another one; else nil.
func (a About) Instead() *Outdated {
	if a.same {
		return nil
	}
	return a.Now
}

// ResendsOutdated reports whether a resend would have a content that is known to be outdated.
func (a About) ResendsOutdated() bool { return a.Instead() != nil && !a.Now.IsOwedAfterResend }

// newest is how many replays are searched for one that covers an event: older ones say little about the present.
const newest = 200

// replacedCode is the SQL condition that a replay r ran under other code than a runner has seen last.
const replacedCode = ` ((
	select codigo from mudanca where manipulador = r.manipulador and vista_em <= r.planejado_em and erro is null
	order by numero desc limit 1) <> (
	select codigo from mudanca where manipulador = r.manipulador and substituida_em is null limit 1)) is true`

// aboutSQL searches the newest replays for a finished one that covers the event and knows the kind. $1: keys; $2, $3,
// $4: the effects that they correct, or themselves, with events and kinds; $5: how many replays.
const aboutSQL = `
	with ended as materialized (
		select id, faixa, politica, criado_em, terminado_em, manipulador, planejado_em, significado from (
			select * from reprocessamento order by criado_em desc limit $5) n
		where estado in ('concluido', 'parcial'))
	select k.key, coalesce(a.pedido_id, '') as order, d.execucao_id as replay, r.terminado_em as at,
		coalesce(r.manipulador, '') as handler, case when d.chave is not null then r.significado end as meaning,
		d.chave is not null and (` + Doubted + ` or` + replacedCode + `) as has_other_code,
		d.enviaria as content, d.enviaria is not distinct from nullif(f.conteudo, 'null') as same,
		clock_timestamp() - greatest(f.tentativa_em, f.primeira_tentativa_em, f.criado_em) as since_attempt,
		case when exists (select from efeito_espera_execucoes()) then efeito_espera_atras(k.key) else 0 end as behind
	from unnest($1::text[], $2::text[], $3::text[], $4::text[]) with ordinality k(key, original, event, kind, n)
		left join evento_arquivado a on a.id = k.event
		left join lateral (
			select * from ended e where e.faixa @> a.posicao and e.politica ? k.kind
			order by criado_em desc, id limit 1) r on true
		left join reprocessamento_divergencia d on d.execucao_id = r.id and d.chave = k.original
		left join lateral (select * from efeito_aplicado where chave = k.key limit 1) f on true
	order by k.n`

type aboutRow struct {
	Key, Order   string
	Replay       *string
	At           *time.Time
	Content      json.RawMessage
	Same         bool
	Behind       int64
	SinceAttempt *time.Duration

	Handler      string
	Meaning      record.Meaning
	HasOtherCode bool
}

// isOfPresentCode is false for a figure of code that is replaced or in doubt, which nobody may take for the truth.
func (s *Reader) isOfPresentCode(row aboutRow) bool {
	differences := row.Meaning.Differences(s.meanings[row.Handler])
	return !row.HasOtherCode && !slices.ContainsFunc(differences, record.Difference.OfCode)
}

// measures maps each kind of effect to the measure of its handler's state.
func (s *Reader) measures(ctx context.Context) map[string]record.Measure {
	list := map[string]record.Measure{}
	for name, h := range s.handlers {
		for _, kind := range h.Kinds() {
			list[kind] = s.shape(ctx, name).Measure
		}
	}
	return list
}

// MeasureOf returns the field by which effects of a kind are sorted by amount. "" is all kinds: different fields do not
// compare, so the first kind with a measure counts.
func (s *Reader) MeasureOf(ctx context.Context, kind string) string {
	list := s.measures(ctx)
	if kind != "" {
		return list[kind].Column
	}
	for _, kind := range slices.Sorted(maps.Keys(list)) {
		if m := list[kind]; m.Column != "" {
			return m.Column
		}
	}
	return ""
}

// Truth returns the orders of effects, in the same order, and the correct content where another one was sent. originals
// are the effects that they correct; an effect that corrects none is its own original.
func (s *Reader) Truth(ctx context.Context, keys, originals []string) ([]About, error) {
	events, kinds := make([]string, len(keys)), make([]string, len(keys))
	for i, key := range originals {
		events[i], kinds[i], _ = ledger.SplitKey(key)
	}
	rows, err := db.Collect(ctx, s.pool, pgx.RowToStructByName[aboutRow], aboutSQL, keys, originals, events, kinds,
		newest)
	if err != nil {
		return nil, fmt.Errorf("what effects are about: %w", err)
	}
	sent, err := sentkey.Read(ctx, s.pool, keys...)
	if err != nil {
		return nil, err
	}
	measures := s.measures(ctx)
	list := make([]About, len(rows))
	for i, r := range rows {
		list[i] = About{
			Key: r.Key, Order: r.Order, Measure: measures[kinds[i]], same: r.Same, Behind: r.Behind,
			Corrects: keys[i] != originals[i], SentKey: sent[r.Key].Last(), RepeatsUntil: sent[r.Key].RepeatsUntil,
			MayLackKey: sent[r.Key].MayLackKey(),
		}
		if r.Replay != nil && r.At != nil && s.isOfPresentCode(r) {
			list[i].Now = &Outdated{Replay: *r.Replay, At: *r.At, Content: r.Content}
			rule, hasRule := s.rules[kinds[i]]
			list[i].Now.IsOwedAfterResend = hasRule && !rule.IsStep && !list[i].Corrects && !r.Same &&
				r.Content != nil && r.SinceAttempt != nil && *r.SinceAttempt > rule.ProvidersMemory
		}
	}
	return list, nil
}

// RepeatsUntil returns the latest [About.RepeatsUntil] of some effects.
func RepeatsUntil(ctx context.Context, q db.Querier, keys []string) (until time.Time, err error) {
	histories, err := sentkey.Read(ctx, q, keys...)
	for _, history := range histories {
		if history.RepeatsUntil.After(until) {
			until = history.RepeatsUntil
		}
	}
	return until, err
}
