package purge

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
)

// A query or a statement reads other rows than those of its event, so its error for one event may quote a value of
// another. A reviewer needs the reasons of failures and refusals, so only those go that have a text of the erased
// payloads. This must happen while the payloads are still there.

// erasedTextsSQL returns the texts in the payloads. Shorter ones would be found in any sentence.
const erasedTextsSQL = `
	select array(
		select distinct leaf #>> '{}' from evento_arquivado, jsonb_path_query(payload, 'strict $.**') leaf
		where (pedido_id = any(@keys::text[]) or id = any(@events::text[])) and payload <> expurgo_marca()
			and jsonb_typeof(leaf) = 'string' and length(leaf #>> '{}') >= 4)`

// quotesOfOthersSQL is a condition on the stored text %[1]s of the event %[2]s. A value that this event has too is its
// own to keep.
const quotesOfOthersSQL = `exists (
	select from unnest(@texts::text[]) erased(value)
	where strpos(%[1]s, value) > 0 and not exists (
		select from evento_arquivado own
		where own.id = %[2]s and (own.pedido_id = any(@keys::text[]) or own.id = any(@events::text[])
			or strpos(own.payload::text, to_jsonb(value)::text) > 0)))`

// quotingPlace is where the errors of single events are stored.
type quotingPlace struct {
	table, rows, text, event, erased string
}

// The log of attempts is large, so it is read only for effects that are refused, or that a person has decided about.
var quotingPlaces = []quotingPlace{
	{
		table: "reprocessamento_falha", rows: "motivo <> expurgo_marca()->>'expurgado'",
		text: "motivo", event: "reprocessamento_falha.evento_id",
		erased: "motivo = expurgo_marca()->>'expurgado', motivo_msg = null",
	},
	{
		table: "efeito_ocorrencia",
		rows:  "chave = any(array(select chave from efeito_aplicado where desfecho = 'recusado' union " + decidedSQL + "))",
		text:  "resposta #>> '{resposta,mensagem}'", event: "regexp_replace(chave, ':[^:]*$', '')",
		erased: "detalhe = '', resposta = expurgo_marca()",
	},
	{
		table: "efeito_aplicado", rows: "desfecho = 'recusado'",
		text: "resultado #>> '{resposta,mensagem}'", event: "efeito_aplicado.evento_id",
		erased: "resultado = jsonb_set(resultado, '{resposta}', expurgo_marca())",
	},
}

const decidedSQL = `select chave from efeito_revisao`

// eraseQuotes returns the number of other events' errors that quote the erased payloads, by table. It removes those
// errors if it is to apply.
func eraseQuotes(ctx context.Context, tx pgx.Tx, keys, events []string, apply bool) (Rows, error) {
	args := pgx.StrictNamedArgs{"keys": keys, "events": events}
	texts, err := db.Collect(ctx, tx, pgx.RowTo[[]string], erasedTextsSQL, args)
	if err != nil || len(texts[0]) == 0 {
		return nil, err
	}
	args["texts"] = texts[0]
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
