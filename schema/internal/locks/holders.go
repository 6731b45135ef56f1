package locks

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema/bilingual"
)

// holdersSQL lists the transactions with a lock on the tables, oldest first. A prepared one has no process. The server
// tells address, state and age only to roles that may see them. Statements are left out: they may quote personal data.
const holdersSQL = `
	select l.virtualtransaction as transaction, string_agg(distinct l.relation::regclass::text, ', ') as tables,
		min(concat_ws(', ', 'pid ' || l.pid, a.usename, to_json(nullif(a.application_name, '')), host(a.client_addr),
			nullif(a.backend_type, 'client backend'), a.state, date_trunc('second', now() - a.xact_start),
			(select 'prepared transaction ' || quote_literal(min(p.gid))
			from pg_prepared_xacts p join pg_locks x on x.transactionid = p.transaction
			where l.pid is null and x.virtualtransaction = l.virtualtransaction))) as session
	from pg_locks l left join pg_stat_activity a using (pid)
	where l.granted and l.relation in (select oid from (` + tablesSQL + `) t)
		and l.database = (select oid from pg_database where datname = current_database())
	group by 1 order by min(a.xact_start), 3`

const mostHolders = 10

type holder struct{ Transaction, Tables, Session string }

// Explain adds who holds the tables to an error about a lock. It returns other errors unchanged.
func Explain(ctx context.Context, pool *pgxpool.Pool, tables []string, err error) error {
	if inUse(err) == nil {
		return err
	}
	first, unread := holders(ctx, pool, tables)
	time.Sleep(pause)
	second, unreadAgain := holders(ctx, pool, tables)
	// The short transactions of a consumer come and go. Those that stay are in the way.
	lasting := slices.DeleteFunc(second, func(h holder) bool {
		return !slices.ContainsFunc(first, func(was holder) bool { return was.Transaction == h.Transaction })
	})
	if len(lasting) == 0 {
		lasting = first
	}
	all := []error{bilingual.Errorf(
		"%w: a table is in use, so nothing was changed; try again when these transactions have ended",
		"%w: uma tabela está em uso, e nada foi alterado; tente de novo quando estas transações terminarem",
		err), unread, unreadAgain}
	for _, h := range lasting[:min(len(lasting), mostHolders)] {
		all = append(all, bilingual.Errorf("%s: locked by %s", "%s: em uso por %s", h.Tables, h.Session))
	}
	return errors.Join(all...)
}

func holders(ctx context.Context, pool *pgxpool.Pool, tables []string) ([]holder, error) {
	rows, _ := pool.Query(ctx, holdersSQL, tables) // the rows have the error
	return pgx.CollectRows(rows, pgx.RowToStructByName[holder])
}
