package settle

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/exports/match"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// matchList settles the uncertain effects of a group's step by a provider's list. typed is its path, perhaps with the
// flags of "review match". A list that cannot be used is explained, and the question comes again.
func (a *Asker) matchList(ctx context.Context, group *counts.Leftover, typed string) error {
	out := a.session.Out
	options, fault := flags.ParseMatch(typed)
	if fault != nil {
		out.Line(sheet.AsIs, fault)
		return nil
	}
	if _, fault := os.Stat(options.File); fault != nil {
		out.Line(bilingual.Text{"%s is neither one of the words above nor a file.", "%s não é uma das palavras acima, nem um arquivo."},
			options.File)
		return nil //nolint:nilerr // The person can type it again.
	}
	data, err := a.openReview(ctx)
	if err != nil {
		return err
	}
	preview, isUsable := a.compare(ctx, data, options, group)
	if !isUsable {
		return ctx.Err()
	}
	needed := preview.NeededUntil
	isSavedSince := func(path string) bool {
		saved, err := os.Stat(path)
		return err == nil && !saved.ModTime().Before(needed)
	}
	mayBeComplete := slices.ContainsFunc(filesOf(preview), isSavedSince) && !time.Now().Before(needed)
	if !needed.IsZero() && mayBeComplete {
		isComplete, err := out.Decides(ctx, out.Say(bilingual.Text{
			"The list's last line is of %s. Is it complete until %s, so that what it lacks has not arrived?",
			"A última linha da lista é de %s. Ela está completa até %s, de modo que o que falta nela não chegou?",
		}, preview.Last, needed))
		if err != nil {
			return err
		}
		if isComplete {
			options.CompleteUntil = needed
			preview, isUsable = a.compare(ctx, data, options, group)
		}
	}
	if !isUsable {
		return ctx.Err()
	}
	for _, line := range out.Match(preview) {
		out.Fact(line.Label, sheet.AsIs, line.Said)
	}
	reopened, err := data.NoteFailuresIfAllowed(ctx, preview)
	if err != nil {
		return err
	}
	if reopened > 0 {
		out.Line(sheet.BackInReview, reopened)
	}
	return a.decideByList(ctx, data, preview)
}

func filesOf(preview match.Preview) []string {
	return append([]string{preview.File}, preview.MoreFiles...)
}

// compare matches a provider's list with the uncertain effects. If the list cannot be used, it prints why.
func (a *Asker) compare(ctx context.Context, data service.Service, options match.Options, group *counts.Leftover) (
	preview match.Preview, isUsable bool,
) {
	out := a.session.Out
	line := a.session.StatusLine()
	options.Progress = func(lines int64) { line.Show(out.Say(bilingual.Text{"reading: %s lines", "lendo: %s linhas"}, lines)) }
	preview, err := data.Match(ctx, options)
	line.Done()
	switch {
	case err != nil:
		out.Line(sheet.AsIs, err)
		out.Line(bilingual.Text{"A flag can follow the path.", "Uma opção pode vir depois do caminho."})
	case preview.Kind != group.Kind:
		out.Line(bilingual.Text{"That is the list of %s, so nothing is decided.", "Essa é a lista de %s, por isso nada é decidido."},
			preview.Kind)
	}
	return preview, err == nil && preview.Kind == group.Kind
}

func (a *Asker) decideByList(ctx context.Context, data service.Service, preview match.Preview) error {
	ready, _, _ := preview.Decidable()
	if len(ready) == 0 {
		return nil
	}
	out := a.session.Out
	arrived := len(preview.Arrived.Effects)
	agrees, err := out.Decides(ctx, out.Say(bilingual.Text{"Confirm %s, and resend %s?", "Confirmar %s, e reenviar %s?"},
		arrived, len(ready)-arrived))
	if err != nil || !agrees {
		return err
	}
	var names []string
	for _, path := range filesOf(preview) {
		names = append(names, filepath.Base(path))
	}
	note := out.Say(bilingual.Text{"the provider's list %s", "a lista %s do provedor"}, strings.Join(names, ", "))
	note, err = a.askForNote(ctx, note)
	if err != nil {
		return err
	}
	var decisions []ledger.Decision
	for _, effect := range ready {
		decisions = append(decisions, effect.Decision(preview.File, note, app.Origin(a.session.Version)))
	}
	// These decisions need no further guard, because the comparison has applied those for a list already.
	return a.record(ctx, data, decisions, func(ledger.Decision) (refusal, err error) { return nil, nil })
}
