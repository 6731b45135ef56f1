package main

import (
	"context"
	"fmt"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/schema/seedsql"
	"reprise.dev/reprise/scripts/bench/rig"
)

const (
	// billsSQL gives each event a bill, and each ten bills an account.
	billsSQL = `
		create table if not exists team_bills (id bigint primary key, account bigint not null, cents bigint not null);
		create table if not exists team_accounts (id bigint primary key, balance bigint not null);
		create table if not exists team_rows (event_id text, kind text, content jsonb);
		insert into team_bills select posicao, posicao * 7919 % (1 + (select count(*) from evento_arquivado) / 10), 100
		from evento_arquivado;
		insert into team_accounts select distinct account, 0 from team_bills;
		analyze team_bills, team_accounts`

	billsQuery = `
		select e.id as event_id, '` + seedsql.NotifySeller + `' as kind,
			jsonb_build_object('account', b.account, 'cents', b.cents + (e.payload->>'valorCentavos')::bigint) as content
		from reprise_events e join team_bills b on b.id = e.position`

	queryHandler = "[handlers.bills]\nevents = [\"pedido.pago\"]\nquery = '''" + billsQuery + "'''\n"

	queryAloneSQL = `
		with reprise_events as (
			select posicao as position, id, payload from evento_arquivado where tipo = 'pedido.pago')
		insert into team_rows` + billsQuery

	bookingConfig = `
[effects.` + seedsql.NotifySeller + `]
mode = "apply"
provider = "accounts"
[providers.accounts]
statement = "update team_accounts set balance = balance + @cents where id = @account"
concurrency = %d
`
)

// simulateQuery compares the simulation of a handler that is a query with that query alone.
func (b *bench) simulateQuery(ctx context.Context) error {
	alone := b.setBased(queryAloneSQL)
	alone[0].after = statement(`truncate team_rows`)
	sides := append(alone, b.replays(simulating("")+queryHandler, "--simulate")[0])
	return b.hold(ctx, contest{"simulate a query", b.events, []string{billsSQL}, sides})
}

// bookByStatements compares statements with requests, for the effects of the same query. If there are other builds,
// it compares their statements instead.
func (b *bench) bookByStatements(ctx context.Context) error {
	provider, err := faultprovider.Start(faultprovider.Options{})
	if err != nil {
		return err
	}
	defer provider.Close()
	requests := b.replays(rig.Effects(provider.URL, defaultInFlight, "")+queryHandler, "--apply")[0]
	statements := b.replays(fmt.Sprintf(bookingConfig, defaultInFlight)+queryHandler, "--apply")
	for i := range statements {
		statements[i].before = inTurn(statement(billsSQL), statements[i].before)
		statements[i].after = requireAllBooked
	}
	if len(b.against) > 0 {
		return b.hold(ctx, contest{name: "statements", events: b.effects, sides: statements})
	}
	requests.name, statements[0].name = "requests", "statements"
	requests.before = inTurn(statement(billsSQL), requests.before)
	requests.after = func(ctx context.Context, t *trial) error {
		defer provider.Reset()
		h, err := audit(ctx, t, provider.Delivered, uncertainSQL)
		if err == nil && h != (harm{}) {
			err = fmt.Errorf("not every effect was delivered once: %+v", h)
		}
		return err
	}
	name := fmt.Sprintf("a query's effects, %d in flight", defaultInFlight)
	return b.hold(ctx, contest{name: name, events: b.effects, sides: []side{requests, statements[0]}})
}

const misbookedSQL = `
	select count(*) from team_accounts a full join (
		select account as id, sum(cents + (payload->>'valorCentavos')::bigint) as owed
		from evento_arquivado join team_bills b on b.id = posicao where tipo = 'pedido.pago' group by 1) o using (id)
	where balance is distinct from coalesce(owed, 0)`

func requireAllBooked(ctx context.Context, t *trial) error {
	var wrong int
	if err := t.Pool.QueryRow(ctx, misbookedSQL).Scan(&wrong); err != nil || wrong == 0 {
		return err
	}
	return fmt.Errorf("%d accounts have a wrong balance", wrong)
}
