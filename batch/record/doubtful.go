package record

import (
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/bilingual"
)

// AcceptHistory is what an approver accepts to have an apply rewrite rows whose histories are in doubt.
const AcceptHistory = "history"

// IgnoredTypes returns the types of event of which a team has said that they do not change a handler's state. A handler
// lists them with a method "IgnoredTypes() []string".
func IgnoredTypes(h replay.Handler) []string {
	if lister, hasList := h.(interface{ IgnoredTypes() []string }); hasList {
		return lister.IgnoredTypes()
	}
	return nil
}

// SomeKeys counts keys, and has the first of them.
type SomeKeys struct {
	Count int64
	Keys  []string
}

// Add counts one more key.
func (s *SomeKeys) Add(key string) {
	const mostNamed = 5
	s.Count++
	if len(s.Keys) < mostNamed {
		s.Keys = append(s.Keys, key)
	}
}

// String lists the first keys, and shows whether there are more.
func (s SomeKeys) String() string {
	if s.Count > int64(len(s.Keys)) {
		return strings.Join(s.Keys, ", ") + ", …"
	}
	return strings.Join(s.Keys, ", ")
}

// DoubtfulRows are rows of a fold that differ, and that may be right, because the handler sees only a part of their
// history.
type DoubtfulRows struct {
	// WithTypes have events of some of the Types, which the handler does not list.
	WithTypes SomeKeys `json:",omitzero"`
	Types     []string `json:",omitempty"`
	// WithoutBeginning begin later than at the UsualVersion of other keys.
	WithoutBeginning SomeKeys `json:",omitzero"`
	UsualVersion     int64    `json:",omitempty"`
}

// Count is the number of rows.
func (d DoubtfulRows) Count() int64 { return d.WithTypes.Count + d.WithoutBeginning.Count }

// AsHeld describes rows that no apply writes until a person has answered.
func (d DoubtfulRows) AsHeld() (said []message.Message) {
	if d.WithTypes.Count > 0 {
		said = append(said, inBothLanguages(
			"rows that may be right, and that an apply leaves alone: %d (%s). Their keys have events of type %s, which the "+
				"handler does not list. Most rows with such an event differ, and most others agree. If the type changes "+
				"the row, handle it and add it to the handler's events; if not, add it to the handler's ignores",
			"linhas que podem estar certas, e que uma aplicação não toca: %d (%s). As chaves têm eventos do tipo %s, que o "+
				"manipulador não lista. A maioria das linhas com tal evento difere, e a maioria das outras confere. Se o "+
				"tipo altera a linha, trate-o e ponha-o em events do manipulador; se não, ponha-o em ignores",
			d.WithTypes.Count, d.WithTypes.String(), strings.Join(d.Types, ", ")))
	}
	if d.WithoutBeginning.Count > 0 {
		said = append(said, inBothLanguages(
			"rows that may be right, and that an apply leaves alone: %d (%s). The archive lacks their first events: other "+
				"keys begin at version %d, and these begin later. Import those events, or give the keys a snapshot; "+
				"if no event is missing, approve with --accept history",
			"linhas que podem estar certas, e que uma aplicação não toca: %d (%s). O arquivo não tem seus primeiros eventos: "+
				"outras chaves começam na versão %d, e estas começam depois. Importe esses eventos, ou dê um snapshot "+
				"às chaves; se nenhum evento falta, aprove com --accept history",
			d.WithoutBeginning.Count, d.WithoutBeginning.String(), d.UsualVersion))
	}
	return said
}

// AsOverwritten describes such rows if an apply does write them.
func (d DoubtfulRows) AsOverwritten() (said []message.Message) {
	if d.WithTypes.Count > 0 {
		said = append(said, inBothLanguages(
			"rows that would be rebuilt without their events of type %s, which the handler does not list: %d (%s). They "+
				"are right as they are if that type changes them",
			"linhas que seriam refeitas sem seus eventos do tipo %s, que o manipulador não lista: %d (%s). Elas estão "+
				"certas como estão se esse tipo as altera",
			strings.Join(d.Types, ", "), d.WithTypes.Count, d.WithTypes.String()))
	}
	if d.WithoutBeginning.Count > 0 {
		said = append(said, inBothLanguages(
			"rows that would be rebuilt from a history that begins after version %d, where other keys begin: %d (%s). They "+
				"are right as they are if their first events were deleted",
			"linhas que seriam refeitas de um histórico que começa depois da versão %d, onde outras chaves começam: "+
				"%d (%s). Elas estão certas como estão se seus primeiros eventos foram apagados",
			d.UsualVersion, d.WithoutBeginning.Count, d.WithoutBeginning.String()))
	}
	return said
}

// NewTypes are types of event that a day is the first to have, and that the checked handler does not list.
type NewTypes struct{ Names []string }

// Message names the types.
func (n NewTypes) Message() message.Message {
	return inBothLanguages("new type of event, which the handler does not list: %s",
		"novo tipo de evento, que o manipulador não lista: %s", strings.Join(n.Names, ", "))
}

func inBothLanguages(english, portuguese string, args ...any) message.Message {
	return message.Of(bilingual.Errorf(english, portuguese, args...))
}
