package record

import (
	"strconv"
	"time"

	"reprise.dev/reprise/batch/message"
)

// RowAhead is a row with a version that no archived event of its key has.
type RowAhead struct {
	Key string
	// Version is the row's, and EventVersion that of the key's last archived event below it.
	Version, EventVersion int64
}

// RowsAhead counts such rows, and has the first of them.
type RowsAhead struct {
	Count int64
	Rows  []RowAhead
	// Since is when a night first saw one of them so. It is nil in the result of "verify".
	Since *time.Time `json:",omitempty"`
}

// Messages name the rows, and say what to do about them.
func (a RowsAhead) Messages() (said []message.Message) {
	const mostNamed = 5
	if a.Since != nil {
		said = append(said, message.AheadSince(a.Count, *a.Since))
	}
	named := a.Rows[:min(len(a.Rows), mostNamed)]
	for _, row := range named {
		said = append(said, inBothLanguages(
			"%s has version %s, and its events end at version %s", "%s tem a versão %s, e seus eventos acabam na versão %s",
			row.Key, strconv.FormatInt(row.Version, 10), strconv.FormatInt(row.EventVersion, 10)))
	}
	if more := a.Count - int64(len(named)); more > 0 {
		said = append(said, inBothLanguages("and %d more", "e mais %d", more))
	}
	return append(said, inBothLanguages(
		`run "reprise source pull". If no event comes, and an edit has raised a row's version, set that back to where its `+
			"events end. But if events were lost, as by a clean-up before the first pull, the row may be right: import them, "+
			"or give a fold a snapshot",
		`execute "reprise source pull". Se nenhum evento vier, e uma edição elevou a versão de uma linha, volte-a para onde `+
			"seus eventos acabam. Mas se eventos se perderam, como numa limpeza antes da primeira leitura, a linha pode "+
			"estar certa: importe-os, ou dê um snapshot à dobra"))
}
