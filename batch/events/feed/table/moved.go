package table

import (
	"strings"

	"reprise.dev/reprise/batch/events/feed"
	"reprise.dev/reprise/schema/bilingual"
)

// evidence is what a table shows of being the one that the cursor has read.
type evidence struct {
	contradiction error // why it is not; nil if nothing speaks against it
	sameRow       bool  // the row at the cursor is the one that was read there
	sequenceAhead bool  // its sequence has reached the cursor, so new rows come after it
}

// judgeMove decides about a table whose identity is not the cursor's. It returns a [feed.LossError] unless the table
// proves to be the same, as after pg_upgrade, which changes the server's identifier and keeps everything of the table.
//
// A copy from a dump has the same rows too, but another OID. A person must accept that, because the new rows of a copy
// for staging must not become news.
func (r *reader) judgeMove(found evidence) error {
	t := r.table
	sameOID := t.Plain && strings.HasSuffix(r.Identity, "/"+t.OID)
	moved := bilingual.Errorf("%s was made anew, or is on another server",
		"%s foi recriada, ou está em outro servidor", t.Name)
	switch {
	case found.contradiction != nil:
		return readAnew(bilingual.Errorf("%w, and %w", "%w, e %w", moved, found.contradiction))
	case sameOID && found.sameRow && found.sequenceAhead:
		r.Identity = t.identity
		r.moved = bilingual.Errorf(
			"%s is on another server, as after pg_upgrade; its row at %d and its sequence agree with the cursor, so "+
				"the source goes on from there",
			"%s está em outro servidor, como após pg_upgrade; a linha em %d e a sequência dela conferem com o cursor, "+
				"e a fonte continua dali", t.Name, r.After)
		return nil
	case sameOID || found.sameRow:
		resume := r.cursor
		resume.Identity = t.identity
		resume.Deletions = nil // The statistics were those of another server.
		return &feed.LossError{Resume: resume.stored(), Reason: bilingual.Errorf(
			"%w; it fits the cursor, but may be a copy; once accepted, the source goes on from its cursor",
			"%w; ela é compatível com o cursor, mas pode ser uma cópia; depois de aceito, a fonte continua do cursor",
			moved)}
	}
	return readAnew(moved)
}
