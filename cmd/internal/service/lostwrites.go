package service

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/ledger"
)

const (
	restoredKeysSQL = `
		select chave from efeito_aplicado where chave = any($1) and estado = 'incerto' and motivo = 'restaurado'`
	statementStepsSQL = `
		select step.key from reparo, jsonb_each(passos) step where step.value @> '{"IsStatement": true}'`
)

// LostWrites returns those of some effects that are SQL statements in doubt after a restore. A statement commits
// together with its entry in the ledger, so the restore has undone whatever such an effect wrote. A reviewer who
// confirms by a provider's records has learnt nothing about them.
func (d Service) LostWrites(ctx context.Context, keys []string) (map[string]bool, error) {
	restoredKeys, err := db.Collect(ctx, d.App.Pool, pgx.RowTo[string], restoredKeysSQL, keys)
	if err != nil || len(restoredKeys) == 0 {
		return nil, err
	}
	statementKinds, err := d.statementKinds(ctx)
	if err != nil {
		return nil, err
	}
	isLostWrite := map[string]bool{}
	for _, key := range restoredKeys {
		_, kind, _ := ledger.SplitKey(key)
		isLostWrite[key] = slices.Contains(statementKinds, kind)
	}
	return isLostWrite, nil
}

// statementKinds knows the steps of all repair files, and the kinds of this host's configuration.
func (d Service) statementKinds(ctx context.Context) ([]string, error) {
	kinds, err := db.Collect(ctx, d.App.Pool, pgx.RowTo[string], statementStepsSQL)
	for kind, rule := range d.App.Config.Rules() {
		if d.App.Config.Providers[rule.Provider].Statement != "" {
			kinds = append(kinds, kind)
		}
	}
	return kinds, err
}
