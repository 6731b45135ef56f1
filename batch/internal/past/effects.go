package past

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/accepted"
	"reprise.dev/reprise/batch/internal/kinds"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

const (
	// sentSQL reads the rows of one kind without a part. Nearly all are sent and right, and then the hash is all that
	// is needed; it is null for any other row. The offset forces one index look-up an event.
	sentSQL = `
		select k.n, case when f.sent then f.conteudo_hash end,
			case when f.sent and f.conteudo_hash is null then f.conteudo::text end
		from (select unnest($1::text[]) as id, generate_series(0, cardinality($1::text[]) - 1) as n) k, lateral (
			select estado = 'concluido' and coalesce(desfecho, 'aplicado') in ('aplicado', 'confirmado') as sent,
				conteudo_hash, conteudo
			from efeito_aplicado where chave = k.id || $2 offset 0) f`

	entryColumns = `
		select chave, evento_id, tipo_efeito, execucao_id, estado,
			coalesce(desfecho, case when estado = 'concluido' then 'aplicado' else '' end), pode_ter_saido, conteudo::text,
			conteudo_hash, atualizado_em`
	entriesSQL = entryColumns + `
		from unnest($1::text[]) k(key), lateral (select * from efeito_aplicado where chave = k.key offset 0) f`
	partsSQL = entryColumns + `
		from efeito_aplicado where evento_id = any($1::text[]) and chave <> evento_id || ':' || tipo_efeito`
)

// ledgerRows is what the ledger has of a chunk.
type ledgerRows struct {
	right   map[string][]bool       // by kind and event: sent with the wanted content, and without a part
	entries map[string]ledger.Entry // all other rows, by key
	later   map[string][]ledger.Entry
}

// compareEffects compares the wanted effects of a chunk with the ledger, and finds those that nothing wants.
func (p *rangeWork) compareEffects(ctx context.Context, tx pgx.Tx, chunk []projection.Event) error {
	if err := p.events.ExpectEffects(ctx, tx, p.Ledger, p.Rules, chunk); err != nil {
		return err
	}
	var owned []string
	for _, kind := range kinds.Owned(p.Handler, p.Handlers, p.Rules) {
		owned = append(owned, replay.KindNames(p.Rules, kind)...)
	}
	rec, err := p.readLedger(ctx, tx, chunk, owned)
	if err != nil {
		return err
	}
	var open []wanted
	discarded := map[string]bool{}
	for key, entry := range rec.entries {
		if entry.Result == ledger.Discarded {
			discarded[key] = true
		}
	}
	at := map[string]*projection.Event{}
	for i := range chunk {
		e := &chunk[i]
		if e.RowMarked {
			continue
		}
		if len(rec.entries) > 0 && known(e) {
			at[e.ID] = e
		}
		if staying := e.StayingEffects(); staying > 0 {
			p.countsOf(e).Omitted.Accepted += staying
		}
		for _, w := range e.Effects {
			count := p.found.effects(w.Kind)
			count.Wanted++
			right := w.Part == "" && rec.right[w.Kind][i]
			if right && len(rec.later) == 0 {
				count.Done++
				continue
			}
			key := ledger.PartKey(e.ID, w.Kind, w.Part)
			entry, found := rec.entries[key]
			delete(rec.entries, key)
			if right {
				entry, found = ledger.Entry{State: ledger.Done, Result: ledger.Applied, Content: w.Content}, true
			}
			if found && entry.State != ledger.Reserved {
				p.judgeSettled(wanted{e, w, found}, entry, rec)
			} else if !found && len(discarded) > 0 && p.followsAny(e, w, discarded) {
				count.Missing++
				p.countsOf(e).Omitted.Suppressed++
			} else {
				open = append(open, wanted{e, w, found})
			}
		}
	}
	for _, entry := range rec.entries {
		if e := at[entry.EventID]; e != nil && slices.Contains(owned, entry.Kind) && kinds.WasWanted(entry) {
			p.judgeUnwanted(e, entry, rec)
		}
	}
	return p.judgeOpen(ctx, tx, open)
}

// followsAny reports whether an effect comes after one of some others in its chain: after the one with its own part, or
// else after all of that kind.
func (p *rangeWork) followsAny(e *projection.Event, w replay.Wanted, keys map[string]bool) bool {
	rule, _ := replay.RuleOf(p.Rules, w.Kind)
	leaders := slices.DeleteFunc(slices.Clone(e.Effects), func(l replay.Wanted) bool {
		return replay.StoredKind(p.Rules, l.Kind) != rule.After
	})
	if i := slices.IndexFunc(leaders, func(l replay.Wanted) bool { return l.Part == w.Part }); i >= 0 {
		leaders = leaders[i : i+1]
	}
	return slices.ContainsFunc(leaders, func(l replay.Wanted) bool {
		return keys[ledger.PartKey(e.ID, l.Kind, l.Part)] || p.followsAny(e, l, keys)
	})
}

// known reports whether the handler has said what an event wants.
func known(e *projection.Event) bool {
	return e.Fate != projection.Passed && e.Fate != projection.Poison
}

type wanted struct {
	event *projection.Event
	replay.Wanted
	reserved bool
}

func (p *rangeWork) readLedger(ctx context.Context, tx pgx.Tx, chunk []projection.Event, owned []string) (
	ledgerRows, error,
) {
	rec := ledgerRows{right: map[string][]bool{}, entries: map[string]ledger.Entry{}}
	ids, places, names := make([]string, 0, len(chunk)), make([]int, 0, len(chunk)), slices.Clone(owned)
	for i := range chunk {
		if e := &chunk[i]; known(e) {
			ids, places = append(ids, e.ID), append(places, i)
			for _, w := range e.Effects {
				if !slices.Contains(names, w.Kind) {
					names = append(names, w.Kind)
				}
			}
		}
	}
	if len(ids) == 0 {
		return rec, nil
	}
	var others []string
	for _, kind := range names {
		right := make([]bool, len(chunk))
		rec.right[kind] = right
		rows, err := tx.Query(ctx, sentSQL, ids, ":"+kind)
		if err != nil {
			return rec, err
		}
		var n int32
		var hash, content pgtype.DriverBytes
		if _, err := pgx.ForEachRow(rows, []any{&n, &hash, &content}, func() error {
			e := &chunk[places[n]]
			right[places[n]] = wants(e, kind, hash, content)
			if !right[places[n]] {
				others = append(others, ledger.Key(e.ID, kind))
			}
			return nil
		}); err != nil {
			return rec, err
		}
	}
	var entries []ledger.Entry
	for sql, args := range map[string][]string{entriesSQL: others, partsSQL: ids} {
		if len(args) == 0 || (sql == partsSQL && !p.ledgerHasParts) {
			continue
		}
		more, err := db.Collect(ctx, tx, scanEntry, sql, args)
		if err != nil {
			return rec, err
		}
		entries = append(entries, more...)
	}
	for _, entry := range entries {
		rec.entries[entry.Key] = entry
	}
	rec.later = replay.Threads(replay.Corrections(p.Rules), entries)
	return rec, nil
}

// wants reports whether an event plainly wants an effect with this hash or content. If not, its whole row decides.
func wants(e *projection.Event, kind string, hash, content []byte) bool {
	for _, w := range e.Effects {
		if w.Kind == kind && w.Part == "" {
			if content != nil {
				return string(content) != "null" && sameJSON(content, w.Content)
			}
			sum := sha256.Sum256(w.Content)
			return bytes.Equal(sum[:], hash)
		}
	}
	return false
}

// sameJSON compares the database's text of a content with a canonical one. Most differ only by the spaces after colons
// and commas.
func sameJSON(stored, wanted []byte) bool {
	i, quoted := 0, false
	for n := 0; n < len(stored); n++ {
		c := stored[n]
		if c == ' ' && !quoted {
			continue
		}
		if c == '\\' || i == len(wanted) || wanted[i] != c {
			return canonical.Equal(stored, wanted)
		}
		i, quoted = i+1, quoted != (c == '"')
	}
	return i == len(wanted)
}

func scanEntry(row pgx.CollectableRow) (e ledger.Entry, err error) {
	err = row.Scan(&e.Key, &e.EventID, &e.Kind, &e.Execution, &e.State, &e.Result, &e.MayHaveLeft,
		(*[]byte)(&e.Content), &e.Hash, &e.Since)
	e.Part = ledger.PartOf(e.Key)
	return e, err
}

// judgeSettled compares a wanted effect with a row that is done or uncertain.
func (p *rangeWork) judgeSettled(w wanted, entry ledger.Entry, rec ledgerRows) {
	count := p.found.effects(w.Kind)
	switch {
	case entry.State == ledger.Uncertain:
		count.Uncertain++
	case entry.Result == ledger.Refused:
		count.Refused++
		return
	default:
		count.Done++
		if !entry.WasSent() {
			return
		}
		if entry.ContentUnknown() && string(w.Content) != "null" {
			count.Unknown++
			p.countsOf(w.event).Omitted.Unknown++
		}
	}
	truth, err := canonical.JSON(w.Content)
	if err != nil {
		truth = w.Content
	}
	differences, last := p.lastTold(replay.Thread{
		EventID: w.event.ID, Kind: w.Kind, Part: w.Part, First: entry.Content, Right: entry.HasContent(truth),
	}, truth, rec)
	kind := replay.StoredKind(p.Rules, w.Kind)
	expectation := w.event.Expectation(kind, w.Part)
	if differences == nil || expectation.Stays {
		return
	}
	if entry.State == ledger.Done {
		count.Differs++
	}
	if last == givenUp {
		return
	}
	if last == unsettled || entry.State != ledger.Done {
		p.countsOf(w.event).Unsettled++
	}
	differences = slices.DeleteFunc(differences, func(d accepted.Difference) bool {
		return slices.Contains(expectation.Reworded, d.Member)
	})
	key := ledger.PartKey(w.event.ID, w.Kind, w.Part)
	p.note(p.inMembers(replay.FaultOtherValue, w.event, key, kind, differences, nil))
	if p.ListsKeys {
		told := ToldOtherwise{Key: w.event.Order, Effect: key}
		for _, d := range differences {
			told.Members = append(told.Members, d.Member)
		}
		p.found.Told = append(p.found.Told, told)
	}
}

// attempt is what became of the correction that would end a difference.
type attempt int

const (
	untried   attempt = iota
	unsettled         // it waits for a call or for a person
	givenUp           // a reviewer has discarded it, so no repair tries it again
)

// lastTold returns how the last message of a thread differs from the truth.
func (p *rangeWork) lastTold(t replay.Thread, truth json.RawMessage, rec ledgerRows) ([]accepted.Difference, attempt) {
	t.Follow(p.Rules, rec.later)
	next := t.Next(p.Rules[t.Kind], truth, "")
	if !next.Differs {
		return nil, untried
	}
	differences := accepted.OfContents(next.Told, truth)
	if len(differences) == 0 { // equal by value, under another hash
		return nil, untried
	}
	for _, e := range t.Later {
		switch same := e.Kind == next.Kind && e.Part == next.Part; {
		case e.State != ledger.Done, same && e.Result == ledger.Refused:
			return differences, unsettled
		case same && e.Result == ledger.Discarded:
			return differences, givenUp
		}
	}
	return differences, untried
}

func (p *rangeWork) judgeUnwanted(e *projection.Event, entry ledger.Entry, rec ledgerRows) {
	kind := replay.StoredKind(p.Rules, entry.Kind)
	if slices.ContainsFunc(e.Effects, func(w replay.Wanted) bool { // under another name of its kind
		return w.Part == entry.Part && replay.StoredKind(p.Rules, w.Kind) == kind
	}) {
		return
	}
	differences, last := p.lastTold(
		replay.Thread{EventID: e.ID, Kind: entry.Kind, Part: entry.Part, First: entry.Content}, nil, rec)
	if differences == nil || last == givenUp || e.Expectation(kind, entry.Part).Stays {
		return
	}
	if last == unsettled {
		p.countsOf(e).Unsettled++
	}
	p.note(p.inMembers(replay.FaultUnwanted, e, entry.Key, kind, differences, nil))
}

// judgeOpen counts the wanted effects that have no row, or a reservation.
func (p *rangeWork) judgeOpen(ctx context.Context, tx pgx.Tx, open []wanted) error {
	var reserved []ledger.Effect
	var ifWritten []string
	for _, w := range open {
		rule, _ := replay.RuleOf(p.Rules, w.Kind)
		if w.reserved {
			if rule.Mode != replay.ModeApply { // any policy will do, because nothing is sent
				rule.Policy = ledger.Policy{OnFailure: ledger.Keep, CallTimeout: time.Millisecond}
			}
			reserved = append(reserved, ledger.Effect{
				EventID: w.event.ID, Kind: w.Kind, Part: w.Part, Execution: ledger.Live, Content: w.Content,
				Policy: rule.Policy,
			})
		} else if rule.When == replay.WhenWritten && p.Table != nil {
			ifWritten = append(ifWritten, w.event.Order)
		}
	}
	var versions map[string]int64
	if len(ifWritten) > 0 {
		var err error
		versions, err = db.Pairs[string, int64](ctx, tx, p.Table.Versions, ifWritten)
		if err != nil {
			return err
		}
	}
	for _, w := range open {
		p.judgeMissing(w, versions[w.event.Order] > w.event.Version)
	}
	return p.countReserved(ctx, reserved)
}

// judgeMissing judges an effect that has not been sent. overtaken: its key's row has a newer version.
func (p *rangeWork) judgeMissing(w wanted, overtaken bool) {
	if !w.reserved {
		p.found.effects(w.Kind).Missing++
	}
	counts := p.countsOf(w.event)
	switch rule, _ := replay.RuleOf(p.Rules, w.Kind); {
	case rule.Mode != replay.ModeApply:
		counts.Omitted.Suppressed++
	case rule.When == replay.WhenWritten && overtaken && !w.reserved:
	case p.lags(w.event):
		counts.Omitted.Lag++
	default:
		kind := replay.StoredKind(p.Rules, w.Kind)
		example := change.Example{
			At: w.event.At, Key: ledger.PartKey(w.event.ID, w.Kind, w.Part), Computed: excerpt(string(w.Content)),
		}
		// Whether the kind is a new one shows only when all days are compared.
		counts.note(difference{
			fault: replay.FaultMissing, event: w.event, kind: kind, isNotOfCode: w.reserved,
			members: []change.Member{{Kind: kind, Name: change.New, Count: 1}}, examples: []change.Example{example},
		})
	}
}

// countReserved tells effects in flight from those that were given back.
func (p *rangeWork) countReserved(ctx context.Context, reserved []ledger.Effect) error {
	if len(reserved) == 0 {
		return nil
	}
	statuses, err := p.Ledger.Look(ctx, reserved)
	if err != nil {
		return fmt.Errorf("look at the ledger: %w", err)
	}
	for i, s := range statuses {
		switch count := p.found.effects(reserved[i].Kind); s.Standing {
		case ledger.InFlight, ledger.NeedsReview, ledger.AlreadyDone, ledger.AlreadyUncertain: // done since
			count.InFlight++
		default:
			count.Missing++
		}
	}
	return nil
}
