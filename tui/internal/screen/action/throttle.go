package action

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// CanThrottle reports whether a replay is an apply that has not ended.
func CanThrottle(r record.Replay) bool {
	return r.Mode == record.Apply && (r.State == record.Running || r.State == record.Queued || r.State == record.Paused)
}

// Throttle asks for the rates of an apply.
func Throttle(e *screen.Env, c Controller, r record.Replay) tea.Cmd {
	if e.IsReadOnly || !CanThrottle(r) {
		return e.Tell(toast.Warn, bilingual.Text{
			"Only an apply that has not ended can be throttled, and not from a read-only dashboard.",
			"Só uma aplicação que não terminou pode ser limitada, e não em um painel somente para leitura.",
		})
	}
	name := nameOf(e, r)
	return e.Form(form.Spec{
		Title: e.S(bilingual.Text{"Throttle %s", "Limitar %s"}, name),
		Body: func(_ form.Values, w int) layout.Block {
			return e.Paragraph(e.S(bilingual.Text{
				"Rows are those that state and statements write. Calls are requests to providers. The limits hold for all hosts together, within a second.",
				"Linhas são as que o estado e os comandos gravam. Chamadas são as feitas a provedores. Os limites valem para todas as máquinas juntas, em até um segundo.",
			}), e.Theme.Text, w)
		},
		Fields: []form.Field{
			rateField(e, "rows", bilingual.Text{"rows a second", "linhas por segundo"}, r.Throttle.RowsPerSecond),
			rateField(e, "calls", bilingual.Text{"calls a second", "chamadas por segundo"}, r.Throttle.CallsPerSecond),
		},
		Submit: e.S(bilingual.Text{"Set", "Definir"}),
		Do: func(values form.Values) (func() (tea.Msg, error), string) {
			rates := r.Throttle
			rates.RowsPerSecond, _ = parseRate(values["rows"], rates.RowsPerSecond)
			rates.CallsPerSecond, _ = parseRate(values["calls"], rates.CallsPerSecond)
			return func() (tea.Msg, error) {
				ctx, cancel := context.WithTimeout(e.Ctx, screen.Quick)
				defer cancel()
				if err := c.SetRates(ctx, r.ID, rates.RowsPerSecond, rates.CallsPerSecond); err != nil {
					return nil, err
				}
				said := name + ", " + e.S(text.LabelThrottle) + ": " + e.Throttle(rates)
				return screen.Changed{Toast: screen.Toast{Kind: toast.Good, Text: said}}, nil
			}, ""
		},
	})
}

func rateField(e *screen.Env, name string, label bilingual.Text, now int64) form.Field {
	hint := e.S(bilingual.Text{"no limit now", "sem limite agora"})
	if now > 0 {
		hint = e.S(bilingual.Text{"now %s; 0 lifts it", "agora %s; 0 o retira"}, e.Int(now))
	}
	return form.Field{Name: name, Label: e.S(label), Hint: hint, Check: func(typed string) string {
		if _, isValid := parseRate(typed, now); !isValid {
			return e.S(text.QueueBadNumber, e.S(label), e.Int(0), e.Int(highestRate))
		}
		return ""
	}}
}

const highestRate = 100_000_000

// parseRate keeps the present rate for an empty field.
func parseRate(typed string, now int64) (rate int64, isValid bool) {
	if typed == "" {
		return now, true
	}
	rate, err := parseNumber(typed)
	return rate, err == nil && rate >= 0 && rate <= highestRate
}

// nameOf calls an inner replay by its repair, which is what a person means.
func nameOf(e *screen.Env, r record.Replay) string {
	if !r.Abilities().StandsAlone {
		return e.S(text.ModeRepair) + " " + text.Clean(r.Handler)
	}
	return text.Clean(r.ID)
}
