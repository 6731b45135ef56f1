package sheet

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/shellword"
	"reprise.dev/reprise/batch/exports/exportfile"
	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/schema/bilingual"
)

// MeaningFlags writes meanings as a command line has them.
func MeaningFlags(said exportfile.Meanings, sentFlag string) string {
	var words []string
	for _, pair := range said.Sent {
		words = append(words, cmp.Or(sentFlag, "--sent"), shellword.Quote(pair))
	}
	for _, pair := range said.NotSent {
		words = append(words, "--not-sent", shellword.Quote(pair))
	}
	return strings.Join(words, " ")
}

// UnclearAdvice describes a column with its counts, and the flags that settle it either way.
func UnclearAdvice(u exportfile.UnclearColumn, sentFlag string) error {
	var suspects exportfile.Meanings
	for _, value := range u.Suspects {
		suspects.NotSent = append(suspects.NotSent, u.Pair(value))
	}
	var naming any = MeaningFlags(suspects, sentFlag)
	// A text in some lines only may be an error or a receipt, and the wrong guess would repeat effects.
	isBlank := func(v exportfile.UnclearValue) bool { return v.Value == "" }
	if slices.Equal(u.Suspects, []string{"*"}) && slices.ContainsFunc(u.Values, isBlank) {
		naming = bilingual.Errorf("%s if a value is an error, or %s if it is a receipt",
			"%s se um valor é um erro, ou %s se é um recibo",
			naming, MeaningFlags(exportfile.Meanings{NotSent: []string{u.Pair("")}}, sentFlag))
	}
	return bilingual.Errorf(
		"a column may show that some effects were not sent: %s. If it does, name those lines, as with %s; "+
			"if they were all sent, say %s",
		"uma coluna pode mostrar que alguns efeitos não foram enviados: %s. Se mostra, indique essas linhas, como com %s; "+
			"se todas foram enviadas, use %s",
		u.Counts(), naming, MeaningFlags(exportfile.Meanings{Sent: []string{u.Pair("*")}}, sentFlag))
}

// SeedAsking runs a seed, and again with a person's answers as long as it stops at unclear columns. The answers stay
// in the options.
func (s Sheet) SeedAsking(ctx context.Context, o *seed.Options, run func() (seed.Report, error)) (seed.Report, error) {
	for asked := map[string]bool{}; ; {
		report, err := run()
		if !errors.Is(err, seed.ErrUnclear) {
			return report, err
		}
		// An answer may take lines from the other columns, but only a new reading would tell.
		var answers exportfile.Meanings
		for _, u := range report.Unclear {
			if asked[u.Column] {
				return report, err
			}
			asked[u.Column] = true
			if err := s.askColumn(ctx, u, &answers); err != nil {
				return seed.Report{}, err
			}
			if len(answers.NotSent) > 0 && canReadAgain(o.Files) {
				break
			}
		}
		flags := MeaningFlags(answers, o.SentFlag)
		if !canReadAgain(o.Files) {
			return seed.Report{}, exit.AsUsage(bilingual.Errorf("a pipe cannot be read twice: repeat the command with %s",
				"um pipe não pode ser lido duas vezes: repita o comando com %s", flags))
		}
		s.Line(bilingual.Text{"To answer so in advance, add: %s", "Para responder assim de antemão, acrescente: %s"}, flags)
		o.Meanings.Sent = slices.Concat(o.Meanings.Sent, answers.Sent)
		o.Meanings.NotSent = slices.Concat(o.Meanings.NotSent, answers.NotSent)
	}
}

func canReadAgain(files []string) bool {
	return !slices.ContainsFunc(files, func(name string) bool {
		info, err := os.Stat(name)
		return err != nil || !info.Mode().IsRegular()
	})
}

// askColumn asks what the values of a column mean, and adds that to the answers.
func (s Sheet) askColumn(ctx context.Context, u exportfile.UnclearColumn, answers *exportfile.Meanings) error {
	s.Line(bilingual.Text{
		"A column may show that some effects were not sent: %s",
		"Uma coluna pode mostrar que alguns efeitos não foram enviados: %s",
	}, u.Counts())
	allSent, err := s.Decides(ctx, s.Say(bilingual.Text{"Were all these lines sent?", "Todas essas linhas foram enviadas?"}))
	if err != nil || allSent {
		answers.Sent = append(answers.Sent, u.Pair("*"))
		return err
	}
	for _, v := range u.Values {
		isSent := false
		if len(u.Values) > 1 {
			isSent, err = s.Decides(ctx, s.Say(bilingual.Text{`Does "%s" mean sent?`, `"%s" significa enviado?`}, u.Pair(v.Value)))
		}
		switch {
		case err != nil:
			return err
		case isSent:
			answers.Sent = append(answers.Sent, u.Pair(v.Value))
		default:
			answers.NotSent = append(answers.NotSent, u.Pair(v.Value))
		}
	}
	return nil
}

// Decides asks until the answer is yes or no. It has no default, since one answer loses effects and the
// other repeats them.
func (s Sheet) Decides(ctx context.Context, question string) (bool, error) {
	for {
		answer, err := s.Ask(ctx, bilingual.Text{question + " (y/n)", question + " (s/n)"}, "")
		switch answer = strings.ToLower(answer); {
		case err != nil:
			return false, err
		case slices.Contains([]string{"y", "yes", "s", "sim"}, answer):
			return true, nil
		case slices.Contains([]string{"n", "no", "não", "nao"}, answer):
			return false, nil
		}
	}
}
