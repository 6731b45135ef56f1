package ledger

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/ledger/canonical"
)

// Entry is the ledger's record of one effect, independent of the caller.
type Entry struct {
	Key, EventID, Kind, Part, Execution string
	State                               State
	Result                              Result // when Done
	MayHaveLeft                         bool   // a request may have reached the provider
	Content                             json.RawMessage
	Hash                                []byte    // of the content's canonical form; nil if unknown
	Since                               time.Time // its last change
	FirstAttempt                        time.Time // when it was first reserved, or sent if seeded; zero if unknown
	Reason                              string    // why it is uncertain, or "retirado" for a refusal that was withdrawn
}

// WasSent reports whether the effect went out, by the provider's answer or a person's decision.
func (e Entry) WasSent() bool {
	return e.State == Done && (e.Result == Applied || e.Result == Confirmed)
}

// HasContent reports whether the effect has this content, given in canonical form. Stored content is compared by
// value, whatever hash another program gave it. Unknown content counts as equal.
func (e Entry) HasContent(content json.RawMessage) bool {
	switch {
	case e.ContentUnknown() || bytes.Equal(e.Hash, canonical.Hash(content)):
		return true
	case canonical.IsPurged(e.Content):
		return canonical.HasHash(content, e.Hash)
	}
	return len(e.Content) > 0 && canonical.Equal(e.Content, content)
}

// ContentUnknown reports whether the ledger has neither the effect's content nor a hash of it.
func (e Entry) ContentUnknown() bool {
	return e.Hash == nil && (len(e.Content) == 0 || string(e.Content) == "null" || canonical.IsPurged(e.Content))
}

// Status returns what [Ledger.Look] would answer for this content, given in canonical form. known is false if the entry
// does not suffice: the effect is not done, or its other content is not stored.
func (e Entry) Status(content json.RawMessage) (s Status, known bool) {
	s = Status{Standing: AlreadyDone, Execution: e.Execution, Result: cmp.Or(e.Result, Applied)}
	if s.Differs = (s.Result == Applied || s.Result == Confirmed) && !e.HasContent(content); s.Differs {
		s.Content = e.Content
	}
	s.Unknown = e.ContentUnknown() && (s.Result == Applied || s.Result == Confirmed)
	return s, e.State == Done && (!s.Differs || s.Content != nil)
}

// entriesSQL reads the effects of an event and kind. It finds the effect without a part by its key, and those with
// parts by their partial index. The limits make the planner use these indexes even without statistics. $1: events; $2:
// the kind for each; $3: maximum of parts.
const entriesSQL = `
select e.chave, e.evento_id, e.tipo_efeito, e.execucao_id, e.estado, e.desfecho, e.pode_ter_saido, e.conteudo::text,
    e.conteudo_hash, e.atualizado_em, coalesce(e.motivo, ''), e.primeira_tentativa_em
from unnest($1::text[], $2::text[]) with ordinality as n(evento_id, tipo_efeito, posicao)
    cross join lateral (
        (select * from efeito_aplicado where chave = n.evento_id || ':' || n.tipo_efeito limit 1)
        union all
        (select * from efeito_aplicado a
         where a.evento_id = n.evento_id and a.tipo_efeito = n.tipo_efeito
           and a.chave <> a.evento_id || ':' || a.tipo_efeito
         limit $3)) e
order by n.posicao, e.chave`

// Entries reads all effects of kinds[i] for events[i], with up to a thousand parts each. It costs one round trip and
// two index look-ups a pair.
func (l *Ledger) Entries(ctx context.Context, events, kinds []string) ([]Entry, error) {
	list, err := collect(ctx, l, entriesSQL, scanEntry, events, kinds, historyLimit)
	if err != nil {
		return nil, fmt.Errorf("read the effects of %d events: %w", len(events), err)
	}
	return list, nil
}

func scanEntry(rows pgx.CollectableRow) (Entry, error) {
	var e Entry
	var result *Result
	var content *string
	var firstAttempt *time.Time
	err := rows.Scan(&e.Key, &e.EventID, &e.Kind, &e.Execution, &e.State, &result, &e.MayHaveLeft, &content, &e.Hash,
		&e.Since, &e.Reason, &firstAttempt)
	e.FirstAttempt = value(firstAttempt)
	e.Part, e.Result = PartOf(e.Key), value(result)
	if e.State == Done && e.Result == "" {
		e.Result = Applied // a consumer that stores no results
	}
	if content != nil {
		e.Content = json.RawMessage(*content)
	}
	return e, err
}
