package query

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

const hostsSQL = `
	select id, maquina as machine, pid, papel as role, versao as version, iniciado_em as started_at,
		visto_em as seen_at,
		significado as meanings, not reprise_atual(esquema) as outdated
	from executor where visto_em > clock_timestamp() - interval '30 seconds' order by iniciado_em, id`

// Hosts lists the processes with a recent heartbeat.
func (s *Reader) Hosts(ctx context.Context) ([]record.Host, error) {
	hosts, err := db.Collect(ctx, s.pool, pgx.RowToStructByName[record.Host], hostsSQL)
	if err != nil {
		return nil, fmt.Errorf("hosts: %w", err)
	}
	for i := range hosts {
		if !hosts[i].Outdated { // an older program has other keys, whatever its file says
			hosts[i].Differs = record.DifferencesOf(s.meanings, hosts[i].Meanings)
		}
	}
	return hosts, nil
}
