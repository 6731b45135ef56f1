package review

import (
	"context"
	"errors"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// A lost write is an SQL statement that a restore has put in doubt. Once confirmed or discarded it never runs, so its
// table would lack the write for good.

var lostWritesAreMarked = map[ledger.Verdict]bilingual.Text{
	ledger.Confirm: {
		"Marked SQL statements whose writes the restore has undone: %s. Unmark them, or confirm them one by one.",
		"Comandos SQL marcados cujas gravações a restauração desfez: %s. Desmarque-os, ou confirme um por um.",
	},
	ledger.Discard: {
		"Marked SQL statements whose writes the restore has undone: %s. Your table would lack those writes for good.",
		"Comandos SQL marcados cujas gravações a restauração desfez: %s. A sua tabela ficaria sem elas para sempre.",
	},
}

var nothingWasConfirmed = bilingual.Text{
	"Nothing was confirmed, because some marked effects are SQL statements whose writes the restore has undone.",
	"Nada foi confirmado, pois alguns efeitos marcados são comandos SQL cujas gravações a restauração desfez.",
}

// restoreWarning says what a restore may have lost of an effect: its write, or its key. It is empty for any other.
func (m *Model) restoreWarning(key string, width int) layout.Block {
	e := m.env
	switch about := m.about.Value[key]; {
	case about.IsLostWrite:
		return e.Paragraph(e.Theme.Warning+" "+e.S(text.LostWrite), e.Theme.Warn, width)
	case about.MayLackKey:
		return e.Paragraph(e.Theme.Warning+" "+e.S(text.RestoreMayLoseKey), e.Theme.Warn, width)
	}
	return nil
}

// refuseLostWrites keeps lost writes from being confirmed in bulk. It asks the source itself, because a quick reviewer
// may submit the dialog before its counts have arrived.
func (m *Model) refuseLostWrites(verdict ledger.Verdict, all []mark) error {
	if verdict != ledger.Confirm {
		return nil
	}
	ctx, cancel := context.WithTimeout(m.env.Ctx, screen.Long)
	defer cancel()
	var counts countsOfMarks
	if err := counts.read(ctx, m.source, all); err != nil {
		return err
	}
	if counts.lostWrites.Load() > 0 {
		return errors.New(m.env.S(nothingWasConfirmed))
	}
	return nil
}
