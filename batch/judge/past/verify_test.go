package past_test

import (
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/pgtest"
)

// TestVerify_NeedsNoReplay: verify ignores the stored results of replays, whatever their ids, and keeps them.
func TestVerify_NeedsNoReplay(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(3)...)
	b.WantState(b.Replay(record.Apply, 3), record.Done)
	b.Exec(`insert into reprocessamento_projetado (execucao_id, particao, parte, pedidos, versoes, depois) values ('verify', 0, 0, '{P-1}', '{9}', '{1}')`)
	b.Exec(`insert into reprocessamento_diff (execucao_id, pedido_id, depois) values ('verify', 'P-2', 1)`)
	report, err := b.Verify(b.Handlers["comissao"], batchtest.Positions(1, 3))
	if err != nil {
		t.Fatal(err)
	}
	if !report.OK() || report.Events != 3 {
		t.Errorf("%+v", report)
	}
	if n := batchtest.Scan[int64](b, `select (select count(*) from reprocessamento_projetado) + (select count(*) from reprocessamento_diff where execucao_id = 'verify')`); n != 2 {
		t.Errorf("%d of the run's 2 rows are left", n)
	}
	b.Exec(`update comissao set valor_centavos = 1 where pedido_id = 'P-3'`)
	if report, err := b.Verify(b.Handlers["comissao"], batchtest.Positions(1, 3)); err != nil || report.WrongN != 1 {
		t.Errorf("%+v, %v", report, err)
	}
}

// TestVerify_AnyPolicy: the result does not depend on a kind's policy, nor on its existence, and no provider is called.
func TestVerify_AnyPolicy(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(3)...)
	b.WantState(b.Replay(record.Apply, 3), record.Done)
	for name, rules := range map[string]map[string]record.Rule{
		"none":       {},
		"suppressed": {batchtest.Notify: {Mode: record.ModeSuppress, When: record.WhenAlways}},
	} {
		b.Rules = rules
		report, err := b.Verify(b.Handlers["comissao"], batchtest.Positions(1, 3))
		if err != nil || !report.OK() || report.Effects[batchtest.Notify].Done != 3 {
			t.Errorf("%s: %+v, %v", name, report, err)
		}
	}
}

// TestVerifyReadsOnly: verify needs only the right to read, and no writable database.
func TestVerifyReadsOnly(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(3)...)
	b.WantState(b.Replay(record.Apply, 3), record.Done)
	auditor, name := pgtest.As(t, b.Pool, `grant select on all tables in schema public to %s`,
		`alter role %s set default_transaction_read_only = on`)
	owner := b.Pool
	b.Pool = auditor
	report, err := b.Verify(b.Handlers["comissao"], record.Scope{})
	b.Pool = owner
	if err != nil || !report.OK() || report.Events != 3 {
		t.Errorf("as %s: %+v, %v", name, report, err)
	}
}

// TestVerify_NewestEventDecides: the newest event in scope with a state determines the expected one.
func TestVerify_NewestEventDecides(t *testing.T) {
	t.Parallel()
	const good, other, bad = `{"valorCentavos": 1000, "percentual": 10}`, `{"valorCentavos": 2000, "percentual": 10}`,
		`{"valorCentavos": "x"}`
	for name, c := range map[string]struct {
		events []string // versions 1, 2, … of one order
		state  string   // value, version; "": none
		scope  record.Scope
		wrong  bool
	}{
		"right":                                {[]string{other, good}, `100, 2`, record.Scope{}, false},
		"another value":                        {[]string{other, good}, `200, 2`, record.Scope{}, true},
		"no state":                             {[]string{good}, ``, record.Scope{}, true},
		"left behind":                          {[]string{other, good}, `200, 1`, record.Scope{}, true},
		"left behind, at the same value":       {[]string{good, other, good}, `100, 1`, record.Scope{}, false},
		"newer than the archive":               {[]string{good}, `900, 9`, record.Scope{}, false},
		"newest cannot be processed":           {[]string{other, good, bad, bad}, `100, 2`, record.Scope{}, false},
		"newest cannot be processed, is wrong": {[]string{other, good, bad, bad}, `200, 2`, record.Scope{}, true},
		"wrong before what cannot be":          {[]string{good, bad, other, bad}, `100, 1`, record.Scope{}, true},
		"newer out of scope":                   {[]string{good, other}, `300, 1`, batchtest.Positions(1, 1), true},
		"nothing to be done":                   {[]string{bad}, ``, record.Scope{}, false},
	} {
		b := batchtest.New(t)
		for i, payload := range c.events {
			b.Event(int64(i+1), "P", int64(i+1), payload)
		}
		if c.state != "" {
			b.Exec(`insert into comissao (pedido_id, valor_centavos, versao_evento) values ('P', ` + c.state + `)`)
		}
		report, err := b.Verify(b.Handlers["comissao"], c.scope)
		if err != nil || (report.WrongN == 1) != c.wrong || report.WrongN > 1 ||
			len(report.Wrong) != int(report.WrongN) {
			t.Errorf("%s: %+v, %v", name, report, err)
		}
	}
}
