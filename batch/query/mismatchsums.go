package query

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/record"
)

// toldSumsSQL sums up each top-level number of the contents that differs now. It keeps apart whatever may name a
// currency. The parameters are those of [fromTold].
var toldSumsSQL = `
	select member.key as name, substring(told.chave from ':([^:~]*)[^:]*$') as kind,
		sum(member.value::numeric)::text as told, sum((told.enviaria -> member.key)::numeric)::text as true,
		told_currencies, true_currencies
	from (
		select *, ` + money.CurrenciesSQL("enviado") + ` as told_currencies,
			` + money.CurrenciesSQL("enviaria") + ` as true_currencies` + fromTold + ` offset 0) told
	cross join lateral jsonb_each(case jsonb_typeof(told.enviado) when 'object' then told.enviado else '{}' end) member
	where jsonb_typeof(member.value) = 'number' and jsonb_typeof(told.enviaria -> member.key) = 'number'
		and told.enviaria -> member.key <> member.value
	group by kind, member.key, told_currencies, true_currencies order by kind, member.key limit 10000`

// ToldSums sums up the numbers that were sent with another value than a replay would send, by their kinds and their
// names in the contents; at most ten.
func (s *Reader) ToldSums(ctx context.Context, id string) ([]record.ToldSum, error) {
	return s.toldSums(ctx, id, record.Exclusion{})
}

func (s *Reader) toldSums(ctx context.Context, id string, x record.Exclusion) ([]record.ToldSum, error) {
	const mostSums = 10
	type partOfSum struct {
		record.ToldSum
		ToldCurrencies, TrueCurrencies []byte
	}
	parts, err := db.Collect(ctx, s.pool, pgx.RowToStructByName[partOfSum], toldSumsSQL, id, x.Orders, x.Kinds)
	if err != nil {
		return nil, fmt.Errorf("sums of what was sent with another value in %s: %w", id, err)
	}
	sums := []record.ToldSum{}
	var shifts money.Shifts
	for _, part := range parts {
		if len(sums) == 0 || sums[len(sums)-1].Path() != part.Path() {
			sums = append(sums, record.ToldSum{Name: part.Name, Kind: part.Kind})
			shifts = nil
		}
		shifts = shifts.Plus(money.ShiftOf(part.Told, money.CurrencyIn(part.ToldCurrencies, part.Name),
			part.True, money.CurrencyIn(part.TrueCurrencies, part.Name)))
		sum := &sums[len(sums)-1]
		sum.Told = money.Plus(sum.Told, part.Told)
		sum.True = money.Plus(sum.True, part.True)
		sum.ByCurrency = shifts.IfNamed()
	}
	return sums[:min(len(sums), mostSums)], nil
}
