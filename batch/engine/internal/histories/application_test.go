package histories_test

import (
	"context"
	"encoding/json"
	"slices"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// busyStep lets the application hold one key's row, while the live consumer and the runners have a turn.
func (w *world) busyStep(s step) {
	key := keys[s.a%2]
	if w.versions[key] == 0 {
		return
	}
	w.say("the application holds %s", key)
	tx := must(w.pools["owner"].Begin(w.ctx))
	defer func() { check(tx.Rollback(w.ctx)) }()
	must(tx.Exec(w.ctx, `select from account where id = $1 for no key update nowait`, key))
	w.liveStep(s)
	w.work("", everyJob)
	const namedSQL = `
		select exists (select from reprocessamento where espera like '%holds a lock%')
			or exists (select from ao_vivo where espera like '%holds a lock%')`
	if column[bool](w.site, namedSQL)[0] {
		w.meet("busy row")
	}
	w.say("the application lets go")
}

// markStep lets the application mark a row as deleted, for good. The row then stays, and nothing leaves for it.
func (w *world) markStep(s step) {
	key := keys[s.a%2]
	if !w.marks || w.versions[key] == 0 || w.marked(key) {
		return
	}
	w.say("the application marks %s as deleted", key)
	w.exec(`update account set marked_as = concat(version, ' ', n) where id = $1`, key)
	w.meet("marked row")
	w.look()
}

func (w *world) marked(key string) bool { return slices.Contains(w.markedKeys, key) }

// throttleStep gives an apply, and so its revert, a rate at which each batch has one key.
func (w *world) throttleStep(s step) {
	w.command(s, func(id string) {
		w.say("throttle %s", id)
		must(w.storeOf("requester").Throttle(w.ctx, id, new(int64(19)), nil))
		w.meet("throttle")
	}, record.Queued, record.Running, record.Paused, record.Partial)
}

// write sets a key's row and its child rows, as the application would.
func (w *world) write(key string, version, n int) {
	w.exec(`insert into account (id, version, n) values ($1, $2, $3)
		on conflict (id) do update set version = excluded.version, n = excluded.n`, key, version, n)
	if w.lines {
		w.exec(`delete from digit where account = $1`, key)
		w.exec(`insert into digit (account, place, value)
			select $1, place, $2::bigint from generate_series(0, 30) place where $2::bigint >> place & 1 = 1`, key, n)
	}
}

func (w *world) valueOf(key string) int {
	return column[int](w.site, `select coalesce(max(n), 0) from account where id = $1`, key)[0]
}

// editedValue is none that a handler gives.
const editedValue = 1 << 20

// editStep has support edit a row between a simulation and its apply, which must leave it. Support then takes the edit
// back, so that the truth stays the handler's.
func (w *world) editStep(s step) {
	key := keys[s.a%2]
	if w.versions[key] == 0 || w.marked(key) {
		return
	}
	first, last := w.scope(s)
	apply := w.approve(w.simulate(first, last), 0)
	version, before := w.versions[key], w.valueOf(key)
	w.say("support edits %s", key)
	w.write(key, version, editedValue)
	w.work(apply, everyJob)
	if w.valueOf(key) != editedValue {
		w.fail("edit overwritten", "%s by %s", key, apply)
		return
	}
	if column[bool](w.site, `select exists (select from reprocessamento_falha where motivo like '%has edited%')`)[0] {
		w.meet("edited row")
	}
	w.say("support takes the edit back")
	w.write(key, version, before)
}

// consumeStep lets the team's own consumer of a fold process one event. It goes on from the row, and skips what the
// row's version has passed. It is as far behind as the history happens to leave it.
func (w *world) consumeStep(s step) {
	if !w.fold || w.live || len(w.stops) > 0 {
		return
	}
	for i := range w.events {
		e := w.events[(s.a+i)%len(w.events)]
		key := e.key
		if e.version != w.versions[key]+1 || e.archived == 0 || w.purged[e.id] || w.marked(key) {
			continue
		}
		value := w.valueOf(key) + e.amount
		w.say("the team's consumer processes %s", e.id)
		for _, wanted := range w.wants(e.version, value) {
			w.sendAsConsumer(thread{e, wanted.kind, wanted.part}, wanted.amount)
		}
		w.write(key, e.version, value)
		w.consumed[key], w.backup = true, nil // a recovery would need to be told how far it was behind
		w.meet("lagging consumer")
		return
	}
}

// sendAsConsumer sends an effect that Reprise has not touched.
func (w *world) sendAsConsumer(t thread, amount int) {
	if w.rule(t.kind).suppressed || w.lastOf(t) != nil || w.ledger[t.String()].Key != "" {
		return
	}
	books := ledger.New(w.pools["consumer"], ledger.Options{})
	defer books.Close()
	effect := ledger.Effect{
		EventID: t.id, Kind: t.kind, Part: t.part, Execution: ledger.Live, Content: contentOf(amount),
		Policy: w.productRules()[t.kind].Policy,
	}
	must(books.Do(w.ctx, effect, func(context.Context, ledger.Attempt) (json.RawMessage, error) {
		w.requests = append(w.requests, &request{
			thread: t, name: t.String(), sort: t.kind, amount: amount, answer: ok, delivered: true, by: outsider,
			at: w.now(), passed: w.passed - dedupWindow,
		})
		w.known[t.String()] = knowledge{settled: true}
		return json.RawMessage(`{"id":"receipt"}`), nil
	}))
}

// judgeOvertakenConsumer follows a write of an apply. A row of the team's consumer must not have passed an event
// outside the apply's scope whose effects nobody has begun.
func (w *world) judgeOvertakenConsumer(apply string) {
	for _, e := range w.events {
		if !w.consumed[e.key] || e.archived == 0 || e.version <= w.versions[e.key] || w.runs[apply].covers(e) {
			continue
		}
		if column[int](w.site, `select coalesce(max(version), 0) from account where id = $1`, e.key)[0] < e.version {
			continue
		}
		for _, t := range w.threads(e) {
			rule := w.rule(t.kind)
			isSent := !rule.suppressed && !rule.ifWritten
			if isSent && w.truth(t) != nothing && w.ledger[t.String()].Key == "" {
				w.fail("consumer overtaken", "%s has passed %s", apply, t)
			}
		}
	}
}
