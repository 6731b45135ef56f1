package cmd

import (
	"slices"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/store/purge"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/schema/bilingual"
)

// eraseKeys is "reprise purge" for some keys and events.
func eraseKeys(a *app.App, cmd *cobra.Command, e purge.Erasure, apply bool, accepted []string) error {
	if cmd.Flags().Changed("older-than") || cmd.Flags().Changed("every-event") {
		return exit.AsUsage(bilingual.New("--key and --event erase at any age: leave out --older-than and --every-event",
			"--key e --event apagam em qualquer idade: tire --older-than e --every-event"))
	}
	if slices.Contains(e.Keys, "") || slices.Contains(e.Events, "") {
		return exit.AsUsage(bilingual.New("--key or --event is empty", "--key ou --event está vazio"))
	}
	ctx, out, line := cmd.Context(), a.Sheet(), a.StatusLine()
	pool, err := a.Migrated(ctx)
	if err != nil {
		return err
	}
	e.Folded, e.Origin = purge.Folded(a.Config.Handlers()), app.Origin(a.Version)
	if e.Began, err = service.CatchUp(cmd.Context(), a, a.Config); err != nil {
		return err
	}
	line.Show(out.Say(bilingual.Text{"counting, in the whole ledger", "contando, no ledger inteiro"}))
	r, err := e.Count(ctx, pool)
	if err == nil && apply {
		line.Show(out.Say(bilingual.Text{"erasing %s {row|rows}", "apagando %s {linha|linhas}"}, r.Rows.Sum()))
		err = a.Noted(ctx, func() (err error) {
			r, err = e.Apply(ctx, pool, r.Rows)
			return err
		})
	}
	if line.Done(); err != nil {
		return err
	}
	var gaps []archiveGap
	if len(e.Keys) > 0 { // An event is erased by its id, without the archive's help.
		if gaps, err = findArchiveGaps(ctx, pool, r, accepted); err != nil {
			return err
		}
	}
	for _, gap := range gaps {
		a.Tell(gap.withFlag())
	}
	if a.JSON {
		err = console.PrintJSON(out.Writer, struct {
			purge.Erased
			Applied bool     `json:"applied"`
			Tables  []string `json:"tables"`
		}{r, apply, tablesOfTeam(a)})
	} else {
		out.Erased(r, apply, tablesOfTeam(a))
	}
	isWhole := r.Whole() && len(gaps) == 0
	if err == nil && !isWhole {
		return exit.Silent(exit.Partial)
	}
	return err
}

// tablesOfTeam returns the tables of states, and the tables and topics of sources.
func tablesOfTeam(a *app.App) []string {
	names := []string{}
	for _, h := range a.Config.Handlers() {
		if t := h.State(); t != nil {
			names = append(names, t.Name)
			for _, child := range t.Children {
				names = append(names, child.Table)
			}
			if t.Snapshot != nil {
				names = append(names, t.Snapshot.Table)
			}
		}
	}
	for _, s := range a.Config.Sources {
		names = append(names, s.Table+s.Topic)
	}
	slices.Sort(names)
	return slices.Compact(names)
}
