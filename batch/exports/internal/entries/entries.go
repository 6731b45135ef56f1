// Package entries reads what the ledger has of the effects that a provider's list may tell of.
package entries

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/batch/exports/matcher"
)

// Row is an effect of the ledger.
type Row struct {
	matcher.Entry
	Key, EventID, Kind, Execution string
	// Content is nil if the ledger has none, and so are the others.
	Content, Context, Answer []byte
	// QuarantineLeft is how long a call may still act.
	QuarantineLeft time.Duration
	// IsUnsent says that nothing can have left for it.
	IsUnsent bool
	// WasReleasedForExport says that a reviewer has decided about it in view of an export.
	WasReleasedForExport bool
}

// rowsSQL takes a row without an attempt's time for that of a consumer with the original statements. A correction is in
// the list of its kind, and a retraction has the recipient of what it retracts.
const rowsSQL = `
	select chave, evento_id, tipo_efeito, execucao_id, coalesce(motivo, ''), atualizado_em,
		case when estado = 'incerto' then 'uncertain'
			when estado = 'reservado' then case when not livre then 'in-flight' when reenvio then 'resent' else 'given-back' end
			when conteudo = expurgo_marca() then 'closed' when desfecho = 'confirmado' then 'confirmed'
			when coalesce(desfecho, 'aplicado') = 'aplicado' then 'done' else 'closed' end,
		known.first_attempt, coalesce(tentativa_em, known.first_attempt),
		case when estado = 'incerto' then coalesce(quarentena_ate, atualizado_em + interval '5 minutes')
			when estado = 'reservado' and not livre then clock_timestamp()
			else greatest(quarentena_ate, coalesce(tentativa_em, known.first_attempt) + interval '5 minutes') end,
		clock_timestamp(),
		coalesce(nullif(conteudo, 'null'), (select conteudo from efeito_aplicado original
			where @original::text <> '' and original.chave = chosen.evento_id || ':' || @original::text))::text,
		contexto::text, resultado::text, unsent.is_unsent, tentativa_em is null and desfecho is not null,
		case when estado = 'incerto' then efeito_falhou_depois(chave, motivo) end is true,
		case when estado = 'reservado' then exists (
			select from efeito_revisao where chave = chosen.chave and motivo_antes = 'sem-registro') end is true,
		(select json_agg(json_build_object('WasAsked', tipo = 'falhou-depois', 'Until', (resposta ->> 'saida')::timestamptz,
				'Receipt', case when resposta ? 'recibo' then coalesce(resposta ->> 'recibo', '') end))::text
			from efeito_ocorrencia past where past.chave = chosen.chave and past.tipo in ('falha-listada', 'falhou-depois'))
	from chosen,
		lateral (select estado = 'reservado' and not (pode_ter_saido or reenvio) as is_unsent) unsent,
		lateral (select case when not unsent.is_unsent and desfecho is distinct from 'recusado'
			then coalesce(primeira_tentativa_em, tentativa_em, case when estado = 'concluido' and desfecho is null
				or execucao_id <> 'recuperacao' and not starts_with(execucao_id, 'semeadura/') and tentativas > 0
				then criado_em end) end as first_attempt) known`

const (
	ofKindsSQL = ` (cardinality(@kinds::text[]) = 0 or tipo_efeito = any(@kinds::text[])) `
	openSQL    = `
		with chosen as (
			select * from efeito_aplicado where estado = 'incerto' and` + ofKindsSQL + `
			union all
			select * from efeito_aplicado where estado = 'reservado' and livre and reenvio and` + ofKindsSQL + `)` + rowsSQL + `
		order by atualizado_em, chave`
	// A decision renews an effect's time long after its attempt, so the index can bound only the beginning.
	concludedSQL = `
		from efeito_aplicado
		where starts_with(estado, 'concluido') and (tipo_efeito, expurgo) = (grupo.tipo_efeito, grupo.expurgo)
			and atualizado_em >= @from`
	// isPlainSQL holds for an effect that was sent in a time, and that no reviewer has seen.
	isPlainSQL = ` (desfecho = 'aplicado' and tentativa_em between @from and @to and conteudo <> expurgo_marca()) `
	triedSQL   = `
		with chosen as (
			select found.* from (select * from efeito_grupos() where` + ofKindsSQL + `) grupo, lateral (
				select *` + concludedSQL + ` and (` + isPlainSQL + ` is not true or hashtext(chave) % @step::int = 0)
				offset 0) found
			union all
			select * from efeito_aplicado where estado = 'reservado' and not (livre and reenvio) and` + ofKindsSQL + `)` + rowsSQL + `
		where known.first_attempt <= @to and coalesce(tentativa_em, known.first_attempt) >= @from`
	othersSQL = `
		select chave, evento_id, found.tipo_efeito, conteudo::text, contexto::text, resultado::text
		from (select * from efeito_grupos() where` + ofKindsSQL + `) grupo, lateral (
			select *` + concludedSQL + ` and` + isPlainSQL + `and hashtext(chave) % @step::int <> 0 offset 0) found`
	firstDoneSQL = `
		with chosen as (
			select found.* from (select * from efeito_grupos() where` + ofKindsSQL + `) grupo, lateral (
				select *` + concludedSQL + ` and` + isPlainSQL + `limit 1) found
			limit 1)` + rowsSQL
	byKeysSQL = `
		with chosen as (
			select found.* from unnest(@keys::text[]) wanted(key),
				lateral (select * from efeito_aplicado where chave = wanted.key offset 0) found)` + rowsSQL
)

// Reader reads the effects of some kinds, or of all.
type Reader struct {
	Querier db.Querier
	Kinds   []string
	// Original is the kind whose content stands for that of a correction without one. It may be empty.
	Original string
	// Step makes [Reader.Tried] take only one in so many of the effects that were simply sent. 0 takes all.
	Step int
}

// Open visits the effects that are uncertain, or wait for their resend.
func (r Reader) Open(ctx context.Context, visit func(*Row) error) error {
	return r.each(ctx, visit, openSQL, pgx.StrictNamedArgs{"kinds": append([]string{}, r.Kinds...)})
}

// Tried visits the other effects that were attempted in a time.
func (r Reader) Tried(ctx context.Context, span matcher.Span, visit func(*Row) error) error {
	return r.each(ctx, visit, triedSQL, r.argumentsFor(span))
}

func (r Reader) argumentsFor(span matcher.Span) pgx.StrictNamedArgs {
	return pgx.StrictNamedArgs{
		"kinds": append([]string{}, r.Kinds...), "from": span.From.Time(), "to": span.Until.Time(), "step": max(1, r.Step),
	}
}

// Others visits the effects that [Reader.Tried] leaves out. A row has only its names, its content, its context and its
// answer, and lasts until the next one.
func (r Reader) Others(ctx context.Context, span matcher.Span, visit func(*Row)) error {
	rows, _ := r.Querier.Query(ctx, othersSQL, r.argumentsFor(span)) // The rows have its error too.
	defer rows.Close()
	var row Row
	for rows.Next() {
		cells := rows.RawValues() // Each is a text.
		row = Row{
			Key: string(cells[0]), EventID: string(cells[1]), Kind: string(cells[2]), Content: cells[3],
			Context: cells[4],
			Answer:  cells[5],
		}
		visit(&row)
	}
	return rows.Err()
}

// OneDone visits an effect that was sent since a time, if there is any.
func (r Reader) OneDone(ctx context.Context, since matcher.Instant, visit func(*Row) error) error {
	return r.each(ctx, visit, firstDoneSQL,
		pgx.StrictNamedArgs{"kinds": append([]string{}, r.Kinds...), "from": since.Time(), "to": time.Now().AddDate(1, 0, 0)})
}

// ByKeys visits those of some effects that the ledger has.
func (r Reader) ByKeys(ctx context.Context, keys []string, visit func(*Row) error) error {
	for page := range slices.Chunk(keys, 20_000) {
		if err := r.each(ctx, visit, byKeysSQL, pgx.StrictNamedArgs{"keys": page}); err != nil {
			return err
		}
	}
	return nil
}

func (r Reader) each(ctx context.Context, visit func(*Row) error, sql string, args pgx.StrictNamedArgs) error {
	args["original"] = r.Original
	rows, _ := r.Querier.Query(ctx, sql, args) // The rows have its error too.
	var read Row
	var first, last, quiet *time.Time
	var now time.Time
	var failures []byte
	_, err := pgx.ForEachRow(rows, []any{
		&read.Key, &read.EventID, &read.Kind, &read.Execution, &read.Reason, &read.Version, (*string)(&read.Standing),
		&first, &last, &quiet, &now, &read.Content, &read.Context, &read.Answer, &read.IsUnsent, &read.IsSeeded,
		&read.HasFailedLater,
		&read.WasReleasedForExport, &failures,
	}, func() error {
		row := read
		if first != nil {
			row.FirstAttempt = matcher.At(*first)
			row.LastAttempt = matcher.At(*last)
			row.QuietFrom = matcher.At(*quiet)
		}
		if quiet != nil {
			row.QuarantineLeft = max(0, quiet.Sub(now))
		}
		if failures != nil {
			if err := json.Unmarshal(failures, &row.Failures); err != nil {
				return err
			}
		}
		return visit(&row)
	})
	if err != nil {
		return fmt.Errorf("read the effects that the list may tell of: %w", err)
	}
	return nil
}

// IDsIn returns every value of a stored answer that may be an id, because not every provider names its receipt.
func IDsIn(answer []byte) (ids []string) {
	var add func(_, value gjson.Result) bool
	add = func(_, value gjson.Result) bool {
		if text := value.String(); value.Type == gjson.JSON {
			value.ForEach(add)
		} else if outcome.IsToken(text) || outcome.IsNamedID(text) {
			ids = append(ids, text)
		}
		return true
	}
	add(gjson.Result{}, gjson.ParseBytes(answer))
	return ids
}
