package main

// Successes and reservations that share a commit.
var relaying = []mutant{
	{"relay: only the owner concludes", "relay.go", " and dono = any($2::text[])", ""},
	{"relay: only once", "relay.go", "and estado || '' = 'reservado'", ""},
	{"relay: each its own answer", "relay.go", "[array_position($2::text[], dono)]", "[1]"},
	{"relay: only new keys", "relay.go", "(chave) do nothing", "(chave) do update set dono = excluded.dono"},
	{"relay: is durable", "relay.go", "relayingSQL = upsertingSQL + `,", "relayingSQL = `select"},
	{"relay: not after a restore", "relay.go", "l.place.checkIfChanged(batch)", ""},
	{"witness: is compared", "continuity.go", "witness = $5 and", "$5::text is not null and"},
	{"witness: excuses no earlier place", "continuity.go", " and flushed >= $1::bigint", ""},
	{"witness: ends with the server's run", "continuity.go", "' ', pg_postmaster_start_time(), ", "' ', "},
	{"witness: is of one database", "continuity.go", "pg_relation_filepath(stored.tableoid), ", ""},
	{"witness: ends with the stored row", "continuity.go", ", stored.xmin)", ")"},
	{"witness: a missing row is none", "continuity.go", "always left join", "always join"},
	{"witness: is given up if withheld", "continuity.go", " || p.witnessIsWithheld.Load()", ""},
	{"relay: no answer waits behind a reservation", "relay.go", "'100ms'", "'0'"},
	{"relay: no scan", "relay.go", "'enable_seqscan', 'off'", "'enable_seqscan', 'on'"},
	{"relay: no reservation before the answer", "relay.go", "<-q.done //", "_ = q //"},
	{"relay: a reservation needs its commit", "relay.go", "g.written = g.written && err == nil", ""},
	{"relay: an answer needs its commit", "relay.go", "case err == nil && g.written:", "case g.written:"},
	{"relay: a late answer is logged", "relay.go", "case err == nil && g.written:", "case err == nil:"},
	{"relay: waits for the successor", "relay.go", "l.relays.Expect(l.linger)", ""},
}
