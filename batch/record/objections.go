package record

import (
	"context"
	"strings"
	"time"

	"reprise.dev/reprise/batch/message"
)

// Objections are what speaks against the approval of a simulation. They count as no fault, and an approval holds back
// what they concern.
type Objections struct {
	// Modeless has the kinds that no apply sends, because the configuration gives them no mode.
	Modeless []string `json:",omitempty"`
	// Unrecorded has the kinds whose effects may have left before the ledger covered them.
	Unrecorded []UnrecordedKind `json:",omitempty"`
	// Twins has the missing effects whose content was sent for another event.
	Twins *TwinEffects `json:",omitempty"`
	// SentByOtherPath has the missing effects whose address a repair file has sent to, at another path of their host.
	SentByOtherPath *OfRepairs `json:",omitempty"`
	// OfKeptRows has the keys whose missing effects are computed from other values than their kept rows have.
	OfKeptRows SomeKeys `json:",omitzero"`
	// Source has the rows whose events were changed in their source.
	Source *ChangedEvents `json:",omitempty"`
	// Placeholders has the rows that would get Debezium's mark for a value that it has left out.
	Placeholders SomeKeys `json:",omitzero"`
	// MaybeRepaired has the rows of which nobody can tell any more whether a repair file has written them.
	MaybeRepaired *OfRepairs `json:",omitempty"`
}

// UnrecordedKind counts the missing effects of a kind that may have left without the ledger.
type UnrecordedKind struct {
	Kind    string
	Effects int64
}

// TwinEffects counts missing effects whose content was sent for another event. It names the events of one such pair.
type TwinEffects struct {
	Count                  int64
	Kind, Event, SentEvent string
}

// ChangedEvents has the keys of archived events to which their source now gives another key, type or version.
type ChangedEvents struct {
	SomeKeys
	// Source and Event name the first such event.
	Source, Event string
	AllKeys       []string `json:"-"`
}

// SourceComparer reads the events of some keys from their sources again, for about as long as the limit. changed is nil
// if none differs. unfinished names the sources that were too large for that time. A source that cannot be reached adds
// to neither.
type SourceComparer func(ctx context.Context, keys []string, limit time.Duration) (
	changed *ChangedEvents, unfinished []string)

// Messages describe the objections; o may be nil.
func (o *Objections) Messages() []message.Message {
	if o == nil {
		return nil
	}
	return append(o.againstSending(), o.againstWriting()...)
}

// DescribeUnrecorded says of each kind how a person tells the ledger what has left.
func DescribeUnrecorded(kinds []UnrecordedKind) (said []message.Message) {
	for _, unrecorded := range kinds {
		said = append(said, inBothLanguages(
			"effects of kind %s that may have left already: %d. The ledger does not cover the time of their events. "+
				`Record what was sent then with "reprise ledger seed", or say that nothing was with "reprise ledger cover %[1]s"`,
			"efeitos do tipo %s que podem já ter saído: %d. O registro não cobre a época dos seus eventos. "+
				`Grave o que saiu então com "reprise ledger seed", ou diga que nada saiu com "reprise ledger cover %[1]s"`,
			unrecorded.Kind, unrecorded.Effects))
	}
	return said
}

func (o *Objections) againstSending() (said []message.Message) {
	for _, kind := range o.Modeless {
		said = append(said, inBothLanguages(
			`kind %s has no mode, so no apply sends it. Give it mode = "apply", or mode = "suppress" if it needs no check`,
			`o tipo %s não tem mode, e nenhuma aplicação o envia. Dê-lhe mode = "apply", ou mode = "suppress" se ele `+
				"dispensa a verificação", kind))
	}
	said = append(said, DescribeUnrecorded(o.Unrecorded)...)
	if twins := o.Twins; twins != nil {
		said = append(said, inBothLanguages(
			"missing effects whose very content was sent for another event: %d. For example, the %s of event %s equals "+
				"the one that was sent for event %s, so its recipient may get it twice",
			"efeitos que faltam e cujo conteúdo foi enviado para outro evento: %d. Por exemplo, o %s do evento %s é igual "+
				"ao enviado para o evento %s, e o destinatário pode recebê-lo duas vezes",
			twins.Count, twins.Kind, twins.Event, twins.SentEvent))
	}
	if sent := o.SentByOtherPath; sent != nil {
		said = append(said, inBothLanguages(
			"missing effects to whose address or id repair %s has sent something, by another path of the same host: %d. "+
				"If that was the same message, it would leave a second time",
			"efeitos que faltam e a cujo endereço ou id o reparo %s enviou algo, por outro caminho da mesma máquina: %d. "+
				"Se era a mesma mensagem, ela sairia pela segunda vez",
			strings.Join(sent.Repairs, ", "), sent.Count))
	}
	if o.OfKeptRows.Count > 0 {
		said = append(said, inBothLanguages(
			"keys whose rows were kept by an override, and that lack an effect from before it: %d (%s). That effect has "+
				"the handler's values, and not the kept ones",
			"chaves cujas linhas uma exceção manteve, e às quais falta um efeito anterior a ela: %d (%s). Esse efeito tem "+
				"os valores do manipulador, e não os mantidos",
			o.OfKeptRows.Count, o.OfKeptRows.String()))
	}
	return said
}

func (o *Objections) againstWriting() (said []message.Message) {
	if changed := o.Source; changed != nil {
		said = append(said, inBothLanguages(
			"rows whose events have changed in their source since they were archived: %d (%s). Source %s now has event %s "+
				`with another key, type or version, and an apply would go by the archive. "reprise source verify %[3]s" lists `+
				`such events, and "reprise override add KEY" keeps a row`,
			"linhas cujos eventos mudaram na fonte depois de arquivados: %d (%s). A fonte %s agora tem o evento %s com "+
				`outra chave, tipo ou versão, e uma aplicação seguiria o arquivo. "reprise source verify %[3]s" lista esses `+
				`eventos, e "reprise override add CHAVE" mantém uma linha`,
			changed.Count, changed.String(), changed.Source, changed.Event))
	}
	if o.Placeholders.Count > 0 {
		said = append(said, inBothLanguages(
			"rows that would get the value __debezium_unavailable_value: %d (%s). Debezium writes that for a column that "+
				"has not changed, so let the handler keep the earlier value",
			"linhas que receberiam o valor __debezium_unavailable_value: %d (%s). O Debezium o escreve para uma coluna que "+
				"não mudou; faça o manipulador manter o valor anterior",
			o.Placeholders.Count, o.Placeholders.String()))
	}
	if rows := o.MaybeRepaired; rows != nil {
		said = append(said, inBothLanguages(
			"rows that repair %s may have written: %d (%s). They were updated or rewritten since, so Reprise can no longer "+
				`tell. To keep one, run "reprise override add KEY"`,
			"linhas que o reparo %s pode ter gravado: %d (%s). Elas foram alteradas ou regravadas desde então, o Reprise já "+
				`não sabe dizer. Para manter uma, execute "reprise override add CHAVE"`,
			strings.Join(rows.Repairs, ", "), rows.Count, SomeKeys{rows.Count, rows.Keys}.String()))
	}
	return said
}
