package past

import (
	"context"
	"crypto/sha256"
	"slices"

	"github.com/cespare/xxhash/v2"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"reprise.dev/reprise/batch/internal/logrange"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
)

// ledgerScan is the whole ledger in 16 bytes an effect, read in one pass. A scope that is most of the archive asks it
// first, because a look-up in the index costs several times as much for each effect.
//
// It maps a hash of each effect's key to a hash of that key and its content. The second hash matches no content if the
// effect was not sent, was seeded, or has no stored hash.
type ledgerScan map[uint64]uint64

const (
	// mostScanned limits the memory of a scan to about 80 MB. A larger ledger is asked by its index.
	mostScanned = 2_000_000
	// isMostOfArchiveSQL goes by positions, which needs no count.
	isMostOfArchiveSQL = `
		select 2 * $1::numeric > max(posicao)::numeric - min(posicao) from evento_arquivado where` + logrange.HasSQL
	scanLedgerSQL = `
		select chave, case when ` + wasSentSQL + ` and not starts_with(execucao_id, '` + seedPrefix + `') then conteudo_hash end
		from efeito_aplicado limit $1`
)

// scanLedger returns nil if a scan would not pay.
func scanLedger(ctx context.Context, tx pgx.Tx, q Query, all scopeExtent) (ledgerScan, error) {
	events := all.Events
	if events < 0 {
		events = all.Last - all.First
	}
	if q.DigestsOnly || len(q.Scope.Orders) > 0 || events <= readAtOnce || events > mostScanned {
		return nil, nil
	}
	var isMostOfArchive bool
	if err := tx.QueryRow(ctx, isMostOfArchiveSQL, events).Scan(&isMostOfArchive); err != nil || !isMostOfArchive {
		return nil, err
	}
	scan := make(ledgerScan, events)
	var key, hash pgtype.DriverBytes
	rows, _ := tx.Query(ctx, scanLedgerSQL, mostScanned+1) // The loop returns the error.
	read, err := pgx.ForEachRow(rows, []any{&key, &hash}, func() error {
		scan[xxhash.Sum64(key)] = hashOfSent(key, hash)
		return nil
	})
	if read.RowsAffected() > mostScanned {
		return nil, err
	}
	return scan, err
}

func hashOfSent(key, contentHash []byte) uint64 {
	var room [128]byte
	return xxhash.Sum64(append(append(room[:0], contentHash...), key...))
}

// find reports whether an event's effect of a kind was sent as it is wanted, and else whether the ledger may have it.
func (s ledgerScan) find(event *projection.Event, kind string) (isRight, needsLookUp bool) {
	if s == nil {
		return false, true
	}
	var room [96]byte
	key := append(append(append(room[:0], event.ID...), ':'), kind...)
	sent, exists := s[xxhash.Sum64(key)]
	isRight = exists && slices.ContainsFunc(event.Effects, func(effect replay.Wanted) bool {
		if effect.Kind != kind || effect.Part != "" {
			return false
		}
		wanted := sha256.Sum256(effect.Content)
		return hashOfSent(key, wanted[:]) == sent
	})
	return isRight, exists && !isRight
}
