package sheet

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
)

// seedRow prints a line of a seed's report, with a count or nothing in its margin.
func (s Sheet) seedRow(margin string, what bilingual.Text, args ...any) {
	fmt.Fprintf(s.Writer, "%12s  %s\n", margin, s.Say(what, args...))
}

// printAccount prints what a log covers, and what is left over on either side.
func (s Sheet) printAccount(kind string, account seed.Account) {
	s.Line(bilingual.Text{"the log of %s has messages from %s to %s:", "o log de %s tem mensagens de %s a %s:"},
		kind, account.First, account.Last)
	for _, gap := range account.Gaps {
		s.seedRow("", bilingual.Text{"none from %s to %s", "nenhuma de %s a %s"}, gap.From, gap.To)
	}
	s.seedRow(s.Int(account.Matched), bilingual.Text{"matched", "com correspondência"})
	if account.Failed > 0 {
		s.seedRow(s.Int(account.Failed), bilingual.Text{"failed, and count as not sent", "falharam, e contam como não enviadas"})
	}
	if account.Unclear > 0 {
		s.seedRow(s.Int(account.Unclear), bilingual.Text{"may be of an effect, but prove nothing", "podem ser de um efeito, mas nada provam"})
	}
	if account.OfSkipped > 0 {
		s.seedRow(s.Int(account.OfSkipped), bilingual.Text{"of rows that a read has skipped", "de linhas que uma leitura pulou"})
	}
	if s.Shows(account.WithoutEffect) {
		s.seedRow(s.Int(account.WithoutEffect), bilingual.Text{"messages without an effect", "mensagens sem efeito"})
	}
	if s.Shows(account.WithoutMessage) {
		s.seedRow(s.Int(account.WithoutMessage), bilingual.Text{"effects without a message", "efeitos sem mensagem"})
	}
	if len(account.Closest) > 0 {
		s.seedRow("", bilingual.Text{"the closest of those, effect beside message:", "os mais próximos, efeito ao lado da mensagem:"})
		s.printPairs(account.Closest...)
	}
	if pair := account.ToldOtherwise; pair != nil {
		s.seedRow("", bilingual.Text{"no message says what is wanted, for example:", "nenhuma mensagem diz o desejado, por exemplo:"})
		s.printPairs(*pair)
	}
}

// widthOfSide lets an effect and its message stand side by side in 80 columns.
const widthOfSide = 34

func (s Sheet) printPairs(pairs ...seed.Pair) {
	beside := func(wanted, found string) {
		fmt.Fprintf(s.Writer, "    %-*s | %s\n", widthOfSide+2, text.CleanLine(wanted), text.CleanLine(found))
	}
	for _, pair := range pairs {
		s.Line(bilingual.Text{})
		beside(pair.Key, s.Say(bilingual.Text{"%s line %s", "%s linha %s"}, pair.Line.File, Digits(pair.Line.Line)))
		beside(s.Value(pair.At), s.Value(pair.Line.At))
		for _, column := range slices.Sorted(maps.Keys(pair.Values)) {
			beside(whereDifferent([]rune(pair.Values[column]), []rune(pair.Line.Values[column])))
		}
	}
	s.Line(bilingual.Text{})
}

// whereDifferent cuts two long texts to the place at which they part, such as a footer at the end of one.
func whereDifferent(wanted, found []rune) (string, string) {
	shared := 0
	for shared < min(len(wanted), len(found)) && wanted[shared] == found[shared] {
		shared++
	}
	start := 0
	if max(len(wanted), len(found)) > widthOfSide && !slices.Equal(wanted, found) {
		start = max(0, shared-widthOfSide/2)
	}
	excerpt := func(whole []rune) string {
		part := string(whole[start:min(len(whole), start+widthOfSide)])
		if start > 0 {
			part = "…" + part
		}
		if len(whole) > start+widthOfSide {
			part += "…"
		}
		return part
	}
	return excerpt(wanted), excerpt(found)
}

// ExportDoubts returns why some files may lack messages that have left. Only a person can say whether they do.
func (s Sheet) ExportDoubts(report seed.Report) (doubts []string) {
	add := func(isOpen bool, what bilingual.Text, args ...any) {
		if isOpen {
			doubts = append(doubts, s.Say(what, args...))
		}
	}
	addOutside := func(outside seed.Uncovered) {
		add(outside.Before > 0, bilingual.Text{
			"%s {effect|effects} without a message may have left before %s, where the log of %s begins",
			"%s {efeito sem mensagem pode|efeitos sem mensagem podem} ter saído antes de %s, onde o log de %s começa",
		}, outside.Before, outside.First, outside.Kind)
		add(outside.After > 0, bilingual.Text{
			"%s {effect|effects} without a message may have left after %s, where the log of %s ends",
			"%s {efeito sem mensagem pode|efeitos sem mensagem podem} ter saído depois de %s, onde o log de %s termina",
		}, outside.After, outside.Last, outside.Kind)
	}
	for _, outside := range report.Uncovered {
		addOutside(outside)
	}
	for _, kind := range slices.Sorted(maps.Keys(report.Logs)) {
		account := report.Logs[kind].Account
		addOutside(seed.Uncovered{
			Kind: kind, First: account.First, Last: account.Last, Before: account.Before,
			After: account.After,
		})
		add(account.InGaps > 0, bilingual.Text{
			"%s {effect|effects} without a message {falls|fall} into gaps of the log of %s: an outage, or a missing page",
			"%s {efeito sem mensagem cai|efeitos sem mensagem caem} em lacunas do log de %s: uma pane, ou uma página que falta",
		}, account.InGaps, kind)
		add(account.WithoutMessage > 0 && account.WithoutEffect > 0, bilingual.Text{
			"the log of %s leaves %s {effect|effects} without a message and %s {message|messages} without an effect, which " +
				"may belong together",
			"o log de %s deixa %s {efeito|efeitos} sem mensagem e %s {mensagem|mensagens} sem efeito, que podem se corresponder",
		}, kind, account.WithoutMessage, account.WithoutEffect)
	}
	return append(doubts, s.ResendDoubts(report)...)
}

// ResendDoubts returns those of the doubts that are about resends.
func (s Sheet) ResendDoubts(report seed.Report) (doubts []string) {
	for _, kind := range slices.Sorted(maps.Keys(report.Logs)) {
		if released := report.Logs[kind].Account.Released; released > 0 {
			doubts = append(doubts, s.Say(bilingual.Text{
				`%s {effect waits|effects wait} to be sent again, although the log of %s has a message that may be {its|their} ` +
					`own; "reprise review undo" takes a resend back`,
				`%s {efeito espera|efeitos esperam} um novo envio, embora o log de %s tenha uma mensagem que pode ser {dele|deles}; ` +
					`"reprise review undo" desfaz um reenvio`,
			}, released, kind))
		}
	}
	return doubts
}

// ToldWarnings returns why the corrections that follow from some logs may be needless.
func (s Sheet) ToldWarnings(report seed.Report) (warnings []string) {
	for _, kind := range slices.Sorted(maps.Keys(report.Logs)) {
		if report.Logs[kind].Account.ToldOtherwise != nil {
			warnings = append(warnings, s.Say(bilingual.Text{
				"every matched message of %s counts as wrong; if only the export has changed the texts, take them out of told",
				"toda mensagem correspondente de %s conta como errada; se só a exportação mudou os textos, tire-os de told",
			}, kind))
		}
	}
	return warnings
}

// OtherAmounts names the first lines of a log whose amounts are not those of their effects.
func (s Sheet) OtherAmounts(log *seed.LogReport) string {
	const mostLines = 5
	var lines []string
	for _, found := range log.FirstOtherAmounts[:min(len(log.FirstOtherAmounts), mostLines)] {
		lines = append(lines, s.Say(bilingual.Text{"%s line %s (%s)", "%s linha %s (%s)"},
			filepath.Base(found.File), Digits(found.Line), text.CleanLine(found.Amounts)))
	}
	return SomeKeys(lines, log.OtherAmounts)
}

// Repeats names the first effects of a log that have two lines.
func (s Sheet) Repeats(log *seed.LogReport) string {
	const mostEffects = 5
	var effects []string
	for _, found := range log.FirstSentTwice[:min(len(log.FirstSentTwice), mostEffects)] {
		place := func(line seed.Line) string { return fmt.Sprintf("%s:%d", filepath.Base(line.File), line.Line) }
		effects = append(effects, fmt.Sprintf("%s (%s, %s)", text.CleanLine(found.Key), place(found.Lines[0]), place(found.Lines[1])))
	}
	return SomeKeys(effects, log.SentTwice)
}

// LineWarnings returns why some lines that count as sent may not be. A repair has its doubts for that.
func (s Sheet) LineWarnings(report seed.Report) (warnings []string) {
	for _, column := range report.Failing {
		warnings = append(warnings, s.Say(bilingual.Text{
			"some lines may have failed or be payments, and count as sent: %s. Name those with --not-sent COLUMN=VALUE",
			"algumas linhas podem ter falhado ou ser pagamentos, e contam como enviadas: %s. Indique-as com --not-sent COLUNA=VALOR",
		}, column.Counts()))
	}
	for _, kind := range slices.Sorted(maps.Keys(report.Logs)) {
		if log := report.Logs[kind]; log.OtherAmounts > 0 {
			warnings = append(warnings, s.Say(bilingual.Text{
				"some lines have other amounts than their effects of %s, which are left to a reviewer: %s",
				"algumas linhas têm valores diferentes dos de seus efeitos de %s, que ficam para um revisor: %s",
			}, kind, s.OtherAmounts(log)))
		}
		if log := report.Logs[kind]; log.SentTwice > 0 {
			warnings = append(warnings, s.Say(bilingual.Text{
				"some effects are done, and have two lines that stand, so they may have happened twice: %s",
				"alguns efeitos estão concluídos, e têm duas linhas válidas, e podem ter acontecido duas vezes: %s",
			}, s.Repeats(log)))
		}
	}
	return warnings
}

// The reasons of the effects that were done until an export showed a failure.
const (
	FailedLater        = "falhou-depois"
	mayHaveFailed      = "pode-ter-falhado"
	FailedButCorrected = "falhou-corrigido"
	// FailedReceipt is that of their resends, if the provider has only repeated its first answer.
	FailedReceipt = "recibo-falhou"
)

func IsLateFailure(reason string) bool { return reason == FailedLater || reason == mayHaveFailed }

const ResendFailedLater = `reprise review resend --all --reason "failed later" --note TEXT`

// printLateFailures prints the effects that failed lines put in review.
func (s Sheet) printLateFailures(report seed.Report) {
	if report.Contradicted > 0 {
		s.seedRow(s.Int(report.Contradicted), bilingual.Text{
			"effects have a failed line after a sent one: uncertain, for a person to decide",
			"efeitos têm uma linha com falha depois de uma enviada: incertos, para uma pessoa decidir",
		})
	}
	if report.MayHaveFailed > 0 {
		s.seedRow(s.Int(report.MayHaveFailed), bilingual.Text{
			"effects may have failed, or were made up for since: for a reviewer, with reprise review list",
			"efeitos podem ter falhado, ou já foram compensados: para um revisor, com reprise review list",
		})
	}
	if report.FailedLater > 0 {
		s.seedRow(s.Int(report.FailedLater), bilingual.Text{
			"effects were done, and have failed since: a reviewer can resend them",
			"efeitos estavam concluídos, e falharam depois: um revisor pode reenviá-los",
		})
	}
	if report.FailedLater > 0 && report.Applied {
		s.seedRow("", AsIs, "$ "+ResendFailedLater)
	}
}

// BackInReview takes the number of effects that a provider's list has put before a reviewer again.
var BackInReview = bilingual.Text{
	"%s {effect is|effects are} in review as \"may have failed\": the list shows a failure, or a later line that may make up for one.",
	"%s {efeito está|efeitos estão} em revisão como \"pode ter falhado\": a lista mostra uma falha, ou uma linha posterior que pode compensá-la.",
}
