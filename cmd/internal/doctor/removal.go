package doctor

import (
	"context"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

// removal prints the statement that removes Reprise. No manual can give it, because a schema named river may be the
// application's.
func (d *doctor) removal(ctx context.Context, pool *pgxpool.Pool) {
	label := bilingual.Text{"removal", "remoção"}
	statement, err := schema.Removal(ctx, pool)
	if statement == "" {
		d.check(label, err, bilingual.Text{
			"drop no schema: Reprise's may hold objects of yours", "não remova schemas: os do Reprise podem ter objetos seus",
		})
		return
	}
	d.check(label, err, bilingual.Text{
		"if you ever remove Reprise: %s", "se um dia você remover o Reprise: %s",
	}, statement)
}
