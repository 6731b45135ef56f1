package message

import (
	"strings"
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// Faults of the query of a handler, and of the statement of a provider.
const (
	queryMustRead     Code = "consulta-so-le"
	queryFails        Code = "consulta-falhou"
	queryColumns      Code = "consulta-colunas"
	contentNotJSON    Code = "consulta-conteudo"
	querySlow         Code = "consulta-lenta"
	queryUnknownEvent Code = "consulta-evento-desconhecido"
	queryKeyTwice     Code = "consulta-chave-repetida"
	rowsTooLarge      Code = "consulta-grande-demais"
	sqlLacksRight     Code = "sql-sem-direito"
	needsCast         Code = "sql-sem-tipo"
	lacksMember       Code = "comando-sem-membro"
	nullMember        Code = "comando-com-nulo"
	toldUnknown       Code = "comando-sem-dito"
	statementGaveWay  Code = "comando-cedeu"
)

// Reasons why the effect of a statement is refused.
const (
	NoRowTouched    Word = "sem-linha"
	DatabaseRefused Word = "banco-recusou"
	ValueChanged    Word = "valor-mudou"
	UndoOverwrites  Word = "undo-sobrescreve"
)

var teamSQL = catalogue{
	queryMustRead: says(
		"the query must be one select that only reads",
		"a consulta deve ser um único select que só lê",
	),
	queryFails: says("the query fails: {porque}", "a consulta falha: {porque}"),
	queryColumns: says(
		"the query has the columns {colunas}; it needs event_id, kind and content, and may have part",
		"a consulta tem as colunas {colunas}; precisa de event_id, kind e content, e pode ter part",
	),
	contentNotJSON: says(
		"the query's column content is not JSON: build it with jsonb_build_object",
		"a coluna content da consulta não é JSON: monte-a com jsonb_build_object",
	),
	querySlow: counts(
		bilingual.Text{
			"the query takes longer than {limite} for {n} event: add an index for what it joins",
			"a consulta leva mais de {limite} para {n} evento: crie um índice para o que ela junta",
		},
		bilingual.Text{
			"the query takes longer than {limite} for {n} events: add an index for what it joins",
			"a consulta leva mais de {limite} para {n} eventos: crie um índice para o que ela junta",
		},
	),
	queryUnknownEvent: says(
		"the query returns the event_id {evento}, which is not in the archive: take the id of reprise_events",
		"a consulta devolve o event_id {evento}, que não está no arquivo: use o id de reprise_events",
	),
	queryKeyTwice: says(
		"the query returns effect {chave} twice: correct its joins, or tell the rows apart by a column part",
		"a consulta devolve o efeito {chave} duas vezes: corrija as junções, ou distinga as linhas por uma coluna part",
	),
	rowsTooLarge: says(
		"the query returns more than {mb} MB for this event: does a join lack its condition?",
		"a consulta devolve mais de {mb} MB para este evento: falta a condição de alguma junção?",
	),
	sqlLacksRight: says(
		`{porque}: grant this role the right, as "reprise roles --apply" does`,
		`{porque}: conceda o direito a este usuário, como faz "reprise roles --apply"`,
	),
	needsCast: says(
		"{porque}: give the parameter a type, as in @amount::numeric",
		"{porque}: dê um tipo ao parâmetro, como em @valor::numeric",
	),
	lacksMember: says(
		"the statement uses {nome}, which this effect does not have",
		"o comando usa {nome}, que este efeito não tem",
	),
	nullMember: says(
		"{nome} is null: if that may be, write coalesce({nome}, …) in the statement; as a later argument of coalesce, "+
			"or to keep the null, write coalesce({nome})",
		"{nome} é nulo: se isso pode acontecer, escreva coalesce({nome}, …) no comando; como argumento posterior de "+
			"coalesce, ou para manter o nulo, escreva coalesce({nome})",
	),
	toldUnknown: says(
		"the statement uses {nome}, but the ledger does not have what was told",
		"o comando usa {nome}, mas o registro de efeitos não tem o que foi informado",
	),
	statementGaveWay: says(
		"the statement met a lock of another transaction, and gave way",
		"o comando encontrou um bloqueio de outra transação, e cedeu a vez",
	),
}

// QueryMustRead: a handler's query is no select, or writes.
func QueryMustRead() Message { return say(queryMustRead, nil) }

// QueryFails quotes the database's error for a handler's query.
func QueryFails(said string) Message { return say(queryFails, Args{"porque": said}) }

// QueryColumns: a handler's query has these columns, and not those of an effect.
func QueryColumns(names []string) Message {
	return say(queryColumns, Args{"colunas": strings.Join(names, ", ")})
}

// ContentNotJSON: the column content of a handler's query has another type.
func ContentNotJSON() Message { return say(contentNotJSON, nil) }

// QuerySlow: a handler's query times out even for so few events.
func QuerySlow(events int64, limit time.Duration) Message {
	return say(querySlow, Args{"n": events, "limite": limit})
}

// QueryUnknownEvent: a handler's query returns a row for an event that does not exist.
func QueryUnknownEvent(id string) Message { return say(queryUnknownEvent, Args{"evento": id}) }

// QueryKeyTwice: a handler's query returns two rows for one effect.
func QueryKeyTwice(key string) Message { return say(queryKeyTwice, Args{"chave": key}) }

// RowsTooLarge: the rows of a handler's query for one event exceed so many megabytes.
func RowsTooLarge(megabytes int) Message { return say(rowsTooLarge, Args{"mb": megabytes}) }

// SQLLacksRight adds the remedy to the database's error for a missing right.
func SQLLacksRight(said string) Message { return say(sqlLacksRight, Args{"porque": said}) }

// NeedsCast adds the remedy to the database's error for a parameter whose type it cannot find.
func NeedsCast(said string) Message { return say(needsCast, Args{"porque": said}) }

// LacksMember: an effect lacks the value of a statement's parameter.
func LacksMember(parameter string) Message { return say(lacksMember, Args{"nome": parameter}) }

// NullMember: the value of a statement's parameter is null, and the statement does not expect that.
func NullMember(parameter string) Message { return say(nullMember, Args{"nome": parameter}) }

// ToldUnknown: a correction's statement reads a content that the ledger lacks.
func ToldUnknown(parameter string) Message { return say(toldUnknown, Args{"nome": parameter}) }

// StatementGaveWay: a statement was rolled back for the sake of the application, and is tried again.
func StatementGaveWay() Message { return say(statementGaveWay, nil) }

// OtherCredential is the reason of an uncertain effect whose recipient has another credential than at its last attempt.
const OtherCredential Word = "credencial-mudou"
