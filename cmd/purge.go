package cmd

import (
	"fmt"
	"strings"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/store/purge"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/schema/bilingual"
)

// sparedSQL names the replays that a purge leaves alone, unless they and all their events are too young for it.
const sparedSQL = `
	select id from reprocessamento
	where id = any(expurgo_poupa()) and (janela_de is null or janela_de < $1 or terminado_em < $1) order by id`

func newPurge(a *app.App) *cobra.Command {
	var age string
	var apply, everyEvent bool
	var erasure purge.Erasure
	var accepted []string
	c := &cobra.Command{
		Use:   "purge {--older-than AGE | --key KEY | --event ID}",
		Short: "Remove personal data, by age or of one person: payloads, contents and answers",
		Long: "Counts, by table, the rows with personal data older than an age; with --apply it removes the data. " +
			"Rows stay, and with them all that keeps an effect from being repeated: keys, states, hashes, ids, " +
			"positions and versions. The state that handlers keep stays too, and so do decisions with their " +
			"notes.\n\n" +
			"Removed are contents and answers of effects that finished before then, what was logged about them, " +
			"and the payloads of their events. A payload stays while an effect of its event is reserved, " +
			"refused or uncertain, while an unfinished replay or an open check covers it, while a live consumer has not come to it, " +
			"and if a handler folds events of its type. Events of which no effect is known keep theirs, because " +
			"a replay could still bring their effects about; --every-event removes these as well.\n\n" +
			"A replay that comes to a purged event names it as one that cannot be processed. The purge is in " +
			"the chain of decisions. It may be interrupted at any time; the next one does the rest. Only the " +
			"owner of the tables may purge. Backups keep what they have.\n\n" +
			"With --key or --event it erases the data of those keys and events from all tables of Reprise, at any age, " +
			"and no later pull or import brings it back. It pulls the sources first, to find the newest effects. " +
			"It names what it must leave, and exits with 3 if some of " +
			"that is in its own tables, or if the archive lacks events whose effects may be of those keys.",
		Example: "  reprise purge --older-than 180d\n  reprise purge --older-than 180d --apply\n" +
			"  reprise purge --older-than 2026-01-01 --every-event --apply\n  reprise purge --key order-77 --apply",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := flags.CheckAccepted(accepted, deletedEvents, unarchivedEvents); err != nil {
				return err
			}
			if len(erasure.Keys)+len(erasure.Events) > 0 {
				return eraseKeys(a, cmd, erasure, apply, accepted)
			}
			ctx := cmd.Context()
			before, err := instantAgo(a, cmd, age)
			if err != nil {
				return err
			}
			p := purge.Purge{
				Before: before, EveryEvent: everyEvent, Keep: purge.Folded(a.Config.Handlers()),
				Origin: app.Origin(a.Version),
			}
			line := a.StatusLine()
			watch := func(doing bilingual.Text) func(purge.Rows) {
				return func(r purge.Rows) {
					line.Show(a.Sheet().Say(bilingual.Text{"%s: %s {row|rows}", "%s: %s {linha|linhas}"}, doing, r.Sum()))
				}
			}
			rows, err := p.Count(ctx, a.Pool, watch(bilingual.Text{"count", "conta"}))
			if err == nil && apply && rows.Sum() > 0 {
				err = a.Noted(ctx, func() (err error) {
					rows, err = p.Apply(ctx, a.Pool, rows, watch(bilingual.Text{"purge", "expurga"}))
					return err
				})
			}
			line.Done()
			if err != nil {
				return err
			}
			spared, err := db.Collect(ctx, a.Pool, pgx.RowTo[string], sparedSQL, before)
			if err != nil {
				return err
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), map[string]any{
					"before": before, "applied": apply, "rows": rows, "spared": spared,
				})
			}
			a.Sheet().PurgedRows(rows)
			said := message.WouldPurge(rows.Sum(), before)
			if apply {
				said = message.Purged(rows.Sum(), before)
			}
			fmt.Fprintln(cmd.OutOrStdout(), a.Printer().Message(said))
			if len(spared) > 0 {
				a.Sheet().Line(bilingual.Text{
					"still needed, so their events and lists stay until they end, are cancelled or acknowledged: %s",
					"ainda necessários, e por isso seus eventos e listas ficam até terminarem, serem cancelados ou reconhecidos: %s",
				}, strings.Join(spared, ", "))
			}
			return nil
		},
	}
	f := c.Flags()
	f.StringVar(&age, "older-than", "", "an `age` such as 180d, or a date")
	f.StringArrayVar(&erasure.Keys, "key", nil, "erase all events of this `key`, as the archive has it; may be repeated")
	f.StringArrayVar(&erasure.Events, "event", nil, "erase the event with this `id`; may be repeated")
	f.BoolVar(&apply, "apply", false, "remove the data; without it they are counted")
	f.BoolVar(&everyEvent, "every-event", false, "also remove the payloads of events without a known effect")
	f.StringArrayVar(&accepted, "accept", nil,
		"count an erasure as whole in spite of the gap with this `name`: deleted-events or unarchived-events; may be repeated")
	return c
}

// instantAgo converts an age or a date to an instant, which must be past.
func instantAgo(a *app.App, cmd *cobra.Command, age string) (time.Time, error) {
	if age == "" {
		return time.Time{}, exit.AsUsage(bilingual.Errorf(
			"--older-than: give an age such as 180d, or a date; or else --key or --event",
			"--older-than: informe uma idade como 180d, ou uma data; ou então --key ou --event",
		))
	}
	if m := minutesOrMonths().FindStringSubmatch(age); m != nil {
		return time.Time{}, exit.AsUsage(bilingual.Errorf(
			"--older-than %[1]sm could be minutes or months: write %[1]smin, or days such as 180d",
			"--older-than %[1]sm pode ser minutos ou meses: escreva %[1]smin, ou dias como 180d", m[1]))
	}
	at, err := service.Since(cmd.Context(), a, "--older-than", age)
	return at.Truncate(time.Microsecond), err
}

// minutesOrMonths matches an age such as 6m, which many type for months. A purge cannot be taken back.
var minutesOrMonths = lazy.Regexp(`^\s*[+-]?([0-9.]+) *m\s*$`)
