package past

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/provider/sentkey"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/ledger"
)

// LookUpProvider is a provider with look-ups by key.
type LookUpProvider interface {
	LookUp(ctx context.Context, key string) (ledger.LookUpAnswer, error)
}

// Sample selects the effects for look-ups at a provider.
type Sample struct {
	Scope record.Scope // events
	Kinds []string     // kinds of effect that the provider sends
	// Corrections maps each kind that corrects another one to that one; see [record.Corrections].
	Corrections map[string]string
	Most        int // maximum of requests; of more effects it takes an even sample
}

// ProviderReport lists the differences between ledger and provider, by effect.
type ProviderReport struct {
	Effects      int64      `json:"effects"` // in scope
	Asked        int64      `json:"asked"`
	Agreed       int64      `json:"agreed"`
	Unanswered   int64      `json:"unanswered"`    // no usable answer
	OnlyLedger   []Compared `json:"only_ledger"`   // done in the ledger, unknown to the provider
	OnlyProvider []Compared `json:"only_provider"` // done by the provider, unknown to the ledger
	Differ       []Compared `json:"differ"`        // done by the provider, with another state in the ledger
}

// OK reports whether every answer agreed with the ledger.
func (a ProviderReport) OK() bool { return a.Agreed == a.Asked }

// Compared is an effect with its ledger row; "" is none.
type Compared struct {
	Key    string        `json:"key"`
	State  ledger.State  `json:"state,omitempty"`
	Result ledger.Result `json:"result,omitempty"`
}

// sent reports whether the effect was sent according to the ledger.
func (t Compared) sent() bool {
	return t.State == ledger.Done && t.Result != ledger.Refused && t.Result != ledger.Discarded
}

// Only the ledger knows the keys of corrections and of effects with a part. The lists have types of events, the kinds
// that they may lead to, and whether those are corrections. Sorting by a hash makes the sample independent of time.
const (
	scopedSQL = `
	select k.chave, coalesce(f.estado, ''), coalesce(f.desfecho, ''), count(*) over ()
	from evento_arquivado event
		join unnest(@types::text[], @kinds::text[], @corrects::boolean[]) t(tipo, efeito, corrige)
			on t.tipo = event.tipo
		cross join lateral (
			select event.id || ':' || t.efeito as chave where not t.corrige
			union all
			select chave from efeito_aplicado
			where evento_id = event.id and tipo_efeito = t.efeito and chave <> evento_id || ':' || tipo_efeito) k
		left join lateral (select estado, desfecho from efeito_aplicado where chave = k.chave limit 1) f on true
	where` + scopesql.HasEvent + `
	order by hashtextextended(k.chave, 0) limit @most`

	againSQL = `
	select k.chave, coalesce(f.estado, ''), coalesce(f.desfecho, '')
	from unnest($1::text[]) k(chave)
		left join lateral (select estado, desfecho from efeito_aplicado where chave = k.chave limit 1) f on true`
)

// AskProvider compares the ledger with a provider's answers. It writes nothing; watch receives the number of look-ups so far.
func AskProvider(ctx context.Context, pool *pgxpool.Pool, handlers record.Handlers, p LookUpProvider, q Sample,
	watch func(int64),
) (ProviderReport, error) {
	var a ProviderReport
	effects, err := a.scope(ctx, pool, handlers, q)
	if err != nil {
		return a, fmt.Errorf("effects to ask about: %w", err)
	}
	answers := make([]ledger.LookUpVerdict, len(effects))
	var mu sync.Mutex
	g, asking := errgroup.WithContext(ctx)
	g.SetLimit(8)
	for i, e := range effects {
		g.Go(func() error {
			answer, err := sentkey.LookUp(asking, pool, e.Key, p.LookUp)
			mu.Lock()
			defer mu.Unlock()
			answers[i] = answer.Verdict
			a.Asked++
			watch(a.Asked)
			return err
		})
	}
	if err := g.Wait(); err != nil {
		return a, err
	}
	now, err := readAgain(ctx, pool, effects)
	if err != nil {
		return a, fmt.Errorf("effects that were asked about: %w", err)
	}
	for i := range effects {
		a.compare(effects[i], now[effects[i].Key], answers[i])
	}
	return a, nil
}

// compare judges an answer. Effects may be sent meanwhile: "found" is compared with the ledger after the look-up, and
// "not found" with the ledger before it.
func (a *ProviderReport) compare(before, now Compared, answer ledger.LookUpVerdict) {
	switch {
	case answer == ledger.Found && now.State == "":
		a.OnlyProvider = append(a.OnlyProvider, now)
	case answer == ledger.Found && !now.sent():
		a.Differ = append(a.Differ, now)
	case answer == ledger.NotFound && before.sent():
		a.OnlyLedger = append(a.OnlyLedger, before)
	case answer == ledger.Unreachable:
		a.Unanswered++
	default:
		a.Agreed++
	}
}

// scope selects the effects to look up.
func (a *ProviderReport) scope(ctx context.Context, pool *pgxpool.Pool, handlers record.Handlers,
	q Sample,
) (list []Compared, err error) {
	var types, kinds []string
	var correct []bool
	for _, h := range handlers {
		for _, kind := range q.Kinds {
			of, corrects := q.Corrections[kind]
			if own := h.Kinds(); own != nil && !slices.Contains(own, cmp.Or(of, kind)) { // nil: any
				continue
			}
			for _, t := range h.Types() {
				types, kinds, correct = append(types, t), append(kinds, kind), append(correct, corrects)
			}
		}
	}
	args := scopesql.Args(q.Scope,
		pgx.StrictNamedArgs{"types": types, "kinds": kinds, "corrects": correct, "most": q.Most})
	err = db.LongTx(ctx, pool, func(tx pgx.Tx) error {
		list, err = db.Collect(ctx, tx, func(row pgx.CollectableRow) (t Compared, err error) {
			return t, row.Scan(&t.Key, &t.State, &t.Result, &a.Effects)
		}, scopedSQL, args)
		return err
	})
	return list, err
}

// readAgain reads the current ledger rows, by key.
func readAgain(ctx context.Context, pool *pgxpool.Pool, effects []Compared) (map[string]Compared, error) {
	keys, now := make([]string, len(effects)), make(map[string]Compared, len(effects))
	for i, e := range effects {
		keys[i] = e.Key
	}
	list, err := db.Collect(ctx, pool, func(row pgx.CollectableRow) (t Compared, err error) {
		return t, row.Scan(&t.Key, &t.State, &t.Result)
	}, againSQL, keys)
	for _, e := range list {
		now[e.Key] = e
	}
	return now, err
}
