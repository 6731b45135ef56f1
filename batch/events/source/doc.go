// Package source keeps the archive current from tables and topics. A row of a table or a record of a topic is a
// message. The readers in package feed deliver batches of messages, package importer decodes them into events, and
// package archive appends those. This package has what lies between: the lease, the cursor, the pinned settings and the
// rejects.
//
// Start reading at pull.go, and then at archive.go.
//
// One process at a time holds a source's lease. It writes events and cursor in one transaction, which fails if the
// process has lost the lease. Each committed message is therefore archived once, under the id that an import would give
// it.
//
// # The states of a source
//
//   - Never pulled: the source has no row in the database.
//   - Backfilling: it reads the messages that existed at its first pull, and archives them as history.
//   - Following: it has caught up once. With feed_live, the live consumer processes its new events.
//   - Stopped: messages may have been lost, or this host has settings that differ from those stored with the source.
//     [Source.Accept] lets it go on.
//
// A source that follows may have findings of missed rows. It goes on, and [Source.Accept] closes them.
//
// [Source.Forget] and [Source.Reset] return a source to the first state. Reset also removes its events.
//
// # What becomes of a message
//
// A message is archived, or known already, or ignored because it is no event, or rejected. A reject is stored whole,
// until [Source.Retry] archives it or [Source.Dismiss] gives it up.
//
// An event without a version of its own gets a counted version, which is the next one of its key. Its place in the
// sequence then matters, so a reject blocks the later messages of its key.
//
// # An example
//
// An outbox has the rows "placed", "paid" and "shipped" for one order, without versions. "Placed" is archived as
// version 1. The mapping cannot read the amount in "paid", so that row becomes a reject. "Shipped" would now take
// version 2, which belongs to "paid". It is therefore stored as a reject too, with the code "held". The cursor moves
// past all three rows, and other orders go on.
//
// The team corrects the mapping, accepts the new settings, and retries. The two rejects are decoded in their original
// sequence, and become versions 2 and 3.
//
// # Rejects without a key, and several sources
//
// If the key of a reject is illegible, those messages of its source wait that have one of its values as their key. That
// holds for the oldest 1,000 such rejects. A Kafka record that is no JSON blocks nothing, because no mapping can read
// it.
//
// Sources that one process pulls together are merged by time where they share keys. The merge does not wait for a
// source that has failed, nor for one in its first backfill once the other is past its own.
//
// # The same event in another form
//
// A message with an id is known also at another offset, or without the header that had its id. A CloudEvent is the same
// in binary mode, as ID, and structured, as SOURCE#ID. An event with a source's id_prefix is the same as one without,
// if key, payload and time agree. After a purge, an event is known with any payload.
package source
