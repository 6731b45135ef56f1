package status

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
)

func commandOfRepair(name string) string { return "reprise repair " + name + ".toml" }

// stalledRepairs names the repair files whose replays stand still. Cron leaves them alone, so only the file's own
// command ends them.
func (r *reader) stalledRepairs() {
	for _, a := range r.Active {
		if !a.Replay.Scope.IsOfRepairFile() || a.Does != replay.Stalled {
			continue
		}
		id := a.Replay.ID
		r.Needs = slices.DeleteFunc(r.Needs, func(f Finding) bool { return f.Kind == Stalled && f.Subject == id })
		r.need(Finding{
			Kind: Stalled, Subject: id, What: message.AwaitsRepairFile(id), Since: a.Replay.UpdatedAt,
			Command: commandOfRepair(a.Replay.Handler),
		})
	}
}

// unprovenSQL finds the repair files with an apply that is newer than their last proof.
const unprovenSQL = `
	select repair.nome as name, newest.since
	from reparo repair, lateral (
		select max(criado_em) as since from reprocessamento where manipulador = repair.nome and modo = 'aplicar') newest
	where newest.since > coalesce(repair.repousa_desde, '-infinity')
	order by newest.since limit @most`

// unprovenRepairs finds the repair files that have stopped between two applies, as after a canary or before their
// groups.
func (r *reader) unprovenRepairs(ctx context.Context) error {
	type begunRepair struct {
		Name  string
		Since time.Time
	}
	repairs, err := db.Collect(ctx, r.from, pgx.RowToStructByName[begunRepair], unprovenSQL,
		pgx.StrictNamedArgs{"most": mostEnded})
	if err != nil {
		return fmt.Errorf("unfinished repair files: %w", err)
	}
	for _, repair := range repairs {
		isActive := slices.ContainsFunc(r.Active, func(a Activity) bool { return a.Replay.Handler == repair.Name })
		isNamed := slices.ContainsFunc(r.Needs, func(f Finding) bool {
			return strings.HasPrefix(f.Subject, "apply-"+repair.Name+".")
		})
		if isActive || isNamed {
			continue
		}
		r.need(Finding{
			Kind: Replay, Subject: repair.Name, Since: &repair.Since, Command: commandOfRepair(repair.Name),
			What: inBothLanguages("repair %s has begun, and no run has found it complete",
				"o reparo %s começou, e nenhuma execução o deu por completo", repair.Name),
			Details: []message.Message{inBothLanguages(
				"to end it where it stands, narrow its query to the rows that are done, and run it once more",
				"para encerrá-lo como está, restrinja a consulta às linhas já feitas, e execute-o mais uma vez")},
		})
	}
	return nil
}
