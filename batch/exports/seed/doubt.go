package seed

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/send/doubt"
	"reprise.dev/reprise/schema/failpoint"
)

const (
	openSQL = `select semeadura_duvida_abre($1, $2, $3, $4, $5)`
	// Counts the effects that would be marked once the staged ones are known.
	countSQL = `
		select count(*) from unnest($1::text[]) k(chave)
		where not exists (select from efeito_aplicado e where e.chave = k.chave offset 0)
			and not exists (select from semeadura s where s.chave = k.chave)
			and not exists (select from semeadura_incerta i where i.chave = k.chave)`
)

// putInDoubt makes the effects of the unknown window uncertain, of some kinds or of all; watch receives the number so
// far. Without a record it only counts. The window also covers events that are archived later.
func (o *Options) putInDoubt(ctx context.Context, pool *pgxpool.Pool, staged pgx.Tx, only []string, record *int64,
	watch func(int64),
) error {
	var ranges []doubt.Range
	var types, kinds []string
	for _, name := range slices.Sorted(maps.Keys(o.Handlers)) {
		r := doubt.Range{Handler: o.Handlers[name], From: &o.Unknown.From, To: &o.Unknown.To}
		r.Kinds = slices.DeleteFunc(doubt.KindsOf(r.Handler, o.Handlers, o.Rules), func(kind string) bool {
			return len(only) > 0 && !slices.Contains(only, kind)
		})
		t, k := r.Pairs()
		ranges, types, kinds = append(ranges, r), append(types, t...), append(kinds, k...)
	}
	if record != nil {
		if _, err := pool.Exec(ctx, openSQL, record, o.Unknown.From, o.Unknown.To, types, kinds); err != nil {
			return fmt.Errorf("put a window in doubt: %w", err)
		}
	}
	var all int64
	visit := func(p doubt.Page) (err error) {
		var n int64
		if record == nil {
			err = staged.QueryRow(ctx, countSQL, p.Keys).Scan(&n)
		} else {
			n, err = p.Mark(ctx, pool, record)
			failpoint.Hit(failpoint.MidSeed)
		}
		all += n
		watch(all)
		return err
	}
	lister := doubt.Lister{Pool: pool, Reader: query.NewReader(pool, o.Handlers, nil), Rules: o.Rules}
	for _, r := range ranges {
		if err := lister.Each(ctx, r, visit); err != nil {
			return fmt.Errorf("put a window in doubt: %w", err)
		}
	}
	return nil
}
