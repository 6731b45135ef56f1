package runfile

import (
	"context"
	"slices"
	"strings"

	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/tui/text"
)

// explainLeftOutKinds says how to end the exclusion of a whole step. It also holds for rows and groups that no approval
// has seen. Those owe nothing, so no decision in the review queue reaches them.
func (r *fileRun) explainLeftOutKinds(ctx context.Context, lists []needs.ListFacts) error {
	hasLeftOut := func(list needs.ListFacts) bool { return list.Tally.LeftOut.Count > 0 }
	if r.options.Undo || !slices.ContainsFunc(lists, hasLeftOut) {
		return nil
	}
	for _, list := range []rowstore.List{rowstore.Rows, rowstore.Groups} {
		past, err := r.readHistories(ctx, list)
		if err != nil {
			return err
		}
		for _, of := range []repair.History{past.plans, past.canaries} {
			if kinds := of.LeftOut.Kinds; len(kinds) > 0 {
				r.session.Warn(text.Text{
					"an approval has left out %s, also for later rows and groups. To drop that for good, remove it from the " +
						"file. To send it after all: reprise --config %s replay approve %s --id all-%s",
					"uma aprovação deixou de fora %s, também para linhas e grupos posteriores. Para desistir disso, tire-o do " +
						"arquivo. Para enviá-lo mesmo assim: reprise --config %s replay approve %s --id all-%s",
				}, strings.Join(kinds, ", "), console.ShellWord(r.file.Path), of.Last.Simulation, of.Last.Simulation)
			}
		}
	}
	return nil
}
