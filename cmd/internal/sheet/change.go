package sheet

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/remedy"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/tui/component/chart"
	"reprise.dev/reprise/tui/text"
	"reprise.dev/reprise/tui/theme"
)

// Comparison prints what a version of the code does to the past.
func (s Sheet) Comparison(c change.Comparison, when change.Timeline) {
	const mostMembers = 8
	d := c.Differences
	s.facts(text.Text{"differ", "diferem"}, d.Counts())
	s.Timeline(when)
	var members, examples []message.Message
	for _, m := range d.Members[:min(len(d.Members), mostMembers)] {
		members = append(members, m.Message())
	}
	s.facts(text.Text{"members", "membros"}, members)
	if more := len(d.Members) - mostMembers; more > 0 {
		s.Under(text.StatusMore, more)
	}
	for _, e := range d.Examples {
		examples = append(examples, e.Message())
	}
	s.facts(text.Text{"examples", "exemplos"}, examples)
	s.facts(text.Text{"versions", "versões"}, c.Stances())
	s.facts(text.Text{"left out", "de fora"}, c.Omitted.Counts())
}

// facts prints messages under one label.
func (s Sheet) facts(label text.Text, said []message.Message) {
	for _, m := range said {
		s.Fact(label, AsIs, m)
		label = text.Text{}
	}
}

// Timeline prints when the affected events occurred.
func (s Sheet) Timeline(when change.Timeline) {
	if when.Counts == nil {
		return
	}
	s.Fact(text.Text{"when", "quando"}, AsIs, message.Affected(when.First, when.Last))
	margin := s.Indent + strings.Repeat(" ", LabelWidth+1)
	for _, line := range chart.When(theme.New(s.Writer, theme.Plain), s.Printer, when, StatusWidth-len(margin)) {
		fmt.Fprintln(s.Writer, margin+line)
	}
}

// Way prints one way out, with its command if it has one.
func (s Sheet) Way(when text.Text, command string) {
	s.Line(text.Text{"%s", "%s"}, when)
	if command != "" {
		fmt.Fprintln(s.Writer, "  $", text.CleanLine(command))
	}
}

func OverrideStanding(o change.Override) text.Text {
	switch {
	case o.LiftedAt != nil:
		return text.Text{"lifted", "suspensa"}
	case o.AwaitsApproval():
		return text.Text{"awaits a second person", "aguarda uma segunda pessoa"}
	}
	return text.Text{"in force", "em vigor"}
}

func (s Sheet) Override(o change.Override) {
	s.Line(text.Text{"%s of %s: %s", "%s de %s: %s"}, o.Name(), o.Handler, OverrideStanding(o))
	s.Indent = "  "
	s.Fact(text.Text{"decided", "decidida"}, text.Text{"by %s at %s: %s", "por %s em %s: %s"}, o.DecidedBy, o.DecidedAt, o.Note)
	if o.ApprovedBy != "" {
		s.Fact(text.Text{"approved", "aprovada"}, text.Text{"by %s at %s", "por %s em %s"}, o.ApprovedBy, o.InForceAt)
	}
	if o.LiftedAt != nil {
		s.Fact(text.Text{"lifted", "suspensa"}, text.Text{"by %s at %s", "por %s em %s"}, o.LiftedBy, o.LiftedAt)
	}
	var rows []message.Message
	for _, row := range o.Rows {
		rows = append(rows, row.Message())
		if len(row.Effects) > 0 {
			rows = append(rows, message.StayAsTold(strings.Join(slices.Sorted(maps.Keys(row.Effects)), ", ")))
		}
	}
	label := text.Text{"keeps", "mantém"}
	if o.LiftedAt != nil {
		label = text.Text{"kept", "mantinha"}
	}
	s.facts(label, rows)
	if more := o.Keys - int64(len(o.Rows)); more > 0 {
		s.Under(text.StatusMore, more)
	}
	if o.AwaitsApproval() {
		s.Line(text.Text{
			"Another person puts it in force with: reprise override approve %s",
			"Outra pessoa a põe em vigor com: reprise override approve %s",
		}, o.Name())
	}
}

// Verdict prints the verdict of a check, if there is one, and the ways to close it.
func (s Sheet) Verdict(v *replay.Verdict) {
	if v == nil {
		return
	}
	s.Fact(text.Text{"verdict", "veredito"}, AsIs, message.Word(v.State))
	if v.Outdated {
		s.Under(AsIs, status.OfVerdict(*v).What)
	} else if v.State != replay.VerdictRepaired {
		for _, m := range append(v.Left.Counts(), v.Left.Details(v.Measure)...) {
			s.Under(AsIs, m)
		}
	}
	if v.State == replay.VerdictRepaired || v.Found.Beyond(v.Left) {
		s.Under(text.Text{"at first: %s", "no início: %s"}, message.Join(v.Found.Counts()))
	}
	if v.State == replay.VerdictAcknowledged {
		s.Under(text.Text{"by %s at %s: %s", "por %s em %s: %s"}, v.AcknowledgedBy, v.ClosedAt, v.Note)
	}
	if omitted := v.Omits.Messages(); len(omitted) > 0 {
		s.Under(AsIs, message.NotCompared(omitted))
	}
	if v.Doubted != "" {
		s.Under(AsIs, message.CodeInDoubt(v.Doubted))
	}
	s.Ways(remedy.ForVerdict(*v))
}

const (
	StatusWidth = 80
	ageWidth    = 10
	mostLines   = 12 // findings, replays or firings in a list
)

// Ways prints the answers to a finding, each with the command that gives it.
func (s Sheet) Ways(ways remedy.Ways) {
	const answerWidth = 15
	var last remedy.Answer
	for _, way := range ways {
		answer := ""
		if way.Answer != last {
			answer = s.Message(way.Answer.Message()) + ":"
		}
		last = way.Answer
		what := s.Message(way.What)
		if way.IsFinal {
			what += s.S(text.Text{" (cannot be undone)", " (não pode ser desfeito)"})
		}
		fmt.Fprintln(s.Writer, text.Pad(answer, answerWidth)+what)
		command, needsNote := strings.CutSuffix(text.CleanLine(way.Command), " TEXT")
		if needsNote {
			command += s.S(text.Text{" TEXT", " TEXTO"})
		}
		if command != "" {
			fmt.Fprintln(s.Writer, text.Pad("", answerWidth)+"$ "+command)
		}
	}
}
