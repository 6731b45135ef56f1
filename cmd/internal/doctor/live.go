package doctor

import (
	"context"
	"errors"
	"slices"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

// live says whether each live consumer keeps up.
func (d *doctor) live(ctx context.Context, a *app.App) {
	label := bilingual.Text{"live", "ao vivo"}
	s, err := service.Status(ctx, a, "24h")
	var refusal *pgconn.PgError
	if errors.As(err, &refusal) && refusal.Code == pgerrcode.InsufficientPrivilege {
		return // a consumer's own role may not read the status
	}
	if err != nil {
		d.warn(label, err)
		return
	}
	for _, c := range s.Live {
		i := slices.IndexFunc(s.Needs, func(f status.Finding) bool {
			return f.Kind == status.LiveLag && f.Subject == c.Handler
		})
		if i >= 0 {
			d.warn(label, message.NewError(message.Join(slices.Insert(s.Needs[i].Details, 0, s.Needs[i].What))))
			continue
		}
		d.check(label, nil, bilingual.Text{"%s at position %s, backlog %s", "%s na posição %s, pendentes: %s"},
			c.Handler, sheet.Digits(c.Position), c.Backlog)
	}
}

// stops fails for each emergency stop, as for the stop after a restore: nothing is sent, however well the rest is.
func (d *doctor) stops(ctx context.Context, a *app.App) {
	label := bilingual.Text{"sending", "envio"}
	stops, err := query.ReadStops(ctx, a.Pool)
	if len(stops) == 0 {
		d.check(label, err, bilingual.Text{"no emergency stop", "sem parada de emergência"})
	}
	for _, s := range stops {
		f := status.OfStop(s)
		d.fail(label, bilingual.Errorf("%w; to end it: %s", "%w; para encerrá-la: %s",
			message.NewError(message.Join(slices.Insert(f.Details, 0, f.What))), f.Command))
	}
}
