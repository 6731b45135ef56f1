package schema_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
)

// What the ledger says on a server that it does not know, and where nothing is in doubt.
const (
	interrupted    = "RP002"
	nothingInDoubt = "RP003"
)

const openDoubt = `select efeito_duvida_delimita($1, $2, '{pedido.pago}', '{notificar}', null, null)`

// TestP1_Doubt_Range: of the events of a range in doubt exactly the effects of its kinds wait for a person, in parts or
// whole, whether the event is in the archive already or comes into it later.
func TestP1_Doubt_Range(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	since := time.Date(2026, 10, 14, 3, 0, 0, 0, time.UTC)
	until := since.Add(time.Hour)
	events := []struct {
		name, kind string
		at         time.Time
		inDoubt    bool
	}{
		{"before", "pedido.pago", since.Add(-time.Microsecond), false},
		{"first", "pedido.pago", since, true},
		{"second", "pedido.pago", since.Add(time.Minute), true},
		{"last", "pedido.pago", until.Add(-time.Microsecond), true},
		{"after", "pedido.pago", until, false},
		{"other", "pedido.criado", since.Add(time.Minute), false},
	}
	const insertEvent = `insert into evento_arquivado values ($1, $2, $3, $2, 1, '{}', $4)`
	position := 0
	archive := func(arrived string) {
		for _, e := range events {
			position++
			exec(t, pool, insertEvent, position, arrived+e.name, e.kind, e.at)
		}
		position++ // the ledger cannot hold such an id, so its effects are never sent
		exec(t, pool, insertEvent, position, arrived+strings.Repeat("x", 1100), "pedido.pago", since)
	}
	archive("early-")
	exec(t, pool, `insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id)
		select id || ':notificar' || part, id, 'notificar', 'concluido', 'x'
		from unnest('{early-second,late-second}'::text[]) id, unnest('{"",~known}'::text[]) part`)
	exec(t, pool, `select efeito_interrompe()`)
	exec(t, pool, openDoubt, since, until)
	archive("late-")
	exec(t, pool, `select efeito_recupera($1, 'restored', 'test')`, since)
	archive("later-")

	for _, arrived := range []string{"early-", "late-", "later-"} {
		for _, e := range events {
			for _, kind := range []string{"notificar", "avisar"} {
				for _, part := range []string{"", "~a"} {
					key := fmt.Sprintf("%s%s:%s%s", arrived, e.name, kind, part)
					known := e.name == "second" && kind == "notificar" && part == "" && arrived != "later-"
					waits := e.inDoubt && kind == "notificar"
					if taken := reserves(t, pool, key, arrived+e.name, kind); taken == waits {
						t.Errorf("%s: reserved %v", key, taken)
					}
					if doubted := query[bool](t, pool, `select exists (select from efeito_aplicado where chave = $1
						and estado = 'incerto' and motivo = 'restaurado')`, key); doubted != (waits && !known) {
						t.Errorf("%s: waits for a person: %v", key, doubted)
					}
				}
			}
		}
	}
	if reserves(t, pool, "early-second:notificar~known", "early-second", "notificar") ||
		query[string](t, pool, `select estado from efeito_aplicado where chave = 'early-second:notificar~known'`) != "concluido" {
		t.Error("a part that the ledger knows is not what it was")
	}
	if !reserves(t, pool, "not-archived:notificar~a", "not-archived", "notificar") {
		t.Error("an event that is not in the archive is in doubt")
	}
}

// reserves asks for an effect as any client may, and reports whether it may be sent.
func reserves(t *testing.T, pool *pgxpool.Pool, key, event, kind string) bool {
	t.Helper()
	tag, err := pool.Exec(t.Context(), `insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id)
		values ($1, $2, $3, 'reservado', 'x')
		on conflict (chave) do update set atualizado_em = now() where efeito_aplicado.livre`, key, event, kind)
	if err != nil {
		t.Fatalf("%s: %v", key, err)
	}
	return tag.RowsAffected() == 1
}

// TestP1_Doubt_Reservations: released, abandoned and uncertain effects may have been sent in the lost time; a call that
// may be in flight keeps its owner. If nothing was lost, nothing changes.
func TestP1_Doubt_Reservations(t *testing.T) {
	t.Parallel()
	for _, lost := range []bool{false, true} {
		pool := pgtest.New(t)
		for key, row := range map[string]string{
			"given back":       `true, now() + interval '1 hour', now()`,
			"abandoned":        `false, now() - interval '1 second', now()`,
			"alive":            `false, now() + interval '1 hour', 'epoch'`,
			"abandoned, plain": `false, null, now() - interval '6 minutes'`,
			"alive, plain":     `false, null, now()`,
		} {
			exec(t, pool, `insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, livre, reservada_ate, atualizado_em)
				values ($1, 'ev', 'x', 'reservado', 'x', `+row+`)`, key)
		}
		exec(t, pool, `insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, atualizado_em)
			values ('done', 'ev', 'x', 'concluido', 'x', 'epoch'), ('in doubt before', 'ev', 'x', 'incerto', 'x', 'epoch')`)
		exec(t, pool, `select efeito_interrompe()`)
		exec(t, pool, `select efeito_recupera(case when $1 then now() end, 'restored', 'test')`, lost)
		want := ""
		if lost {
			want = "abandoned; abandoned, plain; given back; in doubt before"
		}
		if got := query[string](t, pool, `select coalesce(string_agg(chave, '; ' order by chave collate "C"), '')
			from efeito_aplicado where estado = 'incerto' and motivo = 'restaurado'`); got != want {
			t.Errorf("lost %v: in doubt are %q, want %q", lost, got, want)
		}
		if early := query[int](t, pool, `select count(*) from efeito_aplicado
			where motivo = 'restaurado' and (quarentena_ate >= reservada_ate) is false`); early > 0 {
			t.Errorf("%d can be decided about while a call can be alive", early)
		}
	}
}

// TestP1_Doubt_Server: nothing may be sent on a server that the ledger does not know, or that is at an earlier place
// than the caller remembers, until a person says why it may. Where nothing is in doubt, there is nothing to say.
func TestP1_Doubt_Server(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	const ask = `select vez from efeito_continua($1, $2)`
	const ahead = int64(1) << 60
	settled := func() {
		t.Helper()
		now := time.Now()
		refused(t, pool, nothingInDoubt, openDoubt, now, now)
		refused(t, pool, nothingInDoubt, `select efeito_recupera(null, 'why', '')`)
		if !query[bool](t, pool, `select efeito_continuidade_vista()`) {
			t.Error("no sign of life on a server that the ledger knows")
		}
	}
	settled()
	refused(t, pool, interrupted, ask, ahead, 0)
	for turn, moved := range []string{`sistema = 7`, `linha = linha + 1`} {
		exec(t, pool, `update efeito_continuidade set `+moved)
		before := query[string](t, pool, `select sistema || '/' || linha from efeito_continuidade`)
		refused(t, pool, interrupted, ask, 0, turn)
		if query[bool](t, pool, `select efeito_continuidade_vista()`) {
			t.Errorf("%s: a sign of life on a server that the ledger does not know", moved)
		}
		exec(t, pool, `select efeito_interrompe()`)
		if after := query[string](t, pool, `select sistema || '/' || linha from efeito_continuidade`); after != before {
			t.Errorf("%s: the server that the ledger knew was %s, now it is %s", moved, before, after)
		}
		refused(t, pool, pgerrcode.InvalidParameterValue, `select efeito_recupera(null, E' \n', '')`)
		exec(t, pool, `select efeito_recupera(null, 'why', '')`)
		if got := query[int](t, pool, ask, ahead, turn); got != turn+1 { // the place that it remembers is of before
			t.Errorf("turn %d, want %d", got, turn+1)
		}
		settled()
	}
}

// TestP1_Doubt_CopyOnTheSameServer: a staging copy of production is another database, and sends nothing until a person
// declares which effects are in doubt. The original continues.
func TestP1_Doubt_CopyOnTheSameServer(t *testing.T) {
	t.Parallel()
	url, admin := pgtest.NewEmptyURL(t), pgtest.New(t)
	original := open(t, url)
	if _, err := schema.Migrate(t.Context(), original); err != nil {
		t.Fatal(err)
	}
	name := original.Config().ConnConfig.Database
	original.Close() // a template must have no connections
	copied := pgx.Identifier{name + "_copy"}.Sanitize()
	exec(t, admin, `create database `+copied+` template `+pgx.Identifier{name}.Sanitize())
	t.Cleanup(func() {
		if _, err := admin.Exec(context.Background(), `drop database `+copied+` with (force)`); err != nil {
			t.Error(err)
		}
	})
	const ask = `select vez from efeito_continua(0, 0)`
	if got := query[int](t, open(t, url), ask); got != 0 {
		t.Errorf("the original is at turn %d", got)
	}
	staging := open(t, strings.Replace(url, name, name+"_copy", 1))
	refused(t, staging, interrupted, ask)
	exec(t, staging, `select efeito_recupera(null, 'it is for tests', '')`)
	if got := query[int](t, staging, ask); got != 1 {
		t.Errorf("the copy is at turn %d", got)
	}
}

// TestP1_Doubt_TablesLoadedAnew: a dump that is loaded over the same database creates the tables anew, with their
// former rows. Each such load needs its own recovery.
func TestP1_Doubt_TablesLoadedAnew(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	const ask = `select vez from efeito_continua(0, 0)`
	exec(t, pool, `vacuum full efeito_continuidade`) // A rewrite keeps the table's id.
	for turn := range 2 {
		if got := query[int](t, pool, ask); got != turn {
			t.Fatalf("turn %d, want %d", got, turn)
		}
		exec(t, pool, `create table loaded as table efeito_continuidade;
			drop table efeito_continuidade; alter table loaded rename to efeito_continuidade`)
		pool.Reset()
		refused(t, pool, interrupted, ask)
		exec(t, pool, `select efeito_recupera(null, 'nothing ran after the dump', '')`)
	}
}
