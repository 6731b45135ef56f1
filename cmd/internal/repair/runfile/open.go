package runfile

import (
	"context"
	"errors"
	"slices"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair/edits"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/proof"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

func (r *fileRun) writeTemplate() error {
	session := r.session
	path, err := file.WriteTemplate(r.options.NewName, session.Printer().Language)
	if err != nil {
		return exit.AsUsage(err)
	}
	if session.JSON {
		return console.PrintJSON(session.Stdout, struct{ Path string }{path})
	}
	out := session.Sheet()
	out.Way(bilingual.Text{"The file is written. Edit it, then look at its plan:", "O arquivo foi gravado. Edite-o, e depois veja o plano:"},
		"reprise repair "+console.ShellWord(path)+" --nothing-sent")
	return nil
}

// readFile puts the file's configuration in the place of the main one.
func (r *fileRun) readFile(path string) error {
	session := r.session
	main, err := session.Settings()
	if err != nil {
		return err
	}
	session.Printer() // The file's errors are told in the main configuration's language.
	r.file, err = file.Load(path, main)
	if err == nil {
		session.Config, r.handler, err = session.ConfigOf(r.file)
	}
	if err != nil {
		return exit.AsUsage(err)
	}
	r.handler.Accepted = func() []string {
		if session.NeedsAgreements() {
			return nil // The approval has what both people have accepted.
		}
		return session.Accepted
	}
	r.allowLackingSecrets()
	for _, step := range r.file.AllSteps() {
		step.Provider.Step.Report = r.ofStatements.add
	}
	for _, warning := range r.file.Warnings {
		session.Tell(warning)
	}
	return nil
}

// open checks the file against the database before it offers to install anything.
func (r *fileRun) open(ctx context.Context) error {
	session := r.session
	if err := r.chooseSchema(ctx); err != nil {
		return err
	}
	tables, err := session.QueryPool(ctx)
	if err != nil {
		return err
	}
	r.planner = &planner.Repair{
		File: r.file, Tables: tables, Progress: func(int64) {}, Meaning: session.Config.Meanings()[r.file.Name],
		Asker: r.handler.Asker, NeedsReceipt: session.Config.NeedsReceipt,
		TakesTodaysValues: slices.Contains(session.Accepted, string(needs.OwnWrites)),
		AcceptsStillFound: slices.Contains(session.Accepted, string(needs.StillFound)),
	}
	r.show.File = r.file
	r.show.Planner = r.planner
	if err := r.planner.CheckQuery(ctx); err != nil {
		return err
	}
	r.awaitReads(len(r.file.Reads) > 0)
	if err := session.OpenDatabase(ctx); err != nil {
		return r.withLines(err)
	}
	r.awaitReads(false)
	r.leaveSendingToOthers()
	r.planner.Pool = session.Pool
	r.planner.MayWithdraw = session.MayAct() && session.Role.Sends
	if err := r.planner.Read(ctx); err != nil {
		return err
	}
	if err := r.planner.CheckRecord(ctx); err != nil {
		return err
	}
	if len(r.planner.BegunKinds) > 0 {
		// These two answer what the proof of an earlier run has raised.
		session.NoteRaised(slips.Name(needs.OwnWrites), slips.Name(needs.StillFound))
	}
	if r.options.jobs() > 0 && !r.planner.WasPlanned() {
		return r.errNeverPlanned()
	}
	return r.readStanding(ctx)
}

// readStanding reads what a round has to know before it plans.
func (r *fileRun) readStanding(ctx context.Context) (err error) {
	r.wasAtRest, err = r.planner.IsAtRest(ctx)
	if err != nil {
		return err
	}
	r.planner.Functions, err = edits.ReadFunctions(ctx, r.session.Pool, r.file)
	if err != nil {
		return err
	}
	return r.checkChoice(ctx)
}

// awaitReads says whether the check of the statements is put off until the plan is made. That check needs the types of
// the reads' columns, which only the answers show.
func (r *fileRun) awaitReads(awaits bool) {
	for _, step := range r.file.AllSteps() {
		step.Provider.Step.AwaitsReads = awaits
	}
}

// withLines gives the file's lines to an error about its steps.
func (r *fileRun) withLines(err error) error {
	if usage, isUsage := errors.AsType[exit.UsageError](err); isUsage {
		return exit.AsUsage(r.file.Locate(usage.Unwrap()))
	}
	return err
}

// checkStatements checks the statements against the database, which [fileRun.awaitReads] has put off.
func (r *fileRun) checkStatements(ctx context.Context) error {
	if err := r.session.Config.CheckStatements(ctx, r.session.Pool); err != nil {
		return exit.AsUsage(r.file.Locate(err))
	}
	return nil
}

// chooseSchema keeps a new installation apart from the application's tables, unless somebody has named a schema.
func (r *fileRun) chooseSchema(ctx context.Context) error {
	session := r.session
	if session.Schema != "" || session.Config.Schema != "" {
		return nil
	}
	pool, err := session.Connect(ctx, schema.Options{MaxConns: 1})
	if err != nil {
		return err
	}
	defer pool.Close()
	session.Config.Schema, err = service.DefaultSchema(ctx, pool)
	return err
}

func (r *fileRun) errNeverPlanned() error {
	return exit.AsUsage(bilingual.Errorf("this database has no repair named %s", "este banco não tem um reparo chamado %s", r.file.Name))
}

// exportRows writes the list for finance. It needs neither the team's tables nor the providers' secrets.
func (r *fileRun) exportRows(ctx context.Context) error {
	if err := r.chooseSchema(ctx); err != nil {
		return err
	}
	pool, err := r.session.Migrated(ctx)
	if err != nil {
		return err
	}
	r.planner = &planner.Repair{File: r.file, Pool: pool}
	if err := r.planner.Read(ctx); err != nil {
		return err
	}
	if !r.planner.WasPlanned() {
		return r.errNeverPlanned()
	}
	return proof.Export(ctx, r.planner, r.options.Export, r.session.Stdout)
}
