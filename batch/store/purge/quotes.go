package purge

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
)

// A query, a statement or a provider knows more than its event, so its error for one event may quote a value of
// another. A reviewer needs the reasons of failures and refusals, so only those go that have a value of the erased
// payloads. This must happen while the payloads are still there.

// comparableSQL returns the form in which texts are compared. An error may have changed their case, or may have
// them inside JSON.
func comparableSQL(text string) string { return `translate(lower(` + text + `), e'\\', '')` }

// erasedValuesSQL returns the texts and numbers in the payloads. Shorter ones would be found in any sentence.
var erasedValuesSQL = `
	select array(
		select distinct ` + comparableSQL(`leaf #>> '{}'`) + `
		from evento_arquivado, jsonb_path_query(payload, 'strict $.**') leaf
		where (pedido_id = any(@keys::text[]) or id = any(@events::text[])) and payload <> expurgo_marca()
			and length(leaf #>> '{}') >= case jsonb_typeof(leaf) when 'string' then 4 when 'number' then 7 end)`

// quotesOfOthersSQL is a condition on the stored text %[1]s of the event %[2]s. It does not hold for a value that the
// event's own payload has too.
var quotesOfOthersSQL = `exists (
	select from unnest(@values::text[]) erased(value)
	where value <> '' and strpos(` + comparableSQL("%[1]s") + `, value) > 0 and not exists (
		select from evento_arquivado own
		where own.id = %[2]s and (own.pedido_id = any(@keys::text[]) or own.id = any(@events::text[])
			or strpos(` + comparableSQL("own.payload::text") + `, value) > 0)))`

// quotingPlace is where the errors of single events are stored.
type quotingPlace struct {
	table, rows, text, event, erased string
}

// quotingPlaces leave out the words that Reprise has put around an error, because a payload may have those too.
var quotingPlaces = []quotingPlace{
	{
		table: "reprocessamento_falha", rows: "motivo <> expurgo_marca()->>'expurgado'",
		text: "motivo", event: "reprocessamento_falha.evento_id",
		erased: "motivo = expurgo_marca()->>'expurgado', motivo_msg = null",
	},
	{
		table: "efeito_ocorrencia",
		// A late answer that says "done" is no error, and a reviewer must see it.
		rows: `tipo in ('recusado', 'nao-enviado', 'falha-ambigua', 'resposta-tardia')
			and not starts_with(detalhe, 'conclusao')`,
		text: `concat(regexp_replace(detalhe, '^[a-z-]*$', ''), ' ',
			nullif(coalesce(resposta->'resposta', resposta), expurgo_marca()))`,
		event:  "regexp_replace(chave, ':[^:]*$', '')",
		erased: "detalhe = '', resposta = case when resposta is not null then expurgo_marca() end",
	},
	{
		table: "efeito_aplicado", rows: "desfecho = 'recusado'",
		text: "nullif(resultado->'resposta', expurgo_marca())::text", event: "efeito_aplicado.evento_id",
		erased: "resultado = jsonb_set(resultado, '{resposta}', expurgo_marca())",
	},
}

// eraseQuotes returns the number of other events' errors that quote the erased payloads, by table. It removes those
// errors if it is to apply.
func eraseQuotes(ctx context.Context, tx pgx.Tx, keys, events []string, apply bool) (Rows, error) {
	args := pgx.StrictNamedArgs{"keys": keys, "events": events}
	values, err := db.Collect(ctx, tx, pgx.RowTo[[]string], erasedValuesSQL, args)
	if err != nil || len(values[0]) == 0 {
		return nil, err
	}
	args["values"] = values[0]
	found := Rows{}
	for _, place := range quotingPlaces {
		sql := "select from " + place.table
		if apply {
			sql = "update " + place.table + " set " + place.erased
		}
		sql += " where " + place.rows + " and " + fmt.Sprintf(quotesOfOthersSQL, place.text, place.event)
		tag, err := tx.Exec(ctx, sql, args)
		if err != nil {
			return nil, err
		}
		found[place.table] = tag.RowsAffected()
	}
	return found, nil
}
