package facts

import (
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/bilingual"
)

func TestOfEffects_AddsUp(t *testing.T) {
	t.Parallel()
	counters := record.EffectCounters{
		Applied: 1, Registered: 2, Uncertain: 4, Refused: 24, TooOld: 8,
		Pending: 224, Waiting: 32, Held: 64, Barred: 64,
		Suppressed: 256, Superseded: 512, Differs: 2,
	}
	var sum, seen int64
	for _, count := range OfEffects(counters, false) {
		if !count.IsSubset {
			sum += count.Number
			seen |= count.Number
		}
	}
	if sum != 1023 || seen != 1023 {
		t.Errorf("got the sum %b of the bits %b, want each of ten outcomes once", sum, seen)
	}
}

func TestOfEnd_OnlyErasedEventsLeaveACheckDone(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		verdict *record.Verdict
		more    []message.Message
		want    record.State
	}{
		"erased":      {&record.Verdict{}, nil, record.Done},
		"no check":    {nil, nil, record.Partial},
		"failed":      {&record.Verdict{Found: record.Findings{Failures: 1}}, nil, record.Partial},
		"lag":         {&record.Verdict{Left: record.Findings{Lag: 1}}, nil, record.Partial},
		"an open gap": {&record.Verdict{}, []message.Message{message.OpenGap(1, time.Hour)}, record.Partial},
	} {
		summary := &record.Summary{Counters: record.Counters{Poison: 1}, Missing: append(c.more, message.Poison(1))}
		state, reasons, erased := OfEnd(record.Replay{State: record.Partial, Verdict: c.verdict, Summary: summary})
		if state != c.want || (erased == 1) != (state == record.Done) || (erased == 1) != (len(reasons) == 0) {
			t.Errorf("%s: %s, %v, %d erased", name, state, reasons, erased)
		}
	}
}

func TestOfScope(t *testing.T) {
	t.Parallel()
	midnight := time.Date(2026, 10, 14, 3, 0, 0, 0, time.UTC)
	lasting := func(d time.Duration) record.Scope {
		return record.Scope{From: &midnight, To: new(midnight.Add(d)), Zone: "America/Sao_Paulo"}
	}
	for want, scope := range map[string]record.Scope{
		"day 2026-10-14 -03":                                 lasting(24 * time.Hour),
		"days 2026-10-14 to 2026-10-15 -03":                  lasting(48 * time.Hour),
		"2026-10-14 00:00 -03 to 2026-10-14 01:00 -03":       lasting(time.Hour),
		"2026-10-14 00:00:00 -03 to 2026-10-14 00:00:01 -03": lasting(time.Second),
		"account order %s; types order.paid":                 {Orders: []string{"order %s"}, Types: []string{"order.paid"}},
		"6 accounts":                                         {Orders: strings.Fields("a b c d e f")},
	} {
		if got := strings.Join(OfScope(scope, message.Voice{Key: bilingual.Text{"account", "conta"}}), "; "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

type tableHandler struct {
	replay.Handler
	table *replay.Table
}

func (h tableHandler) State() *replay.Table { return h.table }

func TestKeyWord(t *testing.T) {
	t.Parallel()
	tables := map[string]*replay.Table{
		"customer": {Name: "credits", Word: "customer"}, "invoice": {Name: "billing.invoices"},
		"credit note": {Name: `billing."CreditNotes"`}, "policy": {Name: "policies"}, "address": {Name: "addresses"},
		"order status": {Name: "order_status"}, "order": {Name: "comissao", Key: "pedido_id"}, "key": {Name: "fees_v2"},
	}
	all := record.Handlers{}
	for want, table := range tables {
		all[want] = tableHandler{table: table}
		besideMails := record.Handlers{"rows": all[want], "mails": tableHandler{}}
		for _, got := range []bilingual.Text{KeyWord(all, want), KeyWord(besideMails, "")} {
			if got[message.English] != want {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	}
	if got := KeyWord(all, ""); got != anyKey {
		t.Errorf("tables with different words: got %q", got)
	}
}
