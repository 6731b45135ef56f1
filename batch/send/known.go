package send

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/ledger"
)

// knownSQL reads what tells whether an effect is done, with the index of its key in $1. The offset forces one index
// look-up a key: a join could scan the whole ledger. $2: also read the contents.
const knownSQL = `
	select k.n, f.*
	from (select unnest($1::text[]) as chave, generate_series(0, cardinality($1::text[]) - 1) as n) k, lateral (
		select estado, execucao_id, desfecho, conteudo_hash,
			case when $2 or conteudo_hash is null then conteudo::text end
		from efeito_aplicado where chave = k.chave offset 0) f`

// lookForKnown reads the ledger for the tasks of a simulation. Nearly all are absent or done, and for those a few
// columns suffice. Only the others get a full look.
func (s *Sender) lookForKnown(ctx context.Context, tasks []task) error {
	unread := takeUnread(tasks)
	asked, keys := unread[:0], make([]string, 0, len(unread))
	var unsure []int
	for _, i := range unread {
		if why := tasks[i].effect.Validate(); why != nil {
			tasks[i].bar(why)
		} else {
			asked, keys = append(asked, i), append(keys, tasks[i].effect.Key())
		}
	}
	if len(keys) == 0 {
		return nil
	}
	differ := 0
	err := s.eachKnown(ctx, keys, func(n int, e *ledger.Entry) {
		t := &tasks[asked[n]]
		status, sure := e.Status(t.effect.Content)
		if status.Differs {
			differ++
		}
		if sure {
			t.settle(status)
		} else {
			unsure = append(unsure, asked[n])
		}
	})
	if err != nil {
		return fmt.Errorf("effects that the ledger knows: %w", err)
	}
	s.manyDiffer.Store(differ > len(keys)/8) // then the next chunk reads the contents at once
	return s.lookAt(ctx, tasks, unsure)
}

// eachKnown calls found for each key with a row. The entry and its hash are valid during the call only.
func (s *Sender) eachKnown(ctx context.Context, keys []string, found func(n int, e *ledger.Entry)) error {
	return db.InTx(ctx, s.Pool, func(tx pgx.Tx) error {
		if err := db.DisableSeqScan(ctx, tx); err != nil {
			return err
		}
		rows, err := tx.Query(ctx, knownSQL, keys, s.manyDiffer.Load())
		if err != nil {
			return err
		}
		var n int
		var e ledger.Entry
		var state, execution, result pgtype.DriverBytes
		columns := []any{&n, &state, &execution, &result, (*pgtype.DriverBytes)(&e.Hash), (*[]byte)(&e.Content)}
		_, err = pgx.ForEachRow(rows, columns, func() error {
			repeat(&e.State, state)
			repeat(&e.Execution, execution)
			repeat(&e.Result, result)
			found(n, &e)
			return nil
		})
		return err
	})
}

// repeat sets a text that is mostly the one of the row before: then it costs no memory.
func repeat[T ~string](text *T, now []byte) {
	if string(*text) != string(now) {
		*text = T(now)
	}
}
