package past

import (
	"bytes"
	"context"
	"crypto/sha256"
	"log/slog"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// NewLedger returns a ledger for a comparison to read from. A ledger requires each rule's call timeout to be well below
// the sweep age, even if nothing is sent. NewLedger therefore sets the sweep age to at least twice the longest timeout.
func NewLedger(pool *pgxpool.Pool, rules map[string]replay.Rule, log *slog.Logger) *ledger.Ledger {
	options := ledger.Options{Logger: log, Margin: time.Nanosecond, SweepAge: ledger.DefaultSweepAge}
	for _, rule := range rules {
		options.SweepAge = max(options.SweepAge, 2*rule.CallTimeout)
	}
	return ledger.New(pool, options)
}

// seedPrefix begins the name of the run of each effect that a seed has recorded.
const seedPrefix = "semeadura/"

const (
	wasSentSQL = `estado = 'concluido' and coalesce(desfecho, 'aplicado') in ('aplicado', 'confirmado')`
	// sentHashesSQL reads content hashes from the ledger, for one kind of effect and a list of events. It skips effects
	// that have a part. Nearly all effects were sent with the right content, and the hash is enough to confirm that.
	// The content itself is returned only if no hash is stored. If an effect was not sent, its hash and content are
	// both null.
	sentHashesSQL = `
		select event.ordinal, case when entry.sent then entry.conteudo_hash end,
			case when entry.sent and entry.conteudo_hash is null then entry.conteudo::text end,
			entry.seeded
		from (select unnest(@ids::text[]) as id, generate_series(0, cardinality(@ids::text[]) - 1) as ordinal) event,
		lateral (
			select ` + wasSentSQL + ` as sent,
				conteudo_hash, conteudo, starts_with(execucao_id, '` + seedPrefix + `') as seeded
			-- "offset 0" keeps the planner from flattening this subquery. The planner then has to use one index look-up
			-- for each event.
			from efeito_aplicado where chave = event.id || @suffix offset 0) entry`

	entryColumnsSQL = `
		select chave, evento_id, tipo_efeito, execucao_id, estado,
			coalesce(desfecho, case when estado = 'concluido' then 'aplicado' else '' end), pode_ter_saido, conteudo::text,
			conteudo_hash, atualizado_em`
	entriesSQL = entryColumnsSQL + `
		from unnest($1::text[]) asked(key), lateral (select * from efeito_aplicado where chave = asked.key offset 0) entry`
	entriesWithPartSQL = entryColumnsSQL + `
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
	var otherKeys []string
	for _, kind := range names {
		right := make([]bool, len(chunk))
		recorded.isRight[kind] = right
		var asked []string
		var indexes []int
		for i := range chunk {
			var needsLookUp bool
			right[i], needsLookUp = p.scan.find(&chunk[i], kind)
			if needsLookUp && hasResult(&chunk[i]) {
				asked = append(asked, chunk[i].ID)
				indexes = append(indexes, i)
			}
		}
		rows, err := tx.Query(ctx, sentHashesSQL, pgx.StrictNamedArgs{"ids": asked, "suffix": ":" + kind})
		if err != nil {
			return recorded, err
		}
		var n int32
		var isSeeded bool
		var hash, content pgtype.DriverBytes
		if _, err := pgx.ForEachRow(rows, []any{&n, &hash, &content, &isSeeded}, func() error {
			event := &chunk[indexes[n]]
			right[indexes[n]] = wantsContent(event, kind, hash, content)
			if !right[indexes[n]] {
				otherKeys = append(otherKeys, ledger.Key(event.ID, kind))
			} else if isSeeded && !event.RowMarked {
				p.found.effectCounts(kind).Seeded++
			}
			return nil
		}); err != nil {
			return recorded, err
		}
	}
	var entries []ledger.Entry
	for sql, args := range map[string][]string{entriesSQL: otherKeys, entriesWithPartSQL: ids} {
		if len(args) == 0 || (sql == entriesWithPartSQL && !p.ledgerHasParts) {
			continue
		}
		more, err := db.Collect(ctx, tx, scanEntry, sql, args)
		if err != nil {
			return recorded, err
		}
		entries = append(entries, more...)
	}
	for _, entry := range entries {
		recorded.entries[entry.Key] = entry
	}
	recorded.corrections = replay.Threads(replay.Corrections(p.Rules), entries)
	return recorded, nil
}

// wantsContent is a quick test of whether an event wants an effect with the given hash or content. A false result is
// not final: the caller then reads the effect's whole ledger row for a full comparison.
func wantsContent(event *projection.Event, kind string, hash, content []byte) bool {
	for _, effect := range event.Effects {
		if effect.Kind == kind && effect.Part == "" {
			if content != nil {
				return string(content) != "null" && sameJSON(content, effect.Content)
			}
			sum := sha256.Sum256(effect.Content)
			return bytes.Equal(sum[:], hash)
		}
	}
	return false
}

// sameJSON reports whether JSON as printed by PostgreSQL equals the wanted JSON, which is in canonical form. It avoids
// parsing in the usual case, in which the two texts differ only by the spaces after colons and commas.
func sameJSON(stored, wanted []byte) bool {
	i := 0
	quoted := false
	for n := 0; n < len(stored); n++ {
		c := stored[n]
		if c == ' ' && !quoted {
			continue
		}
		if c == '\\' || i == len(wanted) || wanted[i] != c {
			return canonical.Equal(stored, wanted)
		}
		i++
		if c == '"' {
			quoted = !quoted
		}
	}
	return i == len(wanted)
}

func scanEntry(row pgx.CollectableRow) (e ledger.Entry, err error) {
	err = row.Scan(&e.Key, &e.EventID, &e.Kind, &e.Execution, &e.State, &e.Result, &e.MayHaveLeft,
		(*[]byte)(&e.Content), &e.Hash, &e.Since)
	e.Part = ledger.PartOf(e.Key)
	return e, err
}
