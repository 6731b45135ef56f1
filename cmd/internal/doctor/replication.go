package doctor

import (
	"context"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/store/lifecycle"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/schema/bilingual"
)

// publicationsSQL finds the publications that carry the archive, the ledger or a diff, or a partition of one.
const publicationsSQL = `
	select distinct p.pubname::text
	from unnest(array['evento_arquivado', 'efeito_aplicado', 'reprocessamento_diff']) name
	join pg_class c on c.oid = to_regclass(name) or c.oid in (select relid from pg_partition_tree(to_regclass(name)))
	join pg_namespace n on n.oid = c.relnamespace
	join pg_publication_tables p on (p.schemaname, p.tablename) = (n.nspname, c.relname)
	order by 1`

// publications warns that logical replication takes Reprise's copies of personal data to other systems.
func (d *doctor) publications(ctx context.Context, pool *pgxpool.Pool) {
	what := bilingual.Text{"publication", "publicação"}
	names, err := db.Collect(ctx, pool, pgx.RowTo[string], publicationsSQL)
	if err != nil {
		d.fail(what, err)
	} else if len(names) > 0 {
		d.warn(what, bilingual.Errorf(
			"%s: Reprise's tables are published too, with the payloads of events and the contents of effects, and no "+
				"purge reaches those copies; publish only your own tables, or filter in the connector",
			"%s: as tabelas do Reprise também são publicadas, com os payloads dos eventos e os conteúdos dos efeitos, e "+
				"nenhum expurgo alcança essas cópias; publique só as suas tabelas, ou filtre no conector",
			strings.Join(names, ", ")))
	}
}

// unidentifiedSQL finds those of the tables $1, and of their partitions, whose rows a publication does not let change.
const unidentifiedSQL = `
	select distinct c.oid::regclass::text
	from unnest($1::text[]::regclass[]) root
	join pg_class c on c.oid = root or c.oid in (select relid from pg_partition_tree(root))
	where c.relkind = 'r' and c.relreplident <> 'f'
		and not exists (select from pg_index i where i.indrelid = c.oid and i.indimmediate
			and case c.relreplident when 'd' then i.indisprimary when 'i' then i.indisreplident end)
		and exists (select from pg_publication_tables t join pg_publication p using (pubname)
			where (p.pubupdate or p.pubdelete) and format('%I.%I', t.schemaname, t.tablename) in (
				select format('%I.%I', n.nspname, k.relname) from pg_class k join pg_namespace n on n.oid = k.relnamespace
				where k.oid in (c.oid, root)))
	order by 1`

// replicaIdentities finds the published tables of handlers that no repair could write.
func (d *doctor) replicaIdentities(ctx context.Context, a *app.App, pool *pgxpool.Pool) {
	st, err := a.Store(ctx)
	if err != nil {
		return // the check of the state has said so
	}
	tables, _ := st.Tables(ctx)
	var names []string
	for _, t := range tables {
		names = append(names, t.Tables()...)
	}
	what := bilingual.Text{"publication", "publicação"}
	lacking, err := db.Collect(ctx, pool, pgx.RowTo[string], unidentifiedSQL, names)
	if err != nil {
		d.fail(what, err)
	}
	for _, table := range lacking {
		d.fail(what, bilingual.Errorf(
			"%s is published and has no replica identity, so the database refuses to change its rows: give it a primary "+
				"key, or run: alter table %[1]s replica identity full",
			"%s é publicada e não tem identidade de réplica, então o banco recusa mudar as linhas dela: dê-lhe uma chave "+
				"primária, ou execute: alter table %[1]s replica identity full", table))
	}
}

// replicas says whether the configuration's greatest lag would hold an apply now.
func (d *doctor) replicas(ctx context.Context, a *app.App, pool *pgxpool.Pool) {
	most := a.Config.Run.MaxReplicaLag
	if most == 0 {
		return
	}
	what := bilingual.Text{"replicas", "réplicas"}
	held, err := lifecycle.ReplicasHold(ctx, pool, most)
	if err == nil && !held.IsZero() {
		d.print("!", what, d.Message(held))
		return
	}
	d.check(what, err, bilingual.Text{"this role reads their lag, and it is within the limit", "este usuário lê o atraso delas, e ele está no limite"})
}
