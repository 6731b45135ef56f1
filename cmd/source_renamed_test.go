package cmd

import "testing"

// TestP36_RenamedEvent_HoldsWhatLeftUnderItsOwnID: a restored outbox gives four ids again, and the consumer knows no
// others.
func TestP36_RenamedEvent_HoldsWhatLeftUnderItsOwnID(t *testing.T) {
	m := newTeam(t, "[sources.shop]\ntable = \"outbox\"\ncursor = \"seq\"\n")
	m.exec(`create table outbox (seq bigserial primary key, id text, aggregatetype text default 'order', aggregateid text,
		type text, payload jsonb default '{"cents": 5000}', created_at timestamptz)`)
	happen := func(name, eventType, ago string) {
		m.exec(`insert into outbox (id, aggregateid, type, created_at)
			select 'ev-' || g, $1::text || g, $2, now() - $3::interval from generate_series(1, 4) g`, name, eventType, ago)
	}
	record := func(id string, fee int) {
		m.exec(`select efeito_conclui(chave, dono)
			from efeito_reserva($1, 'notificar-vendedor', jsonb_build_object('fee', $2::int, 'text', 'fee'))`, id, fee)
	}
	happen("old-", "viewed", "2 days")
	m.want(exitDone, "source", "pull")
	record("ev-1", 500) // It has the same content, whichever event it was for.
	record("ev-2", 70)  // This one belongs to the older event.
	happen("new-", "paid", "0")
	record("ev-3", 50) // It left with a wrong value.
	m.want(exitPartial, "source", "pull")
	m.configure(`cursor = "seq"`, "cursor = \"seq\"\nid_prefix = \"ev-r\"")
	m.want(exitDone, "source", "accept", "shop", "--note", "restored")
	m.want(exitDone, "source", "retry", "shop")

	m.want(exitDone, "replay", "queue", "--id", "sim", "--positions", "5:8", "--handler", "fees")
	m.answers("replay run sim", exitPartial, "another kind, part or event id: 2")
	m.answers("replay approve sim --id fix", exitPartial, "--accept repeat; keys: 2 (order-new-1, order-new-3)")
	m.want(exitDone, "replay", "run", "fix")
	m.wantHandlerSent("ev-rev-2 ev-rev-4")
	m.applyPositions("unapproved", "5:8", exitPartial)
	m.wantHandlerSent("ev-rev-2 ev-rev-4")

	m.want(exitDone, "replay", "approve", "sim", "--id", "rest", "--accept", "repeat")
	m.want(exitDone, "replay", "run", "rest")
	m.wantHandlerSent("ev-rev-1 ev-rev-2 ev-rev-3 ev-rev-4")
}
