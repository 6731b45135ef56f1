package write

import (
	"context"
	"errors"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
)

// lastPart is the shard of the keys whose rows depend on other rows. It is written after all others, and as one batch,
// so that a value can pass from one key to another.
const lastPart = math.MaxInt16

// errTaken ends a batch whose shard is no longer as its writer left it, or whose replay no longer runs.
var errTaken = errors.New("the writer has lost its shard")

// heldShard is a shard of an apply in the hands of one writer.
type heldShard struct {
	Part int
	// Batches counts the committed batches. Together with the writer's name, it fences off any other writer.
	Batches int
	// Passed is the index before which all keys are written or busy.
	Passed int
	// Busy has the keys that wait for a lock.
	Busy []string
	// Refused counts the keys whose state the database has refused.
	Refused int

	// keys is sorted by the position of each key's newest event.
	keys []*keyResults
}

// takeShardSQL gives a writer an open shard. A writer's name begins with @valid_prefix as long as its job is valid. So
// no lease has to expire after a crash: the job comes again, or jobs with other names replace it.
const takeShardSQL = `
	update reprocessamento_parte set escritor = @writer
	where execucao_id = @apply and parte = (
		select parte from reprocessamento_parte
		where execucao_id = @apply and not concluida
			-- It is free, this writer's own, or was left by a void job.
			and (escritor = @writer or starts_with(escritor, @valid_prefix) is not true)
			-- This turn has not tried its busy keys yet.
			and parte <> all(@tried::int[])
			-- The last shard waits for all others.
			and (parte <> @last_shard or not exists (
				select from reprocessamento_parte
				where execucao_id = @apply and not concluida and parte <> @last_shard))
			-- A void job must not take the shards of its successors.
			and (@generation::int = 0
				or exists (select from reprocessamento where id = @apply and geracao = @generation))
		order by parte limit 1 for no key update)
	returning parte as part, lotes as batches, chaves_passadas as passed, chaves_ocupadas as busy,
		chaves_recusadas as refused`

// takeShard returns the next shard of a turn, without its keys. It finds no row if the turn has none left.
func (t *writerTurn) takeShard(ctx context.Context) (*heldShard, error) {
	var shard heldShard
	err := db.InTx(ctx, t.pool, func(tx pgx.Tx) (err error) {
		if err := db.DisableSeqScan(ctx, tx); err != nil {
			return err
		}
		shard, err = db.One[heldShard](ctx, tx, takeShardSQL, pgx.StrictNamedArgs{
			"apply": t.target.Execution, "writer": t.writerName(), "valid_prefix": t.validNamePrefix(),
			"tried": t.tried, "last_shard": lastPart, "generation": t.Generation,
		})
		return err
	})
	return &shard, err
}

// busyKeys returns the results of the keys that wait for a lock.
func (s *heldShard) busyKeys() []*keyResults {
	busy := setOf(s.Busy)
	return slices.DeleteFunc(slices.Clone(s.keys[:s.Passed]), func(k *keyResults) bool { return !busy[k.key] })
}

// isDone reports whether every key of the shard is settled.
func (s *heldShard) isDone() bool { return s.Passed == len(s.keys) && len(s.Busy) == 0 }

// afterBatch returns the shard as it is after a batch. retried says that the batch's keys had been busy before.
func (s *heldShard) afterBatch(batch *keyBatch, retried bool) heldShard {
	next := *s
	next.Batches = s.Batches + 1
	next.Refused = s.Refused + batch.refused
	if retried {
		tried := setOf(keysOf(batch.keys))
		next.Busy = slices.DeleteFunc(slices.Clone(s.Busy), func(key string) bool { return tried[key] })
	} else {
		next.Passed += len(batch.keys)
	}
	next.Busy = slices.Concat(next.Busy, batch.busy)
	return next
}

const holdShardSQL = `
	select exists (select from reparo) from reprocessamento_parte
	where execucao_id = @execution and parte = @part and escritor = @writer and lotes = @batches
		and (@generation::int = 0 or exists (select from reprocessamento where id = @execution and estado = 'executando'))
	for no key update`

// holdShard locks the shard's row for a batch, or returns errTaken. The same round trip tells whether the site
// has repair files, because the first one may begin at any time.
func (t *writerTurn) holdShard(ctx context.Context, tx pgx.Tx, s *heldShard) (hasRepairFiles bool, err error) {
	err = tx.QueryRow(ctx, holdShardSQL, pgx.StrictNamedArgs{
		"execution": t.target.Execution, "part": s.Part, "writer": t.writerName(), "batches": s.Batches,
		"generation": t.Generation,
	}).Scan(&hasRepairFiles)
	if db.IsNoRows(err) {
		return false, errTaken
	}
	return hasRepairFiles, err
}

const advanceShardSQL = `
	update reprocessamento_parte
	set escritos = coalesce(escritos, 0) + @written, iguais = coalesce(iguais, 0) + @unchanged,
		mais_novos = coalesce(mais_novos, 0) + @newer, falhas = coalesce(falhas, 0) + @failed,
		concluida = @done, escritor = case when not @done then escritor end,
		lotes = case when @done then 0 else @batches end, chaves_passadas = @passed,
		chaves_ocupadas = coalesce(@busy::text[], '{}'), chaves_recusadas = @refused
	where execucao_id = @execution and parte = @part`

// advanceShard counts a batch, and stores the shard as it is afterwards.
func (t *writerTurn) advanceShard(ctx context.Context, tx pgx.Tx, next *heldShard, counts batchCounts) error {
	_, err := tx.Exec(ctx, advanceShardSQL, pgx.StrictNamedArgs{
		"execution": t.target.Execution, "part": next.Part, "done": next.isDone(), "batches": next.Batches,
		"passed": next.Passed, "busy": next.Busy, "refused": next.Refused,
		"written": counts.written, "unchanged": len(counts.unchanged), "newer": len(counts.newer),
		"failed": counts.failed,
	})
	return err
}

func setOf(keys []string) map[string]bool {
	set := make(map[string]bool, len(keys))
	for _, key := range keys {
		set[key] = true
	}
	return set
}
