package report

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/bilingual"
)

// The verdicts on an apply that owes nothing any more.
var (
	wasReverted = bilingual.Text{"was reverted", "foi revertido"}
	wasRepaired = bilingual.Text{"repaired by a later apply", "reparado por uma aplicação posterior"}
)

// document is the content of a report, independent of its format.
type document struct {
	Language string // of the HTML file
	Title    string
	Verdict  string
	Well     bool
	Facts    []string // below the title
	Tiles    []tile
	Chart    *chart
	Checks   []history
	When     *whenChart
	Sections []section
	Foot     string
}

// tile is a headline number.
type tile struct {
	Value, Label string
	Alert        bool
}

// section is a list, or a table.
type section struct {
	Title string
	Alert bool
	Items []item
	Head  []string
	Left  int // text columns, before those of numbers
	Rows  [][]string
}

func (s section) empty() bool { return len(s.Items)+len(s.Rows) == 0 }

// item is a sentence, with the command for its details.
type item struct {
	Text, Detail, Command string
	Ways                  []item
}

func (r Report) document() document {
	w := writer{language: r.Language, zone: r.zone(), handlers: r.Handlers}.about(cmp.Or(r.Replay, &Replay{}).Handler)
	d := document{Language: "en", Well: r.Well(), Foot: w.say(madeAt) + " " + w.time(r.At)}
	if r.Language == message.Portuguese {
		d.Language = "pt-BR"
	}
	if r.Replay != nil {
		w.replay(&d, *r.Replay)
	} else {
		w.night(&d, *r.Night)
	}
	d.Checks = w.histories(r.verdicts())
	d.Sections = slices.DeleteFunc(append(d.Sections, w.checks(r.verdicts())), section.empty)
	return d
}

func (w writer) replay(d *document, r Replay) {
	d.Title = w.say(titleReplay) + " " + clean(r.ID)
	end, _, _ := facts.OfEnd(r.Replay)
	d.Verdict = w.word(string(end))
	switch needed := len(r.needs()) > 0; {
	case needed && (r.State == record.Done || r.Closed()), r.Verdict.Open() && !r.Verdict.Left.Unfinished:
		d.Verdict = w.say(needsPerson) // the state alone would not say so
	case r.StaysReverted():
		d.Verdict = w.say(wasReverted)
	case r.Repaired:
		d.Verdict = w.say(wasRepaired)
	}
	d.Facts = append(d.Facts, w.word(string(r.Mode)), clean(strings.Join(facts.OfScope(r.Scope, w.voice()), "; ")))
	by := w.say(requestedBy) + " " + clean(r.RequestedBy)
	if r.ApprovedBy != "" {
		by += ", " + w.say(approvedBy) + " " + clean(r.ApprovedBy)
	}
	d.Facts = append(d.Facts, by)
	if r.StartedAt != nil && r.FinishedAt != nil {
		d.Facts = append(d.Facts, w.time(*r.StartedAt)+", "+w.say(took)+" "+message.Took(r.FinishedAt.Sub(*r.StartedAt)))
	}
	d.Tiles = w.tiles(r)
	d.Chart, d.When = w.progressChart(r), w.whenChart(r.Timeline)
	if d.When != nil {
		d.Facts = append(d.Facts, d.When.Affected)
	}
	d.Sections = []section{
		w.lacks(r),
		w.effects(r.Account, r.Mode == record.Simulate),
		w.changes(r),
		w.mismatched(r),
		w.failures(r),
		w.decisions(r),
	}
}

// tiles returns the headline numbers that are not zero.
func (w writer) tiles(r Replay) []tile {
	isSimulation := r.Mode == record.Simulate
	read, ofEvents := facts.OfReplayEvents(r.Replay, r.Account, !isSimulation && !r.EffectsOnly())
	_, _, erased := facts.OfEnd(r.Replay)
	tiles := []tile{{Value: w.number(read), Label: w.say(events)}}
	alerts := map[string]bool{
		"written": false, "applied": false, "failures": !r.Closed() && erased == 0,
		"refused": r.Undecided.Refused > 0, "uncertain": r.Undecided.Uncertain > 0,
	}
	add := func(counts []facts.Count, subject string) {
		for _, count := range counts {
			if alert, isHeadline := alerts[count.Outcome]; isHeadline && count.Number > 0 {
				label := subject + w.say(count.Label)
				tiles = append(tiles, tile{Value: w.number(count.Number), Label: label, Alert: alert})
			}
		}
	}
	add(ofEvents, "")
	// The diff of a repair file is its plan, which also has the rows that this replay has not touched.
	if rows := r.Diff.Changed + r.Diff.New; rows > 0 && r.Abilities().WritesState {
		label := changed
		if isSimulation {
			label = bilingual.Text{"orders would change", "pedidos mudariam"}
		}
		tiles = append(tiles, tile{Value: w.number(rows), Label: w.say(label)})
	}
	add(facts.OfEffects(r.Account.AllEffects(), isSimulation), strings.ToLower(w.say(effects))+" ")
	return tiles
}

// lacks lists why a replay is not done, or what it waits for.
func (w writer) lacks(r Replay) section {
	needs := r.needs()
	if r.FinishedAt == nil && !r.Waiting.IsZero() {
		needs = append(needs, status.Finding{What: r.Waiting, Command: "reprise replay show " + r.ID})
	}
	return w.findings(needsPerson, needs, true)
}

// effects has a column for each outcome that some kind has.
func (w writer) effects(c record.Counters, isSimulation bool) section {
	s := section{Title: w.say(effects), Left: 1, Head: []string{w.say(kind)}}
	totals := facts.OfEffects(c.AllEffects(), isSimulation)
	for _, total := range totals {
		if total.Number > 0 {
			s.Head = append(s.Head, w.say(total.Label))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.Effects)) {
		row := []string{clean(name)}
		for i, count := range facts.OfEffects(c.Effects[name], isSimulation) {
			if totals[i].Number > 0 {
				row = append(row, w.some(count.Number))
			}
		}
		s.Rows = append(s.Rows, row)
	}
	return s
}

func (w writer) changes(r Replay) section {
	shape := r.Diff.Shape
	m := shape.Measure
	s := section{Title: w.say(changes), Left: 1, Head: []string{w.say(order)}}
	if shape.Word != "" {
		s.Head[0] = clean(shape.Word)
	}
	if !r.Abilities().WritesState {
		s.Title = w.say(bilingual.Text{"Some rows of the plan", "Algumas linhas do plano"})
	}
	if len(shape.Columns) > 0 {
		s.Left, s.Head = 2, append(s.Head, w.say(values))
	}
	if m.Column != "" {
		s.Head = append(s.Head, w.say(before), w.say(after), w.say(delta))
	}
	inCurrency := func(units, currency string) string {
		return clean(m.In(currency).Amount(units).In(w.language))
	}
	for _, row := range r.Changes {
		cells := []string{clean(row.OrderID)}
		if len(shape.Columns) > 0 {
			cells = append(cells, changedValues(row, shape))
		}
		if m.Column != "" {
			old := "–"
			if row.Before != nil {
				old = inCurrency(number(*row.Before), row.BeforeCurrency)
			}
			now := "–"
			if !row.Deleted() {
				now = inCurrency(number(row.After), row.AfterCurrency)
			}
			gain := "–"
			if !row.ChangesCurrency() {
				gain = inCurrency(row.Delta(), row.AfterCurrency)
			}
			cells = append(cells, old, now, gain)
		}
		s.Rows = append(s.Rows, cells)
	}
	return s
}

// changedValues describes the old and new value of each column that differs, as JSON.
func changedValues(row record.DiffRow, s record.Shape) string {
	var said []string
	for _, c := range row.Changes(s) {
		said = append(said, clean(c.Column+" "+cmp.Or(c.Before, "–")+" → "+cmp.Or(c.After, "–")))
	}
	return strings.Join(said, ", ")
}

func (w writer) mismatched(r Replay) section {
	s := section{Title: w.say(mismatched), Left: 3, Head: []string{w.say(order), w.say(sent), w.say(wouldSend)}}
	for _, m := range r.Mismatched {
		s.Rows = append(s.Rows, []string{clean(m.OrderID), clean(m.Sent), clean(m.WouldSend)})
	}
	return s
}

func (w writer) failures(r Replay) section {
	s := section{
		Title: w.say(failures),
		Left:  3,
		Head:  []string{w.say(event), w.say(order), w.say(reason)},
	}
	for _, f := range r.Failures {
		s.Rows = append(s.Rows, []string{clean(f.EventID), clean(f.OrderID), w.message(f.Reason)})
	}
	return s
}

func (w writer) decisions(r Replay) section {
	s := section{
		Title: w.say(decided),
		Left:  5,
		Head:  []string{w.say(when), w.say(effect), w.say(verdict), w.say(reviewer), w.say(note)},
	}
	for _, one := range r.Decisions {
		s.Rows = append(
			s.Rows,
			[]string{
				w.time(one.At),
				clean(one.Effect),
				w.word(string(one.Verdict)),
				clean(one.Reviewer),
				clean(one.Note),
			},
		)
	}
	return s
}

func (w writer) night(d *document, n Night) {
	s := n.Status
	d.Title = w.say(titleNight)
	d.Verdict = w.say(allWell)
	if !s.Well() {
		d.Verdict = w.say(needsPerson)
	}
	d.Facts = []string{w.time(s.Since) + " " + w.say(until) + " " + w.time(n.Until)}
	d.Chart = w.timelineChart(n)
	runs := section{Title: w.say(ended), Left: 3, Head: []string{
		w.say(
			titleReplay,
		), w.say(mode), w.say(state), w.say(events), w.say(applied), w.say(refused), w.say(uncertain), w.say(took),
	}}
	for _, r := range n.Replays {
		end, _, _ := facts.OfEnd(r)
		row := []string{clean(r.ID), w.word(string(r.Mode)), w.word(string(end)), "–", "–", "–", "–", "–"}
		if sum := r.Summary; sum != nil {
			var all record.EffectCounters // a simulation sent none
			for _, e := range sum.Effects {
				if r.Mode == record.Apply {
					all = all.Plus(e)
				}
			}
			row = append(
				row[:3],
				w.some(sum.Read),
				w.some(all.Applied),
				w.some(all.Refused),
				w.some(all.Uncertain),
				message.Took(sum.Elapsed),
			)
		}
		runs.Rows = append(runs.Rows, row)
	}
	open := section{
		Title: w.say(stillRuns),
		Left:  3,
		Head:  []string{w.say(titleReplay), w.say(mode), w.say(state), w.say(events)},
	}
	for _, a := range s.Active[:min(len(s.Active), rows)] {
		var inScope int64
		if a.Replay.Events != nil {
			inScope = *a.Replay.Events
		}
		open.Rows = append(open.Rows, []string{
			clean(a.Replay.ID), w.word(string(a.Replay.Mode)), w.word(string(a.Replay.State)), w.some(inScope),
		})
	}
	soonest := slices.SortedFunc(slices.Values(s.Next), func(a, b record.NextFiring) int {
		return a.Next.Compare(b.Next)
	})
	firings := section{Title: w.say(next), Left: 2, Head: []string{w.say(when), w.say(scheduled)}}
	for _, f := range soonest[:min(len(soonest), rows)] {
		firings.Rows = append(firings.Rows, []string{w.time(f.Next), clean(f.Task)})
	}
	d.Sections = []section{
		w.findings(needsPerson, s.Needs, true), w.findings(goodToKnow, s.Notes, false), runs, open, firings,
	}
}

func (w writer) findings(title bilingual.Text, list []status.Finding, alert bool) section {
	s := section{Title: w.say(title), Alert: alert}
	for _, f := range list {
		one := item{Text: w.about(f.Handler).message(f.What), Command: clean(f.Command)}
		if len(f.Details) > 0 {
			one.Detail = w.about(f.Handler).message(message.Join(f.Details))
		}
		for _, way := range f.Ways.ForPeople() {
			said := w.message(message.About(way.Heading(), way.What))
			one.Ways = append(one.Ways, item{Text: said, Command: clean(way.Command)})
		}
		s.Items = append(s.Items, one)
	}
	return s
}
