package doctor

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

// leastPooled is the number of server connections that one command may hold at once: an import has its lock, its
// sorted events and its writer, and a pull its page too.
const leastPooled = 4

// pooler checks what Reprise cannot set itself behind a pooler.
func (d *doctor) pooler(ctx context.Context, pool *pgxpool.Pool) {
	if !schema.BehindPooler(pool) {
		return
	}
	label := bilingual.Text{"pooler", "pooler"}
	if got := transactionsAtOnce(ctx, pool, leastPooled); got < leastPooled {
		d.warn(label, bilingual.Errorf(
			"it gave %d connections at once, and an import may stall with fewer than %d: raise its pool_size",
			"ele deu %d conexões de uma vez, e uma importação pode travar com menos de %d: aumente o pool_size dele",
			got, leastPooled))
	} else {
		d.check(label, nil, bilingual.Text{"it gives %s {connection|connections} at once", "ele dá %s {conexão|conexões} de uma vez"}, got)
	}
	var compiles bool
	var role string
	err := pool.QueryRow(ctx, `select current_setting('jit')::boolean, quote_ident(session_user)`).Scan(&compiles, &role)
	if err == nil && compiles {
		d.warn(label, bilingual.Errorf(
			"JIT is off in transactions only, so a large count outside of one may be slower: alter role %s set jit = off",
			"o JIT só fica desligado em transações, e uma contagem grande fora delas pode demorar mais: "+
				"alter role %s set jit = off", role))
	}
}

// transactionsAtOnce returns how many transactions could be open together, up to the wanted number.
func transactionsAtOnce(ctx context.Context, pool *pgxpool.Pool, wanted int) int {
	var open []pgx.Tx
	defer func() {
		for _, tx := range open {
			_ = tx.Rollback(ctx)
		}
	}()
	for len(open) < wanted {
		limited, cancel := context.WithTimeout(ctx, 10*time.Second)
		tx, err := pool.Begin(limited)
		cancel()
		if err != nil {
			break
		}
		open = append(open, tx)
	}
	return len(open)
}
