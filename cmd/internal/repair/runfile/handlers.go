package runfile

import (
	"context"
	"maps"
	"slices"

	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/schema/bilingual"
)

// This file keeps a repair in step with the handlers of the main configuration.

// catchUpWithHandlers pulls the sources of the main configuration, once in a run. The ledger can connect a step only
// with an event that is archived, and a consumer that lags may reach the other events before the next pass has pulled
// them.
func (r *fileRun) catchUpWithHandlers(ctx context.Context) {
	if r.hasCaughtUp || len(r.file.Main().Sources) == 0 {
		return
	}
	r.hasCaughtUp = true
	began, err := service.CatchUp(ctx, r.session.App, r.file.Main())
	unread := slices.Sorted(maps.Keys(r.file.Main().Sources))
	if err == nil {
		unread, err = repair.UnreadSources(ctx, r.session.Pool, unread, began)
	}
	if (err != nil || len(unread) > 0) && ctx.Err() == nil {
		r.session.Warn(bilingual.Text{
			`not every source is read to its end, so a consumer that lags may repeat this repair's messages; run "reprise source pull" first`,
			`nem toda fonte foi lida até o fim, e um consumidor atrasado pode repetir as mensagens deste reparo; execute antes "reprise source pull"`,
		})
	}
}

// collectWrittenRows notes the rows that an apply has written in handlers' tables, because the apply may have skipped
// its last scans. It then forgets the noted rows that are right. The next check does both too, so a failure here only
// warns.
func (r *fileRun) collectWrittenRows(ctx context.Context) {
	main := r.file.Main()
	if !main.HasState() || len(r.file.Statements()) == 0 {
		return
	}
	err := main.CollectRepairedRows(ctx, r.session.Pool)
	if err == nil {
		err = main.ForgetRightRows(ctx, r.session.Pool, r.file.Name)
	}
	if err != nil && ctx.Err() == nil {
		r.session.Warn(bilingual.Text{
			"the rows that this repair wrote are compared only by the next check: %s",
			"as linhas que este reparo gravou só são comparadas pela próxima verificação: %s",
		}, err)
	}
}
