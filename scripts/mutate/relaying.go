package main

// Successes and reservations that share a commit.
var relaying = []mutant{
	{"relay: only the owner concludes", "relay.go", " and dono = any($2::text[])", ""},
	{"relay: only once", "relay.go", "and estado || '' = 'reservado'", ""},
	{"relay: each its own answer", "relay.go", "[array_position($2::text[], dono)]", "[1]"},
	{"relay: only new keys", "relay.go", "(chave) do nothing", "(chave) do update set dono = excluded.dono"},
	{"relay: is durable", "relay.go", "relayingSQL = upsertingSQL + `,", "relayingSQL = `select"},
	{"relay: not after a restore", "relay.go", "l.place.check(batch)", ""},
	{"relay: no answer waits behind a reservation", "relay.go", "'100ms'", "'0'"},
	{"relay: no scan", "relay.go", "'enable_seqscan', 'off'", "'enable_seqscan', 'on'"},
	{"relay: no reservation before the answer", "relay.go", "<-q.done //", "_ = q //"},
	{"relay: a reservation needs its commit", "relay.go", "g.written = g.written && err == nil", ""},
	{"relay: an answer needs its commit", "relay.go", "case err == nil && g.written:", "case g.written:"},
	{"relay: a late answer is logged", "relay.go", "case err == nil && g.written:", "case err == nil:"},
	{"relay: waits for the successor", "relay.go", "l.relays.Expect(l.linger)", ""},
}
