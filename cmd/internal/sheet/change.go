package sheet

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status/remedy"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/schema/bilingual"
)

// Comparison prints what a version of the code does to the past.
func (s Sheet) Comparison(c change.Comparison, when change.Timeline) {
	d := c.Differences
	s.brief(bilingual.Text{"differ", "diferem"}, d.Counts())
	s.Timeline(when)
	// Members and examples share a few lines. Every member is named, because a decision about the deploy covers it.
	room := 3 - min(len(c.Omitted.Counts()), 1)
	if s.IsVerbose {
		room = len(d.Members) + len(d.Examples)
	}
	var members, examples []message.Message
	var otherNames []string
	for i, member := range d.Members {
		if i < room-1 || len(d.Members) <= room {
			members = append(members, member.Message())
		} else {
			otherNames = append(otherNames, member.Path())
		}
	}
	s.facts(bilingual.Text{"members", "membros"}, members)
	if len(otherNames) > 0 {
		const mostNames = 12
		s.Under(bilingual.Text{"also %s; --verbose has their sums", "também %s; --verbose mostra as somas"},
			SomeKeys(otherNames[:min(len(otherNames), mostNames)], int64(len(otherNames))))
	}
	for _, example := range d.Examples[:min(len(d.Examples), max(room-len(d.Members), 0))] {
		examples = append(examples, example.Message())
	}
	s.facts(bilingual.Text{"examples", "exemplos"}, examples)
	s.brief(bilingual.Text{"versions", "versões"}, c.Stances())
	s.brief(bilingual.Text{"left out", "de fora"}, c.Omitted.Counts())
}

// brief prints messages in one line, or under --verbose one below the other.
func (s Sheet) brief(label bilingual.Text, said []message.Message) {
	if !s.IsVerbose {
		said = joinPhrases(said)
	}
	s.facts(label, said)
}

// joinPhrases makes one message of the phrases that follow each other. A message of several sentences stays by itself,
// because a comma would run its last sentence into the next message.
func joinPhrases(said []message.Message) (joined []message.Message) {
	hasSentences := func(m message.Message) bool { return strings.Contains(m.String(), ". ") }
	for len(said) > 0 {
		phrases := slices.IndexFunc(said, hasSentences)
		if phrases < 0 {
			phrases = len(said)
		}
		taken := max(phrases, 1)
		joined = append(joined, message.Join(said[:taken]))
		said = said[taken:]
	}
	return joined
}

// facts prints messages under one label.
func (s Sheet) facts(label bilingual.Text, said []message.Message) {
	for _, m := range said {
		s.Fact(label, AsIs, m)
		label = bilingual.Text{}
	}
}

// Timeline prints when the affected events occurred, and under --verbose draws that.
func (s Sheet) Timeline(when change.Timeline) {
	if when.Counts == nil {
		return
	}
	s.Fact(bilingual.Text{"when", "quando"}, AsIs, message.Affected(when.First, when.Last))
	if !s.IsVerbose {
		return
	}
	margin := s.Indent + strings.Repeat(" ", LabelWidth+1)
	for _, line := range s.Printer.Timeline(text.PlainChart, when, StatusWidth-len(margin)) {
		fmt.Fprintln(s.Writer, margin+line)
	}
}

// command words the stored reason in a suggested command as lists do. The JSON keeps the stored one.
func (s Sheet) command(line string) string {
	const flag = " --reason "
	_, rest, _ := strings.Cut(line, flag)
	stored, _, _ := strings.Cut(rest, " ")
	if name := s.Word(stored); name != stored && message.Reason(name) == stored {
		line = strings.Replace(line, flag+stored, flag+console.ShellWord(name), 1)
	}
	return text.CleanLine(line)
}

// Way prints one way out, with its command if it has one.
func (s Sheet) Way(when bilingual.Text, command string) {
	if when != (bilingual.Text{}) {
		s.Line(bilingual.Text{"%s", "%s"}, when)
	}
	if command != "" {
		s.PrintCommand(s.command(command))
	}
}

func OverrideStanding(o change.Override) bilingual.Text {
	switch {
	case o.LiftedAt != nil:
		return bilingual.Text{"lifted", "suspensa"}
	case o.AwaitsApproval():
		return bilingual.Text{"awaits a second person", "aguarda uma segunda pessoa"}
	}
	return bilingual.Text{"in force", "em vigor"}
}

func (s Sheet) Override(o change.Override) {
	s.Line(bilingual.Text{"%s of %s: %s", "%s de %s: %s"}, o.Name(), o.Handler, OverrideStanding(o))
	s.Indent = "  "
	s.Fact(bilingual.Text{"decided", "decidida"}, bilingual.Text{"by %s at %s: %s", "por %s em %s: %s"}, o.DecidedBy, o.DecidedAt, o.Note)
	if o.ApprovedBy != "" {
		s.Fact(bilingual.Text{"approved", "aprovada"}, bilingual.Text{"by %s at %s", "por %s em %s"}, o.ApprovedBy, o.InForceAt)
	}
	if o.LiftedAt != nil {
		s.Fact(bilingual.Text{"lifted", "suspensa"}, bilingual.Text{"by %s at %s", "por %s em %s"}, o.LiftedBy, o.LiftedAt)
	}
	var rows []message.Message
	for _, row := range o.Rows {
		rows = append(rows, row.Message())
		if len(row.Effects) > 0 {
			rows = append(rows, message.StayAsTold(strings.Join(slices.Sorted(maps.Keys(row.Effects)), ", ")))
		}
	}
	label := bilingual.Text{"keeps", "mantém"}
	if o.LiftedAt != nil {
		label = bilingual.Text{"kept", "mantinha"}
	}
	s.facts(label, rows)
	if more := o.Keys - int64(len(o.Rows)); more > 0 {
		s.Under(text.StatusMore, more)
	}
	if o.AwaitsApproval() {
		s.Line(bilingual.Text{
			"Another person puts it in force with: reprise override approve %s",
			"Outra pessoa a põe em vigor com: reprise override approve %s",
		}, o.Name())
	}
}

// Ways prints the answers to a finding, each with the command that gives it.
func (s Sheet) Ways(ways remedy.Ways) {
	ways = ways.ForPeople()
	answerWidth := 15
	for _, way := range ways {
		answerWidth = max(answerWidth, text.Width(s.Message(way.Heading()))+2)
	}
	var last, advice string
	for i, way := range ways {
		advice += s.Message(way.What)
		if way.IsFinal {
			advice += s.S(bilingual.Text{" (cannot be undone)", " (não pode ser desfeito)"})
		}
		if sharesLine := way.Command == "" && i+1 < len(ways) && ways[i+1].Answer == way.Answer; sharesLine {
			advice += "; "
			continue
		}
		heading := s.Message(way.Heading()) + ":"
		answer := ""
		if heading != last {
			answer = heading
		}
		last = heading
		fmt.Fprintln(s.Writer, text.Pad(answer, answerWidth)+advice)
		advice = ""
		command, needsNote := strings.CutSuffix(text.CleanLine(way.Command), " TEXT")
		if needsNote {
			command += s.S(bilingual.Text{" TEXT", " TEXTO"})
		}
		if command != "" {
			fmt.Fprintln(s.Writer, text.Pad("", answerWidth)+"$ "+command)
		}
	}
}
