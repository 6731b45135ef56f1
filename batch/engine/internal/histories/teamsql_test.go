package histories_test

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/handler"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// wantsSQL is [config.wants] as a query. Its arguments: the program, whether there are parts, and whether mails.
const wantsSQL = `
	select e.id as event_id, wanted.kind, wanted.part,
		jsonb_build_object('n', (payload->>'n')::int + case when %[1]d = 1 then 1000
			when %[1]d = 3 and version %% 2 = 1 then 2000 else 0 end) as content
	from reprise_events e, (values ('pay', case when %[2]t then 'x' end), ('pay', 'y'), ('mail', null)) wanted(kind, part)
	where not (%[1]d = 2 and version %% 2 = 1) and case
		when wanted.kind = 'mail' then %[3]t and not (%[1]d = 3 and version %% 2 = 0)
		when wanted.part = 'y' then %[2]t and not (%[1]d = 3 and version %% 2 = 1)
		else true end`

// handler returns the handler of the current configuration.
func (w *world) handler() replay.Handler {
	inGo := shop{w.config}
	if !w.query || inGo.State() != nil {
		return inGo
	}
	text := fmt.Sprintf(wantsSQL, w.program, w.parts, w.mails)
	if w.queries[text] == nil {
		w.queries[text] = must(handler.NewQuery(text, inGo.Types(), time.Minute,
			func(context.Context) (*pgxpool.Pool, error) { return w.pools["witness"], nil }))
	}
	return handler.New(handlerName, inGo.Types(), inGo.Kinds(), nil, w.queries[text]).InOrder(w.ordered)
}

// booksSQL makes the table that the statement writes. It is outside the backups, so that it counts as a provider does.
// The function first writes, and then fails as it is told: what remains shows whether that was rolled back.
const booksSQL = `
	create schema outside;
	create table outside.entry (key text not null);
	create sequence outside.unused;
	grant usage on schema outside to public;
	create function outside.book(key text, answer text) returns text language plpgsql security definer as $$ begin
		insert into outside.entry values (key);
		if answer = 'refused' then raise 'refused'; end if;
		if answer = '429' then perform currval('outside.unused'); end if;
		return 'receipt';
	end $$`

const bookStatement = `select outside.book(@key, @answer)`

// Check leaves the statement out, whose parameters [provider.Commit] supplies.
func (p *provider) Check(ctx context.Context, e ledger.Effect) error {
	if p.statement {
		return nil
	}
	return p.Provider.Check(ctx, e)
}

// Commit runs the real statement, and then judges it as a request.
func (p *provider) Commit(ctx context.Context, l *ledger.Ledger, pool *pgxpool.Pool, e ledger.Effect,
	body json.RawMessage,
) (ledger.Outcome, error) {
	p.mu.Lock()
	told := p.nextAnswer(e.Key())
	p.failed[e.Key()] = p.failed[e.Key()] || told != ok
	p.mu.Unlock()
	out, err := p.Provider.Commit(ctx, l, pool, e, fmt.Appendf(nil, `{"key": %q, "answer": %q}`, e.Key(), told))
	if err != nil || out.Attempt == 0 {
		return out, err
	}
	if body == nil {
		body = e.Content
	}
	r := p.receive(ledger.Attempt{Key: e.Key(), Content: body, Context: e.Context}, e.Execution, nil)
	time.Sleep(time.Millisecond) // on the test's clock: until everything that can leave beside it has left
	var entries int
	err = p.pools["owner"].QueryRow(ctx, `select count(*) from outside.entry where key = $1`, r.name).Scan(&entries)
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.flying, r)
	for _, earlier := range p.requests {
		if earlier.name == r.name && earlier.delivered && earlier.by != outsider {
			entries--
		}
	}
	did := map[answer]ledger.Did{ok: ledger.DidApply, refused: ledger.DidRefuse, notSent: ledger.DidWait}[told]
	if entries != 0 || out.Did != did && !r.reviewed {
		p.fail("statement", "%s ended as %s, and left %d entries too many", r, out.Did, entries)
	}
	return out, err
}
