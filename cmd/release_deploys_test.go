package cmd

import (
	"fmt"

	"reprise.dev/reprise/schema/pgtest"
)

// tellDeploys adds the commands for changes of code to what a story has seen. It has a database of its own, which no
// fixture keeps.
func (s *story) tellDeploys() {
	d := newStory(s.t)
	d.seen, d.release = s.seen, s.release
	deploy := func(divisor int) {
		d.write("reprise.toml", fmt.Sprintf(`
[commission]
divisor = %d
[effects.notificar-vendedor]
mode = "apply"
provider = "p"
[providers.p]
url = "%s/notify"
[[schedule]]
name = "nightly"
spec = "0 4 29 2 *"
task = "queue"`, divisor, d.provider.URL))
	}
	deploy(100)
	d.steps("migrate")
	d.exec(`insert into evento_arquivado
		values (1, 'ev-1', 'pedido.pago', 'P-1', 1, '{"valorCentavos":10000,"percentual":5}', now() - interval '1 day')`)
	d.steps(`
		replay queue --id sent --positions 1:1 --apply
		replay throttle sent --rows-per-second 1000 --json
		run --once --max-time 1h`)
	deploy(1000)
	d.steps(`
		verify --last 7d --fail-on-difference --json
		run --once --max-time 2h
		change show --json
		status --since 3h --json
		replay show change-2 --json
		report change-2 --json
		change acknowledge --note test --json`)
	d.exec(`update comissao set valor_centavos = 7`)
	deploy(100)
	d.steps(`
		run --once --max-time 2h
		change accept --note test --json
		change list --json
		purge --key P-1 --json`)
	d.exec(`create table outbox (id bigserial primary key, stream text, type text, payload jsonb, created_at timestamptz);
		insert into outbox (stream, type, payload, created_at) values ('order-1', 'Placed', '{}', now());
		create table orders (id bigint primary key, total bigint, updated_at timestamptz);
		create table order_lines (order_id bigint references orders, sku text, primary key (order_id, sku))`)
	d.steps(`
		init --table outbox --state orders --zone UTC --config second.toml --json
		source pull --config second.toml
		source reset outbox --note test --config second.toml --json`)
	d.tellOverrides()
}

// tellOverrides has one person ask for an override, and another approve and lift it. The accepted change has the first
// number.
func (s *story) tellOverrides() {
	s.exec(`update comissao set valor_centavos = 9`)
	s.steps(`
		four-eyes on apply
		override add P-1 --note test --json`)
	_, s.url = pgtest.Role(s.t, s.pool, `grant `+quoteName(s.text(`select current_user`))+` to %s`)
	s.steps(`
		override approve override-2 --json
		override lift override-2 --note test --json
		override show override-2 --json
		override list --json`)
}
