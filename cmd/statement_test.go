package cmd

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/schema/failpoint"
)

const bookADifference = "Book a difference"

// manyBills adds bills with a doubled tax to the first two accounts, and books them.
func (s *site) manyBills(n int) {
	s.exec(fmt.Sprintf(`
		insert into bills select g, 1 + g %% 2, 10, 1, 12 from generate_series(7, 6 + %[1]d) g;
		update accounts set balance = balance + %[1]d / 2 where id <= 2;
		insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select id, 'ev-' || id, 'bill.issued', id, 1, to_jsonb(bills), '2026-10-14T13:00:00Z'
		from bills where id > 6`, n))
}

const openEffectsSQL = `select count(*) from efeito_aplicado where estado <> 'concluido'`

// TestP1_P8_Statement_KilledAtEveryStep: whenever the process dies, each difference is booked once, and none is ever
// reserved or uncertain.
func TestP1_P8_Statement_KilledAtEveryStep(t *testing.T) {
	t.Parallel()
	for step, hits := range map[string][]int{
		failpoint.AfterPlan: {1}, failpoint.BeforeReserve: {1, 4}, failpoint.AfterReserve: {1, 4},
		failpoint.AfterCall: {1, 4}, failpoint.AfterRecord: {1, 4}, failpoint.BeforeCheckpoint: {1, 3},
		failpoint.AfterCheckpoint: {1, 3}, failpoint.BeforeConclude: {1},
	} {
		for _, hit := range hits {
			t.Run(fmt.Sprintf("%s/%d", step, hit), func(t *testing.T) {
				matrixCase(t, step == failpoint.AfterCall && hit > 1)
				s := billingSite(t, bookADifference)
				s.manyBills(100)
				s.want(exitDone, "replay", "queue", "--id", "a", "--positions", "1:106", "--apply", "--partitions", "4")
				s.env = []string{fmt.Sprintf("REPRISE_FAILPOINT=%s:%d", step, hit)}
				s.want(-1, "replay", "run", "a")
				s.env = nil
				s.wantText(`select (sum(balance) + (select coalesce(sum((conteudo->>'cents')::int), 0) from efeito_aplicado)
					)::text from accounts`, "24400")
				if n := s.int(openEffectsSQL); n != 0 {
					t.Errorf("%d effects are open after the kill", n)
				}
				s.quiet("a")
				s.wantText(balancesSQL, rightBalances)
				s.wantAccount(106)
			})
		}
	}
}

// TestStatement_TooOld: the refusal of an old effect cannot become uncertain either.
func TestStatement_TooOld(t *testing.T) {
	t.Parallel()
	s := billingSite(t, bookADifference)
	s.configure(`mode = "apply"`, "mode = \"apply\"\nmax_age = \"1h\"")
	s.want(exitDone, "replay", "queue", "--id", "a", "--positions", "1:6", "--apply")
	s.env = []string{"REPRISE_FAILPOINT=" + failpoint.AfterReserve}
	s.want(-1, "replay", "run", "a")
	s.env = nil
	s.quiet("a")
	s.wantText(`select string_agg(distinct concat(desfecho, resultado), '') from efeito_aplicado`,
		`recusado{"motivo": "antigo"}`)
	s.wantText(balancesSQL, wrongBalances)
}

// TestStatement_RefusedAndResent: a reviewer resends what the database has refused, once its cause is gone.
func TestStatement_RefusedAndResent(t *testing.T) {
	t.Parallel()
	s := billingSite(t, bookADifference)
	s.exec(`delete from accounts where id = 2; alter table accounts add constraint frozen check (balance <> 4400)`)
	s.applyAll("first", exitDone)
	s.answers("status", exitPartial, "refused")
	s.answers("effects --outcome refused", exitDone, "no row touched")
	s.answers("review show ev-4:tax-refund", exitDone, `violates check constraint \"frozen\"`)
	s.exec(`insert into accounts values (2, 2400); alter table accounts drop constraint frozen`)
	for _, reason := range []string{"sem-linha", "banco-recusou"} {
		s.want(exitDone, "review", "resend", "--all", "--reason", reason, "--note", "mended")
	}
	s.want(exitDone, "run", "--once")
	s.wantText(balancesSQL, rightBalances)
}

// TestStatement_BesideTheApplication: an account that the application holds waits alone, and keeps what that wrote.
func TestStatement_BesideTheApplication(t *testing.T) {
	t.Parallel()
	s := billingSite(t, bookADifference)
	application, err := s.pool.Begin(t.Context())
	s.must(err)
	defer func() { _ = application.Rollback(t.Context()) }()
	_, err = application.Exec(t.Context(), `update accounts set balance = balance + 1 where id = 2`)
	s.must(err)
	s.want(exitDone, "replay", "queue", "--id", "a", "--positions", "1:6", "--apply")
	run, _, errout := s.start("replay", "run", "a")
	s.until(`(select count(*) = 2 from efeito_aplicado where desfecho = 'aplicado')
		and exists (select from efeito_ocorrencia where detalhe like '%gave way%')`)
	s.must(application.Commit(t.Context()))
	if err := run.Wait(); err != nil {
		t.Fatalf("%v\n%s", err, errout)
	}
	s.wantText(balancesSQL, strings.Replace(rightBalances, "2200", "2201", 1))
}

func TestStatement_Stop(t *testing.T) {
	t.Parallel()
	s := billingSite(t, bookADifference)
	s.want(exitDone, "stop", "--kind", "tax-refund", "--note", "wrong sign")
	s.want(exitDone, "replay", "queue", "--id", "a", "--positions", "1:6", "--apply")
	s.want(exitPartial, "run", "--once")
	s.wantText(balancesSQL, wrongBalances)
	s.want(exitDone, "lift", "--kind", "tax-refund", "--note", "the sign is right")
	s.want(exitDone, "replay", "run", "a")
	s.wantText(balancesSQL, rightBalances)
}

// TestQuery_Faulty_SendsNothing: the simulation of a faulty query fails with the reason, and cannot be approved.
func TestQuery_Faulty_SendsNothing(t *testing.T) {
	t.Parallel()
	s := billingSite(t, bookADifference)
	s.readsTheTable()
	s.configure("on b.id = ", "on b.id >= ")
	s.want(exitDone, "replay", "queue", "--id", "sim", "--positions", "1:6")
	s.answers("replay run sim", exitError, "tax-refund twice: correct its joins")
	if r := s.run("replay", "approve", "sim"); r.code == exitDone {
		t.Error(r.out)
	}
	s.configure("b.total - b.net", "b.totl - b.net")
	s.answers("config check", exitUsage, "handlers.tax: the query fails: column b.totl does not exist")
	s.configure("b.totl", "b.total", "balance - @cents", "@cents - @account")
	s.answers("doctor", exitError, "providers.accounts.statement: operator is not unique")
	s.answers("run --once", exitUsage, "give the parameter a type")
	s.wantText(balancesSQL, wrongBalances)
}

// TestQuery_ValueChangedAfterApproval: what the approver has not seen is not booked.
func TestQuery_ValueChangedAfterApproval(t *testing.T) {
	t.Parallel()
	s := billingSite(t, bookADifference)
	s.readsTheTable()
	s.want(exitDone, "replay", "queue", "--id", "sim", "--positions", "1:6")
	s.want(exitDone, "replay", "run", "sim")
	s.want(exitDone, "replay", "approve", "sim", "--id", "a")
	s.exec(`update bills set total = total + 50 where id in (1, 2)`)
	s.want(exitPartial, "replay", "run", "a")
	s.wantText(balancesSQL, strings.Replace(rightBalances, "2200", "2400", 1))
}

func TestP14_Roles_QueriesAndStatements(t *testing.T) {
	t.Parallel()
	s := billingSite(t, "Append a compensating entry")
	s.readsTheTable()
	recipe := s.configText()
	s.configure(recipe, "# nothing yet")
	runner := s.withRoles()("runner")
	s.configure("# nothing yet", recipe)
	runner.answers("doctor", exitError, "permission denied for table bills")
	runner.answers("doctor", exitError, "permission denied for table entries")

	as := s.withRoles()
	runner, operator := as("runner"), as("operator")
	operator.want(exitDone, "replay", "queue", "--id", "sim", "--positions", "1:6")
	operator.want(exitDone, "replay", "run", "sim")
	operator.want(exitDone, "replay", "approve", "sim", "--id", "a")
	runner.want(exitDone, "replay", "run", "a")
	s.wantText(`select sum(cents)::text from entries`, "-1200")
	for _, c := range []struct{ role, rights string }{
		{"runner", "t t f f"}, {"consumer", "t t f f"}, {"operator", "t f f f"}, {"viewer", "f f f f"},
	} {
		person, err := pgx.ParseConfig(as(c.role).url)
		s.must(err)
		s.wantText(fmt.Sprintf(`select concat_ws(' ', has_table_privilege(u, 'bills', 'select'),
			has_table_privilege(u, 'entries', 'insert'), has_table_privilege(u, 'entries', 'update'),
			has_table_privilege(u, 'accounts', 'select')) from (values ('%s')) person(u)`, person.User), c.rights)
	}
}

// TestP26_Statement_JSONTextOfAnEarlierRelease: the apply is older than migration 89.
func TestP26_Statement_JSONTextOfAnEarlierRelease(t *testing.T) {
	t.Parallel()
	s := billingSite(t, "Enqueue a job")
	s.configure("'bill', b.id)", "'bill', b.id)::text")
	s.want(exitDone, "replay", "queue", "--id", "old", "--positions", "1:6", "--apply")
	s.exec(`update reprise_migracao set tstamp = clock_timestamp() at time zone 'UTC' where version_id = 89`)
	s.want(exitPartial, "replay", "run", "old")
	s.prints("@args::text::jsonb", exitDone, "replay", "show", "old")
	s.wantText(`select count(*)::text from jobs`, "0")
	s.want(exitDone, "replay", "cancel", "old")
	s.configure("@args", "@args::text::jsonb")
	s.want(exitDone, "replay", "queue", "--id", "new", "--positions", "1:6", "--apply")
	s.want(exitDone, "replay", "run", "new")
	s.wantText(`select string_agg(distinct jsonb_typeof(args), ' ') from jobs`, "object")
}
