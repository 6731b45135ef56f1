package message

import "reprise.dev/reprise/schema/bilingual"

// What a comparison has looked at, and which rows it has left out.
const (
	comparedResults    Code = "comparado"
	nothingToJudge     Code = "nada-a-julgar"
	comparingDay       Code = "comparando-dia"
	rowsAheadOfArchive Code = "linhas-adiante"
	rowsWithFailure    Code = "linhas-com-falha"
	rowsOfOtherEvents  Code = "linhas-de-outros-eventos"
	rowsPurged         Code = "linhas-expurgadas"
	rowsMarked         Code = "linhas-marcadas"
	rowsStateless      Code = "linhas-sem-estado"
	comparedRows       Code = "tantas-linhas"
	comparedEffects    Code = "efeitos-comparados"
)

var comparedParts = catalogue{
	comparedResults: says("compared {linhas} and {efeitos}", "comparou {linhas} e {efeitos}"),
	comparedRows:    counts(bilingual.Text{"{n} row", "{n} linha"}, bilingual.Text{"{n} rows", "{n} linhas"}),
	comparedEffects: counts(bilingual.Text{"{n} effect", "{n} efeito"}, bilingual.Text{"{n} effects", "{n} efeitos"}),
	nothingToJudge: says(
		"the handler gives neither a state nor an effect that is sent, so nothing was compared",
		"o manipulador não dá estado nem efeito a enviar, por isso nada foi comparado"),
	comparingDay: counts(
		bilingual.Text{"the comparison of its day: {n} event so far", "a comparação do dia: {n} evento até agora"},
		bilingual.Text{"the comparison of its day: {n} events so far", "a comparação do dia: {n} eventos até agora"}),
	rowsAheadOfArchive: counts(
		bilingual.Text{"{n} row with a version that no archived event has", "{n} linha com versão que nenhum evento arquivado tem"},
		bilingual.Text{"{n} rows with a version that no archived event has", "{n} linhas com versão que nenhum evento arquivado tem"}),
	rowsWithFailure: counts(
		bilingual.Text{"{n} row whose state cannot be computed", "{n} linha cujo estado não pode ser calculado"},
		bilingual.Text{"{n} rows whose state cannot be computed", "{n} linhas cujo estado não pode ser calculado"}),
	rowsOfOtherEvents: counts(
		bilingual.Text{"{n} row whose state comes from an event outside the scope", "{n} linha cujo estado vem de um evento fora do escopo"},
		bilingual.Text{"{n} rows whose state comes from an event outside the scope", "{n} linhas cujo estado vem de um evento fora do escopo"}),
	rowsPurged: counts(
		bilingual.Text{"{n} row whose events are purged", "{n} linha cujos eventos foram expurgados"},
		bilingual.Text{"{n} rows whose events are purged", "{n} linhas cujos eventos foram expurgados"}),
	rowsMarked: counts(
		bilingual.Text{"{n} row that is marked as deleted", "{n} linha marcada como excluída"},
		bilingual.Text{"{n} rows that are marked as deleted", "{n} linhas marcadas como excluídas"}),
	rowsStateless: counts(
		bilingual.Text{"{n} row for which no event gives a state", "{n} linha para a qual nenhum evento dá estado"},
		bilingual.Text{"{n} rows for which no event gives a state", "{n} linhas para as quais nenhum evento dá estado"}),
}

// Compared counts the rows and the effects that a comparison has held to their expected values.
func Compared(rows, effects int64) Message {
	return say(comparedResults, Args{"linhas": say(comparedRows, Args{"n": rows}), "efeitos": say(comparedEffects, Args{"n": effects})})
}

// NothingToJudge says why a check is not judged.
func NothingToJudge() Message { return say(nothingToJudge, nil) }

// ComparingDay is what a check waits for before its simulation begins.
func ComparingDay(events int64) Message { return say(comparingDay, Args{"n": events}) }

// RowsAheadOfArchive counts rows that were not compared, because their events may have yet to be archived.
func RowsAheadOfArchive(n int64) Message { return say(rowsAheadOfArchive, Args{"n": n}) }

// RowsWithFailure counts rows that were not compared, because an event has no result.
func RowsWithFailure(n int64) Message { return say(rowsWithFailure, Args{"n": n}) }

// RowsOfOtherEvents counts rows that the comparison of another day holds to their states.
func RowsOfOtherEvents(n int64) Message { return say(rowsOfOtherEvents, Args{"n": n}) }

// RowsPurged counts rows whose events have lost their data.
func RowsPurged(n int64) Message { return say(rowsPurged, Args{"n": n}) }

// RowsMarked counts rows that the application has marked as deleted.
func RowsMarked(n int64) Message { return say(rowsMarked, Args{"n": n}) }

// RowsStateless counts rows that have no expected state.
func RowsStateless(n int64) Message { return say(rowsStateless, Args{"n": n}) }
