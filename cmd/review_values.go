package cmd

import (
	"context"
	"strings"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/schema/bilingual"
)

// whatResendSends says who sends a refused effect again, and with which content.
func whatResendSends(isStepOfFile bool) bilingual.Text {
	if !isStepOfFile {
		return text.RefusedWhat
	}
	return bilingual.Text{
		"The next run of a repair file sends its steps. A row that has begun keeps its planned values, unless --set gives others.",
		"A próxima execução de um arquivo de reparo envia os passos dele. Uma linha já começada mantém os valores " +
			"planejados, a menos que --set dê outros.",
	}
}

func (b *bulk) checkSettings(keys []string) error {
	switch {
	case len(b.settings) == 0 && b.settingsRow != "":
		return exit.AsUsage(bilingual.New("--order says which row gets the values of --set: give one",
			"--order diz qual linha recebe os valores de --set: informe um"))
	case len(b.settings) > 0 && (len(keys) != 1 || b.owed):
		return exit.AsUsage(bilingual.New("--set is for one refused step: name its key, without --all or --owed",
			"--set é para um passo recusado: indique a chave dele, sem --all nem --owed"))
	}
	return nil
}

// resendWithValues stores the values before the decision, so that no runner can send the former ones in between. A step
// that was resent already only gets the values.
func (b *bulk) resendWithValues(ctx context.Context, key string) error {
	pool := b.data.App.Pool
	given, err := rowstore.ReadNewValues(ctx, pool, key, b.settingsRow, b.settings)
	if err == nil && !b.DryRun {
		err = given.Store(ctx, pool)
	}
	if err != nil {
		return err
	}
	var columns []string
	for _, change := range given.Changes {
		columns = append(columns, change.Column)
		if !b.data.App.JSON {
			b.out.Line(bilingual.Text{"%s: %s → %s", "%s: %s → %s"}, change.Column, string(change.Planned), string(change.Found))
		}
	}
	standing, err := b.data.Standing(ctx, key)
	if err != nil {
		return err
	}
	if standing.GivenBack {
		b.decided++
		b.hasStepOfFile = true
		return nil
	}
	// The chain of decisions is never purged, so it gets the columns without their values.
	b.note += " (--set " + strings.Join(columns, ", ") + ")"
	return b.named(ctx, []string{key})
}
