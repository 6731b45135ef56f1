package cmd

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store/recovery"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

// statement is what a person says about a restore, as typed.
type statement struct {
	backup, since, note string
	replayed            []string
	nothingLost         bool
}

func newRecover(a *app.App) *cobra.Command {
	var said statement
	var snapshot bool
	c := &cobra.Command{
		Use:   "recover",
		Short: "After a restore or a fail-over: state which effects are in doubt, so that sending resumes",
		Long: "After a restore, or a fail-over to a replica, the database may lack effects that were sent last. " +
			"Reprise detects this and sends nothing until a person states which effects are in doubt. Without a " +
			"flag this command shows whether that is the case.\n\n" +
			"--backup takes the time of the backup, or the last moment that the replica had. Reprise works out which " +
			"effects may have left since, and sends them to review: those of later events, of events that a live " +
			"consumer had not read, of queues, of applies that were open, of simulations that awaited an " +
			"approval, and of the applies and checks that schedules have queued since. It needs only the " +
			"database: where this host lacks a handler, its effects go to review when " +
			"something first tries to send them. For a consumer without a checkpoint, it goes back to an hour " +
			"before the event of that consumer's last effect in the ledger.\n" +
			"--replayed adds the scope of an apply that a person queued after the backup. Reprise " +
			"cannot know of those, and a later replay would repeat their effects.\n\n" +
			"--since sends effects of events from that time on to review, unless the ledger has them: no replay " +
			"and no live consumer sends them without a decision. This also applies to such events that are " +
			"imported later. It is the time of an event, not of the backup: choose one before the first event whose " +
			"effects were sent in the lost period. If a " +
			"replay of older events ran then, that is earlier than the lost period itself. If an event has several " +
			"effects of one kind, each of them goes to review when it is first to be sent.\n" +
			"--nothing-lost states that the database has every effect that was sent: a replica that was up to " +
			"date, or a copy made while nothing ran.\n\n" +
			"--snapshot stops sending at once. An earlier snapshot of the server's own disk looks like the same " +
			"server; only a process that kept running can detect it.\n\n" +
			"Limits: the command does not cover effects of events outside the archive, and does not stop a " +
			"consumer that runs its own statements. Your answer is recorded in the chain of decisions.",
		Example: "  reprise recover\n" +
			"  reprise recover --backup \"2026-10-14 03:00\" --note \"restored the backup of 03:00\"\n" +
			"  reprise recover --backup \"2026-10-14 03:00\" --replayed 2026-10-13..2026-10-14 --note \"the nightly apply ran\"\n" +
			"  reprise recover --backup \"2026-10-14 03:00\" --since \"2026-10-13 18:00\" --note \"consumer down since 18:00\"\n" +
			"  reprise recover --nothing-lost --note \"planned switch to db2, replication had caught up\"",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			s, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			if snapshot {
				if err := s.Interrupt(cmd.Context()); err != nil {
					return adviseRole(err, "reviewer")
				}
			}
			if said.backup != "" || said.since != "" || said.nothingLost || len(said.replayed) > 0 {
				return adviseRole(recoverFrom(a, cmd, said), "reviewer")
			}
			known, seen, err := s.Continuity(cmd.Context())
			if err != nil {
				return err
			}
			if known {
				a.Sheet().Line(sheet.AsIs, message.NothingInDoubt())
				return nil
			}
			a.Sheet().Line(bilingual.Text{
				"%s\nlast sign of a runner that it knows: %s\nstate the time of the backup: reprise recover --backup TIME --note WHY",
				"%s\núltimo sinal de um executor que ele conhece: %s\ninforme a hora do backup: reprise recover --backup HORA --note MOTIVO",
			}, message.Interrupted(), seen)
			return exit.Silent(exit.Partial)
		},
	}
	f := c.Flags()
	f.StringVar(&said.backup, "backup", "", "`time` of the backup: date, local time, or timestamp with offset")
	f.StringArrayVar(&said.replayed, "replayed", nil,
		"with --backup: `scope` of an apply since then, as FROM..TO (TO is not included) or positions A:B; "+
			"may be repeated")
	f.StringVar(&said.since, "since", "",
		"events from this `time` on are in doubt: date, local time, or timestamp with offset")
	f.BoolVar(&said.nothingLost, "nothing-lost", false, "nothing was sent that the database does not know")
	f.BoolVar(&snapshot, "snapshot", false,
		"an earlier snapshot of the same disk was started, which looks like the same server")
	f.StringVar(&said.note, "note", "", "`text` for the record: why")
	return c
}

func (s statement) check() error {
	switch {
	case s.since != "" && s.nothingLost:
		return bilingual.New("--since and --nothing-lost exclude each other", "--since e --nothing-lost se excluem")
	case s.backup != "" && s.nothingLost:
		return bilingual.New("--backup and --nothing-lost exclude each other", "--backup e --nothing-lost se excluem")
	case s.backup == "" && len(s.replayed) > 0:
		return bilingual.New("--replayed needs --backup", "--replayed exige --backup")
	case strings.TrimSpace(s.note) == "":
		return bilingual.New("--note must say why", "--note precisa dizer por quê")
	}
	return nil
}

// recoveryOf reads a statement.
func recoveryOf(a *app.App, said statement, now time.Time) (recovery.Recovery, error) {
	r := recovery.Recovery{Note: said.note}
	if err := said.check(); err != nil {
		return r, err
	}
	if said.since != "" {
		at, _, err := a.Times().Instant(said.since)
		if err != nil {
			return r, fmt.Errorf("--since: %w", err)
		}
		r.Since = &at
	}
	if said.backup != "" {
		at, _, err := a.Times().Instant(said.backup)
		if err != nil {
			return r, fmt.Errorf("--backup: %w", err)
		}
		if at.After(now) {
			return r, bilingual.Errorf("--backup: %s has not come yet", "--backup: %s ainda não chegou", said.backup)
		}
		r.Backup = &at
	}
	for _, typed := range said.replayed {
		scope, ok := replayedScope(a, typed)
		if !ok {
			return r, bilingual.Errorf(
				"--replayed %q: write two times as FROM..TO, or two positions as A:B, the earlier one first",
				"--replayed %q: escreva dois momentos como DE..ATÉ, ou duas posições como A:B, em ordem crescente", typed)
		}
		r.Replayed = new(append(r.Scopes(), scope))
	}
	return r, nil
}

// replayedScope reads a window or a range of positions, with the bounds of "replay queue".
func replayedScope(a *app.App, typed string) (s record.Scope, ok bool) {
	if from, to, window := strings.Cut(typed, ".."); window {
		err := flags.ParseScope(&s, from, to, "", "", a.Times())
		return s, err == nil && s.From != nil && s.To != nil && s.From.Before(*s.To)
	}
	err := flags.ParseScope(&s, "", "", typed, "", a.Times())
	return s, err == nil && s.FirstPos != nil && *s.FirstPos <= *s.LastPos && *s.LastPos <= record.MaxPosition
}

func recoverFrom(a *app.App, cmd *cobra.Command, said statement) error {
	ctx, out := cmd.Context(), a.Sheet()
	now, err := a.Opened.Now(ctx)
	if err != nil {
		return err
	}
	r, err := recoveryOf(a, said, now)
	if err != nil {
		return exit.AsUsage(err)
	}
	var covered recovery.Coverage
	var scheduled []recovery.LostApply
	if !said.nothingLost {
		if covered, err = a.Opened.Coverage(ctx); err != nil { // afterwards applies go on
			return err
		}
	}
	stated := r
	if r.Backup != nil {
		if scheduled, err = a.Opened.LostApplies(ctx, a.Config.OpenSchedules(a.Opened), *r.Backup); err != nil {
			return err
		}
	}
	for _, lost := range scheduled {
		r.Replayed = new(append(r.Scopes(), lost.Scope))
	}
	marked, err := markDoubts(ctx, a, out, r)
	switch {
	case err != nil:
		return err
	case r.Backup != nil:
		out.Line(bilingual.Text{
			"in doubt now: %s {effect|effects} that may have left since the backup of %s; sending resumes for all others",
			"em dúvida agora: %s {efeito que pode|efeitos que podem} ter saído desde o backup de %s; todos os outros voltam a ser enviados",
		}, marked, r.Backup)
		out.Coverage(stated, covered, scheduled)
	case r.Since != nil:
		out.Line(bilingual.Text{
			"in doubt now: %s {effect|effects} of events since %s; sending resumes for all others",
			"em dúvida agora: %s {efeito|efeitos} de eventos desde %s; todos os outros voltam a ser enviados",
		}, marked, r.Since)
	default:
		out.Line(bilingual.Text{
			"on record: nothing was lost; sending resumes",
			"registrado: nada se perdeu; os efeitos voltam a ser enviados",
		})
	}
	out.Uncovered(r, covered)
	if !said.nothingLost {
		out.Line(bilingual.Text{
			"The restore has undone every erasure, stop, cancellation and decision of the lost time: repeat them. " +
				"But repeat no resend before you have asked the provider again, because it may have been carried out.",
			"A restauração desfez todo apagamento, parada, cancelamento e decisão do tempo perdido: repita-os. " +
				"Mas não repita um reenvio antes de consultar o provedor de novo, porque ele pode ter sido feito.",
		})
	}
	switch {
	case marked == 0 && len(covered.Unlisted) == 0:
		return nil
	case marked == 0:
		return exit.Silent(exit.Partial)
	}
	out.Line(bilingual.Text{
		`settle them with: reprise review list --reason "database restored"`,
		"decida-os com: reprise review list --reason restaurado",
	})
	return exit.Silent(exit.Partial)
}

func markDoubts(ctx context.Context, a *app.App, out sheet.Sheet, r recovery.Recovery) (marked int64, err error) {
	line := a.StatusLine()
	defer line.Done()
	err = a.Noted(ctx, func() (err error) {
		marked, err = a.Opened.Recover(ctx, r, func(n int64) {
			line.Show(out.Say(bilingual.Text{"%s {effect is|effects are} in doubt so far", "%s {efeito|efeitos} em dúvida até agora"}, n))
		})
		return err
	})
	return marked, err
}
