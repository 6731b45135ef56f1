package session

import (
	"cmp"
	"context"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

// Need notes something that is left to a person, together with its advice.
func (s *Session) Need(kind needs.Kind, count int64, next string, what bilingual.Text, args ...any) {
	s.Report.Needs = append(s.Report.Needs,
		needs.Need{Kind: kind, Count: count, Next: next, Said: s.Out.Say(what, args...)})
}

// NeedKeys notes some effects, if there are any. what takes their number and a list of their keys.
func (s *Session) NeedKeys(kind needs.Kind, effects repair.Keys, next string, what bilingual.Text) {
	if effects.Count > 0 {
		s.Need(kind, effects.Count, next, what, effects.Count, sheet.SomeKeys(effects.First, effects.Count))
		s.Report.Needs[len(s.Report.Needs)-1].Keys = effects.First
	}
}

// Stop ends the run with a need.
func (s *Session) Stop(kind needs.Kind, count int64, next string, what bilingual.Text, args ...any) error {
	s.Need(kind, count, next, what, args...)
	return s.Exit()
}

// Exit ends the run with the exit code of its needs.
func (s *Session) Exit() error { return exit.Silent(s.Report.Needs.ExitCode()) }

// EndedEarly ends the run with a replay that has failed, or that somebody has paused or cancelled.
func (s *Session) EndedEarly(ctx context.Context, one record.Replay) error {
	if err := service.PrintReplay(ctx, s.App, one, record.Activity(one.State)); err != nil {
		return err
	}
	kind := needs.Replay
	switch one.State {
	case record.Failed:
		kind = needs.FailedReplay
	case record.Paused, record.Cancelled:
		kind = needs.HaltedReplay
	}
	return s.Stop(kind, 0, "reprise replay show "+one.ID, bilingual.Text{
		"%s has not reached its end: %s.", "%s não chegou ao fim: %s.",
	}, one.ID, one.State)
}

func (s *Session) StopUntilRunner(command string) error {
	return s.Stop(needs.Runner, 0, command, bilingual.Text{
		"Role %s may not send. Have somebody whose role may send run this same command. Or have a runner work the " +
			"apply, and then run this command again.",
		"O papel %s não pode enviar. Peça a alguém cujo papel possa enviar que execute este mesmo comando. Ou faça um " +
			"executor processar a aplicação, e depois repita este comando.",
	}, s.Role.Name)
}

// StopAtRestore ends a run on a database that was restored and not yet recovered. It comes before the approval, because
// the ledger would refuse each call, and the run would wait for good.
func (s *Session) StopAtRestore(context.Context) error {
	return s.Stop(needs.Restore, 0, "reprise recover", bilingual.Text{
		"The database was restored or failed over, so it may not know what was sent last. Nothing was sent. Say what is " +
			"in doubt, and run this command again.",
		"O banco foi restaurado ou trocado, e pode não saber o que foi enviado por último. Nada foi enviado. Informe o " +
			"que está em dúvida, e repita este comando.",
	})
}

// EndAtPlan ends a run that nobody can answer.
func (s *Session) EndAtPlan(context.Context) error {
	s.Report.Outcome = "planned"
	if s.Role.AwaitsRecovery {
		s.Warn(bilingual.Text{
			`the database was restored or failed over, so nothing can be sent before "reprise recover"`,
			`o banco foi restaurado ou trocado, por isso nada pode ser enviado antes de "reprise recover"`,
		})
	}
	s.BeginPart()
	s.Out.Line(bilingual.Text{
		"This is only the plan: nothing was sent. To carry it out, add --yes or use a terminal.",
		"Isto é só o plano: nada foi enviado. Para executá-lo, acrescente --yes ou use um terminal.",
	})
	return nil
}

// end prints what needs a person, and returns the exit of the run.
func (s *Session) end(ctx context.Context, err error) error {
	isCutShort := ctx.Err() != nil && s.Report.Apply != nil
	if isCutShort && s.IsOfFile && s.Report.Apply.FinishedAt == nil {
		s.Tell(bilingual.Errorf("the same command goes on with the rest; to end it: reprise replay cancel %s",
			"o mesmo comando continua com o resto; para encerrar: reprise replay cancel %s", s.Report.Apply.ID))
	} else if isCutShort && !s.IsOfFile {
		s.Tell(bilingual.Errorf(
			`the same command goes on with %s, and a "reprise run" finishes what was agreed to; to end it: `+
				`reprise replay cancel %s`,
			`o mesmo comando continua %s, e um "reprise run" termina o que foi aceito; para encerrar: `+
				`reprise replay cancel %s`,
			s.Report.Apply.ID, s.Report.Apply.ID))
	}
	if len(s.Report.Needs) == 0 {
		if err == nil && s.Report.Proof != nil {
			if n := s.Report.Proof.Comparison.Omitted.Unknown; n > 0 {
				s.Out.Line(bilingual.Text{
					"Nothing records what %s {effect|effects} said, so {it was|they were} neither checked nor corrected.",
					"Nada registra o conteúdo de %s {efeito|efeitos}, por isso não houve conferência nem correção.",
				}, n)
			}
			s.SayComplete(ctx)
		}
		return err
	}
	s.Heading(bilingual.Text{"Needs a person", "Precisa de uma pessoa"})
	for _, n := range s.Report.Needs {
		for _, line := range n.Lines {
			s.Out.Way(bilingual.Text{line.What, line.What}, line.Command)
		}
		if n.Lines != nil {
			continue
		}
		if n.Ways != nil {
			n.Next = "" // It is the last of their commands.
		}
		s.Out.Way(bilingual.Text{n.Said, n.Said}, n.Next)
		for _, way := range n.Ways {
			s.Out.Way(bilingual.Text{way.What, way.What}, way.Command)
		}
	}
	return cmp.Or(err, s.Exit())
}

// SayComplete says that a repair is complete. It also says if the status has open findings, so that nobody takes the
// line for an all-clear.
func (s *Session) SayComplete(ctx context.Context) {
	said := s.Out.S(bilingual.Text{
		"The repair is complete. Nothing in it needs a person.", "O reparo está completo. Nada nele precisa de uma pessoa.",
	})
	if s.JSON {
		return
	}
	if overview, err := status.Read(ctx, s.Pool, status.Query{}); err == nil && len(overview.RunnerNeeds()) > 0 {
		said += s.Out.S(bilingual.Text{" Findings are still open: reprise status", " Ainda há achados em aberto: reprise status"})
	}
	s.Out.Line(sheet.AsIs, said)
}

// OtherStatementAdvice takes the number and the keys of the effects that ran under an earlier text of their statement.
var OtherStatementAdvice = bilingual.Text{
	"%s {effect|effects} ran before the statement or its functions changed, and {does|do} not run again: %s. " +
		"Check {its|their} rows, and mend them by hand if need be. Then say so, and run this command again.",
	"%s {efeito foi executado|efeitos foram executados} antes de o comando ou suas funções mudarem, e não " +
		"{roda|rodam} de novo: %s. Confira as linhas, e corrija-as à mão se preciso. Depois informe isso, e " +
		"repita este comando.",
}

// WithMatchAdvice adds the quick way to what a repair says of several uncertain effects.
func WithMatchAdvice(uncertain int64, what bilingual.Text) bilingual.Text {
	if uncertain > 1 {
		what[0] += ` With the provider's list, "reprise review match FILE" settles them at once.`
		what[1] += ` Com a lista do provedor, "reprise review match ARQUIVO" resolve todos de uma vez.`
	}
	return what
}
