package ledger

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/ledger/canonical"
)

// Nobody can see the reservation of an effect that is done in the same transaction. So a large group of new effects
// reserves only its first one, and writes the rows of the others once, as done.
//
// That first reservation passes the database's gate. The gate notes whether anything could hold any effect of the run:
// a stop, a doubt, a pause or a repair file. Unless it has found none, each effect is reserved as usual. If another
// process takes one of the keys meanwhile, the primary key rolls the whole transaction back.

// fewestUnreserved is the size from which a group gains more than the further round trips cost.
const fewestUnreserved = 32

const (
	// areNewSQL also spells the contexts as a reservation would return them.
	areNewSQL = `
		select coalesce(current_setting('reprise.portao', true), '') <> '' and not exists (
				select from unnest(@keys::text[]) key,
					lateral (select from efeito_aplicado where chave = key offset 0) entry),
			@contexts::text[]::jsonb[]::text[]`

	// insertDoneSQL leaves the rows that [reserveNewSQL] and [succeedSQL] would.
	insertDoneSQL = `
		insert into efeito_aplicado (
			chave, evento_id, tipo_efeito, estado, execucao_id, criado_em, atualizado_em, dono, primeira_tentativa_em,
			tentativa_em, ao_falhar, conteudo, conteudo_hash, deduplica_ate, contexto, desfecho, resultado)
		select unnest(@keys::text[]) as key, unnest(@events::text[]), unnest(@kinds::text[]), 'concluido', @execution::text,
			instant, instant, unnest(@tokens::text[]), instant, instant, @on_failure::text,
			unnest(@contents::text[])::jsonb, unnest(@hashes::bytea[]), instant + @window::bigint * interval '1 microsecond',
			unnest(@contexts::text[])::jsonb, 'aplicado', nullif(unnest(@answers::text[]), '')::jsonb
		from clock_timestamp() instant order by key`
)

// admit gives the transaction its effects. It returns the requests that it has left, by key.
func (t *Transactor) admit(ctx context.Context, tx pgx.Tx, part []*transacting) (map[string]*reserving, error) {
	isOfOtherRun := func(q *transacting) bool { return q.r.Execution != part[0].r.Execution }
	for _, q := range part {
		q.lacksRow = false
	}
	if !t.how.LargeGroups || len(part) < fewestUnreserved || slices.ContainsFunc(part, isOfOtherRun) {
		return t.reserve(ctx, tx, part)
	}
	// Everybody locks the ledger's rows in the order of their keys.
	byKey := slices.SortedFunc(slices.Values(part), func(a, b *transacting) int { return cmp.Compare(a.key, b.key) })
	others := byKey[1:]
	unreserved, err := t.reserve(ctx, tx, byKey[:1])
	if err != nil {
		return nil, err
	}
	var areNew bool
	keys, contexts := keysAndContexts(others)
	var batch pgx.Batch
	// The plan is kept, so one that was made for a small ledger must not scan it. The write gets the planner as it was.
	batch.Queue(`savepoint reprise_search`)
	batch.Queue(relayingSQL)
	batch.Queue(areNewSQL, pgx.StrictNamedArgs{"keys": keys, "contexts": contexts}).
		QueryRow(func(row pgx.Row) error { return row.Scan(&areNew, &contexts) })
	batch.Queue(`rollback to reprise_search`)
	batch.Queue(`release reprise_search`)
	if err := tx.SendBatch(ctx, &batch).Close(); err != nil {
		return nil, err
	}
	if !areNew {
		alsoUnreserved, err := t.reserve(ctx, tx, others)
		if unreserved == nil {
			return alsoUnreserved, err
		}
		maps.Copy(unreserved, alsoUnreserved)
		return unreserved, err
	}
	for i, q := range others {
		var spelled []byte
		if contexts[i] != nil {
			spelled = []byte(*contexts[i])
		}
		q.mineAsNew(spelled)
		q.lacksRow = true
	}
	return unreserved, nil
}

func keysAndContexts(part []*transacting) (keys []string, contexts []*string) {
	keys = make([]string, len(part))
	contexts = make([]*string, len(part))
	for i, q := range part {
		keys[i] = q.key
		if len(q.r.Context) > 0 {
			contexts[i] = new(string(q.r.Context))
		}
	}
	return keys, contexts
}

// queueDoneRows records written effects that have no reservation.
func queueDoneRows(batch *pgx.Batch, written []*transacting) {
	if len(written) == 0 {
		return
	}
	var events, kinds, tokens, contents []string
	var hashes [][]byte
	var answers []*string
	for _, q := range written {
		events = append(events, q.r.EventID)
		kinds = append(kinds, q.r.Kind)
		tokens = append(tokens, q.r.token)
		contents = append(contents, string(q.r.Content))
		hashes = append(hashes, q.hash)
		answers = append(answers, canonical.Answer(q.outcome.Answer))
	}
	first := written[0].r
	keys, contexts := keysAndContexts(written)
	batch.Queue(insertDoneSQL, pgx.StrictNamedArgs{
		"keys": keys, "events": events, "kinds": kinds, "execution": first.Execution, "tokens": tokens,
		"on_failure": string(first.Policy.OnFailure), "contents": contents, "hashes": hashes,
		"window": first.Policy.windowMicros(), "contexts": contexts, "answers": answers,
	})
}

// isKeyTaken reports whether another transaction has, or is about to have, a row that [insertDoneSQL] was to write.
func isKeyTaken(err error) bool {
	said, isOfServer := errors.AsType[*pgconn.PgError](err)
	return isOfServer && (said.Code == pgerrcode.UniqueViolation || said.Code == pgerrcode.LockNotAvailable)
}
