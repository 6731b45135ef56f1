package session

import (
	"context"
	"errors"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

// OpenDatabase opens a migrated database, and checks that this host can run replays.
func (s *Session) OpenDatabase(ctx context.Context) (err error) {
	if err := s.offerMigration(ctx); err != nil {
		return err
	}
	// The pool is opened anew. A pool that sends checks the database's environment as it connects, and the first one
	// could not do that before the migration.
	s.Pool.Close()
	s.Pool = nil
	if _, _, err := s.Runner(ctx); err != nil {
		return err
	}
	s.Role, err = repair.ReadRole(ctx, s.Pool)
	return err
}

// offerMigration migrates if a person agrees. A plan cannot be made without the tables, so they are created unasked if
// nobody can answer and their schema is empty: that changes nothing that anybody uses.
func (s *Session) offerMigration(ctx context.Context) error {
	if _, err := s.Settings(); err != nil {
		return err
	}
	pool, err := s.Open(ctx, schema.Options{MaxConns: 4})
	if err != nil {
		return err
	}
	versions, err := schema.ReadStatus(ctx, pool)
	if err != nil || !errors.Is(versions.Err(), schema.ErrNotMigrated) {
		return err
	}
	place, err := schema.InUse(ctx, pool)
	if err != nil {
		return err
	}
	if err := service.CheckInstallation(ctx, s.App, pool, false); err != nil {
		return err
	}
	isEmpty, err := repair.IsEmpty(ctx, pool, place)
	if err != nil {
		return err
	}
	question := bilingual.Text{
		"Create Reprise's tables in schema %s of %s?", "Criar as tabelas do Reprise no schema %s de %s?",
	}
	if versions.Database > 0 {
		question = bilingual.Text{
			"Upgrade Reprise's tables in schema %s of %s? Runners of the older version then get no more work.",
			"Atualizar as tabelas do Reprise no schema %s de %s? Executores da versão anterior ficam sem trabalho.",
		}
	}
	if s.MayAct() {
		err = s.Confirm(ctx, exit.Refused, question, place, s.Database.Name())
	} else if !isEmpty || versions.QueueDatabase > 0 {
		err = bilingual.Errorf(
			`a plan needs Reprise's tables, and a migration would change schema %s, which is in use: `+
				`run "reprise migrate" first, or use a terminal`,
			`um plano precisa das tabelas do Reprise, e uma migração mudaria o schema %s, que está em uso: `+
				`execute "reprise migrate" antes, ou use um terminal`, place).Because(record.ErrNotAllowed)
	}
	if err != nil {
		return err
	}
	migrated, err := service.Migrate(ctx, s.App, pool)
	if err == nil {
		s.Out.Migrated(migrated)
	}
	return err
}
