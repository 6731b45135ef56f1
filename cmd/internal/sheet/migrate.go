package sheet

import (
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

// Migrated prints the result of a migration.
func (s Sheet) Migrated(r schema.Report) {
	said := bilingual.Text{
		"schema %s is at version %s: %s {migration|migrations} applied", "o schema %s está na versão %s: %s {migração aplicada|migrações aplicadas}",
	}
	if len(r.Applied) == 1 {
		said = bilingual.Text{
			"schema %s is at version %s: %s migration applied", "o schema %s está na versão %s: %s migração aplicada",
		}
	}
	if r.Adopted {
		said = bilingual.Text{
			"schema %s is at version %s: %s {migration|migrations} applied, the existing tables were adopted with their rows",
			"o schema %s está na versão %s: %s {migração aplicada|migrações aplicadas}, as tabelas existentes foram adotadas com suas linhas",
		}
	}
	if len(r.Applied) == 0 {
		s.Line(bilingual.Text{"schema %s is at version %s: nothing to do", "o schema %s está na versão %s: nada a fazer"}, r.Schema,
			Digits(r.To))
		return
	}
	s.Line(said, r.Schema, Digits(r.To), len(r.Applied))
}
