package record

import (
	"strconv"
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/bilingual"
)

// AcceptHistory is what an approver accepts to have an apply rewrite rows whose histories are in doubt.
const AcceptHistory = "history"

// IgnoredTypes returns the types of event of which a team has said that they do not change a handler's state, and the
// groups such as "Paid without tip" that a fold understands. A handler lists them with a method "IgnoredTypes() []string".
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

// DoubtfulRows are rows that differ, and that may be right, because the handler sees or understands only a part of
// their history.
type DoubtfulRows struct {
	// WithTypes are rows of a fold with events of some of the Types. Each of those names a group of events: a type that
	// the handler does not list, or the events of a type that lack a member.
	WithTypes SomeKeys `json:",omitzero"`
	Types     []string `json:",omitempty"`
	// WithoutBeginning begin later than at the UsualVersion of other keys.
	WithoutBeginning SomeKeys `json:",omitzero"`
	UsualVersion     int64    `json:",omitempty"`
	// WithLaterTypes are no fold, and hold events of some of the LaterTypes after their last state.
	WithLaterTypes SomeKeys `json:",omitzero"`
	LaterTypes     []string `json:",omitempty"`
	// WithRejects have a message that a source has rejected, such as RejectedBy.
	WithRejects SomeKeys `json:",omitzero"`
	RejectedBy  string   `json:",omitempty"`
}

// Count is the number of rows.
func (d DoubtfulRows) Count() int64 {
	return d.WithTypes.Count + d.WithoutBeginning.Count + d.WithLaterTypes.Count + d.WithRejects.Count
}

// QuotedNames lists types or groups as the configuration spells them.
func QuotedNames(names []string) string {
	quoted := make([]string, len(names))
	for i, name := range names {
		quoted[i] = strconv.Quote(name)
	}
	return strings.Join(quoted, ", ")
}

// AsHeld describes rows that no apply writes until a person has answered.
func (d DoubtfulRows) AsHeld() (said []message.Message) {
	held := func(rows SomeKeys, why message.Message) {
		if rows.Count > 0 {
			said = append(said, inBothLanguages("rows that may be right, and that an apply leaves alone: %d (%s). %w",
				"linhas que podem estar certas, e que uma aplicação não toca: %d (%s). %w",
				rows.Count, rows.String(), message.NewError(why)))
		}
	}
	held(d.WithLaterTypes, inBothLanguages(
		"They hold later events of type %s, which the handler does not list. If the type changes the row, handle it and "+
			"add it to the handler's events; if not, add it to the handler's ignores",
		"Elas contêm eventos posteriores do tipo %s, que o manipulador não lista. Se o tipo altera a linha, trate-o e "+
			"ponha-o em events do manipulador; se não, ponha-o em ignores", QuotedNames(d.LaterTypes)))
	held(d.WithTypes, inBothLanguages(
		"Their keys have events that the handler may not understand: %s. If those change the row otherwise than the "+
			"handler says, mend the handler and its events; if not, add these names to the handler's ignores",
		"As chaves têm eventos que o manipulador pode não entender: %s. Se eles alteram a linha de outro modo, corrija o "+
			"manipulador e seus events; se não, ponha esses nomes em ignores", QuotedNames(d.Types)))
	held(d.WithoutBeginning, inBothLanguages(
		"The archive lacks their first events: other keys begin at version %d, and these begin later. Import those "+
			"events, or give the keys a snapshot; if no event is missing, approve with --accept history",
		"O arquivo não tem seus primeiros eventos: outras chaves começam na versão %d, e estas começam depois. Importe "+
			"esses eventos, ou dê um snapshot às chaves; se nenhum evento falta, aprove com --accept history", d.UsualVersion))
	held(d.WithRejects, inBothLanguages(
		`Source %s has rejected a message of their keys. Settle its rejects, or keep a row with "reprise override add KEY"`,
		`A fonte %s rejeitou uma mensagem de suas chaves. Resolva as rejeições, ou mantenha uma linha com `+
			`"reprise override add CHAVE"`, d.RejectedBy))
	return said
}

// AsOverwritten describes rows of a fold whose histories an approver has accepted.
func (d DoubtfulRows) AsOverwritten() (said []message.Message) {
	if d.WithTypes.Count > 0 {
		said = append(said, inBothLanguages(
			"rows that would be rebuilt from events that the handler may not understand (%s): %d (%s). They are right as "+
				"they are if those events change them otherwise",
			"linhas que seriam refeitas de eventos que o manipulador pode não entender (%s): %d (%s). Elas estão certas "+
				"como estão se esses eventos as alteram de outro modo",
			QuotedNames(d.Types), d.WithTypes.Count, d.WithTypes.String()))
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
