package doctor

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

const occupiedSQL = `
	select (select pg_size_pretty(sum(pg_total_relation_size(c.oid)))
			from pg_class c join pg_class r on r.oid = 'reprocessamento'::regclass
			where c.relnamespace = r.relnamespace and c.relkind = 'r' and starts_with(c.relname, r.relname)),
		count(*) filter (where modo = 'aplicar'), count(*) filter (where modo = 'simular'),
		count(*) filter (where reprocessamento_retido(r) is null)
	from reprocessamento r`

// replays says what the tables of replays occupy, and which schedules fill them without end.
func (d *doctor) replays(ctx context.Context, c *config.Config, pool *pgxpool.Pool) {
	label := bilingual.Text{"replays", "replays"}
	var may bool // a live consumer's role may not
	err := pool.QueryRow(ctx, `select has_table_privilege('verificacao', 'select')`).Scan(&may)
	if err == nil && !may {
		return
	}
	var size string
	var applies, simulations, removable int64
	if err == nil {
		err = pool.QueryRow(ctx, occupiedSQL).Scan(&size, &applies, &simulations, &removable)
	}
	d.check(label, err, bilingual.Text{
		"occupy %s; applies: %s, simulations: %s, removable: %s",
		"ocupam %s; aplicações: %s, simulações: %s, removíveis: %s",
	}, size, applies, simulations, removable)
	for _, omitted := range c.Unchecked(time.Now()) {
		d.warn(bilingual.Text{"checks", "verificações"}, message.NewError(omitted))
	}
	for _, s := range c.Schedules {
		if s.Task == "queue" && s.Mode == string(record.Simulate) && s.Keep == 0 {
			d.warn(label, bilingual.Errorf(
				"schedule %q keeps every simulation: set its keep, for instance to 30",
				"o agendamento %q guarda todas as simulações: defina o keep dele, por exemplo como 30", s.Name))
		}
	}
}
