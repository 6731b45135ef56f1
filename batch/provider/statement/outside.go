package statement

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/ledger"
)

// Several guards run a statement, roll it back, and run it again. That repeats whatever a rollback cannot take back,
// such as a booking through dblink. So such a statement runs once, and is judged by the numbers of its rows.

// lastingDeeds says what of a statement may outlast its rollback.
type lastingDeeds struct {
	// actsOutside says that it may reach another database, a file or a service.
	actsOutside bool
	// takesNumbers says that its own code draws from a sequence, as for the number of an invoice.
	takesNumbers bool
}

func (d lastingDeeds) forbidTrials() bool { return d.actsOutside || d.takesNumbers }

// actsOutsideSQL finds a foreign table among some names, and a volatile function in a language that can do anything.
// Extensions are written in C, so of those only the ones count that are known to reach out, and a team's own code.
const actsOutsideSQL = `
	select exists (select from pg_class where (@is_any::boolean or relname = any(@names::name[])) and relkind = 'f')
		or exists (
			select from pg_proc called join pg_language on pg_language.oid = prolang
			where (@is_any::boolean or proname = any(@names::name[]) or called.oid in (
					select tgfoid from pg_trigger join pg_class on pg_class.oid = tgrelid
					where relname = any(@names::name[])))
				and provolatile = 'v' and not lanpltrusted and pronamespace <> 'pg_catalog'::regnamespace
				and (lanname not in ('c', 'internal') or coalesce((
					select bool_or(extname ~ 'dblink|http|background|aws|net|fdw|mail|amqp|curl|cron|file')
					from pg_depend join pg_extension on pg_extension.oid = refobjid
					where classid = called.tableoid and objid = called.oid and deptype = 'e'), lanname = 'c')))`

// readLastingDeeds takes the result of [Statement.reachedCode].
func readLastingDeeds(ctx context.Context, q db.Querier, code []string) (deeds lastingDeeds, err error) {
	names := possibleNames(strings.Join(code, "\n"))
	has := func(words ...string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return slices.Contains(words, name) })
	}
	// Code that puts its SQL together may reach whatever the database has.
	reached := pgx.StrictNamedArgs{"names": names, "is_any": has("execute")}
	err = q.QueryRow(ctx, actsOutsideSQL, reached).Scan(&deeds.actsOutside)
	if err != nil {
		return deeds, fmt.Errorf("read whether the statement acts outside the database: %w", err)
	}
	writesFile := has("lo_export", "pg_file_write") || (has("copy") && has("to", "program"))
	deeds.actsOutside = deeds.actsOutside || writesFile
	deeds.takesNumbers = has("nextval", "setval")
	return deeds, nil
}

// judgeByCounts stands in for a trial. All rows of a table show a lost condition. Many rows beside the one of the id
// may be meant, and no trial can tell.
func (s *Statement) judgeByCounts(ctx context.Context, tx pgx.Tx, a ledger.Attempt, result Result) error {
	tables := s.environment.reach.Load()
	peers, err := s.Step.Peers(ctx, tx, a.Key)
	if err != nil || len(peers) == 0 || s.Step.Per != "" {
		return err
	}
	for _, table := range result.writes {
		var isWholeTable bool
		if table.IsSearchable && table.Changed >= tables.fewestShared(table.Bare) {
			err = tx.QueryRow(ctx, fmt.Sprintf(hasAllOrNoneSQL, table.Name), table.Changed).Scan(&isWholeTable)
		}
		switch {
		case err != nil:
			return err
		case isWholeTable:
			return s.judge(ctx, tx, s.findingAt(slips.SharedRows, a, table.describe(table.Changed)))
		case table.Changed >= manyRows && table.RootOID == tables.tableOfID:
			return s.judge(ctx, tx, s.findingAt(slips.ManyRows, a, table.describe(table.Changed)))
		}
	}
	return nil
}

// reasonActedOutside is stored with a statement that a finding has rolled back, after it may have acted elsewhere.
const reasonActedOutside = "agiu-fora"

// refuseAfterActing keeps the next run from repeating such a statement before a person has looked.
func refuseAfterActing(err error) error {
	if _, isRolledBack := errors.AsType[slips.RolledBackError](err); isRolledBack {
		return errors.Join(err, ledger.RefusedBy(reasonActedOutside, nil))
	}
	return err
}
