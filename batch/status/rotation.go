package status

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/shellword"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// RowCoverage says how much of a handler's table the rotation has compared.
type RowCoverage struct {
	Handler string
	// Oldest is the time since which every row that was ever compared has been compared.
	Oldest time.Time
	// Rows is the size of the table. It and Never are estimates if IsEstimate is set.
	Rows       int64
	IsEstimate bool `json:",omitempty"`
	// Never counts the rows that have not had their turn, or that no archived event gives a state.
	Never int64
	// Differing counts the rows that differ and are in no open finding: they were never right, or were put off.
	Differing int64
	// Waits says that the rotation stands still until a deploy is decided.
	Waits bool `json:",omitempty"`
	// StillSince is the time of its last turn, if it has missed three nights and no finding of a deploy says so.
	StillSince *time.Time `json:",omitempty"`
	// Ahead has the rows that had a version of no archived event at their last turn, and whose event is still missing.
	Ahead *record.RowsAhead `json:",omitempty"`
}

const rowCoverageSQL = `
	select manipulador as handler, coalesce(coberta_em, iniciada_em) as oldest, linhas as rows, estimada as is_estimate,
		coalesce(sem_vez, greatest(linhas - comparadas, 0)) as never, greatest(sem_achado, diferentes) as differing,
		version.duvidosa or version.estado in ('comparando', 'aberta', 'falhou') as waits,
		-- The pass of the third night comes a little before the third day is full.
		case when version.duvidosa and version.estado not in ('comparando', 'aberta', 'falhou')
			and vez_em < clock_timestamp() - interval '71 hours' then vez_em end as still_since,
		(select jsonb_build_object('Count', count(*), 'Since', min(desde), 'Rows', (array_agg(jsonb_build_object(
				'Key', known.chave, 'Version', versao_adiante, 'EventVersion', (select max(versao) from evento_arquivado
					where pedido_id = known.chave and versao < versao_adiante)) order by desde, known.chave))[:20])
			from rodizio_linha known
			where known.manipulador = rodizio.manipulador and versao_adiante is not null and not exists (
				select from evento_arquivado where pedido_id = known.chave and versao = versao_adiante offset 0)
			having count(*) > 0) as ahead
	from rodizio join mudanca version using (manipulador)
	-- A handler has left the configuration if runners have had only others for a day, or none at all for a month.
	where version.substituida_em is null and version.ultima_em > greatest(clock_timestamp() - interval '31 days',
			(select max(ultima_em) from mudanca where substituida_em is null) - interval '25 hours')
		and (linhas > 0 or diferentes > 0)
	order by manipulador`

// rotations notes what "all is well" covers of each table.
func (r *reader) rotations(ctx context.Context) (err error) {
	r.Rows, err = db.Collect(ctx, r.from, pgx.RowToStructByName[RowCoverage], rowCoverageSQL)
	if err != nil {
		return fmt.Errorf("rotation of rows: %w", err)
	}
	for _, table := range r.Rows {
		note := Finding{
			Kind: Rotation, Subject: table.Handler, Since: &table.Oldest, Count: table.Never,
			What:    message.RowsCompared(table.Handler, table.Oldest, table.Never, table.Rows, table.IsEstimate),
			Command: "reprise verify --handler " + shellword.Quote(table.Handler),
		}
		if table.Differing > 0 {
			note.Details = append(note.Details, message.RowsKnownToDiffer(table.Differing))
		}
		if table.Waits {
			note.Details = append(note.Details, inBothLanguages("no row gets its turn until the new code is decided",
				"nenhuma linha tem sua vez até a decisão sobre o código novo"))
		}
		r.note(note)
		if table.Ahead != nil {
			said := table.Ahead.Messages()
			r.note(Finding{
				Kind: Rotation, Subject: table.Handler, Since: table.Ahead.Since, Count: table.Ahead.Count,
				What: message.About(message.Text(table.Handler), said[0]), Details: said[1:], Command: note.Command,
			})
		}
		if table.StillSince != nil {
			r.need(Finding{
				Kind: Rotation, Subject: table.Handler, Since: table.StillSince, Count: table.Rows,
				What: message.About(message.Text(table.Handler), inBothLanguages(
					"its old rows have not been compared for three nights, because its code is still in doubt",
					"as linhas antigas não são comparadas há três noites, porque o código continua em dúvida")),
				Command: "reprise change show " + shellword.Quote(table.Handler),
			})
		}
	}
	return nil
}
