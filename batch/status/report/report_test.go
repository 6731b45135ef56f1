package report_test

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/status/report"
	"reprise.dev/reprise/ledger"
)

const evil = `<script>alert(1)</script>"'&` + "\u202e" + `{{.}}`

// reports returns those of an apply with something in each of its lists, and of its night, with hostile texts from
// people and events.
func reports(t *testing.T) []report.Report {
	t.Helper()
	b := batchtest.New(t)
	b.Archive(2, 3, 4)
	b.Event(1, evil, 1, `{"valorCentavos":10000,"percentual":5}`)
	b.Event(5, evil+"5", 1, `{"valorCentavos":"<b>"}`)
	for position, fault := range map[int64]faultprovider.Fault{1: faultprovider.ActThenDrop, 2: faultprovider.Refuse} {
		b.Provider.Script(batchtest.Key(position), fault)
	}
	b.Config.RefusedStatuses = []int{422}
	r := b.Replay(record.Apply, 5)
	b.Exec(`insert into reprocessamento_ritmo (execucao_id, em, geracao, etapa, feitos, total, efeitos)
		select id, iniciado_em, geracao, 'efeitos', 2, 5, 2 from reprocessamento`)
	b.Exec(
		`insert into reprocessamento_divergencia values ($1, 'ev-1:x', $2, to_jsonb($2::text), '{"valorCentavos": 1}')`,
		r.ID,
		evil,
	)
	books := b.Books()
	uncertain, err := books.Uncertain(t.Context(), ledger.UncertainQuery{})
	if err != nil || len(uncertain) != 1 {
		t.Fatalf("%+v, %v", uncertain, err)
	}
	d := ledger.Decision{
		Key:     uncertain[0].Key,
		Verdict: ledger.Confirm,
		Note:    evil,
		Seen:    uncertain[0].Version,
		Force:   true,
	}
	if _, err := b.Store().Decide(t.Context(), books, d); err != nil {
		t.Fatal(err)
	}
	one, err := report.OfReplay(t.Context(), b.Pool, b.Store(), r.ID)
	if err != nil {
		t.Fatal(err)
	}
	night, err := report.OfStatus(t.Context(), b.Pool, status.Query{
		Next: func(now time.Time) []record.NextFiring {
			return []record.NextFiring{{Task: evil, Next: now}}
		},
	}, time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	return []report.Report{one, night}
}

func write(t *testing.T, r report.Report, f report.Format) string {
	t.Helper()
	var b strings.Builder
	if err := r.Write(&b, f); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// foreign matches content that a page would load from elsewhere, or execute.
var foreign = regexp.MustCompile(
	`(?i)<(script|link|img|iframe|object|embed|base|form)\b|\b(src|href|on[a-z]+)\s*=|url\(|@import|https?:`,
)

// TestWrite_HTML: for any data, the file loads and executes nothing, and has no empty parts.
func TestWrite_HTML(t *testing.T) {
	t.Parallel()
	for _, r := range reports(t) {
		for language, says := range map[message.Language][]string{
			message.English:    {`lang="en"`, "Needs a person"},
			message.Portuguese: {`lang="pt-BR"`, "Exige ação"},
		} {
			r.Language = language
			page := write(t, r, report.HTML)
			if found := foreign.FindString(page); found != "" {
				t.Errorf("%s: the page holds %s", r.Name(), found)
			}
			for _, want := range append(says, "<svg", "&lt;script&gt;alert(1)", `\u202e`, "{{.}}") {
				if !strings.Contains(page, want) {
					t.Errorf("%s: the page does not say %s", r.Name(), want)
				}
			}
			if strings.Contains(page, "\u202e") || strings.Contains(page, "<h2></h2>") ||
				strings.Contains(page, "></th>") ||
				strings.Contains(page, "ZgotmplZ") {
				t.Errorf("%s: something is empty, or was left out:\n%s", r.Name(), page)
			}
		}
	}
}

// TestWrite_SaysAll: text and JSON hold the same lists.
func TestWrite_SaysAll(t *testing.T) {
	t.Parallel()
	r := reports(t)[0]
	text := write(t, r, report.Text)
	for _, want := range []string{
		": partial", "1 of 5 events could not be processed", "1 effect was refused",
		"reprise effects --outcome refused --replay " + r.Replay.ID,
		"Largest changes", "5.00", "Sent with another value", "Events that could not be processed", "Decisions",
		"confirm",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the text does not say %q:\n%s", want, text)
		}
	}
	var back struct {
		Replay struct{ Changes, Mismatched, Failures, Decisions, Progress []any }
	}
	if err := json.Unmarshal([]byte(write(t, r, report.JSON)), &back); err != nil {
		t.Fatal(err)
	}
	got := back.Replay
	if len(got.Changes) != 4 || len(got.Mismatched) != 1 || len(got.Failures) != 1 || len(got.Decisions) != 1 ||
		len(got.Progress) == 0 {
		t.Errorf("%+v", got)
	}
	if page := write(t, r, report.HTML); !strings.Contains(page, ">sending effects<") {
		t.Error("the chart does not say which stage a line is")
	}
	if err := r.Write(new(strings.Builder), "pdf"); err == nil {
		t.Error("a format that is none was taken")
	}
}

// TestNight_SimulationAppliesNothing: the effects of a simulation are not among the effects of the night.
func TestNight_SimulationAppliesNothing(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(7)...)
	b.Replay(record.Simulate, 7)
	night, err := report.OfStatus(t.Context(), b.Pool, status.Query{}, time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	if text := write(t, night, report.Text); !regexp.MustCompile(`simulate +done +7 +– +– +– `).MatchString(text) {
		t.Errorf("\n%s", text)
	}
}
