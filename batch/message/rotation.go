package message

import (
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// These codes say what "all is well" covers.
const (
	liveSilent        Code = "ao-vivo-calado"
	rowsAllCompared   Code = "linhas-comparadas"
	rowsNeverCompared Code = "linhas-sem-vez"
	rowsAboutCompared Code = "linhas-sem-vez-estimadas"
	rowsKnownToDiffer Code = "linhas-sem-achado"
)

var rotation = catalogue{
	liveSilent: says(
		"the live consumer of {h} has done nothing since {desde}, although events have come",
		"o consumidor ao vivo de {h} não faz nada desde {desde}, embora tenham chegado eventos",
	),
	rowsAllCompared: says(
		"every row of {h} has been compared since {desde}", "toda linha de {h} foi comparada desde {desde}"),
	rowsNeverCompared: says(
		"rows of {h} not compared yet: {n} of {total}; the others were compared since {desde}",
		"linhas de {h} ainda não comparadas: {n} de {total}; as outras foram comparadas desde {desde}",
	),
	rowsAboutCompared: says(
		"rows of {h} not compared yet: about {n} of {total}; the others were compared since {desde}",
		"linhas de {h} ainda não comparadas: cerca de {n} de {total}; as outras foram comparadas desde {desde}",
	),
	rowsKnownToDiffer: counts(
		bilingual.Text{
			"at its last comparison {n} row differed without a finding: it was put off, or no check ever saw it right",
			"na última comparação {n} linha diferia sem um achado: ficou para depois, ou nenhuma verificação a viu certa",
		},
		bilingual.Text{
			"at their last comparison {n} rows differed without a finding: they were put off, or no check ever saw them right",
			"na última comparação {n} linhas diferiam sem um achado: ficaram para depois, ou nenhuma verificação as viu certas",
		},
	),
}

// LiveSilent names a live consumer that has left no trace in ledger or rows since a time.
func LiveSilent(handler string, since time.Time) Message {
	return say(liveSilent, Args{"h": handler, "desde": since})
}

// RowsCompared says since when the rows of a handler have been compared, and how many of them never were.
func RowsCompared(handler string, since time.Time, never, all int64, isEstimate bool) Message {
	args := Args{"h": handler, "desde": since, "n": never, "total": all}
	switch {
	case isEstimate:
		return say(rowsAboutCompared, args)
	case never > 0:
		return say(rowsNeverCompared, args)
	}
	return say(rowsAllCompared, Args{"h": handler, "desde": since})
}

// RowsKnownToDiffer counts the rows that differ and are in no open finding.
func RowsKnownToDiffer(n int64) Message { return say(rowsKnownToDiffer, Args{"n": n}) }
