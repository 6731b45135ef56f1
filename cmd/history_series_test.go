package cmd

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
)

func sayConclusion(c record.Conclusion) string {
	return strings.TrimSuffix(fmt.Sprint(c.Kind, " ", c.Faults), " 0")
}

// wantSeries checks the folded line of a night or a deploy, and the ids beneath it.
func (m *team) wantSeries(name, conclusion string, members ...string) {
	m.t.Helper()
	asked := query.Replays{FoldsSeries: true, Text: name}
	reader := query.NewReader(m.pool, nil, nil)
	list, err := reader.Replays(m.t.Context(), asked)
	m.must(err)
	count, err := reader.ReplayCount(m.t.Context(), asked)
	m.must(err)
	if len(list) != 1 || count.Rows != 1 || list[0].Series == nil || list[0].Series.Name != name {
		m.t.Fatalf("%s is not one line: %+v, %+v", name, count, list)
	}
	series := list[0].Series
	if got := sayConclusion(series.Conclusion); got != conclusion {
		m.t.Errorf("%s is %s, want %s", name, got, conclusion)
	}
	var ids []string
	for _, member := range series.Replays {
		ids = append(ids, member.ID)
	}
	if len(members) > 0 && !slices.Equal(ids, members) {
		m.t.Errorf("%s has %s, want %s", name, ids, members)
	}
}

// wantNight also checks that the glance of the last nights agrees with the list.
func (m *team) wantNight(daysAgo int, conclusion string, members ...string) {
	m.t.Helper()
	m.wantSeries("nightly-"+m.date(daysAgo), conclusion, members...)
	m.wantGlance(daysAgo, conclusion)
}

func (m *team) wantGlance(daysAgo int, conclusion string) {
	m.t.Helper()
	now, err := status.Read(m.t.Context(), m.pool, status.Query{Nights: 14})
	m.must(err)
	var got []string
	for _, night := range now.Nights {
		if night.Day.Add(12*time.Hour).UTC().Format(time.DateOnly) == m.date(daysAgo) {
			got = append(got, sayConclusion(night.Conclusion))
		}
	}
	if strings.Join(got, ", ") != conclusion {
		m.t.Errorf("the glance has %q for %s, want %s", got, m.date(daysAgo), conclusion)
	}
}

func TestHistory_NightFromFaultsToRepairAndRevert(t *testing.T) {
	m := newTeam(t, "")
	m.trade(2, 3)
	m.exec(`update fees set fee = 1 where id <> 'P-1'`)
	night := m.check(2)
	m.wantNight(2, "unjudged", night)
	m.pass(status.Check)
	m.wantNight(2, "open 2", night)
	wantPhrases(t, m.want(exitPartial, "status").out, night+": 2 faults")
	wantPhrases(t, m.want(exitDone, "replay", "list").out, "CONCLUSION", "2 faults")

	m.want(exitDone, "replay", "approve", night, "--id", "mend")
	m.pass()
	m.wantNight(2, "repaired", "mend", night)

	m.want(exitDone, "replay", "revert", "mend", "--confirm", "mend")
	m.wantNight(2, "reverted")
	wantPhrases(t, m.want(exitPartial, "status").out, "mend: reverted")
	wantPhrases(t, m.want(exitDone, "replay", "list").out, "reverted")
	stored := decode[[]record.Replay](t, m.want(exitDone, "replay", "list", "--json").out)[0]
	if stored.State != record.Done {
		t.Errorf("the stored state of %s is %s", stored.ID, stored.State)
	}

	m.want(exitDone, "replay", "approve", night, "--id", "again")
	m.pass()
	m.check(2)
	m.pass()
	m.wantNight(2, "repaired", night+".2", "again", "mend", night)
}

func TestHistory_AnsweredNights(t *testing.T) {
	m := newTeam(t, "")
	for daysAgo := 4; daysAgo > 1; daysAgo-- {
		m.trade(daysAgo, 1)
		m.check(daysAgo)
	}
	m.exec(`update fees set fee = 1 where id <> 'P-1'`)
	m.pass(status.Check, status.Check)
	kept := "nightly-" + m.date(3)
	later := "nightly-" + m.date(2)
	m.want(exitDone, "replay", "acknowledge", kept, "--keep-rows", "--note", "goodwill")
	m.want(exitDone, "replay", "acknowledge", later, "--note", "later")
	m.wantNight(4, "clean")
	m.wantNight(3, "accepted")
	m.wantNight(2, "put-off")

	m.check(3)
	m.pass()
	m.wantNight(3, "accepted")

	m.want(exitDone, "replay", "delete", "nightly-"+m.date(4))
	m.wantGlance(4, "clean")
}

func TestHistory_CancelledCheckIsNotClean(t *testing.T) {
	m := newTeam(t, "")
	m.trade(2, 1)
	night := m.check(2)
	m.want(exitDone, "replay", "cancel", night)
	m.wantNight(2, "unjudged")
	m.run("run", "--once")
	m.wantNight(2, "unjudged")
}

func TestHistory_DeployIsOneLine(t *testing.T) {
	m := newTeam(t, "")
	m.trade(5, 3)
	m.pass()
	m.deploy(feeText + feeResult)
	m.pass(status.Change)
	m.wantSeries("change-2", "open 6", "change-2")
	m.want(exitDone, "replay", "approve", "change-2", "--id", "fix", "--accept", "change")
	m.pass()
	m.wantSeries("change-2", "repaired", "fix", "change-2")
	m.want(exitDone, "replay", "revert", "fix", "--confirm", "fix")
	m.pass(status.Change)
	m.wantSeries("change-2", "reverted", "change-2.2", "fix", "change-2")
}

func TestHistory_AcceptedDeploy(t *testing.T) {
	m := newTeam(t, "")
	m.trade(5, 3)
	m.pass()
	m.deploy(feeText + feeResult)
	m.pass(status.Change)
	m.want(exitDone, "change", "accept", "--note", "meant")
	m.wantSeries("change-2", "accepted")
}
