package write

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/sifted"
	"reprise.dev/reprise/batch/rows/doubtful"
	"reprise.dev/reprise/batch/rows/giveway"
	"reprise.dev/reprise/batch/rows/teamrows"
	"reprise.dev/reprise/batch/rows/throttle"
	"reprise.dev/reprise/ledger/sleep"
	"reprise.dev/reprise/schema/failpoint"
)

// Turn is one go of a job at the shards of a replay.
type Turn struct {
	// Generation, Pass and Writer identify the job. Generation 0 says that there is no job, and the state of the replay
	// is then ignored.
	Generation, Pass, Writer int

	// Over reports that the turn must end after the current batch.
	Over func() bool
	// Tell receives the reason why the writes wait, and an empty one after each batch that got on.
	Tell func(why message.Message) error
}

// TurnEnd is the way in which a [Turn] ended.
type TurnEnd int

// A turn ends in one of these ways.
const (
	// NoShardLeft says that all shards are written, or belong to other jobs.
	NoShardLeft TurnEnd = iota
	// TimeUp says that there is more to write now.
	TimeUp
	// Held says that the rest waits for locks or replicas.
	Held
)

// writerTurn is a [Turn] in progress.
type writerTurn struct {
	*Writer
	Turn
	target *Target
	sizer  *giveway.Sizer
	gaps   sourceGaps
	rows   teamrows.Rows
	// tried has the shards in which only busy keys are left.
	tried []int
	// hasWritten says that a batch has committed.
	hasWritten bool
	// needsSteps says that the table has deletions, so that no batch can be written at once.
	needsSteps bool

	// simulation is the one from which the apply was approved, or "".
	simulation string
	// checked is nil unless that simulation is a check which has left keys out.
	checked *sifted.Check
	// meetsNewerRows says that a batch has met a row with a later version than its state.
	meetsNewerRows bool
	histories      *doubtful.Examiner
}

// validNamePrefix returns the beginning of the names of all valid jobs.
func (t *writerTurn) validNamePrefix() string { return fmt.Sprintf("%d/%d/", t.Generation, t.Pass) }

// writerName returns the name under which this job holds its shards.
func (t *writerTurn) writerName() string { return t.validNamePrefix() + strconv.Itoa(t.Turn.Writer) }

// The inner loops of a turn end it with these errors.
var (
	errTimeUp = errors.New("the turn is over")
	errHeld   = errors.New("replicas or locks hold the writes")
)

// approvalSQL returns one row also for a writer without a replay.
const approvalSQL = `
	select coalesce(simulacao_id, ''), exists (select from reparo) from (select) always left join reprocessamento on id = $1`

// WriteShards writes the states of an apply in short batches, or folds the keys of a simulation.
func (w *Writer) WriteShards(ctx context.Context, target *Target, job Turn) (TurnEnd, error) {
	turn := &writerTurn{Writer: w, Turn: job, target: target, sizer: w.sizerOf(target.Table), tried: []int{}}
	turn.rows.Events = target.Events
	next := turn.foldShard
	if target.Mode != record.Simulate {
		if err := turn.prepareWriting(ctx); err != nil {
			return Held, fmt.Errorf("write the state of %s: %w", target.Execution, err)
		}
		next = turn.writeShard
	}
	for !turn.Over() {
		switch found, err := next(ctx); {
		case errors.Is(err, errTimeUp), errors.Is(err, errTaken):
			return TimeUp, nil
		case errors.Is(err, errHeld):
			return Held, nil
		case err != nil:
			return Held, fmt.Errorf("write the state of %s: %w", target.Execution, err)
		case !found && len(turn.tried) > 0:
			return Held, turn.tellBusy(ctx)
		case !found:
			return NoShardLeft, nil
		}
	}
	return TimeUp, nil
}

// prepareWriting reads what decides which rows an apply has to leave alone.
func (t *writerTurn) prepareWriting(ctx context.Context) (err error) {
	t.histories = doubtful.NewExaminer(t.target.Events, t.target.Execution)
	t.gaps, err = readSourceGaps(ctx, t.pool, t.target.Execution)
	var hasRepairFiles bool
	if err == nil {
		err = t.pool.QueryRow(ctx, approvalSQL, t.target.Execution).Scan(&t.simulation, &hasRepairFiles)
	}
	if err == nil && t.simulation != "" {
		t.checked, err = sifted.Read(ctx, t.pool, t.simulation)
	}
	if err == nil && hasRepairFiles {
		err = t.collectRepaired(ctx)
	}
	return err
}

// writeShard passes over the keys of one shard, and then tries those once more that were busy.
func (t *writerTurn) writeShard(ctx context.Context) (found bool, err error) {
	shard, err := t.takeShard(ctx)
	if db.IsNoRows(err) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	// The throttle is asked first, so that a shard that has to wait is not read every second.
	if _, err := t.awaitPermit(ctx); err != nil {
		return true, err
	}
	shard.keys, err = readResults(ctx, t.pool, t.target.Execution, shard.Part)
	if err != nil {
		return true, err
	}
	// Keys are missing only if a cancellation has deleted the results.
	if len(shard.keys) < shard.Passed {
		return true, errTaken
	}
	if shard.Part == lastPart || len(shard.keys) == 0 {
		err = t.writeTogether(ctx, shard)
	} else {
		err = t.writeKeys(ctx, shard, shard.keys[shard.Passed:], false)
		if err == nil && len(shard.Busy) > 0 {
			err = t.writeKeys(ctx, shard, shard.busyKeys(), true)
		}
	}
	switch {
	case err != nil:
	case shard.isDone():
		failpoint.Hit(failpoint.AfterState)
	default:
		t.tried = append(t.tried, shard.Part)
	}
	return true, err
}

// writeKeys offers some keys of a shard to the database, batch by batch. retried says that they have been busy before.
func (t *writerTurn) writeKeys(ctx context.Context, shard *heldShard, keys []*keyResults, retried bool) error {
	for most := len(keys); len(keys) > 0; {
		permit, err := t.awaitPermit(ctx)
		if err != nil {
			return err
		}
		size := min(permit.Rows(t.sizer.Size()), len(keys), most)
		if retried {
			size = min(size, giveway.RetrySize(len(shard.Busy)))
		}
		var written *keyBatch
		taken, err := giveway.Try(size, func(n int, way giveway.Way) (err error) {
			written, err = t.writeBatch(ctx, shard, keyBatch{keys: keys[:n], way: way}, retried)
			return err
		})
		if err == nil {
			err = t.reportBatch(ctx, permit, written)
		}
		if err != nil {
			return err
		}
		// After a batch had to be halved, the lock is probably among the next few keys.
		keys = keys[taken:]
		most = 2 * taken
	}
	return nil
}

// writeTogether writes a shard as one batch, or not at all: a key whose partner was left out would be refused.
func (t *writerTurn) writeTogether(ctx context.Context, shard *heldShard) error {
	permit, err := t.awaitPermit(ctx)
	if err != nil {
		return err
	}
	whole := keyBatch{keys: shard.keys, way: giveway.Claim, together: true}
	written, err := t.writeBatch(ctx, shard, whole, false)
	if err == nil {
		return t.reportBatch(ctx, permit, written)
	}
	busy, err := busyKeysOf(err, keysOf(shard.keys))
	if err != nil {
		return err
	}
	return cmp.Or(t.Tell(message.RowsBusy(t.target.Table.Name, busy)), errHeld)
}

// reportBatch tells the throttle and the job of a batch.
func (t *writerTurn) reportBatch(ctx context.Context, permit throttle.Permit, batch *keyBatch) error {
	t.hasWritten = true
	if err := t.gate.Charge(ctx, permit, batch.counts.written); err != nil {
		return err
	}
	if len(batch.busy) > 0 && len(batch.busy) == len(batch.keys) {
		return t.tellBusy(ctx)
	}
	return t.Tell(message.Message{})
}

// pollThrottle is how soon a writer that waits for its rate notices a change of the throttle.
const pollThrottle = 250 * time.Millisecond

// awaitPermit waits for the rate. It ends the turn if the replicas hold the writes, which may take long.
func (t *writerTurn) awaitPermit(ctx context.Context) (throttle.Permit, error) {
	// Reading a large shard may use up a short turn, which must still get on by one batch.
	for owesBatch := !t.hasWritten; owesBatch || !t.Over(); owesBatch = false {
		permit, err := t.gate.Ask(ctx, t.target.Execution)
		if err != nil || permit.Held.IsZero() {
			return permit, err
		}
		if err := t.Tell(permit.Held); err != nil {
			return permit, err
		}
		if permit.Wait == 0 {
			return permit, errHeld
		}
		sleep.For(ctx, min(permit.Wait, pollThrottle))
	}
	return throttle.Permit{}, errTimeUp
}

const busyKeysSQL = `
	select key from reprocessamento_parte, unnest(chaves_ocupadas) key
	where execucao_id = $1 and not concluida order by key`

// tellBusy names the busy keys of all shards, so that all jobs give the same reason.
func (t *writerTurn) tellBusy(ctx context.Context) error {
	keys, err := db.Collect(ctx, t.pool, pgx.RowTo[string], busyKeysSQL, t.target.Execution)
	if err != nil || len(keys) == 0 {
		return err
	}
	return t.Tell(message.RowsBusy(t.target.Table.Name, keys))
}
