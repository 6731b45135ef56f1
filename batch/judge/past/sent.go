package past

import (
	"context"
	"crypto/sha256"
	"slices"

	"github.com/cespare/xxhash/v2"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record/logrange"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger/canonical"
)

// sentEffects has a few bytes for each of some effects in the ledger, by a hash of the effect's key. Nearly all effects
// were sent as they are wanted, and this is enough to confirm that. Only the others are read in full.
type sentEffects map[uint64]sentEffect

type sentEffect struct {
	// hash is that of the key and the content. It matches no content if the effect was not sent.
	hash     uint64
	isSeeded bool
}

const (
	wasSentSQL     = `estado = 'concluido' and coalesce(desfecho, 'aplicado') in ('aplicado', 'confirmado')`
	sentColumnsSQL = `
		select chave, case when ` + wasSentSQL + ` then conteudo_hash end, starts_with(execucao_id, '` + seedPrefix + `'),
			case when conteudo_hash is null and ` + wasSentSQL + ` then nullif(conteudo::text, 'null') end`
)

// readSent reads the effects that the rest of a statement selects, and also returns their number.
func readSent(ctx context.Context, tx pgx.Tx, expected int, fromSQL string, argument any) (sentEffects, int64, error) {
	sent := make(sentEffects, expected)
	var key, hash, content pgtype.DriverBytes
	var isSeeded bool
	rows, _ := tx.Query(ctx, sentColumnsSQL+fromSQL, argument) // The loop returns the error.
	read, err := pgx.ForEachRow(rows, []any{&key, &hash, &isSeeded, &content}, func() error {
		if content != nil { // A client has stored the content without its hash.
			if text, err := canonical.JSON([]byte(content)); err == nil {
				hash = new(sha256.Sum256(text))[:]
			}
		}
		sent[xxhash.Sum64(key)] = sentEffect{hashOfSent(key, hash), isSeeded}
		return nil
	})
	return sent, read.RowsAffected(), err
}

func hashOfSent(key, contentHash []byte) uint64 {
	var room [128]byte
	return xxhash.Sum64(append(append(room[:0], contentHash...), key...))
}

// find looks for an event's effect of a kind, without a part, and reports whether it was sent as it is wanted.
func (s sentEffects) find(event *projection.Event, kind string) (sent sentEffect, exists, isRight bool) {
	var room [96]byte
	key := append(append(append(room[:0], event.ID...), ':'), kind...)
	sent, exists = s[xxhash.Sum64(key)]
	at := slices.IndexFunc(event.Effects, func(e replay.Wanted) bool { return e.Kind == kind && e.Part == "" })
	if !exists || at < 0 {
		return sent, exists, false
	}
	wanted := sha256.Sum256(event.Effects[at].Content)
	return sent, true, hashOfSent(key, wanted[:]) == sent.hash
}

// isMostOfArchiveSQL goes by positions, which needs no count.
const isMostOfArchiveSQL = `
	select 2 * $1::numeric > max(posicao)::numeric - min(posicao) from` + logrange.View

// scanLedger reads the ledger in one pass if the scope is most of the archive, because a look-up in an index costs
// several times as much for each effect.
func (p *rangeWork) scanLedger(ctx context.Context, tx pgx.Tx, events int64) error {
	const mostEffects = 2_500_000 // These take about 100 MB. A larger ledger is asked by its index.
	if p.DigestsOnly || len(p.Scope.Orders) > 0 || events <= readAtOnce || events > mostEffects {
		return nil
	}
	var isMostOfArchive bool
	if err := tx.QueryRow(ctx, isMostOfArchiveSQL, events).Scan(&isMostOfArchive); err != nil || !isMostOfArchive {
		return err
	}
	sent, read, err := readSent(ctx, tx, int(events), ` from efeito_aplicado limit $1`, mostEffects+1)
	if read <= mostEffects {
		p.scannedLedger = sent
	}
	return err
}
