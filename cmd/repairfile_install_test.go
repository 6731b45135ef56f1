package cmd

import (
	"testing"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

func TestP26_RepairFile_SparesASubscriber(t *testing.T) {
	t.Parallel()
	server := pgtest.Server(t)
	admin := newSiteOn(t, server.URL(pgtest.Database), ledger.Keep, "")
	admin.exec(`alter system set wal_level = logical`)
	admin.must(server.Stop(t.Context()))
	admin.must(server.Start(t.Context()))
	admin.must(server.CreateDatabase(t.Context(), "shop"))
	s := &couponShop{
		site: newSiteOn(t, server.URL("shop"), ledger.Keep, ""), cashier: newCashier(t), path: t.TempDir() + "/coupon.toml",
	}
	s.write(couponFile)
	s.exec(couponSQL + `; create publication reports for all tables`)
	s.exec(`select pg_create_logical_replication_slot('reports', 'pgoutput')`)
	s.prints("reprise migrate --schema reprise --accept publication", exitRefused, s.args("--yes")...)
	s.prints("--schema public --accept publication", exitRefused, "migrate")
	s.wantText(`select count(*)::text from pg_publication_tables`, "2")
	s.exec(`create schema if not exists reprise`)
	s.prints("nothing was installed", exitRefused, "migrate", "--schema", "reprise")
	s.prints("publication reports is for all tables", exitDone, "migrate", "--schema", "reprise", "--accept", "publication")
	s.want(exitDone, "migrate")
	s.repairs(exitDone, "", "--yes")
	s.wantRepaired()
}
