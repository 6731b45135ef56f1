package repairrun

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/jq"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/cmd/internal/repairfile"
	"reprise.dev/reprise/cmd/internal/repairplan"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/text"
)

// A cell of a table, and a request, are cut to so many columns.
const (
	widestCell    = 32
	widestRequest = 600
)

var (
	labelRows = text.Text{"rows", "linhas"}
	labelStep = text.Text{"step", "passo"}
)

// counted says a number of the list's rows or groups.
func (l *listRun) counted(n int64) string {
	if l.list == repairplan.Groups || l.list == repairplan.UndoOfGroups {
		return l.out.Say(text.Text{"%s {group|groups}", "%s {grupo|grupos}"}, n)
	}
	return l.out.Say(text.Text{"%s {row|rows}", "%s {linha|linhas}"}, n)
}

func (l *listRun) showPlan(ctx context.Context) error {
	l.report.Planned = l.tally.Steps
	// The plan of the rows has shown the steps for groups, and nobody is asked again.
	isAsShown := len(l.Sent) == 0 && l.simulation.State == replay.Done && l.simulation.Summary.AllEffects().Differs == 0
	if l.isAgreedWithRows() && isAsShown && !l.Verbose && !l.JSON {
		return nil
	}
	l.heading(text.Text{"Plan %s", "Plano %s"}, l.simulation.ID)
	isFirstPlan := !l.hasAgreedToRows
	if isFirstPlan {
		l.out.Fact(text.Text{"database", "banco"}, sheet.AsIs, l.Database.Name())
		l.showRowCounts()
		l.showGone()
	}
	if err := l.showStepsToDo(); err != nil {
		return err
	}
	if err := l.showExampleRows(); err != nil {
		return err
	}
	for _, count := range l.tally.Steps {
		if count.Example != nil {
			l.showRequest(ctx, count.Step, *count.Example)
		}
	}
	if isFirstPlan {
		l.showLastingSteps()
	}
	if l.list == repairplan.UndoOfGroups {
		l.out.Line(text.Text{"The rows have a plan of their own afterwards.", "As linhas têm depois um plano próprio."})
	}
	for _, count := range l.tally.Steps {
		if len(l.Sent) > 0 && l.list == repairplan.Rows && count.Step.Per != "" && count.Step.Effect.Log != nil {
			l.warn(text.Text{
				"the export for step %s is read once the rows have ended, so the count may fall, and each run needs --sent",
				"a exportação do passo %s é lida quando as linhas terminam; a contagem pode cair, e cada execução precisa de --sent",
			}, count.Step.Name)
		}
	}
	l.warnOfNumbers()
	l.warnOfStandingSteps()
	if differing := l.simulation.Summary.AllEffects().Differs; differing > 0 {
		l.warn(text.Text{
			"%s {step was|steps were} done with other values than this plan has, and {is|are} not done again",
			"%s {passo foi feito|passos foram feitos} com outros valores que os deste plano, e não se {repete|repetem}",
		}, differing)
	}
	return l.nameFailedRows(ctx, l.simulation)
}

// warnOfStandingSteps names what an undo will not take back, although its step has an undo.
func (l *listRun) warnOfStandingSteps() {
	if standing := l.obstacles.SentBefore; standing.Count > 0 {
		l.warn(text.Text{
			"%s {step was|steps were} sent before the repair, and {is|are} not undone, unlike the other steps of those rows: %s",
			"%s {passo foi enviado|passos foram enviados} antes do reparo, e não {é desfeito|são desfeitos}, ao contrário dos " +
				"outros passos dessas linhas: %s",
		}, standing.Count, sheet.SomeKeys(standing.First, standing.Count))
	}
	if unended := l.obstacles.Unended; unended.Count > 0 {
		l.warn(text.Text{
			"this plan lacks %s with a step that is still open: %s", "este plano não tem %s com um passo ainda em aberto: %s",
		}, l.counted(unended.Count), sheet.SomeKeys(unended.First, unended.Count))
	}
}

// jqArithmetic finds most sums and products. The operator for a difference is too like a hyphen in a text.
var jqArithmetic = regexp.MustCompile(`\badd\b|[+*]| / | - `)

// warnOfNumbers names the amounts that a request would get wrong. A statement refuses a null, and computes exactly.
func (l *listRun) warnOfNumbers() {
	for _, count := range l.tally.Steps {
		for _, sum := range count.ToDo {
			if sum.Nulls > 0 && !count.Step.IsStatement() {
				l.warn(text.Text{"%s is null in %s {row|rows} of step %s", "%s é nulo em %s {linha|linhas} do passo %s"},
					sum.Column, sum.Nulls, count.Step.Name)
			}
			if sum.HasFraction() && jqArithmetic.MatchString(count.Step.Provider.Request) {
				l.warn(text.Text{
					"%s has decimal places, and the request of step %s computes in floating point, where 10.1 + 20.1 is " +
						"30.200000000000003. Select whole cents",
					"%s tem casas decimais, e a chamada do passo %s calcula em ponto flutuante, onde 10.1 + 20.1 dá " +
						"30.200000000000003. Selecione centavos inteiros",
				}, sum.Column, count.Step.Name)
			}
		}
	}
}

// nameFailedRows prints why the first steps of a replay cannot be sent.
func (f *fileRepair) nameFailedRows(ctx context.Context, of replay.Replay) error {
	const most = 10
	if failedEvents(of) == 0 {
		return nil
	}
	failures, err := f.Opened.Failures(ctx, of.ID, nil, most+1)
	for _, failure := range failures[:min(len(failures), most)] {
		f.out.Fact(text.Text{"fails", "falha"}, text.Text{"%s: %s", "%s: %s"}, failure.OrderID, failure.Reason)
	}
	if len(failures) > most {
		f.out.Line(text.Text{"there are more: %s", "há mais: %s"}, "reprise replay show "+of.ID)
	}
	return err
}

func (l *listRun) showRowCounts() {
	work := l.counted(l.tally.Work)
	switch changes := l.report.Changes; {
	case l.Undo:
		l.out.Fact(labelRows, text.Text{"%s to undo", "%s a desfazer"}, work)
	case changes == nil:
		l.out.Fact(labelRows, text.Text{"%s to go, of the plan that was shown", "%s a fazer, do plano que foi mostrado"}, work)
	default:
		said := l.out.Say(text.Text{"%s found", "%s {encontrada|encontradas}"}, changes.Found)
		since := l.out.Counted(sheet.CountOf(changes.New, "%s new", "%s {nova|novas}"),
			sheet.CountOf(changes.Changed, "%s changed", "%s {alterada|alteradas}"))
		if since != "" && (len(l.plans.Record) > 0 || l.Verbose) {
			said += l.out.Say(text.Text{", %s since the last plan", ", %s desde o último plano"}, since)
		}
		l.out.Fact(labelRows, text.Text{"%s; %s to go", "%s; %s a fazer"}, said, work)
	}
}

func (l *listRun) showGone() {
	if l.list == repairplan.Rows && l.changes != nil && l.changes.Gone.Count > 0 {
		gone := l.changes.Gone
		l.out.Fact(text.Text{"gone", "sumiram"}, text.Text{
			"%s {row|rows} of the last plan {is|are} no longer found, and {is|are} left alone: %s",
			"%s {linha do último plano não é mais encontrada, e fica|linhas do último plano não são mais encontradas, e ficam} de fora: %s",
		}, gone.Count, sheet.SomeKeys(gone.First, gone.Count))
	}
}

func (l *listRun) showStepsToDo() error {
	var rows [][]any
	for _, count := range l.tally.Steps {
		way := l.out.Say(text.Text{"statement", "comando"})
		if !count.Step.IsStatement() {
			way = count.Step.Destination()
		}
		if count.Step.Per != "" {
			way += l.out.Say(text.Text{", once per %s", ", uma vez por %s"}, count.Step.Per)
		}
		before := maps.Clone(count.Outcomes)
		delete(before, repairplan.Unsent)
		row := []any{l.titleOf(count.Step), count.Work(), l.sums(count.ToDo), way, l.outcomes(before)}
		if !l.out.Shows(count.Work()) {
			row[1] = text.None
			row[2] = ""
		}
		rows = append(rows, row)
	}
	return l.out.Table([]text.Text{labelStep, {"to do", "a fazer"}, {"sums", "somas"}, {"by", "por"}, {"so far", "até agora"}}, rows)
}

func (f *fileRepair) titleOf(step *repairfile.Step) string {
	if slices.Contains(f.file.Steps, step) {
		return step.Name
	}
	return f.out.Say(text.Text{"undo of %s", "undo de %s"}, step.Name)
}

func (f *fileRepair) sums(sums []*repairplan.Sum) string {
	var said []string
	for _, sum := range sums {
		said = append(said, f.out.Sums(map[string]json.Number{sum.Column: json.Number(sum.Total())}))
	}
	return strings.Join(said, "; ")
}

var stepOutcomes = []struct {
	outcome repairplan.Outcome
	word    text.Text
}{
	{repairplan.Done, text.Text{"done", "feito"}},
	{repairplan.Seeded, text.Text{"sent before", "enviado antes"}},
	{repairplan.Undone, text.Text{"undone", "desfeito"}},
	{repairplan.Left, text.Text{"left alone", "deixado de fora"}},
	{repairplan.Discarded, text.Text{"discarded", "descartado"}},
	{repairplan.Refused, text.Text{"refused", "recusado"}},
	{repairplan.Uncertain, text.Text{"uncertain", "incerto"}},
	{repairplan.Waiting, text.Text{"waiting", "em espera"}},
	{repairplan.InFlight, text.Text{"in flight", "em curso"}},
	{repairplan.Unsent, text.Text{"not sent", "não enviado"}},
}

func (f *fileRepair) outcomes(counts map[repairplan.Outcome]int64) string {
	var said []string
	for _, known := range stepOutcomes {
		if n := counts[known.outcome]; n > 0 {
			said = append(said, f.out.Say(text.Text{"%[1]s %[2]s", "%[2]s: %[1]s"}, n, known.word))
		}
	}
	return strings.Join(said, ", ")
}

func (l *listRun) showExampleRows() error {
	// Under --yes nobody reads the rows before they leave, and the requests below show one of them.
	if len(l.tally.Examples) == 0 || (l.Yes && !l.Verbose) {
		return nil
	}
	var titles []text.Text
	rows := make([][]any, len(l.tally.Examples))
	for _, column := range l.planner.Columns() {
		// A title is a format, and a column's name is the team's text.
		title := strings.NewReplacer("%", "%%", "{", "(", "}", ")").Replace(text.CleanLine(column.Name))
		titles = append(titles, text.Text{title, title})
		for i, values := range l.tally.Examples {
			rows[i] = append(rows[i], asCell(gjson.GetBytes(values, gjson.Escape(column.Name))))
		}
	}
	err := l.out.Table(titles, rows)
	if more := l.tally.Work - int64(len(rows)); more > 0 {
		l.out.Line(text.Text{"and %s more; all are in: %s", "e mais %s; todas estão em: %s"}, more, l.command("--export", "csv"))
	}
	return err
}

func asCell(value gjson.Result) string {
	said := value.Raw
	if value.Type == gjson.String {
		said = value.Str
	}
	return text.Truncate(text.CleanLine(said), widestCell)
}

// showRequest prints one effect of a step as it would leave. A receipt that is still to come stands there by its name.
func (l *listRun) showRequest(ctx context.Context, step *repairfile.Step, example repairplan.Example) {
	future := map[string]string{}
	for _, name := range step.Provider.OfEarlierSteps {
		if !l.Undo && !strings.HasSuffix(name, repairfile.Answer) {
			future[name] = "(" + name + ")"
		}
	}
	given, _ := json.Marshal(future) // Strings always have a JSON form.
	effect := ledger.Effect{EventID: example.EventID, Kind: step.Kind, Content: example.Content, Context: given}
	request, err := step.Provider.Asked(ctx, effect)
	if request == nil {
		request = example.Content
	}
	shown := service.TriedRequest{Effect: effect.Key(), Request: request}
	said := text.Truncate(string(request), widestRequest)
	if step.IsStatement() {
		said = strings.Join(strings.Fields(step.Provider.Statement), " ") + "  " + said
	}
	if absent, isAbsent := errors.AsType[*jq.AbsentError](err); isAbsent {
		shown.Needs = absent.Name
		said += l.out.Say(text.Text{"; it also takes %s, when it is sent", "; também recebe %s, na hora do envio"}, absent.Name)
	} else if err != nil {
		shown.Error = message.Of(err)
		said = l.out.Say(sheet.AsIs, shown.Error)
	}
	l.report.Requests = append(l.report.Requests, shown)
	l.out.Line(text.Text{"%s for %s: %s", "%s para %s: %s"}, l.titleOf(step), example.Label, said)
}

// showLastingSteps names the steps that have no undo.
func (l *listRun) showLastingSteps() {
	var names []string
	for _, step := range l.file.Steps {
		if step.Undo == nil {
			names = append(names, step.Name)
		}
	}
	if len(names) > 0 {
		l.out.Line(text.Text{"Cannot be undone: %s.", "Não pode ser desfeito: %s."}, strings.Join(names, ", "))
	}
}

func (l *listRun) showCanary(results []repairplan.Result) {
	l.report.Canary = append(l.report.Canary, results...)
	isUnusual := func(result repairplan.Result) bool { return result.Outcome != repairplan.Done }
	// A person who is asked reads every answer. Otherwise one of each step stands for a canary that went well.
	isBrief := !l.Verbose && (l.Yes || l.isAgreedWithRows()) && !slices.ContainsFunc(results, isUnusual)
	title := l.out.S(text.Text{"Canary", "Canário"})
	if l.Undo {
		title += l.out.S(text.Text{" of the undo", " do undo"})
	}
	if isBrief {
		title += l.out.S(text.Text{", one answer of each step", ", uma resposta de cada passo"})
	}
	if !isBrief || !l.isAgreedWithRows() {
		l.heading(sheet.AsIs, title)
	}
	shownSteps := map[string]bool{}
	for _, result := range results {
		if isBrief && shownSteps[result.Step] {
			continue
		}
		shownSteps[result.Step] = true
		said := result.Row + " " + result.Step + ": "
		for _, known := range stepOutcomes {
			if known.outcome == result.Outcome {
				said += l.out.S(known.word)
			}
		}
		isStatement := l.Config.Providers[ledgerKind(result.Key)].Statement != ""
		switch {
		case result.Receipt != nil && result.Outcome == repairplan.Done:
			said += l.out.Say(text.Text{", receipt %s", ", recibo %s"}, string(result.Receipt))
		case len(result.Answer) > 0 && (!isStatement || result.Outcome != repairplan.Done):
			said += ", " + text.Truncate(l.out.Value(result.Answer), widestRequest)
		}
		l.out.Line(sheet.AsIs, said)
		l.showChangedRows(result.Changes)
	}
}

func ledgerKind(key string) string {
	_, kind, _ := ledger.SplitKey(key)
	return kind
}

// showChangedRows prints the columns that a statement has changed, and the other tables that it has written.
func (l *listRun) showChangedRows(changes json.RawMessage) {
	changed := gjson.ParseBytes(changes)
	for _, row := range changed.Get("Rows").Array() {
		before := row.Get("Before")
		after := row.Get("After")
		whole := after
		if !after.IsObject() {
			whole = before
		}
		var said []string
		whole.ForEach(func(column, value gjson.Result) bool {
			switch earlier := before.Get(gjson.Escape(column.Str)); {
			case !before.IsObject() || !after.IsObject():
				said = append(said, column.Str+" "+asCell(value))
			case earlier.Raw != value.Raw:
				said = append(said, column.Str+" "+asCell(earlier)+" → "+asCell(value))
			}
			return true
		})
		what := text.Text{"    %s: %s", "    %s: %s"}
		switch {
		case !after.IsObject():
			what = text.Text{"    %s, deleted: %s", "    %s, apagada: %s"}
		case !before.IsObject():
			what = text.Text{"    %s, now: %s", "    %s, agora: %s"}
		case len(said) == 0:
			said = []string{l.out.Say(text.Text{"no column has changed", "nenhuma coluna mudou"})}
		}
		l.out.Line(what, changed.Get("Table").Str, strings.Join(said, ", "))
	}
	table := changed.Get("Table").Str
	switch more := changed.Get("MoreRows").Int(); {
	case more > 0 && changed.Get("Rows.0").Exists():
		l.out.Line(text.Text{"    and %s more {row|rows}", "    e mais %s {linha|linhas}"}, more)
	case more > 0 && table != "":
		l.out.Line(text.Text{"    %s: %s {row|rows}", "    %s: %s {linha|linhas}"}, table, more)
	}
	var written []string
	for _, table := range changed.Get("Written").Array() {
		written = append(written, table.Str)
	}
	if len(written) > 0 {
		l.out.Line(text.Text{"    also written: %s", "    também gravou: %s"}, strings.Join(written, ", "))
	}
}
