package cmd

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/export"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repairfile"
	"reprise.dev/reprise/cmd/internal/repairplan"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

// fileFlags are the flags of "reprise repair" that only a repair file has.
type fileFlags struct {
	newName, export string
	undo            bool
	rightRows       []string
}

func (o *fileFlags) define(c *cobra.Command) {
	f := c.Flags()
	f.StringVar(&o.newName, "new", "", "write a commented repair file of this `name`")
	f.BoolVar(&o.undo, "undo", false, "run the undo of a file's steps, once; with --order ID, only for those rows")
	f.StringVar(&o.export, "export", "",
		"list each row of a file with the outcome, receipt and time of each step, in this `format`: csv or excel-br")
	f.StringArrayVar(&o.rightRows, "is-right", nil,
		"the row with this `id` is right, although the proof names it; all for every one; may be repeated")
}

// jobs counts the flags that each choose another job than the repair itself.
func (o fileFlags) jobs() int {
	given := []bool{o.newName != "", o.export != "", o.undo, len(o.rightRows) > 0}
	return len(slices.DeleteFunc(given, func(isGiven bool) bool { return !isGiven }))
}

func (o fileFlags) areMeant(argument string) bool {
	return o.jobs() > 0 || strings.HasSuffix(argument, repairfile.Suffix)
}

// fileRepair is one run of "reprise repair FILE".
type fileRepair struct {
	*repairing
	fileFlags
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

func (r *repairing) runFile(ctx context.Context, jobs fileFlags, scope scopeFlags) error {
	f := &fileRepair{repairing: r, fileFlags: jobs, undoneRows: r.request.Scope.Orders}
	if err := f.checkFlags(scope); err != nil {
		return err
	}
	if f.newName != "" {
		return f.writeTemplate()
	}
	if err := f.readFile(r.finding); err != nil {
		return err
	}
	if f.export != "" {
		return f.exportRows(ctx)
	}
	if err := f.checkExport(); err != nil {
		return err
	}
	return r.runAndReport(ctx, f.run)
}

func (f *fileRepair) checkFlags(scope scopeFlags) error {
	q := f.request
	hasScope := scope.from+scope.to+scope.positions+q.Handler != "" || q.Rewrite || len(q.Scope.Types) > 0
	var refusal error
	switch {
	case f.jobs() > 1 || (f.newName != "" && f.finding != ""):
		refusal = bilingual.New("give only one of --new, --undo, --export and --is-right, and no file beside --new",
			"informe só um entre --new, --undo, --export e --is-right, e nenhum arquivo junto com --new")
	case f.newName == "" && !strings.HasSuffix(f.finding, repairfile.Suffix):
		refusal = bilingual.New("--undo, --export and --is-right need a repair file, whose name ends with .toml",
			"--undo, --export e --is-right precisam de um arquivo de reparo, cujo nome termina em .toml")
	case hasScope || (len(f.undoneRows) > 0 && !f.undo):
		refusal = bilingual.New("a file says in rows what to repair, so it takes no scope; only --undo takes --order",
			"um arquivo diz em rows o que reparar, e não aceita escopo; só --undo aceita --order")
	case f.export != "" && f.export != "csv" && f.export != export.ExcelBR:
		refusal = bilingual.Errorf("--export %q: use csv or excel-br", "--export %q: use csv ou excel-br", f.export)
	case f.jobs() > 0 && len(f.sent) > 0:
		refusal = bilingual.New("--sent belongs to the repair itself: leave it out here",
			"--sent pertence ao reparo em si: omita-o aqui")
	default:
		return f.checkCommonFlags()
	}
	return usageError{refusal}
}

func (f *fileRepair) writeTemplate() error {
	path, err := repairfile.WriteTemplate(f.newName, f.printer().Language)
	if err != nil {
		return usageError{err}
	}
	if f.json {
		return printJSON(f.stdout, struct{ Path string }{path})
	}
	out := f.sheet()
	out.way(text.Text{"The file is written. Edit it, then look at its plan:", "O arquivo foi gravado. Edite-o, e depois veja o plano:"},
		"reprise repair "+shellWord(path)+" --nothing-sent")
	return nil
}

// readFile puts the file's configuration in the place of the main one.
func (f *fileRepair) readFile(path string) error {
	main, err := f.settings()
	if err != nil {
		return err
	}
	f.printer() // The file's errors are told in the main configuration's language.
	f.file, err = repairfile.Load(path, main)
	if err == nil {
		f.config, f.handler, err = f.configOf(f.file)
	}
	if err != nil {
		return usageError{err}
	}
	for _, warning := range f.file.Warnings {
		f.tell(warning)
	}
	return nil
}

func (a *app) configOf(file *repairfile.File) (*config.Config, *repairplan.Handler, error) {
	c := file.Config()
	addTransports(c)
	handler := &repairplan.Handler{File: file, Connect: a.queryPool}
	return c, handler, c.Add(handler)
}

// loadRepairFile serves any command whose --config names a repair file. The main configuration is in its usual place.
func (a *app) loadRepairFile(path string) (*config.Config, error) {
	main, err := config.Load("")
	if repairfile.IsAt(os.Getenv("REPRISE_CONFIG")) {
		err = bilingual.New("REPRISE_CONFIG is for the main configuration; name a repair file with --config",
			"REPRISE_CONFIG é para a configuração principal; indique um arquivo de reparo com --config")
	}
	if err != nil {
		return nil, err
	}
	file, err := repairfile.Load(path, &main)
	if err != nil {
		return nil, err
	}
	c, _, err := a.configOf(file)
	return c, err
}

// command returns the command line for this file with some flags.
func (f *fileRepair) command(flags ...string) string {
	return strings.Join(append([]string{"reprise repair", shellWord(f.file.Path)}, flags...), " ")
}

// withFile returns another command, for which the file is the configuration.
func (f *fileRepair) withFile(command string) string {
	command = "reprise --config " + shellWord(f.file.Path) + " " + command
	if f.configPath != "" {
		return "REPRISE_CONFIG=" + shellWord(f.configPath) + " " + command
	}
	return command
}

// run does what is left of the repair, or of its undo.
func (f *fileRepair) run(ctx context.Context) error {
	f.report.fileReport = new(fileReport)
	if err := f.open(ctx); err != nil {
		return err
	}
	if len(f.rightRows) > 0 {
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
	if list != repairplan.Groups || len(f.sent) == 0 || !f.hasGroupLog() {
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
	case f.undo && f.undoesGroups():
		return []repairplan.List{repairplan.UndoOfGroups, repairplan.UndoOfRows}
	case f.undo:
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
	tables, err := f.queryPool(ctx)
	if err != nil {
		return err
	}
	f.planner = &repairplan.Repair{File: f.file, Tables: tables, Progress: func(int64) {}}
	if err := f.planner.CheckQuery(ctx); err != nil {
		return err
	}
	if err := f.openDatabase(ctx); err != nil {
		if usage, isUsage := errors.AsType[usageError](err); isUsage {
			return usageError{f.file.Locate(usage.error)}
		}
		return err
	}
	f.planner.Pool = f.pool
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
	f.functions, err = repair.ReadFunctions(ctx, f.pool, statements)
	return err
}

// chooseSchema keeps a new installation apart from the application's tables, unless somebody has named a schema.
func (f *fileRepair) chooseSchema(ctx context.Context) error {
	if f.schema != "" || f.config.Schema != "" {
		return nil
	}
	pool, err := f.connect(ctx, schema.Options{MaxConns: 1})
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
		f.config.Schema = schema.UsualOwnSchema
	case installed != inUse:
		f.config.Schema = installed
	}
	return err
}

func (f *fileRepair) errNeverPlanned() error {
	return usageError{bilingual.Errorf("this database has no repair named %s", "este banco não tem um reparo chamado %s", f.file.Name)}
}

// checkUndo keeps a mistake from ending with "nothing to undo".
func (f *fileRepair) checkUndo(ctx context.Context) error {
	if !f.undo {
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
	return usageError{err}
}

// exportRows needs neither the team's tables nor the providers' secrets.
func (f *fileRepair) exportRows(ctx context.Context) error {
	if err := f.chooseSchema(ctx); err != nil {
		return err
	}
	pool, err := f.migrated(ctx)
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
	return planner.Export(ctx, f.export, f.stdout)
}

// withProgress shows how many rows a long reading has passed.
func (f *fileRepair) withProgress(read func() error) error {
	line := f.newStatusLine()
	defer line.done()
	f.planner.Progress = func(rows int64) {
		line.show(f.out.say(text.Text{"%s: %s {row|rows} read", "%s: %s {linha lida|linhas lidas}"}, f.file.Name, rows))
	}
	return read()
}

// histories are the replays of one list. A canary has replays of its own, over some rows of the plan.
type histories struct{ plans, canaries repair.History }

func (f *fileRepair) readHistories(ctx context.Context, list repairplan.List) (h histories, err error) {
	h.plans, err = repair.Read(ctx, f.pool, f.planner.NameOf(list))
	if err != nil {
		return h, err
	}
	h.canaries, err = repair.Read(ctx, f.pool, f.nameOfCanary(list))
	if err != nil {
		return h, err
	}
	for _, of := range []*repair.History{&h.plans, &h.canaries} {
		if of.Simulation == nil || of.Simulation.State != replay.Done {
			continue
		}
		// A purge may have taken the list that would bind an approval.
		hasList, err := query.Binds(ctx, f.pool, *of.Simulation)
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
