package query_test

import (
	"fmt"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

func TestReplays_FoldedPages(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Exec(`insert into reprocessamento (id, manipulador, modo, estado, particoes, politica, agenda, simulacao_id, criado_em)
		select id, 'comissao', case when approved is null then 'simular' else 'aplicar' end, 'concluido', 1, '{}',
			schedule, approved, '2026-01-01'::timestamptz + minute * interval '1 minute'
		from (values (1, 'n-1', 'n', null), (2, 'own', null, null), (3, 'n-2', 'n', null), (4, 'own.2', null, null),
			(5, 'mend', null, 'n-1'), (6, 'change-7', null, null), (7, 'apply-own', null, 'own'), (8, 'n-1.2', 'n', null)
		) made(minute, id, schedule, approved)`)
	for text, want := range map[string]string{
		"":      "n-1(3) apply-own change-7 own.2 n-2(1) own",
		"mend":  "n-1(3)",
		"!mend": "apply-own change-7 own.2 n-2(1) own",
	} {
		asked := query.Replays{FoldsSeries: true, FoldsRepairs: true, Text: text, Limit: 2}
		var lines []string
		for {
			page, err := b.Store().Replays(t.Context(), asked)
			if err != nil {
				t.Fatal(err)
			}
			if len(page) == 0 {
				break
			}
			for _, r := range page {
				if r.Series != nil {
					r.ID = fmt.Sprintf("%s(%d)", r.Series.Name, len(r.Series.Replays))
				}
				lines = append(lines, r.ID)
				asked.Before = r.CreatedAt
			}
		}
		count, err := b.Store().ReplayCount(t.Context(), asked)
		got := strings.Join(lines, " ")
		if got != want || err != nil || count != (query.Count{Rows: int64(len(lines))}) {
			t.Errorf("%q lists %s and counts %+v, want %s; %v", text, got, count, want, err)
		}
	}
}

// TestReplays_SettledApply has two applies that end with the same uncertain effects, which only the first has reserved.
func TestReplays_SettledApply(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1, 2, 3)
	b.Provider.Script(batchtest.Key(1), faultprovider.ActThenDrop)
	b.Provider.Script(batchtest.Key(3), faultprovider.ActThenDrop)
	first := b.Replay(record.Apply, 3)
	second := b.Run(b.QueueWith(record.Request{ID: "second", Mode: record.Apply, Scope: batchtest.Positions(1, 2)}))
	wantSettled := func(when string, want map[string]bool) {
		t.Helper()
		list, err := b.Store().Replays(t.Context(), query.Replays{})
		if err != nil || len(list) != len(want) {
			t.Fatal(list, err)
		}
		for _, r := range list {
			progress, err := b.Store().Progress(t.Context(), r.ID)
			isSettled := r.Conclusion().Kind == record.ConclusionSettled
			if err != nil || r.State != record.Partial || isSettled != want[r.ID] ||
				progress.Replay.Settled != isSettled {
				t.Errorf("%s, %s is %s and %+v; %v", when, r.ID, r.State, r.Conclusion(), err)
			}
		}
	}
	decide := func(position int64, verdict ledger.Verdict) {
		t.Helper()
		standing, err := b.Store().Standing(t.Context(), batchtest.Key(position))
		if err == nil {
			_, err = b.Books().Decide(t.Context(), ledger.Decision{
				Key: batchtest.Key(position), Verdict: verdict, Note: "checked", Seen: standing.Seen(), Force: true,
			})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	wantSettled("before a decision", map[string]bool{first.ID: false, second.ID: false})
	decide(1, ledger.Confirm)
	wantSettled("with one effect left", map[string]bool{first.ID: false, second.ID: true})
	decide(3, ledger.Resend)
	wantSettled("while the resend waits", map[string]bool{first.ID: false, second.ID: true})
	b.Sweep()
	wantSettled("at the end", map[string]bool{first.ID: true, second.ID: true})
}
