package counts

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// sequence is what a count has seen so far of the rows with one value. It foresees what the sender will do with them.
type sequence struct {
	// isHeld says that a row needs a person before any later one may go.
	isHeld bool
	// blocker is the key of the first step that holds later rows, whether it needs a person or waits for a retry.
	blocker string
	// hasWork says that a row has work. Those since the last row that has had its steps are in unsent.
	hasWork bool
	unsent  repair.Keys
}

// placeInSequence sets IsHeld in a row, and returns its sequence. A list that keeps none still counts as one, because
// the statements of later rows may have changed what an earlier one has planned.
func (c *counter) placeInSequence(e *rowstore.Event, states []rowstore.StepState) *sequence {
	var value string
	if column := c.File.SequenceColumn(); c.keepsSequence && column != "" && !c.File.OwnWrites().NeedsSequence {
		value = rowstore.Cell(e.Values, column).String()
	}
	if c.sequences[value] == nil {
		c.sequences[value] = new(sequence)
	}
	own := c.sequences[value]
	if !c.keepsSequence {
		return own
	}
	e.IsHeld = own.isHeld
	for _, state := range states {
		found := e.Entries[state.Step.Kind]
		isRefused := state.Outcome == rowstore.Refused && !found.IsWithdrawn
		holds := state.Outcome == rowstore.Uncertain || (isRefused && c.File.HoldsAtRefusal())
		own.isHeld = own.isHeld || holds
		if holds || (state.Outcome == rowstore.Unsent && found.WhyNotSent != "") {
			own.blocker = cmp.Or(own.blocker, e.KeyOf(state.Step.Kind))
		}
	}
	return own
}

// blockerOf returns the key of the step that a row waits behind, or "". Without a column, that would be all later rows
// of the file, which no answer about one row should give up.
func (c *counter) blockerOf(e *rowstore.Event, place *sequence) string {
	if c.File.SequenceColumn() == "" || strings.HasPrefix(place.blocker, e.ID()+":") {
		return ""
	}
	return place.blocker
}

// noteWork reports whether a row is the first of its sequence that has work.
func (s *sequence) noteWork(e *rowstore.Event) (isFirst bool) {
	isFirst = !s.hasWork
	s.hasWork = true
	s.unsent.Add(e.Label())
	return isFirst
}

// noteOvertaken takes a row that has had its steps, and adds the unsent rows before it to the overdue ones.
func (s *sequence) noteOvertaken(overdue *repair.Keys) {
	for _, label := range s.unsent.First {
		overdue.Add(label)
	}
	overdue.Count += s.unsent.Count - int64(len(s.unsent.First))
	s.unsent = repair.Keys{}
}

const heldByApprovalSQL = `
	select chave from efeito_espera_execucoes() run(id), lateral (
		select * from efeito_espera where execucao_id = run.id and tipo_efeito = any(@kinds) offset 0) waiting
	where atras_posicao <> posicao
		and (select estado = 'incerto' or (desfecho = 'recusado' and motivo is distinct from 'retirado')
			from efeito_aplicado where chave = waiting.atras_chave)`

// readHeldByApproval notes the steps that an approved apply keeps behind an uncertain or refused row.
func (c *counter) readHeldByApproval(ctx context.Context, events rowstore.Reader) (err error) {
	c.isHeldByApproval, err = c.readKeys(ctx, events, heldByApprovalSQL)
	return err
}

// noteOvertaking names a row with work that an earlier form of the file has held.
func (c *counter) noteOvertaking(e *rowstore.Event, work []string) {
	wasHeld := func(kind string) bool { return c.isHeldByApproval[e.KeyOf(kind)] }
	if len(c.isHeldByApproval) > 0 && slices.ContainsFunc(work, wasHeld) {
		c.tally.Overtaking.Add(e.Label())
	}
}
