// Package action contains the actions on replays, for all screens. Each action first describes its effects in a dialog.
package action

import (
	"context"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/keys"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// Controller stops and starts replays.
type Controller interface {
	Pause(ctx context.Context, id string) error
	// Resume continues a replay, with new limits if given.
	Resume(ctx context.Context, id string, limits *record.Limits) error
	Cancel(ctx context.Context, id string) error
	// Revert restores the state from before an apply, where it is still current.
	Revert(ctx context.Context, id string) (reverted, left int64, err error)
	// SetRates slows an apply. A rate of 0 is no limit.
	SetRates(ctx context.Context, id string, rowsPerSecond, callsPerSecond int64) error
}

// The actions that each state allows. An unknown state ("") allows all: the database decides.
func canPause(s record.State) bool { return s == "" || s == record.Running || s == record.Queued }

func canResume(s record.State) bool {
	return s == "" || s == record.Paused || s == record.Partial || s == record.Failed
}

func canCancel(s record.State) bool { return canPause(s) || canResume(s) }

// Keys returns the keys for actions on a replay, except revert, separated into allowed and disallowed ones with the
// reason. There are none for a replay that was not read yet.
func Keys(k *keys.Map, r record.Replay) (able []key.Binding, unable []screen.Unable) {
	if r.State == "" {
		return nil, nil
	}
	resumes, onlyResumes := canResume(r.State), text.OnlyResume
	if text.NothingOwed(r) != (bilingual.Text{}) {
		resumes, onlyResumes = false, text.OnlyOwed
	}
	for _, action := range []struct {
		key     key.Binding
		allowed bool
		only    bilingual.Text
	}{
		{k.Pause, canPause(r.State), text.OnlyPause},
		{k.Resume, resumes, onlyResumes},
		{k.Cancel, canCancel(r.State), text.OnlyCancel},
		{k.Approve, CanApprove(r), text.OnlyApprove},
	} {
		if action.allowed {
			able = append(able, action.key)
		} else {
			unable = append(unable, screen.Unable{Key: action.key, Why: action.only})
		}
	}
	if !CanRevert(r) {
		unable = append(unable, screen.Unable{Key: k.Revert, Why: text.OnlyRevert})
	}
	return able, unable
}

type verb struct {
	title, what, button, done bilingual.Text
	allowed                   func(record.State) bool
	danger                    bool
	fields                    []form.Field
	run                       func(ctx context.Context, id string, v form.Values) error
}

func plain(run func(context.Context, string) error) func(context.Context, string, form.Values) error {
	return func(ctx context.Context, id string, _ form.Values) error { return run(ctx, id) }
}

// Pause asks whether to pause a replay.
func Pause(e *screen.Env, c Controller, r record.Replay) tea.Cmd {
	return ask(e, r, verb{
		text.PauseTitle, text.PauseWhat, text.PauseButton, text.PauseDone, canPause, false, nil,
		plain(c.Pause),
	})
}

// Resume asks whether to resume a replay.
func Resume(e *screen.Env, c Controller, r record.Replay) tea.Cmd {
	if why := text.NothingOwed(r); why != (bilingual.Text{}) {
		return e.Tell(toast.Warn, bilingual.Text{"%s: %s", "%s: %s"}, e.S(text.LabelRest), e.S(why))
	}
	what := text.ResumeWhat
	if r.State == record.Partial || r.State == record.Failed {
		what = text.ResumeAgainWhat
	}
	if !r.Abilities().RunsAnywhere {
		what = bilingual.Text{
			"The repair goes on when its own command runs again, or with a runner that has its file.",
			"O reparo continua quando o comando dele for repetido, ou com um executor que tenha o arquivo.",
		}
	}
	v := verb{
		text.ResumeTitle, what, text.ResumeButton, text.ResumeDone, canResume, false, nil,
		func(ctx context.Context, id string, v form.Values) error {
			limits, _ := parseLimit(v["limit"])
			return c.Resume(ctx, id, limits)
		},
	}
	if r.Limits.Effects > 0 && r.Mode != record.Simulate { // the limit may have stopped it
		v.fields = []form.Field{limitField(e, r.Limits)}
	}
	return ask(e, r, v)
}

// limitField asks for a limit of effects in place of the current one.
func limitField(e *screen.Env, now record.Limits) form.Field {
	hint := e.S(bilingual.Text{"empty: no limit; a few for a canary", "vazio: sem limite; poucos para um canário"})
	if now.Effects > 0 {
		hint = e.S(text.ResumeLimitHint, e.Int(now.Effects))
	}
	return form.Field{Name: "limit", Label: e.S(text.ResumeLimit), Hint: hint, Check: func(s string) string {
		if _, ok := parseLimit(s); !ok {
			return e.S(text.QueueBadNumber, e.S(text.ResumeLimit), e.Int(0), e.Int(mostEffects))
		}
		return ""
	}}
}

// Cancel asks whether to cancel a replay.
func Cancel(e *screen.Env, c Controller, r record.Replay) tea.Cmd {
	what := text.CancelApplyWhat
	if r.Mode == record.Simulate {
		what = text.CancelSimulationWhat
	}
	if r.State == record.Partial || r.State == record.Failed {
		what = bilingual.Text{
			"It ended incomplete, and the missing work is given up. Cancelling undoes nothing. " +
				"A cancelled replay cannot be resumed or approved.",
			"Terminou com pendências, e o que falta não será feito. Cancelar não desfaz nada. " +
				"Um replay cancelado não pode ser retomado nem aprovado.",
		}
	}
	if r.Mode != record.Simulate {
		for language := range what {
			what[language] += " " + text.Withdraws[language]
		}
	}
	return ask(e, r, verb{
		text.CancelTitle, what, text.CancelButton, text.CancelDone, canCancel, true, nil,
		plain(c.Cancel),
	})
}

func ask(e *screen.Env, r record.Replay, v verb) tea.Cmd {
	id := nameOf(e, r)
	if !v.allowed(r.State) {
		_, word, _ := e.StateOf(r.State)
		return e.Tell(toast.Warn, text.ActionNotNow, id, word)
	}
	return e.Form(form.Spec{
		Title: e.S(v.title, id),
		Body: func(_ form.Values, w int) layout.Block {
			body := e.Paragraph(e.S(v.what), e.Theme.Text, w)
			if r.Holder != "" {
				body = append(body, "")
				body = append(body, e.Paragraph(e.S(text.ActionHeld, text.Clean(r.Holder)), e.Theme.Warn, w)...)
			}
			return body
		},
		Fields: v.fields,
		Submit: e.S(v.button),
		Danger: v.danger,
		Do: func(values form.Values) (func() (tea.Msg, error), string) {
			return func() (tea.Msg, error) {
				ctx, cancel := context.WithTimeout(e.Ctx, screen.Quick)
				defer cancel()
				if err := v.run(ctx, r.ID, values); err != nil {
					return nil, err
				}
				return screen.Changed{Toast: screen.Toast{Kind: toast.Good, Text: e.S(v.done, id)}}, nil
			}, ""
		},
	})
}

const mostEffects = 1 << 50

// parseLimit reads a new limit of effects; "" keeps the current one, 0 removes it.
func parseLimit(s string) (*record.Limits, bool) {
	if s == "" {
		return nil, true
	}
	n, err := parseNumber(s)
	if err != nil || n < 0 || n > mostEffects {
		return nil, false
	}
	return &record.Limits{Effects: n}, true
}
