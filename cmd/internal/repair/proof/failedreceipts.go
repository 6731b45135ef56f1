package proof

import (
	"context"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/ledger"
)

// A refund is accepted, a later step writes its id into the order, and then the refund fails. Its resend has another
// id, but the later step is done and does not run again. So a person has to learn which rows still have the old one.

// FailedQuote is a step that was done with receipts of another step, which have failed since.
type FailedQuote struct {
	Step, QuotedStep string
	// Rows has the rows or groups for which the receipts were given, in the sequence of Receipts.
	Rows, Receipts []string
}

const (
	// failedAnswersSQL returns the answers of a step's effects that were accepted and have failed later. It leaves out
	// a failure that a reviewer has overruled.
	failedAnswersSQL = `
		select distinct entry.chave, (failure.resposta -> 'resposta')::text
		from (
			select done.* from efeito_grupos() grupo, lateral (
				select chave, desfecho, resultado from efeito_aplicado
				where starts_with(estado, 'concluido') and (tipo_efeito, expurgo) = (grupo.tipo_efeito, grupo.expurgo)
					and reaberto offset 0) done
			where grupo.tipo_efeito = @kind
			union all
			select chave, desfecho, resultado from efeito_aplicado where estado = 'incerto' and tipo_efeito = @kind
			union all
			select chave, desfecho, resultado from efeito_aplicado
			where estado = 'reservado' and tipo_efeito = @kind) entry,
			lateral (select resposta from efeito_ocorrencia where chave = entry.chave and tipo = 'falhou-depois' offset 0) failure
		where failure.resposta ? 'resposta'
			and (entry.desfecho = 'confirmado' and entry.resultado = failure.resposta -> 'resposta') is not true
		order by 1, 2`

	// quotedValuesSQL returns those of some receipts that a step has got, be it for a row or in the list of a group.
	quotedValuesSQL = `
		select distinct quoted #>> '{}'
		from efeito_grupos() grupo, lateral (
			select contexto, conteudo from efeito_aplicado
			where starts_with(estado, 'concluido') and (tipo_efeito, expurgo) = (grupo.tipo_efeito, grupo.expurgo)
				and coalesce(desfecho, 'aplicado') in ('aplicado', 'confirmado') offset 0) done,
			jsonb_path_query(jsonb_build_array(done.contexto, done.conteudo), 'strict $.**') quoted
		where grupo.tipo_efeito = @kind and jsonb_typeof(quoted) in ('string', 'number')
			and quoted #>> '{}' = any(@receipts)`
)

// FindFailedQuotes returns the steps that have used a receipt which an export has shown as failed.
func FindFailedQuotes(ctx context.Context, r *planner.Repair) (found []FailedQuote, err error) {
	type failedAnswer struct {
		Key    string
		Stored []byte
	}
	for _, quoted := range r.File.Steps {
		readers := slices.DeleteFunc(slices.Clone(r.File.Steps), func(step *file.Step) bool {
			return !step.Mentions(quoted.Name+file.Receipt) && !step.Mentions(quoted.Name+file.Answer)
		})
		if quoted.IsStatement() || len(readers) == 0 {
			continue
		}
		answers, err := db.Collect(ctx, r.Pool, pgx.RowToStructByPos[failedAnswer], failedAnswersSQL,
			pgx.StrictNamedArgs{"kind": quoted.Kind})
		if err != nil {
			return nil, err
		}
		var keys, receipts []string
		for _, answer := range answers {
			if _, receipt := quoted.Provider.ReadStored(answer.Stored); receipt != nil {
				keys = append(keys, answer.Key)
				receipts = append(receipts, gjson.ParseBytes(receipt).String())
			}
		}
		for i := 0; i < len(readers) && len(receipts) > 0; i++ {
			used, err := db.Collect(ctx, r.Pool, pgx.RowTo[string], quotedValuesSQL,
				pgx.StrictNamedArgs{"kind": readers[i].Kind, "receipts": receipts})
			if err != nil {
				return nil, err
			}
			if len(used) > 0 {
				found = append(found, failedQuote(readers[i], quoted, keys, receipts, used))
			}
		}
	}
	return found, nil
}

func failedQuote(reader, quoted *file.Step, keys, receipts, used []string) FailedQuote {
	quote := FailedQuote{Step: reader.Name, QuotedStep: quoted.Name}
	slices.Sort(used)
	for i, receipt := range receipts {
		if _, wasUsed := slices.BinarySearch(used, receipt); wasUsed {
			event, _, _ := ledger.SplitKey(keys[i])
			_, row, _ := strings.Cut(event, "/")
			quote.Rows = append(quote.Rows, row)
			quote.Receipts = append(quote.Receipts, receipt)
		}
	}
	return quote
}
