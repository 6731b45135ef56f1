package repairrun

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/export"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repairfile"
	"reprise.dev/reprise/cmd/internal/repairplan"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

// FileOptions are the flags of "reprise repair" that only a repair file has.
type FileOptions struct {
	NewName, Export string
	Undo            bool
	RightRows       []string
}

// jobs counts the flags that each choose another job than the repair itself.
func (o FileOptions) jobs() int {
	given := []bool{o.NewName != "", o.Export != "", o.Undo, len(o.RightRows) > 0}
	return len(slices.DeleteFunc(given, func(isGiven bool) bool { return !isGiven }))
}

func (o FileOptions) areMeant(argument string) bool {
	return o.jobs() > 0 || strings.HasSuffix(argument, repairfile.Suffix)
}

// fileRepair is one run of "reprise repair FILE".
type fileRepair struct {
	*repairing
	FileOptions
	file    *repairfile.File
	handler *repairplan.Handler
	planner *repairplan.Repair
	// undoneRows are the ids to which an undo is limited.
	undoneRows []string
	// hasAgreedToRows says that this run has sent for the rows, whose plan has shown the steps for groups too.
	hasAgreedToRows bool
	obstacles       repairplan.Obstacles
	// leavesRestOpen says that this run undoes only some rows of a repair that is not complete.
	leavesRestOpen bool
	// hasSent says that this run has worked an apply.
	hasSent bool
	// matchedList is the list with which this run has matched its export, as that list was at matchedAt.
	matchedList repairplan.List
	matchedAt   time.Time
}

// fileReport is what a repair file adds to the JSON of a repair.
type fileReport struct {
	Changes *repairplan.Changes     `json:",omitempty"` // This is how the rows differ from those of the last plan.
	Planned []*repairplan.StepCount `json:",omitempty"`
	Canary  []repairplan.Result     `json:",omitempty"`
	Steps   []*repairplan.StepCount `json:",omitempty"` // This and the next are the proof.
	Survey  *repairplan.Survey      `json:",omitempty"`
}

func (r *repairing) runFile(ctx context.Context, jobs FileOptions, scope flags.Scope) error {
	f := &fileRepair{repairing: r, FileOptions: jobs, undoneRows: r.Request.Scope.Orders}
	if err := f.checkFlags(scope); err != nil {
		return err
	}
	if f.NewName != "" {
		return f.writeTemplate()
	}
	if err := f.readFile(r.Finding); err != nil {
		return err
	}
	if f.Export != "" {
		return f.exportRows(ctx)
	}
	if err := f.checkExport(); err != nil {
		return err
	}
	return r.runAndReport(ctx, f.run)
}

func (f *fileRepair) checkFlags(scope flags.Scope) error {
	q := f.Request
	hasScope := scope.From+scope.To+scope.Positions+q.Handler != "" || q.Rewrite || len(q.Scope.Types) > 0
	var refusal error
	switch {
	case f.jobs() > 1 || (f.NewName != "" && f.Finding != ""):
		refusal = bilingual.New("give only one of --new, --undo, --export and --is-right, and no file beside --new",
			"informe só um entre --new, --undo, --export e --is-right, e nenhum arquivo junto com --new")
	case f.NewName == "" && !strings.HasSuffix(f.Finding, repairfile.Suffix):
		refusal = bilingual.New("--undo, --export and --is-right need a repair file, whose name ends with .toml",
			"--undo, --export e --is-right precisam de um arquivo de reparo, cujo nome termina em .toml")
	case hasScope || (len(f.undoneRows) > 0 && !f.Undo):
		refusal = bilingual.New("a file says in rows what to repair, so it takes no scope; only --undo takes --order",
			"um arquivo diz em rows o que reparar, e não aceita escopo; só --undo aceita --order")
	case f.Export != "" && f.Export != "csv" && f.Export != export.ExcelBR:
		refusal = bilingual.Errorf("--export %q: use csv or excel-br", "--export %q: use csv ou excel-br", f.Export)
	case f.jobs() > 0 && len(f.Sent) > 0:
		refusal = bilingual.New("--sent belongs to the repair itself: leave it out here",
			"--sent pertence ao reparo em si: omita-o aqui")
	default:
		return f.checkCommonFlags()
	}
	return exit.AsUsage(refusal)
}

func (f *fileRepair) writeTemplate() error {
	path, err := repairfile.WriteTemplate(f.NewName, f.Printer().Language)
	if err != nil {
		return exit.AsUsage(err)
	}
	if f.JSON {
		return console.PrintJSON(f.Stdout, struct{ Path string }{path})
	}
	out := f.Sheet()
	out.Way(text.Text{"The file is written. Edit it, then look at its plan:", "O arquivo foi gravado. Edite-o, e depois veja o plano:"},
		"reprise repair "+console.ShellWord(path)+" --nothing-sent")
	return nil
}

// readFile puts the file's configuration in the place of the main one.
func (f *fileRepair) readFile(path string) error {
	main, err := f.Settings()
	if err != nil {
		return err
	}
	f.Printer() // The file's errors are told in the main configuration's language.
	f.file, err = repairfile.Load(path, main)
	if err == nil {
		f.Config, f.handler, err = f.ConfigOf(f.file)
	}
	if err != nil {
		return exit.AsUsage(err)
	}
	for _, warning := range f.file.Warnings {
		f.Tell(warning)
	}
	return nil
}

// command returns the command line for this file with some flags.
func (f *fileRepair) command(flags ...string) string {
	return strings.Join(append([]string{"reprise repair", console.ShellWord(f.file.Path)}, flags...), " ")
}

// withFile returns another command, for which the file is the configuration.
func (f *fileRepair) withFile(command string) string {
	command = "reprise --config " + console.ShellWord(f.file.Path) + " " + command
	if f.ConfigPath != "" {
		return "REPRISE_CONFIG=" + console.ShellWord(f.ConfigPath) + " " + command
	}
	return command
}

// run does what is left of the repair, or of its undo.
func (f *fileRepair) run(ctx context.Context) error {
	f.out = f.SheetOf(f.file.Name)
	f.report.fileReport = new(fileReport)
	if err := f.open(ctx); err != nil {
		return err
	}
	if len(f.RightRows) > 0 {
		return f.prove(ctx)
	}
	if len(f.undoneRows) > 0 {
		isAtRest, err := f.planner.IsAtRest(ctx)
		if err != nil {
			return err
		}
		f.leavesRestOpen = !isAtRest
	}
	resumed, err := f.finishActiveApply(ctx)
	if err != nil {
		return err
	}
	for _, list := range f.lists() {
		if list == resumed.list && !resumed.isCanary {
			continue
		}
		if waits, err := f.awaitsAllGroups(ctx, list); err != nil {
			return err
		} else if waits {
			break
		}
		step := &listRun{fileRepair: f, list: list, hasResumedCanary: list == resumed.list}
		if err := step.run(ctx); errors.Is(err, errOnlyShown) {
			return f.endAtPlan(ctx)
		} else if err != nil {
			return err
		}
		// The rows of a group are undone after that group.
		if list == repairplan.UndoOfGroups && step.isStillOpen {
			break
		}
	}
	return f.prove(ctx)
}

// awaitsAllGroups reports whether an export for groups cannot be read yet. The lines of a held group would match
// nothing.
func (f *fileRepair) awaitsAllGroups(ctx context.Context, list repairplan.List) (bool, error) {
	if list != repairplan.Groups || len(f.Sent) == 0 || !f.hasGroupLog() {
		return false, nil
	}
	survey, err := f.planner.Survey(ctx, func(string) bool { return false })
	return err == nil && survey.HeldGroups.Count > 0, err
}

func (f *fileRepair) hasGroupLog() bool {
	isLoggedGroup := func(step *repairfile.Step) bool { return step.Per != "" && step.Effect.Log != nil }
	return slices.ContainsFunc(f.file.Steps, isLoggedGroup)
}

// lists returns the lists that this run carries out, in their sequence.
func (f *fileRepair) lists() []repairplan.List {
	hasGroups := len(f.file.GroupColumns()) > 0
	switch {
	case f.Undo && f.undoesGroups():
		return []repairplan.List{repairplan.UndoOfGroups, repairplan.UndoOfRows}
	case f.Undo:
		return []repairplan.List{repairplan.UndoOfRows}
	case hasGroups:
		return []repairplan.List{repairplan.Rows, repairplan.Groups}
	}
	return []repairplan.List{repairplan.Rows}
}

func (f *fileRepair) undoesGroups() bool {
	return slices.ContainsFunc(f.file.Steps, func(step *repairfile.Step) bool { return step.Per != "" && step.Undo != nil })
}

// open checks the file against the database before it offers to install anything.
func (f *fileRepair) open(ctx context.Context) error {
	if err := f.chooseSchema(ctx); err != nil {
		return err
	}
	tables, err := f.QueryPool(ctx)
	if err != nil {
		return err
	}
	f.planner = &repairplan.Repair{File: f.file, Tables: tables, Progress: func(int64) {}}
	if err := f.planner.CheckQuery(ctx); err != nil {
		return err
	}
	if err := f.openDatabase(ctx); err != nil {
		if usage, isUsage := errors.AsType[exit.UsageError](err); isUsage {
			return exit.AsUsage(f.file.Locate(usage.Unwrap()))
		}
		return err
	}
	f.planner.Pool = f.Pool
	if err := f.planner.Read(ctx); err != nil {
		return err
	}
	if err := f.planner.CheckRecord(ctx); err != nil {
		return err
	}
	if f.jobs() > 0 && !f.planner.WasPlanned() {
		return f.errNeverPlanned()
	}
	if err := f.checkUndo(ctx); err != nil {
		return err
	}
	statements := map[string]string{}
	for _, step := range f.file.AllSteps() {
		if step.IsStatement() {
			statements[step.Kind] = step.Provider.Statement
		}
	}
	f.functions, err = repair.ReadFunctions(ctx, f.Pool, statements)
	return err
}

// chooseSchema keeps a new installation apart from the application's tables, unless somebody has named a schema.
func (f *fileRepair) chooseSchema(ctx context.Context) error {
	if f.Schema != "" || f.Config.Schema != "" {
		return nil
	}
	pool, err := f.Connect(ctx, schema.Options{MaxConns: 1})
	if err != nil {
		return err
	}
	defer pool.Close()
	installed, err := schema.Installed(ctx, pool)
	if err != nil {
		return err
	}
	inUse, err := schema.InUse(ctx, pool)
	switch {
	case installed == "" || installed == schema.UsualOwnSchema:
		f.Config.Schema = schema.UsualOwnSchema
	case installed != inUse:
		f.Config.Schema = installed
	}
	return err
}

func (f *fileRepair) errNeverPlanned() error {
	return exit.AsUsage(bilingual.Errorf("this database has no repair named %s", "este banco não tem um reparo chamado %s", f.file.Name))
}

// checkUndo keeps a mistake from ending with "nothing to undo".
func (f *fileRepair) checkUndo(ctx context.Context) error {
	if !f.Undo {
		return nil
	}
	unknown, err := f.planner.UnknownRows(ctx, f.undoneRows)
	switch {
	case err != nil:
		return err
	case len(f.file.AllSteps()) == len(f.file.Steps):
		err = bilingual.Errorf("no step of %s has an undo; you may add one now", "nenhum passo de %s tem undo; você pode acrescentar um agora",
			f.file.Path)
	case len(unknown) > 0:
		err = bilingual.Errorf("--order %q: no plan of this repair has had that id", "--order %q: nenhum plano deste reparo teve esse id",
			unknown[0])
	case len(f.undoneRows) > 0 && f.undoesGroups():
		err = bilingual.New("a step with per has an undo, which takes back whole groups: leave --order out",
			"um passo com per tem undo, que desfaz grupos inteiros: omita --order")
	default:
		return nil
	}
	return exit.AsUsage(err)
}

// exportRows needs neither the team's tables nor the providers' secrets.
func (f *fileRepair) exportRows(ctx context.Context) error {
	if err := f.chooseSchema(ctx); err != nil {
		return err
	}
	pool, err := f.Migrated(ctx)
	if err != nil {
		return err
	}
	planner := &repairplan.Repair{File: f.file, Pool: pool}
	if err := planner.Read(ctx); err != nil {
		return err
	}
	if !planner.WasPlanned() {
		return f.errNeverPlanned()
	}
	return planner.Export(ctx, f.Export, f.Stdout)
}

// withProgress shows how many rows a long reading has passed.
func (f *fileRepair) withProgress(read func() error) error {
	line := f.StatusLine()
	defer line.Done()
	f.planner.Progress = func(rows int64) {
		line.Show(f.out.Say(text.Text{"%s: %s {row|rows} read", "%s: %s {linha lida|linhas lidas}"}, f.file.Name, rows))
	}
	return read()
}

// histories are the replays of one list. A canary has replays of its own, over some rows of the plan.
type histories struct{ plans, canaries repair.History }

func (f *fileRepair) readHistories(ctx context.Context, list repairplan.List) (h histories, err error) {
	h.plans, err = repair.Read(ctx, f.Pool, f.planner.NameOf(list))
	if err != nil {
		return h, err
	}
	h.canaries, err = repair.Read(ctx, f.Pool, f.nameOfCanary(list))
	if err != nil {
		return h, err
	}
	for _, of := range []*repair.History{&h.plans, &h.canaries} {
		if of.Simulation == nil || of.Simulation.State != replay.Done {
			continue
		}
		// A purge may have taken the list that would bind an approval.
		hasList, err := query.Binds(ctx, f.Pool, *of.Simulation)
		if err != nil {
			return h, err
		}
		if !hasList {
			of.Simulation = nil
		}
	}
	return h, nil
}

func (f *fileRepair) nameOfCanary(list repairplan.List) string {
	return f.planner.NameOf(list) + ".canary"
}

func (h histories) unfinished() []replay.Replay {
	return slices.Concat(h.canaries.Unfinished, h.plans.Unfinished)
}

// leftOut returns what the newest approvals have left out.
func (h histories) leftOut() replay.Exclusion {
	return replay.Exclusion{
		Orders: slices.Concat(h.plans.LeftOut.Orders, h.canaries.LeftOut.Orders),
		Kinds:  slices.Concat(h.plans.LeftOut.Kinds, h.canaries.LeftOut.Kinds),
	}
}

// openCanary returns the newest canary, unless the rest has followed it.
func (h histories) openCanary() *replay.Replay {
	canary := h.canaries.Last
	if canary == nil || (h.plans.Last != nil && h.plans.Last.CreatedAt.After(canary.CreatedAt)) {
		return nil
	}
	return canary
}
