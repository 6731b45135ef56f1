package message

import "reprise.dev/reprise/schema/bilingual"

// Ways in which a row departs from the simulation that was approved.
const (
	rowEdited  Code = "linha-editada"
	rowAstray  Code = "linha-diferente"
	rowsAstray Code = "linhas-diferentes"
)

var approvedRows = catalogue{
	rowEdited: says(
		"somebody has edited its row since the simulation, or a trigger has, so the row stays and no further effect "+
			"is sent; run \"reprise override add\" if the row is right, then simulate and approve again",
		"alguém editou a linha dele desde a simulação, ou um gatilho o fez, por isso ela fica e nenhum efeito mais "+
			"sai; execute \"reprise override add\" se a linha está certa, depois simule e aprove de novo",
	),
	rowAstray: says(
		"its row has not ended as {simulacao} showed; look for a trigger, an edit, or data that the handler reads, "+
			"then simulate again",
		"a linha dele não terminou como {simulacao} mostrou; procure um gatilho, uma edição ou dados que o "+
			"manipulador lê, depois simule de novo",
	),
	rowsAstray: counts(
		bilingual.Text{
			"{n} row has not ended as the simulation showed: its event is listed",
			"{n} linha não terminou como a simulação mostrou: o evento dela está na lista",
		},
		bilingual.Text{
			"{n} rows have not ended as the simulation showed: their events are listed",
			"{n} linhas não terminaram como a simulação mostrou: os eventos delas estão na lista",
		},
	),
}

// RowEdited: an approved apply has left a row alone, because it is no longer as its simulation saw it.
func RowEdited() Message { return say(rowEdited, nil) }

// RowAstray: at the end of an approved apply, a row is not as its simulation showed.
func RowAstray(simulation string) Message { return say(rowAstray, Args{"simulacao": simulation}) }

// RowsAstray counts the rows of [RowAstray].
func RowsAstray(n int64) Message { return say(rowsAstray, Args{"n": n}) }
