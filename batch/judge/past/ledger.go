package past

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// NewLedger returns a ledger for a comparison to read from. A ledger requires each rule's call timeout to be well below
// the sweep age, even if nothing is sent. NewLedger therefore sets the sweep age to at least twice the longest timeout.
func NewLedger(pool *pgxpool.Pool, rules map[string]record.Rule, log *slog.Logger) *ledger.Ledger {
	options := ledger.Options{Logger: log, Margin: time.Nanosecond, SweepAge: ledger.DefaultSweepAge}
	for _, rule := range rules {
		options.SweepAge = max(options.SweepAge, 2*rule.CallTimeout)
	}
	return ledger.New(pool, options)
}

// seedPrefix begins the name of the run of each effect that a seed has recorded.
const seedPrefix = "semeadura/"

const (
	entryColumnsSQL = `
		select chave, evento_id, tipo_efeito, execucao_id, estado,
			coalesce(desfecho, case when estado = 'concluido' then 'aplicado' else '' end), pode_ter_saido, conteudo::text,
			conteudo_hash, atualizado_em`
	// "offset 0" keeps the planner from flattening the subquery, so that it looks each key up in the index.
	byKeysSQL = `
		from unnest($1::text[]) asked(key), lateral (select * from efeito_aplicado where chave = asked.key offset 0) entry`
	withPartSQL = `
		from efeito_aplicado where evento_id = any($1::text[]) and chave <> evento_id || ':' || tipo_efeito`
)

// ledgerRows has the ledger's rows for the events of a chunk.
type ledgerRows struct {
	// isRight marks the effects that were sent with the wanted content. It is indexed by kind, and then by the event's
	// index in the chunk. Effects with a part are not recorded here.
	isRight map[string][]bool
	// entries has the ledger rows that are not marked in isRight, by effect key.
	entries     map[string]ledger.Entry
	corrections map[string][]ledger.Entry
}

func (p *rangeWork) readLedger(ctx context.Context, tx pgx.Tx, chunk []projection.Event, owned []string) (
	ledgerRows, error,
) {
	recorded := ledgerRows{isRight: map[string][]bool{}, entries: map[string]ledger.Entry{}}
	ids := make([]string, 0, len(chunk))
	names := slices.Clone(owned)
	for i := range chunk {
		if event := &chunk[i]; hasResult(event) {
			ids = append(ids, event.ID)
			for _, effect := range event.Effects {
				if !slices.Contains(names, effect.Kind) {
					names = append(names, effect.Kind)
				}
			}
		}
	}
	if len(ids) == 0 {
		return recorded, nil
	}
	sent, err := p.readSentOf(ctx, tx, ids, names)
	if err != nil {
		return recorded, err
	}
	var otherKeys []string
	for _, kind := range names {
		recorded.isRight[kind] = make([]bool, len(chunk))
		for i := range chunk {
			effect, exists, isRight := sent.find(&chunk[i], kind)
			recorded.isRight[kind][i] = isRight
			switch {
			case !exists || !hasResult(&chunk[i]):
			case !isRight:
				otherKeys = append(otherKeys, ledger.Key(chunk[i].ID, kind))
			case effect.isSeeded && !chunk[i].RowMarked:
				p.found.effectCounts(kind).Seeded++
			}
		}
	}
	var entries []ledger.Entry
	for sql, args := range map[string][]string{byKeysSQL: otherKeys, withPartSQL: ids} {
		if len(args) == 0 || (sql == withPartSQL && !p.ledgerHasParts) {
			continue
		}
		more, err := db.Collect(ctx, tx, scanEntry, entryColumnsSQL+sql, args)
		if err != nil {
			return recorded, err
		}
		entries = append(entries, more...)
	}
	for _, entry := range entries {
		recorded.entries[entry.Key] = entry
	}
	recorded.corrections = record.Threads(record.Corrections(p.Rules), entries)
	return recorded, nil
}

func (p *rangeWork) readSentOf(ctx context.Context, tx pgx.Tx, ids, kinds []string) (sentEffects, error) {
	if p.scannedLedger != nil {
		return p.scannedLedger, nil
	}
	keys := make([]string, 0, len(ids)*len(kinds))
	for _, id := range ids {
		for _, kind := range kinds {
			keys = append(keys, ledger.Key(id, kind))
		}
	}
	sent, _, err := readSent(ctx, tx, len(ids), byKeysSQL, keys)
	return sent, err
}

func scanEntry(row pgx.CollectableRow) (e ledger.Entry, err error) {
	err = row.Scan(&e.Key, &e.EventID, &e.Kind, &e.Execution, &e.State, &e.Result, &e.MayHaveLeft,
		(*[]byte)(&e.Content), &e.Hash, &e.Since)
	e.Part = ledger.PartOf(e.Key)
	return e, err
}
