package cmd

import (
	"fmt"
	"testing"

	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/ledger"
)

// newCounting is a site with a table of numbers. events are rows of key, version, type and number.
func newCounting(t *testing.T, program string, isFold bool, events string) *site {
	t.Helper()
	t.Parallel()
	s := newStorySite(t, ledger.Keep, fmt.Sprintf(`
[handlers.h]
events = ["set", "note"]
program = '%s'
state = { table = "numbers", key = "id", version = "version", fold = %t, columns = { n = "" } }
[effects.mail]
mode = "apply"
provider = "p"
when = "if-written"`, program, isFold))
	s.exec(`create table numbers (id text primary key, version bigint not null, n bigint not null);
		insert into evento_arquivado
		select row_number() over (), key || version, type, key, version, jsonb_build_object('n', n), '2026-10-14T12:00Z'
		from (values ` + events + `) event(key, version, type, n)`)
	return s
}

func TestP16_SkippedEvents_AreDifferences(t *testing.T) {
	t.Parallel()
	const skipsWrongOnes = `if .payload.n == 999 then {skip: "cancelled"} else {state: {n: .payload.n}} end`
	for _, isFold := range []bool{false, true} {
		t.Run(fmt.Sprint("fold ", isFold), func(t *testing.T) {
			s := newCounting(t, skipsWrongOnes, isFold,
				`('A', 1, 'set', 5), ('B', 1, 'set', 10), ('B', 2, 'set', 999), ('C', 1, 'set', 999)`)
			s.exec(`insert into numbers values ('A', 1, 5), ('B', 2, 999), ('C', 1, 999)`)
			s.repairs(exitPartial, "skipped-rows", sends...)
			found := decode[past.Report](t, s.want(exitPartial, "verify", "--fail-on-difference", "--json").out)
			if found.SkippedN != 1 || found.WrongN != 0 {
				t.Errorf("want B repaired, and C skipped: %+v, %+v", found.Wrong, found.Skipped)
			}
			s.exec(`delete from numbers where id = 'C'`)
			s.repairs(exitDone, "", sends...)
		})
	}
}

// The application may create its rows itself, for an event whose type never gives a state.
func TestP16_StatelessType_IsNoDifference(t *testing.T) {
	s := newCounting(t, `if .type == "note" then {skip: "a note"} else {state: {n: .payload.n}} end`, false,
		`('A', 1, 'set', 5), ('A', 2, 'note', 0), ('B', 1, 'note', 0)`)
	s.exec(`insert into numbers values ('A', 2, 5), ('B', 1, 7)`)
	wantPhrases(t, s.want(exitDone, "verify", "--fail-on-difference").out, "1 compared", "1 row for which no event gives a state")
}

func TestP20_IfWritten_NotForADeletedRow(t *testing.T) {
	t.Parallel()
	const deletesAtZero = `if .payload.n == 0 then {delete: true} ` +
		`else {state: {n: .payload.n}, effects: [{kind: "mail", content: .payload}]} end`
	for _, isFold := range []bool{false, true} {
		t.Run(fmt.Sprint("fold ", isFold), func(t *testing.T) {
			s := newCounting(t, deletesAtZero, isFold, `('A', 1, 'set', 5), ('B', 1, 'set', 7), ('B', 2, 'set', 0)`)
			s.exec(`insert into numbers values ('A', 1, 5);
				update evento_arquivado set ocorrido_em = '2026-10-15T12:00Z' where id = 'B2'`)
			s.prints("mail: 2 wanted = 1 done + 1 superseded", exitDone,
				repairArgs(sends...)...)
			s.wantDeliveries(1)
		})
	}
}

// TestP25_NewerVersion_ClosesTheDebt: the consumer moves on between the plan and the apply.
func TestP25_NewerVersion_ClosesTheDebt(t *testing.T) {
	s := newCounting(t, `{state: {n: .payload.n}, effects: [{kind: "mail", content: .payload}]}`, false,
		`('A', 1, 'set', 5), ('B', 1, 'set', 7)`)
	s.repairs(exitDone, "", "--nothing-sent")
	s.exec(`insert into numbers values ('B', 2, 8);
		insert into evento_arquivado values (3, 'B2', 'set', 'B', 2, '{"n": 8}', '2026-10-15T12:00Z')`)
	s.prints("the plan had 1 superseded", exitDone, repairArgs(sends...)...)
	s.wantOwed("")
}

// TestP20_IfWritten_NotForARowDeletedByHand: the row goes while the mail waits for its resend.
func TestP20_IfWritten_NotForARowDeletedByHand(t *testing.T) {
	s := newCounting(t, `{state: {n: .payload.n}, effects: [{kind: "mail", content: .payload}]}`, false,
		`('A', 1, 'set', 5), ('B', 1, 'set', 7)`)
	s.configure("[handlers.h]", "refused_statuses = [422]\n[handlers.h]")
	s.provider.Script("A1:mail", faultprovider.Refuse)
	s.provider.Script("B1:mail", faultprovider.Refuse)
	s.repairs(exitPartial, "refused", "--nothing-sent", "--yes", "--canary", "0")
	s.exec(`delete from numbers where id = 'A'`)
	s.want(exitDone, "review", "resend", "--all", "--note", "the addresses are valid again")
	s.run("sweep")
	s.wantDeliveries(1)
	if n := s.provider.Delivered("A1:mail"); n != 0 {
		t.Errorf("the deleted row has got %d mails", n)
	}
}

func TestP22_SkippedEvent_Overridden(t *testing.T) {
	s := newCounting(t, `if .payload.n == 999 then {skip: "cancelled"} else {state: {n: .payload.n}} end`, false,
		`('A', 1, 'set', 5), ('B', 1, 'set', 10), ('B', 2, 'set', 999), ('C', 1, 'set', 999)`)
	s.exec(`insert into numbers values ('A', 1, 5), ('B', 2, 999), ('C', 1, 999)`)
	s.want(exitDone, "override", "add", "B", "C", "--member", "n", "--note", "goodwill")
	s.repairs(exitDone, "", sends...)
	s.exec(`update numbers set n = 998 where id = 'C'`)
	s.repairs(exitPartial, "skipped-rows", sends...)
}

// TestP20_IfWritten_ForAnEventWithoutARow: the provider puts the mails off. Meanwhile the row of one key is deleted,
// while the other key has never had a row, because its event gives no state.
func TestP20_IfWritten_ForAnEventWithoutARow(t *testing.T) {
	t.Parallel()
	const notesHaveNoState = `{effects: [{kind: "mail", content: .payload}]} + ` +
		`if .type == "note" then {} else {state: {n: .payload.n}} end`
	for _, isFold := range []bool{false, true} {
		t.Run(fmt.Sprint("fold ", isFold), func(t *testing.T) {
			s := newCounting(t, notesHaveNoState, isFold, `('A', 1, 'note', 5), ('B', 1, 'set', 7)`)
			s.configure("[handlers.h]", "not_sent_statuses = [503]\n[handlers.h]")
			s.provider.Script("A1:mail", faultprovider.Unavailable)
			s.provider.Script("B1:mail", faultprovider.Unavailable)
			s.provider.OnRequest(func(key string) {
				if key == "B1:mail" {
					s.exec(`delete from numbers`)
				}
			})
			s.want(exitDone, "replay", "queue", "--id", "a", "--positions", "1:2", "--apply")
			s.run("replay", "run", "a")
			note := s.provider.Delivered("A1:mail")
			if set := s.provider.Delivered("B1:mail"); note != 1 || set != 0 {
				t.Errorf("the note has got %d mails, and the deleted row %d", note, set)
			}
		})
	}
}
