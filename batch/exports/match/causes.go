package match

import (
	"strings"
	"time"

	"reprise.dev/reprise/batch/exports/matcher"

	"reprise.dev/reprise/batch/exports/internal/coverage"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/schema/bilingual"
)

// The causes that do not lie in the list, beside those of the matcher.
const (
	NoReceipt matcher.Cause = "no-receipt"
	Unwanted  matcher.Cause = "unwanted"
	Outdated  matcher.Cause = "outdated"
)

// Doubt counts the effects that are unclear for one cause.
type Doubt struct {
	Cause   matcher.Cause
	Effects int64
	Why     message.Message
}

var explanations = map[matcher.Cause]*bilingual.Error{
	matcher.NoAttempt: bilingual.New("the doubt is not about the answer to a known attempt, so read its evidence",
		"a dúvida não é sobre a resposta a uma tentativa conhecida, por isso leia as evidências"),
	matcher.NoValue: bilingual.New("the effect lacks the value by which the list is searched",
		"o efeito não tem o valor pelo qual a lista é pesquisada"),
	NoReceipt: bilingual.New(
		"it has a line, but a later step needs its receipt, and the list shows none; name that column with --receipt",
		"ele tem uma linha, mas um passo seguinte precisa do recibo, que a lista não mostra; indique a coluna com --receipt"),
	matcher.SharedLine: bilingual.New("a line with its value may be that of another effect",
		"uma linha com o valor dele pode ser de outro efeito"),
	matcher.SeveralLines: bilingual.New("several lines may be its own", "várias linhas podem ser dele"),
	matcher.OpenOutcome: bilingual.New("its line has failed, was reversed, or has no outcome yet",
		"a linha dele falhou, foi revertida, ou ainda não tem desfecho"),
	matcher.OtherTime: bilingual.New("a line has its value, but not the time of the attempt; somebody may have done it by hand",
		"uma linha tem o valor dele, mas não o horário da tentativa; alguém pode tê-lo feito à mão"),
	matcher.SimilarLine: bilingual.New("a line that no effect explains has a similar value, only some of its values, or none",
		"uma linha que nenhum efeito explica tem um valor parecido, só alguns dos valores dele, ou nenhum"),
	matcher.OtherAmount: bilingual.New(
		"its line has another amount, so the list may be of something else; if that column is harmless, say so with --sent 'COLUMN=*'",
		"a linha dele tem outro valor, e a lista pode ser de outra coisa; se essa coluna é inofensiva, diga isso com --sent 'COLUNA=*'"),
	matcher.OtherValue: bilingual.New(
		"a line of its time differs in a column that has its request's value in the other lines, so it may be another message",
		"uma linha do horário dele difere em uma coluna que confere com a requisição nas outras linhas, e pode ser outra mensagem"),
	matcher.OnlyOpened: bilingual.New("a line says that a mail was opened, but none that it was sent",
		"uma linha diz que um e-mail foi aberto, mas nenhuma que foi enviado"),
	matcher.CutID: bilingual.New(
		"a spreadsheet has cut a long id to 15 digits, or rounded it as in 8.81618E+15; export again, with the ids as text",
		"uma planilha cortou um id longo em 15 dígitos, ou o arredondou como em 8.81618E+15; exporte de novo, com os ids como texto"),
	matcher.BetweenFiles: bilingual.New("it has no line, but no file covers the time of its attempt; export them so that they overlap",
		"ele não tem linha, mas nenhum arquivo cobre o horário da tentativa; exporte-os de modo que se sobreponham"),
	Unwanted: bilingual.New("it has no line, but it may not be wanted any more",
		"ele não tem linha, mas pode não ser mais desejado"),
	Outdated: bilingual.New("it has no line, but a resend would have an outdated content",
		"ele não tem linha, mas um reenvio teria um conteúdo desatualizado"),
	matcher.NoZone: bilingual.New("it has no line, but the list's times have no zone; name it with --zone",
		"ele não tem linha, mas os horários da lista não têm fuso; informe-o com --zone"),
	matcher.BeginsLate: bilingual.New("it has no line, but no line is a minute older than its attempt; export from an earlier time",
		"ele não tem linha, mas nenhuma é um minuto anterior à tentativa; exporte desde um horário anterior"),
	matcher.LacksPage: bilingual.New("it has no line, but the list says that it has more pages",
		"ele não tem linha, mas a lista diz que tem mais páginas"),
}

func (r *reading) explain(cause matcher.Cause, neededUntil time.Time) error {
	switch cause {
	case matcher.EndsEarly:
		needed := neededUntil.Add(time.Second).UTC()
		return bilingual.Errorf(
			"it has no line, but it could arrive until %s, and the list ends earlier; export after that time, and if "+
				"nothing was sent since, say so with --complete-until %s",
			"ele não tem linha, mas podia chegar até %s, e a lista termina antes; exporte depois desse horário, e se "+
				"nada foi enviado desde então, informe isso com --complete-until %s",
			inUTC(needed), needed.Format(time.RFC3339))
	case matcher.LacksDone:
		return bilingual.Errorf(
			"it has no line, but the list also lacks effects that are done (%d, such as %s); export without a filter",
			"ele não tem linha, mas faltam na lista também efeitos concluídos (%d, como %s); exporte sem filtro",
			len(r.DoneWithoutLine), r.DoneWithoutLine[0].Key)
	case matcher.DamagedLine:
		return bilingual.Errorf("it has no line, but the list has one that cannot be read: %w",
			"ele não tem linha, mas a lista tem uma que não pode ser lida: %w", r.damage)
	default:
		return explanations[cause]
	}
}

func warnOfOvertaken(keys []string) error {
	return bilingual.Errorf(
		"these are to be sent again, but the list now has a line with their value: %s. Take each back at once with reprise review undo",
		"estes estão a reenviar, mas a lista agora tem uma linha com o valor deles: %s. Desfaça cada um já, com reprise review undo",
		strings.Join(keys, ", "))
}

func warnOfRepeats(keys []string) error {
	return bilingual.Errorf("these are done, and the list has a second line for each that stands, so they may have happened twice: %s",
		"estes estão concluídos, e a lista tem para cada um uma segunda linha válida, e podem ter acontecido duas vezes: %s",
		strings.Join(keys[:min(len(keys), 20)], ", "))
}

// warnOfGap leaves the absent effects as they are, because every outage makes such a gap.
func warnOfGap(gap coverage.Gap) error {
	return bilingual.Errorf(
		"the list has no line from %s to %s. An outage looks like that, and so does a missing page",
		"a lista não tem linha de %s a %s. Uma queda deixa essa marca, e uma página que falta também",
		inUTC(time.UnixMicro(gap.From)), inUTC(time.UnixMicro(gap.To)))
}

func inUTC(at time.Time) string { return at.UTC().Format("2006-01-02 15:04:05 UTC") }
