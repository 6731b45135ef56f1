package record

import (
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/schema/bilingual"
)

// AcceptRepair is what an approver accepts to have an apply rewrite the rows that a repair file has written.
const AcceptRepair = "repair"

// OfRepairs counts the rows or effects of a simulation in which a repair file has had a hand.
type OfRepairs struct {
	Count int64
	// Repairs has the names of those files.
	Repairs []string
	// Keys has the first of the rows, and HasDeleted says that a repair has deleted some.
	Keys       []string `json:",omitempty"`
	HasDeleted bool     `json:",omitempty"`
}

// OrNil returns nil if nothing was counted.
func (o OfRepairs) OrNil() *OfRepairs {
	if o.Count == 0 {
		return nil
	}
	return &o
}

// AsRows describes rows that differ because a repair has written them.
func (o OfRepairs) AsRows() message.Message {
	return message.Of(bilingual.Errorf(
		"rows that have, or build on, what was written by repair %s: %d. An apply leaves them alone, unless it is approved with --accept repair",
		"linhas que têm, ou partem de, valores gravados pelo reparo %s: %d. Uma aplicação não as toca, a menos que seja aprovada com --accept repair",
		strings.Join(o.Repairs, ", "), o.Count))
}

// AsEffects describes missing effects that a repair may have sent.
func (o OfRepairs) AsEffects() message.Message {
	return message.Of(bilingual.Errorf(
		"effects that repair %s may have sent already: %d. An apply puts them into review, and sends only the others",
		"efeitos que o reparo %s pode já ter enviado: %d. Uma aplicação os põe em revisão, e envia só os outros",
		strings.Join(o.Repairs, ", "), o.Count))
}

// SkippedRows are wrong rows that have the values of an event which the handler skips. No replay writes such a row.
type SkippedRows struct {
	Count int64
	// Keys has the first of them.
	Keys []string
}

func (s SkippedRows) describe() message.Message {
	return message.Of(bilingual.Errorf(
		`rows with the values of an event that the handler skips: %d (%s). No apply mends them; "reprise verify" shows their right values`,
		`linhas com os valores de um evento que o manipulador ignora: %d (%s). Nenhuma aplicação as corrige; "reprise verify" mostra os valores certos`,
		s.Count, strings.Join(s.Keys, ", ")))
}
