package cmd

import (
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// wasOwed is the reason of an owed effect that a decision has moved into the review queue.
const wasOwed = "devido"

func isOwed(e query.Standing) bool { return e.OwedSince != nil || e.Reason == wasOwed }

// refuseOwedCorrection explains why an owed correction or retraction cannot be resent. The database refuses it too.
func refuseOwedCorrection(a *app.App, key string, e query.Standing) error {
	_, kind, _ := ledger.SplitKey(key)
	if e.OwedSince == nil || e.Refused || record.Corrections(a.Config.Rules())[kind] == "" {
		return nil
	}
	return bilingual.New(
		"only a new plan sends a correction: mend what the handler reads and repair again, or confirm or discard it",
		"só um novo plano envia uma correção: corrija o que o manipulador lê e repare de novo, ou confirme ou descarte",
	).Because(record.ErrState)
}
