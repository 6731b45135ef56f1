package show

import (
	"context"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/repair/session"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

// A cell of a table, and a request, are cut to so many columns.
const (
	widestCell    = 32
	widestRequest = 600
	// widestStatement is the length above which a statement is printed on its own lines, as it is written.
	widestStatement = 100
)

var (
	labelRows = bilingual.Text{"rows", "linhas"}
	labelStep = bilingual.Text{"step", "passo"}
)

// Counted returns a number with its noun, such as "3 rows" or "1 group", according to the plan's list.
func (p *Plan) Counted(n int64) string {
	if p.List == rowstore.Groups || p.List == rowstore.UndoOfGroups {
		return p.Session.Out.Say(bilingual.Text{"%s {group|groups}", "%s {grupo|grupos}"}, n)
	}
	return p.Session.Out.Say(bilingual.Text{"%s {row|rows}", "%s {linha|linhas}"}, n)
}

// NameFailedRows prints why the first steps of a replay cannot be sent.
func (r *Printer) NameFailedRows(ctx context.Context, of record.Replay) error {
	const most = 10
	if session.FailedEvents(of) == 0 {
		return nil
	}
	failures, err := r.Session.Opened.Failures(ctx, of.ID, nil, most+1)
	for _, failure := range failures[:min(len(failures), most)] {
		row := failure.OrderID
		if !r.Session.Verbose {
			row = strings.TrimPrefix(row, r.File.Name+"/")
		}
		r.Session.Out.Fact(bilingual.Text{"fails", "falha"}, bilingual.Text{"%s: %s", "%s: %s"}, row, failure.Reason)
	}
	if len(failures) > most {
		r.Session.Out.Line(bilingual.Text{"there are more: %s", "há mais: %s"}, "reprise replay show "+of.ID)
	}
	return err
}

// PrintWork prints what the tally would send.
func (p *Plan) PrintWork(ctx context.Context) error {
	session := p.Session
	session.Heading(bilingual.Text{"Plan %s", "Plano %s"}, p.title())
	isFirstPlan := !p.FollowsRows
	if isFirstPlan {
		session.Out.Fact(bilingual.Text{"database", "banco"}, sheet.AsIs, session.Database.Name())
		p.showRowCounts()
		p.showSequence()
		p.PrintGone()
		if err := p.showReads(ctx); err != nil {
			return err
		}
	}
	if isFirstPlan {
		session.BeginPart()
	}
	p.showStepsToDo()
	if err := p.showHosts(); err != nil {
		return err
	}
	if err := p.showExamples(ctx); err != nil {
		return err
	}
	if p.List == rowstore.UndoOfGroups {
		session.Out.Line(bilingual.Text{"The rows have a plan of their own afterwards.", "As linhas têm depois um plano próprio."})
	}
	if p.Printer.IsRedo && p.List == rowstore.Rows && len(p.Printer.File.GroupColumns()) > 0 {
		session.Out.Line(bilingual.Text{
			"Groups that were not told yet have a plan of their own afterwards.",
			"Os grupos ainda não avisados têm depois um plano próprio.",
		})
	}
	p.warnOfUnreadExport()
	p.warnOfNumbers()
	p.warnOfStandingSteps()
	return nil
}

// title names the repair, and the list unless it is that of the rows. Under --verbose it is the plan's id.
func (p *Plan) title() string {
	out := p.Session.Out
	name := p.Printer.File.Name
	switch {
	case p.Session.Verbose:
		return p.ID
	case p.List == rowstore.Groups:
		return out.Say(bilingual.Text{"for the groups of %s", "para os grupos de %s"}, name)
	case p.List.IsUndo():
		return out.Say(bilingual.Text{"for the undo of %s", "para o undo de %s"}, name)
	case p.Printer.IsRedo:
		return out.Say(bilingual.Text{"for a redo of %s", "para um redo de %s"}, name)
	}
	return out.Say(bilingual.Text{"for %s", "para %s"}, name)
}

// showExamples prints some rows and one request of each step, unless a person has agreed to the same file and rows
// before.
func (p *Plan) showExamples(ctx context.Context) error {
	session := p.Session
	if p.WasAgreedBefore && !session.Verbose && !session.JSON {
		session.BeginPart()
		session.Out.Line(bilingual.Text{
			"The file and these rows are as in the plan that was agreed to; --verbose shows them again.",
			"O arquivo e estas linhas são os do plano que foi aceito; --verbose os mostra de novo.",
		})
		return nil
	}
	if err := p.showExampleRows(); err != nil {
		return err
	}
	for _, count := range p.Tally.Steps {
		if count.Example != nil {
			p.showRequest(ctx, count.Step, *count.Example)
		}
	}
	session.BeginPart()
	if !p.FollowsRows {
		p.showLastingSteps()
		p.warnOfContracts()
	}
	return nil
}

func (p *Plan) showRowCounts() {
	work := p.Counted(p.Tally.Work)
	switch changes := p.Printer.Report.Changes; {
	case p.Printer.IsUndo:
		p.Session.Out.Fact(labelRows, bilingual.Text{"%s to undo", "%s a desfazer"}, work)
	case p.Printer.IsRedo:
		p.Session.Out.Fact(labelRows, bilingual.Text{"%s to redo", "%s a refazer"}, work)
	case changes == nil:
		p.Session.Out.Fact(labelRows, bilingual.Text{"%s to go, of the plan that was shown", "%s a fazer, do plano que foi mostrado"}, work)
	default:
		said := p.Session.Out.Say(bilingual.Text{"%s found", "%s {encontrada|encontradas}"}, changes.Found)
		since := p.Session.Out.Counted(sheet.CountOf(changes.New, "%s new", "%s {nova|novas}"),
			sheet.CountOf(changes.Changed, "%s changed", "%s {alterada|alteradas}"))
		if since != "" && (p.HasPredecessor || p.Session.Verbose) {
			said += p.Session.Out.Say(bilingual.Text{", %s since the last plan", ", %s desde o último plano"}, since)
		}
		p.Session.Out.Fact(labelRows, bilingual.Text{"%s; %s to go", "%s; %s a fazer"}, said, work)
	}
}

func (p *Plan) PrintGone() {
	if p.List == rowstore.Rows && p.Changes != nil && p.Changes.Gone.Count > 0 {
		gone := p.Changes.Gone
		p.Session.Out.Fact(bilingual.Text{"gone", "sumiram"}, bilingual.Text{
			"%s {row|rows} of the last plan {is|are} no longer found, and {is|are} left alone: %s",
			"%s {linha do último plano não é mais encontrada, e fica|linhas do último plano não são mais encontradas, e ficam} de fora: %s",
		}, gone.Count, sheet.SomeKeys(gone.First, gone.Count))
	}
}

func (r *Printer) titleOf(step *file.Step) string {
	if !step.IsUndo() {
		return step.Name
	}
	return r.Session.Out.Say(bilingual.Text{"undo of %s", "undo de %s"}, step.Name)
}

// accepted is printed for a step that is done, and whose outcome the provider decides later.
const accepted rowstore.Outcome = "accepted"

var stepOutcomes = []struct {
	outcome rowstore.Outcome
	word    bilingual.Text
}{
	{rowstore.Done, bilingual.Text{"done", "feito"}},
	{accepted, bilingual.Text{"accepted", "aceito"}},
	{rowstore.Seeded, bilingual.Text{"sent before", "enviado antes"}},
	{rowstore.Undone, bilingual.Text{"undone", "desfeito"}},
	{rowstore.Left, bilingual.Text{"left alone", "deixado de fora"}},
	{rowstore.Discarded, bilingual.Text{"discarded", "descartado"}},
	{rowstore.Refused, bilingual.Text{"refused", "recusado"}},
	{rowstore.Uncertain, bilingual.Text{"uncertain", "incerto"}},
	{rowstore.Waiting, bilingual.Text{"waiting", "em espera"}},
	{rowstore.InFlight, bilingual.Text{"in flight", "em curso"}},
	{rowstore.Unsent, bilingual.Text{"not sent", "não enviado"}},
}

func (r *Printer) outcomes(counts map[rowstore.Outcome]int64) string {
	var said []string
	for _, known := range stepOutcomes {
		if n := counts[known.outcome]; n > 0 {
			said = append(said, r.Session.Out.Say(bilingual.Text{"%[1]s %[2]s", "%[2]s: %[1]s"}, n, known.word))
		}
	}
	return strings.Join(said, ", ")
}

func (p *Plan) showExampleRows() error {
	// Under --yes nobody reads the rows before they leave, and the requests below show one of them.
	if len(p.Tally.Examples) == 0 || (p.Session.Yes && !p.Session.Verbose) {
		return nil
	}
	var titles []bilingual.Text
	rows := make([][]any, len(p.Tally.Examples))
	for _, column := range p.Printer.Planner.Columns {
		// The table reads a title as a format, so "%" and braces in a column's name have to be replaced.
		title := strings.NewReplacer("%", "%%", "{", "(", "}", ")").Replace(text.CleanLine(column.Name))
		titles = append(titles, bilingual.Text{title, title})
		for i, values := range p.Tally.Examples {
			rows[i] = append(rows[i], AsCell(gjson.GetBytes(values, gjson.Escape(column.Name))))
		}
	}
	p.Session.BeginPart()
	err := p.Session.Out.Table(titles, rows)
	switch more := p.Tally.Work - int64(len(rows)); {
	case more > 0 && p.Printer.IsRedo:
		p.Session.Out.Line(bilingual.Text{"and %s more", "e mais %s"}, more)
	case more > 0:
		p.Session.Out.Hint(p.Session.Out.Say(bilingual.Text{"and %s more; all are in:", "e mais %s; todas estão em:"}, more),
			p.Printer.Command("--export", "csv"))
	}
	return err
}

func AsCell(value gjson.Result) string {
	said := value.Raw
	if value.Type == gjson.String {
		said = value.Str
	}
	return text.Truncate(text.CleanLine(said), widestCell)
}

// showLastingSteps names the steps that have no undo, among them those that have run and that the file has lost.
func (p *Plan) showLastingSteps() {
	names := p.Printer.Planner.FormerSteps()
	for _, step := range p.Printer.File.Steps {
		if step.Undo == nil {
			names = append(names, step.Name)
		}
	}
	if len(names) > 0 {
		p.Session.Out.Line(bilingual.Text{"Cannot be undone: %s.", "Não pode ser desfeito: %s."}, strings.Join(names, ", "))
	}
}
