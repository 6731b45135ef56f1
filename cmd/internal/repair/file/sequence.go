package file

import (
	"cmp"
	"slices"

	"reprise.dev/reprise/schema/bilingual"
)

// KeepsSequence reports whether rows go one after the other, in the sequence of the query's "order by".
func (f *File) KeepsSequence() bool {
	sendsOneAtATime := func(step *Step) bool { return step.Per == "" && step.Provider.Concurrency == 1 }
	return (f.SequenceColumn() != "" || slices.ContainsFunc(f.Steps, sendsOneAtATime)) && f.Rows.OrderBy() != ""
}

// SequenceColumn returns the column whose values each have a sequence, or "" if the whole file has at most one.
func (f *File) SequenceColumn() string {
	var written, tenant string
	for _, step := range f.Steps {
		if step.Per == "" {
			written = cmp.Or(written, step.Sequence)
			tenant = cmp.Or(tenant, step.Effect.Tenant)
		}
	}
	return cmp.Or(written, tenant)
}

// HoldsAtRefusal reports whether a refused row holds the later rows of its sequence.
func (f *File) HoldsAtRefusal() bool {
	return slices.ContainsFunc(f.Steps, func(step *Step) bool { return step.Sequence != "" })
}

// checkSequence compares a step's key "sequence" with the query and the earlier steps.
func (f *File) checkSequence(step *Step) error {
	var fault error
	switch {
	case step.Sequence == "":
		return nil
	case step.Per != "":
		fault = bilingual.New("only rows keep a sequence, so a step with per cannot have one",
			"só as linhas mantêm uma sequência, por isso um passo com per não pode ter uma")
	case f.Rows.OrderBy() == "":
		fault = bilingual.New(`sequence needs the sequence of the rows: end rows with "order by"`,
			`sequence precisa da ordem das linhas: termine rows com "order by"`)
	case f.HoldsAtRefusal() && f.SequenceColumn() != step.Sequence:
		fault = bilingual.Errorf("a file has one sequence, and an earlier step names %s",
			"um arquivo tem uma só sequência, e um passo anterior indica %s", f.SequenceColumn())
	default:
		return nil
	}
	return f.errorAt(step.path+".sequence", fault)
}
