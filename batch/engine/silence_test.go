package engine_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
)

// closeProvider puts the provider of the next hosts outside its sending hours.
func closeProvider(b *batchtest.Bench) {
	opens := time.Now().UTC().Add(6 * time.Hour)
	b.Config.Hours, b.Config.Zone = opens.Format("15:04-")+opens.Add(time.Hour).Format("15:04"), "UTC"
}

// wantOfLive compares what the status says of live consumers; "": nothing.
func wantOfLive(b *batchtest.Bench, want string) {
	b.T.Helper()
	s, err := status.Read(b.T.Context(), b.Pool, status.Query{})
	got := ""
	for _, f := range s.Needs {
		if f.Kind == status.LiveLag || f.Kind == status.LivePoison {
			got += fmt.Sprint(f.What, f.Details)
		}
	}
	if err != nil || !strings.Contains(got, want) || want == "" && got != "" {
		b.T.Fatalf("%q, want %q, %v", got, want, err)
	}
}

// TestP16_Live_EverySilence: each way in which a live consumer stops or skips reaches the status. It has processed
// positions 1 and 3, and was last up to date an hour ago.
func TestP16_Live_EverySilence(t *testing.T) {
	t.Parallel()
	event := func(position int, ago string, history bool) string {
		return fmt.Sprintf(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em,
			historico) select %d, 'new', tipo, 'N', 1, payload, now() - interval '%s', %t
			from evento_arquivado where posicao = 1;`, position, ago, history)
	}
	news := event(4, "10 minutes", false)
	const waits, skipped = "1 event waits for the live consumer of comissao", "could not process 1 event"
	for name, c := range map[string]struct {
		sql     string
		host    func(*batchtest.Bench)
		stopped bool
		want    string
	}{
		"keeps up":                 {sql: news},
		"stopped, nothing came":    {stopped: true},
		"stopped, a moment behind": {sql: event(4, "1 minute", false), stopped: true},
		"stopped, old history":     {sql: event(4, "1 year", true), stopped: true},
		"old events, just fed":     {sql: news + `update ao_vivo set em_dia_em = now()`, stopped: true},
		"stopped":                  {sql: news, stopped: true, want: waits + " [it is not running]"},
		"stopped, a late event":    {sql: event(2, "10 minutes", false), stopped: true, want: waits},
		"stopped, a wrong date":    {sql: event(4, "-1 year", false), stopped: true, want: waits},
		"stopped behind much history": {
			sql: event(9000, "10 minutes", false) + `insert into evento_arquivado
				select i, 'h-' || i, 'x', 'H', i, '{}', 'epoch', true from generate_series(4, 6000) i`,
			stopped: true, want: "at least " + waits,
		},
		"slow":          {sql: news + `update ao_vivo set visto_em = now()`, stopped: true, want: "not caught up"},
		"sending hours": {sql: news, host: closeProvider, want: "outside its sending hours"},
		"provider down": {
			sql: news, host: func(b *batchtest.Bench) { b.Provider.Close(); b.Config.BreakerAfter = 1 },
			want: `provider "p" failed`,
		},
		"reserved by another": {
			sql: news + `insert into efeito_aplicado
				values ('new:notificar-vendedor', 'new', 'notificar-vendedor', 'reservado', 'other')`,
			want: "in flight elsewhere",
		},
		"restored": {sql: news + `select efeito_interrompe()`, want: "recover"},
		"the database fails": {
			sql: news + `create function no() returns trigger language plpgsql as
				$$ begin raise 'no room' using errcode = 'disk_full'; end $$;
				create trigger no before insert on comissao execute function no()`,
			want: "no room",
		},
		"its table is gone":     {sql: `alter table comissao rename to gone`, want: "cannot work"},
		"beyond the archive":    {sql: `update reprocessamento_checkpoint set ultima_posicao = 99`, want: "skips all"},
		"another reads further": {sql: `update reprocessamento_checkpoint set ultima_posicao = 99`, stopped: true},
		"poison":                {sql: news + `update evento_arquivado set payload = '{}'`, want: skipped},
		"no policy":             {sql: news, host: func(b *batchtest.Bench) { b.Rules = nil }, want: skipped},
		"old history":           {sql: event(4, "1 year", true)},
		"news as history":       {sql: event(4, "10 minutes", true), want: skipped},
		"the same behind a gap": {sql: event(9, "10 minutes", true), want: "imported as history"},
		"the same, but sent": {sql: event(4, "10 minutes", true) + `insert into efeito_aplicado
			values ('new:notificar-vendedor', 'new', 'notificar-vendedor', 'concluido', 'other')`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := batchtest.New(t)
			b.Ledger.SweepAge = time.Hour
			b.Archive(1, 3)
			follow(b, new(int64)).catchUp()
			b.Exec(`update reprocessamento_checkpoint set atualizado_em = now() - interval '1 hour';
				update ao_vivo set (desde, visto_em, em_dia_em) = (
					select atualizado_em, atualizado_em, atualizado_em from reprocessamento_checkpoint);` + c.sql)
			if c.host != nil {
				c.host(b)
			}
			if !c.stopped {
				_, err := follow(b, nil).Slice(t.Context(), nil)
				t.Log("the slice ended with", err)
			}
			wantOfLive(b, c.want)
		})
	}
}

// TestP16_Live_RepairedFailureCloses: a failure is open, however old, until an apply has processed its event.
func TestP16_Live_RepairedFailureCloses(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	for p := range int64(3) {
		b.Event(p+1, fmt.Sprint("P-", p+1), 1, `{}`)
	}
	follow(b, new(int64)).catchUp()
	b.Exec(`update reprocessamento_falha set criado_em = now() - interval '1 week';
		insert into reprocessamento_falha values ('ao-vivo/other', 1, 'ev-1', 'P-1', 'x')`)
	b.Replay(record.Apply, 3) // fails on them too
	b.Exec(`update evento_arquivado set payload = '{"valorCentavos":10000,"percentual":5}'`)
	b.Replay(record.Simulate, 3)
	rules := b.Rules
	b.Rules = map[string]record.Rule{}
	b.Replay(record.Apply, 3) // has no policy for their effects
	b.Rules = rules
	wantOfLive(b, "4 events")
	some := batchtest.Positions(1, 3)
	some.Orders = []string{"P-1", "P-3"}
	b.Run(b.QueueWith(record.Request{Mode: record.Apply, Scope: some}))
	wantOfLive(b, "2 events")
	b.Replay(record.Apply, 3)
	wantOfLive(b, "1 event") // of the other handler
	b.WantDelivered(1, 1, 2, 3)
}
