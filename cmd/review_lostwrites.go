package cmd

import (
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// A lost write is an SQL statement that a restore has put in doubt. See [service.Service.LostWrites].

var errLostWrite = bilingual.New(
	"it is an SQL statement, and the restore has undone whatever it wrote: "+
		"resend it, or confirm it with --kind if it must not run",
	"é um comando SQL, e a restauração desfez o que ele gravou: "+
		"reenvie-o, ou confirme-o com --kind se ele não deve ser executado")

// warnOfLostWrites follows a decision on some lost writes, or its dry run. It writes beside the result, so that a
// command with --json warns too.
func warnOfLostWrites(a *app.App, verdict ledger.Verdict, lostWrites int) {
	if verdict == ledger.Resend || lostWrites == 0 {
		return
	}
	a.Tell(bilingual.Errorf(
		"warning: SQL statements in this decision: %d. The restore has undone whatever they wrote after the backup, "+
			"and after confirm or discard they never run. If your table lacks such a write, take the decision back "+
			`with "reprise review undo". If that comes too late, make the write by hand`,
		"atenção: comandos SQL nesta decisão: %d. A restauração desfez o que eles gravaram depois do backup, "+
			"e depois de confirm ou discard eles nunca são executados. Se uma gravação dessas falta na sua tabela, "+
			`desfaça a decisão com "reprise review undo". Se for tarde demais, faça a gravação à mão`,
		lostWrites))
}
