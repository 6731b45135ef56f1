package tui

import (
	"context"
	"regexp"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/screen/action"
	"reprise.dev/reprise/tui/internal/tuitest"
)

type accountsHandler struct{ replay.Handler }

func (accountsHandler) State() *replay.Table { return &replay.Table{Name: "accounts"} }

func TestScreens_UseTheTeamsWord(t *testing.T) {
	t.Parallel()
	builtInNoun := regexp.MustCompile(`(?i)[ │]orders?[ ,.:].{0,30}`)
	for _, s := range scenes {
		r := newRig(t, rigOptions{Options: Options{Handlers: record.Handlers{"comissao": accountsHandler{}}}, w: 120, h: 40})
		r.open(s.screen, s.replay)
		for _, key := range s.keys {
			r.press(key)
			r.advance(300 * time.Millisecond)
		}
		if found := builtInNoun.FindString(r.frame()); found != "" {
			t.Errorf("%s says %q", s.name, found)
		}
	}
}

// byPasses is a site without a daemon, whose partial apply is a canary.
type byPasses struct{ *tuitest.Store }

func (byPasses) Status(context.Context) (status.Status, error) {
	return status.Status{At: tuitest.Noon, Passes: &status.Passes{}}, nil
}

func (d byPasses) Progress(ctx context.Context, id string) (record.Progress, error) {
	p, err := d.Store.Progress(ctx, id)
	p.Hosts = nil
	if p.Replay.State == record.Partial {
		p.Replay.Summary = &record.Summary{Missing: []message.Message{message.Limit(3), message.Unfinished()}}
		p.Replay.Summary.Effects = map[string]record.EffectCounters{"mail": {Applied: 3}}
	}
	return p, err
}

func TestProgress_SaysWhatComesNext(t *testing.T) {
	t.Parallel()
	r := newRig(t, rigOptions{w: 120, h: 40, data: func(s *tuitest.Store) Data { return byPasses{s} }})
	r.open(screen.Progress, "aplicar-2026-10-14-v2")
	r.sees("waiting  aplicar-2026-10-14-v2", "Queued for the next pass.")
	r.open(screen.Progress, "aplicar-2026-10-14-v1")
	r.press("down", "right")
	r.sees("The canary has sent 3. e lists its effects, and r sends the rest.")
	if strings.Contains(r.frame(), "artition") {
		t.Errorf("a canary shows partitions:\n%s", r.frame())
	}
	r.press("e")
	r.sees("applied")
}

func TestApprove_AStatementIsNeverUncertain(t *testing.T) {
	t.Parallel()
	r := newRig(t, rigOptions{Options: Options{Statements: []string{"books"}}})
	for provider, want := range map[string]string{"books": "exactly once", "mail": "go to review"} {
		rule := record.Rule{Mode: record.ModeApply, Provider: provider, Policy: ledger.Policy{OnFailure: ledger.Keep}}
		if got := action.Rule(r.app.env, rule); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
