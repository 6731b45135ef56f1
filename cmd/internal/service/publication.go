package service

import (
	"context"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/schema/bilingual"
)

// subscribedPublicationSQL cannot tell which publication a slot reads. PostgreSQL's own subscriber uses pgoutput, and
// so does Debezium, which takes new tables as they come and names itself while it is connected.
const subscribedPublicationSQL = `
	select coalesce(min(pubname::text), '') from pg_catalog.pg_publication
	where puballtables and exists (
		select from pg_catalog.pg_replication_slots slot
			left join pg_catalog.pg_stat_activity reader on reader.pid = slot.active_pid
		where slot.database = current_database() and slot.plugin = 'pgoutput'
			and coalesce(reader.application_name, '') not like 'Debezium%')`

// dangerToSubscribers returns why new tables may stop the team's logical replication, or nil.
func dangerToSubscribers(ctx context.Context, q db.Querier) (danger, err error) {
	var publication string
	if err := q.QueryRow(ctx, subscribedPublicationSQL).Scan(&publication); err != nil || publication == "" {
		return nil, err
	}
	return bilingual.Errorf(
		"publication %s is for all tables, so it carries Reprise's too, and a PostgreSQL subscriber that lacks them stops "+
			"for all your tables. Publish only your own, or create Reprise's tables, empty, on each subscriber",
		"a publicação %s é de todas as tabelas, por isso leva também as do Reprise, e um assinante PostgreSQL que não as tem "+
			"para de receber todas as suas. Publique só as suas, ou crie as tabelas do Reprise, vazias, em cada assinante",
		publication), nil
}
