package status

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

// A fold builds on a wrong row, so each later day with an event of that key finds the row again, with one more wrong
// message. The newest of those checks stands for the earlier ones until it is answered.

// faultyKeysSQL reads the keys of some checks' wrong rows and wrong messages. Only the verdict of a fold lists its rows.
const faultyKeysSQL = `
	select asked.id, (select manipulador from reprocessamento where id = asked.id) as handler,
		array(select (select pedido_id from evento_arquivado where posicao = counted limit 1)
			from unnest(verdict.linhas_contadas) counted) as of_rows,
		array(select (select pedido_id from evento_arquivado where id = substring(chave from '^(.*):') limit 1)
			from reprocessamento_divergencia where execucao_id = asked.id) as of_messages
	from unnest(@checks::text[]) asked(id),
		lateral (select * from verificacao where execucao_id = asked.id and removida_em is null limit 1) verdict
	where cardinality(verdict.linhas_contadas) = (verdict.restante->>'Wrong')::bigint`

type faultyKeys struct {
	ID, Handler        string
	OfRows, OfMessages []pgtype.Text
}

// carriedFaults has the keys of the open checks that have found nothing but wrong values of a fold, by check.
type carriedFaults map[string]faultyKeys

func (r *reader) readCarriedFaults(ctx context.Context) (carriedFaults, error) {
	const mostFaults = 200 // Every reading of the status looks them up.
	var checks []string
	for _, v := range r.Verdicts {
		hasOnlyValues := v.Left.Wrong+v.Left.OtherValue == v.Left.Count() && v.Left.Vanished == nil
		if v.Open() && v.Left.Wrong > 0 && hasOnlyValues && v.Found.Count() <= mostFaults && v.Doubted == "" {
			checks = append(checks, v.Replay)
		}
	}
	carried := carriedFaults{}
	if len(checks) <= 1 {
		return carried, nil
	}
	list, err := db.Collect(ctx, r.from, pgx.RowToStructByName[faultyKeys], faultyKeysSQL,
		pgx.StrictNamedArgs{"checks": checks})
	for _, keys := range list {
		carried[keys.ID] = keys
	}
	return carried, err
}

// take names a check in the finding whose wrong rows include all of its faulty keys. It reports false if there is none.
func (c carriedFaults) take(v record.Verdict, needs []Finding) bool {
	earlier, isKnown := c[v.Replay]
	for i, f := range needs {
		newer := c[f.Subject]
		isOtherKey := func(key pgtype.Text) bool { return !slices.Contains(newer.OfRows, key) }
		if isKnown && f.Kind == Check && newer.Handler == earlier.Handler &&
			!slices.ContainsFunc(slices.Concat(earlier.OfRows, earlier.OfMessages), isOtherKey) {
			needs[i].Details = append(needs[i].Details, inBothLanguages("also found by %s", "também achado por %s", v.Replay))
			return true
		}
	}
	return false
}
