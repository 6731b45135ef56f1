package runfile

import (
	"context"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/export"
	"reprise.dev/reprise/batch/exports/exportfile"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/schema/bilingual"
)

// Options are the flags of "reprise repair" that only a repair file has.
type Options struct {
	NewName, Export string
	Undo, Redo      bool
	// Condition chooses the rows of an undo or a redo.
	Condition string
	RightRows []string
	// ForgetsExports takes back what earlier runs have recorded from --sent.
	ForgetsExports bool
}

// jobs counts the flags that each choose another job than the repair itself.
func (o Options) jobs() int {
	given := []bool{o.NewName != "", o.Export != "", o.Undo, o.Redo, len(o.RightRows) > 0, o.ForgetsExports}
	return len(slices.DeleteFunc(given, func(isGiven bool) bool { return !isGiven }))
}

// AreMeant reports whether a command line with this argument is about a repair file.
func (o Options) AreMeant(argument string) bool {
	return o.jobs() > 0 || o.Condition != "" || strings.HasSuffix(argument, file.Suffix) || isMisnamed(argument)
}

// isMisnamed reports whether an argument is a repair file with a name such as fix.TOML or fix.toml.txt. It looks into
// the file, because the name of a simulation may look the same.
func isMisnamed(argument string) bool {
	hasOtherEnd := !strings.HasSuffix(argument, file.Suffix)
	return hasOtherEnd && strings.Contains(strings.ToLower(argument), file.Suffix) && file.IsAt(argument)
}

// ignoreExport drops --sent and its flags beside --export, --is-right and --forget-sent. Those send nothing, so a
// person may simply add one to the command line that they have used all along.
func (r *fileRun) ignoreExport() {
	if r.options.Export == "" && len(r.options.RightRows) == 0 && !r.options.ForgetsExports {
		return
	}
	given := &r.session.Options
	given.Sent = nil
	given.Meanings = exportfile.Meanings{}
	given.Reading = flags.Export{}
	given.IsSentComplete = false
}

func (r *fileRun) checkFlags() error {
	given := r.session.Options
	scope := given.Scope
	request := given.Request
	hasScope := scope.From+scope.To+scope.Positions+request.Handler != "" || request.Rewrite || len(request.Scope.Types) > 0
	options := r.options
	var refusal error
	switch {
	case options.jobs() > 1 || (options.NewName != "" && given.Finding != ""):
		refusal = bilingual.New("give only one of --new, --undo, --redo, --export, --is-right and --forget-sent, and no file beside --new",
			"informe só um entre --new, --undo, --redo, --export, --is-right e --forget-sent, e nenhum arquivo junto com --new")
	case isMisnamed(given.Finding):
		refusal = bilingual.Errorf("the name of a repair file ends with .toml, in small letters: rename %s",
			"o nome de um arquivo de reparo termina em .toml, em minúsculas: renomeie %s", given.Finding)
	case options.NewName == "" && !strings.HasSuffix(given.Finding, file.Suffix):
		refusal = bilingual.New("--undo, --redo, --where, --export, --is-right and --forget-sent need a repair file, whose name ends with .toml",
			"--undo, --redo, --where, --export, --is-right e --forget-sent precisam de um arquivo de reparo, cujo nome termina em .toml")
	case hasScope || (r.choice.IsGiven() && !options.Undo && !options.Redo):
		refusal = bilingual.New(
			"a file says in rows what to repair, so it takes no scope; only --undo and --redo take --order and --where",
			"um arquivo diz em rows o que reparar, e não aceita escopo; só --undo e --redo aceitam --order e --where")
	case options.Export != "" && options.Export != "csv" && options.Export != export.ExcelBR:
		refusal = bilingual.Errorf("--export %q: use csv or excel-br", "--export %q: use csv ou excel-br", options.Export)
	case options.jobs() > 0 && len(given.Sent) > 0:
		refusal = bilingual.New("--sent belongs to the repair itself: leave it out here",
			"--sent pertence ao reparo em si: omita-o aqui")
	default:
		return r.session.CheckCommonFlags()
	}
	return exit.AsUsage(refusal)
}

// checkChoice refuses an undo, an --order or a --where that could do nothing, so that a mistake does not end with
// "nothing to do". It also finds the chosen rows of an undo.
func (r *fileRun) checkChoice(ctx context.Context) error {
	unknown, err := r.planner.UnknownRows(ctx, r.choice.IDs)
	switch {
	case err != nil:
		return err
	case r.options.Undo && len(r.file.AllSteps()) == len(r.file.Steps):
		return exit.AsUsage(bilingual.Errorf("no step of %s has an undo; you may add one now",
			"nenhum passo de %s tem undo; você pode acrescentar um agora", r.file.Path))
	case len(unknown) > 0:
		return exit.AsUsage(bilingual.Errorf("--order %q: no plan of this repair has had that id",
			"--order %q: nenhum plano deste reparo teve esse id", unknown[0]))
	case !r.options.Undo || !r.choice.IsGiven():
		return nil
	case r.file.UndoesGroups():
		return exit.AsUsage(bilingual.New(
			"a step with per has an undo, which takes back whole groups: leave --order and --where out",
			"um passo com per tem undo, que desfaz grupos inteiros: omita --order e --where"))
	}
	r.chosenRows, err = r.planner.Select(ctx, r.choice)
	if err == nil && len(r.chosenRows) == 0 && r.choice.Condition != "" {
		return exit.AsUsage(bilingual.New("--where holds for no planned row; --export csv lists their values",
			"--where não vale para nenhuma linha planejada; --export csv lista os valores delas"))
	}
	return err
}
