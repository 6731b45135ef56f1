package report

import (
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

var (
	lastChecks   = bilingual.Text{"The last checks of", "As últimas verificações de"}
	checkVerdict = message.Label("verdict")
	findings     = message.Label("findings")
	checks       = bilingual.Text{"Checks", "Verificações"}
	markLegend   = bilingual.Text{
		"✓ clean · ▲ open · ● repaired · ○ acknowledged or checked again",
		"✓ em ordem · ▲ em aberto · ● reparada · ○ reconhecida ou verificada de novo",
	}
	marks = map[record.VerdictState]string{
		record.VerdictClean: "✓", record.VerdictOpen: "▲", record.VerdictRepaired: "●",
		record.VerdictAcknowledged: "○", record.VerdictReplaced: "○",
	}
)

// history is the chart of a schedule's verdicts: a row of events above a row of findings. Each has its own scale, so
// that one fault among a million events shows.
type history struct {
	Title, Events, Findings, Legend string
	Nights                          []nightBars
}

// nightBars is the column of one verdict.
type nightBars struct {
	X, Events, Findings float64 // its middle, and the heights
	Mark, Day, Says     string
	Open                bool
}

func (w writer) histories(verdicts []record.Verdict) (list []history) {
	for _, nights := range query.BySchedule(verdicts) {
		var mostEvents, mostFound int64
		for _, v := range nights {
			mostEvents, mostFound = max(mostEvents, v.Events), max(mostFound, v.Found.Count())
		}
		scale := ": 0 " + w.say(until) + " "
		h := history{
			Title: w.say(lastChecks) + " " + clean(nights[0].Schedule), Legend: w.say(markLegend),
			Events:   w.say(events) + scale + w.number(mostEvents),
			Findings: w.say(findings) + scale + w.number(mostFound),
		}
		for i, v := range nights {
			n := nightBars{
				X:      (float64(i) + 0.5) * plane / query.Nights,
				Events: barHeight(v.Events, mostEvents), Findings: barHeight(v.Found.Count(), mostFound),
				Mark: marks[v.State], Open: v.Open(), Says: strings.Join(w.verdictRow(v), " · ") + " " + w.say(events),
			}
			if (len(nights)-1-i)%2 == 0 {
				n.Day = message.BareDay.Format(v.Noon(), w.language, w.zone)
			}
			h.Nights = append(h.Nights, n)
		}
		list = append(list, h)
	}
	return list
}

func barHeight(n, most int64) float64 {
	if n == 0 {
		return 0
	}
	return max(3, 50*float64(n)/float64(most))
}

func (w writer) verdictRow(v record.Verdict) []string {
	found := "–"
	counts := v.Found.Counts()
	if v.Open() {
		counts = v.Left.Counts() // A part may have been repaired.
	}
	if len(counts) > 0 {
		found = w.about(v.Handler).message(message.Join(counts))
	}
	return []string{clean(v.Replay), w.word(string(v.State)), found, w.number(v.Events)}
}

// checks lists the newest verdict of each schedule, and the charted ones that needed a person. Mail programs and the
// text have no chart.
func (w writer) checks(verdicts []record.Verdict) section {
	s := section{
		Title: w.say(checks), Left: 3,
		Head: []string{w.say(titleReplay), w.say(checkVerdict), w.say(findings), w.say(events)},
	}
	for _, nights := range query.BySchedule(verdicts) {
		for i, v := range nights {
			if v.OpenedAt != nil || i == len(nights)-1 {
				s.Rows = append(s.Rows, w.verdictRow(v))
			}
		}
	}
	return s
}

func (r Report) verdicts() []record.Verdict {
	if r.Replay != nil {
		return r.Replay.Verdicts
	}
	return r.Night.Verdicts
}
