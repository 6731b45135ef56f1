// Package engine executes replays and live consumers. It owns their partitions, leases and checkpoints. Package
// projection computes the results of events, package write writes the states, and package send sends the effects. Each
// exported method does a bounded piece of work, and package runner calls them from its jobs.
//
// Start reading at slice.go, and then at chunk.go.
//
// # The stages of a replay
//
//  1. [Engine.Plan] counts the scope and cuts it into partitions. The replay changes from queued to running. A check
//     first compares its day, and the later stages take only the keys that differ or lag (sift.go).
//  2. In the projection stage, [Engine.Slice] computes the new states of each partition and stores them, without
//     writing the team's table yet.
//  3. In the state stage, [Engine.WriteState] writes them into the team's table, shard by shard.
//  4. In the effects stage, [Engine.Slice] reads each partition again and sends its effects.
//  5. [Engine.Finish] counts the archive again. If events have arrived behind a checkpoint, the stages start over for
//     them. Otherwise it writes the summary, and the replay is done, or partial if anything is missing.
//
// The transaction that ends a stage inserts the jobs of the next one. A handler without a state skips stages 2 and 3.
// A simulation normally skips them too, and computes states and effects in one reading. The simulation of a fold is the
// exception: it computes the states before it turns to the effects.
//
// A live consumer is a [Follower]. It has one partition without an end, and writes the states of each chunk just before
// it sends the chunk's effects.
//
// # The states of a partition
//
// A partition is free, leased or done. A slice takes a [partitionLease], works for some seconds, and frees the
// partition again. A partition is done when it has read all its events, and its queue is empty or holds only effects
// that wait for a person. After that person's decision, a runner sends those effects without reopening the partition.
//
// A pause or a cancellation stops the slices at their next call. Resuming raises the replay's generation, and jobs of
// an older generation do nothing.
//
// # An example
//
// An apply has written its states, and a slice leases the partition of positions 1 to 1,000 with epoch 7. It sends the
// effects of the first chunk, and moves the checkpoint to 256. During the second chunk its host freezes, after 40
// calls.
//
// The lease expires, and another host leases the partition with epoch 8. That host reads from position 257. The ledger
// shows the 40 effects as sent by this same replay, so they are counted and not sent again. When the first host wakes
// up, its checkpoint statement names epoch 7 and matches no row, so nothing is counted twice.
//
// # Terms
//
//   - A partition is a contiguous range of positions with its own checkpoint and counters.
//   - A slice is some seconds of work on one partition, as one job.
//   - A chunk is the events that a slice reads, projects and settles together.
//   - A shard is a group of keys whose states one job writes, and a batch is those that one transaction writes.
//   - A lease is one process's right to work on a partition. Each new lease raises the epoch, so that the former holder
//     can write no more.
//
// # Gaps
//
//   - A position is waited for only as long as a transaction is open that could still fill it, and at most
//     "run.gap_wait".
//   - The live consumer passes a missing position only after its source has appended a later one. Imported events do
//     not count for that. It keeps each gap that it passes, and looks into the newest 32 at once, and into 1,000 older
//     ones at each poll.
package engine
