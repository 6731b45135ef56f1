package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"reprise.dev/reprise/schema/pgtest"
)

// winterSQL has 40 wrong orders of 30 customers among 100.
const winterSQL = `
	create table customers as select g as id, 'k' || g || '@example.com' as email from generate_series(1, 30) g;
	create table orders as select g as id, 'ch_' || g as charge, 600 + 10 * g as discount, 1 + g % 30 as customer,
		case when g <= 40 then 'WINTER' end as coupon, '2026-10-14T12:00:00Z'::timestamptz as placed_at, null::text as refund_id
	from generate_series(1, 100) g`

func blocksOf(page, language string) (blocks []string) {
	for _, match := range regexp.MustCompile("(?s)```"+language+"\n(.*?)```").FindAllStringSubmatch(page, -1) {
		blocks = append(blocks, match[1])
	}
	return blocks
}

// newWinterShop has a database without Reprise's tables, no configuration, and the first file of a page.
func newWinterShop(t *testing.T, page string) *couponShop {
	t.Helper()
	t.Parallel()
	s := &couponShop{site: repairSite(t, winterSQL), cashier: newCashier(t), path: filepath.Join(t.TempDir(), "coupon.toml")}
	s.config = ""
	s.env = append(s.env, "STRIPE_KEY=sk_made_up", "XDG_CONFIG_HOME="+t.TempDir())
	s.write(regexp.MustCompile(`https://\w+.example.com`).ReplaceAllString(blocksOf(page, "toml")[0], "URL"))
	return s
}

func TestP1_RepairFileGuide(t *testing.T) {
	page := textOfFile(t, "manual/repair.md")
	s := newWinterShop(t, page)
	var commands [][]string
	for line := range strings.Lines(strings.Join(blocksOf(page, "sh"), "")) {
		if words := strings.Fields(strings.ReplaceAll(line, "coupon.toml", s.path)); words[0] == "reprise" {
			commands = append(commands, words[1:])
		}
	}
	shown := s.repairsAtTerminal(exitDone, "yyy", commands[0]...)
	wantPhrases(t, shown, strings.Split(strings.TrimSpace(blocksOf(page, "text")[0]), "\n")...)
	wantPhrases(t, shown, "The repair is complete", "--export csv")
	refunds := strings.Fields(s.got("/v1/refunds"))
	mails := strings.Fields(s.got("/send"))
	if len(refunds) != 40 || len(mails) != 30 || refunds[0] != "amount=1000&charge=ch_40" {
		t.Errorf("the provider has got %q and %q", refunds, mails)
	}
	wantPhrases(t, s.got("/send"), `{"cents":1520,"to":"k2@example.com"}`)
	s.wantText(`select count(refund_id)::text from public.orders`, "40")
	s.want(exitDone, "status")
	s.prints("coupon", exitDone, "replay", "list")
	if lines := strings.Count(s.want(exitDone, commands[1]...).out, "\n"); lines != 41 {
		t.Errorf("the export has %d lines", lines)
	}
	s.repairsAtTerminal(exitDone, "yy", commands[2]...)
	s.wantText(`select count(refund_id)::text from public.orders`, "0")
	s.exec(regexp.MustCompile(`drop schema .*;`).FindString(s.run("doctor").out))
	s.wantText(`select string_agg(schemaname || '.' || tablename, ' ' order by tablename) from pg_tables
		where schemaname not in ('pg_catalog', 'information_schema')`, "public.customers public.orders")
}

func TestRepairFile_OfTheReadme(t *testing.T) {
	s := newWinterShop(t, textOfFile(t, "../README.md"))
	s.exec(`alter table orders add email text default 'k@example.com'`)
	s.repairs(exitDone, "", "--yes")
	refunds := strings.Count(s.got("/v1/refunds"), "charge=")
	if mails := strings.Count(s.got("/send"), `"rows"`); refunds != 40 || mails != 1 {
		t.Errorf("%d refunds and %d mails", refunds, mails)
	}
}

func TestRepairFile_New(t *testing.T) {
	s := newCouponShop(t)
	name := filepath.Join(t.TempDir(), "winter")
	s.prints("reprise repair "+name+".toml", exitDone, "repair", "--new", name)
	s.prints("exists already", exitUsage, "repair", "--new", name)
	s.exec(`alter table orders add charge text`)
	s.env = []string{"PAYMENTS_AUTHORIZATION=Bearer secret"}
	s.prints("The query finds no row", exitUsage, "repair", name+".toml")
}

// TestRepairFile_CostFollowsTheRows counts the rows that a plan and its apply read of a large table.
func TestRepairFile_CostFollowsTheRows(t *testing.T) {
	if os.Getenv("REPRISE_PGTEST_MODE") != "" {
		t.Skip("a pooler keeps the sessions, which report their reads when they end")
	}
	const tableRows = 30_000
	const wrongRows = 50
	t.Parallel()
	s := &couponShop{site: initSite(t, pgtest.NewURL(t)), path: filepath.Join(t.TempDir(), "term.toml"), cashier: &cashier{}}
	s.config = ""
	s.exec(fmt.Sprintf(`create table invoices (id int primary key, term int) with (autovacuum_enabled = off);
		create index on invoices (term);
		insert into invoices select g, case when g <= %d then 0 else 30 end from generate_series(1, %d) g;
		analyze invoices`, wrongRows, tableRows))
	s.write(`rows = "select id from invoices where term = 0"
		[[step]]
		name = "term"
		statement = "update invoices set term = 30 where id = @id"`)
	s.want(exitDone, "repair", s.path)
	s.want(exitDone, "repair", s.path, "--yes")
	s.until(`select n_tup_upd = $1 from pg_stat_user_tables where relname = 'invoices'`, wrongRows)
	s.until(`not exists (select from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()
		and backend_type = 'client backend')`)
	if read := s.int(`select seq_tup_read + idx_tup_fetch from pg_stat_user_tables where relname = 'invoices'`); read > 20*wrongRows {
		t.Errorf("%d rows were read", read)
	}
	s.wantText(`select count(*)::text from evento_arquivado`, fmt.Sprint(wrongRows))
}
