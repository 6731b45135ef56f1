package status

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/judge/check"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/kept"
	"reprise.dev/reprise/schema/bilingual"
)

// putOffSQL lists the findings that were acknowledged without a repair, oldest first. What a person has overridden
// since is right, and a later check of the same day has the last word.
const putOffSQL = `
	select * from (
		select verdict.execucao_id as name, 'reprise replay show ' || verdict.execucao_id as command,
			verdict.fechada_em as since, remaining."Missing"
				+ greatest(remaining."Wrong" + remaining."Absent" - kept.rows, 0)
				+ greatest(remaining."OtherValue" + coalesce(remaining."Unwanted", 0) - kept.effects, 0) as faults,
			false as is_doubted
		from verificacao verdict
		cross join jsonb_to_record(verdict.restante)
			remaining("Missing" bigint, "OtherValue" bigint, "Unwanted" bigint, "Wrong" bigint, "Absent" bigint)
		cross join lateral (select * from reprocessamento where id = verdict.execucao_id limit 1) simulation
		cross join lateral ` + kept.FaultsSQL + ` kept
		where ` + check.PutOffSQL + ` and not exists (
			select from verificacao newer join reprocessamento checked on checked.id = newer.execucao_id
			where (newer.agenda, newer.dia) = (verdict.agenda, verdict.dia) and newer.numero > verdict.numero
				and newer.julgada_em is not null
				and (checked.manipulador, checked.pedidos) = (simulation.manipulador, simulation.pedidos))
		union all
		select 'change-' || numero, 'reprise change show change-' || numero, decidida_em, null, duvidosa from mudanca
		where substituida_em is null and estado = 'reconhecida' and (duvidosa or (aberta_em is not null and not exists (
			select from reprocessamento apply
			where apply.simulacao_id = mudanca.execucao_id and apply.estado = 'concluido' offset 0)))) put_off
	where faults is distinct from 0 order by since`

// putOff notes the findings to which a person has answered "later".
func (r *reader) putOff(ctx context.Context) error {
	type finding struct {
		Name, Command string
		Since         *time.Time
		// Faults is nil for a deploy.
		Faults    *int64
		IsDoubted bool
	}
	all, err := db.Collect(ctx, r.from, pgx.RowToStructByName[finding], putOffSQL)
	if err != nil {
		return fmt.Errorf("findings that were put off: %w", err)
	}
	if len(all) == 0 {
		return nil
	}
	note := Finding{
		Kind: PutOff, Count: int64(len(all)), Since: all[0].Since, Command: all[0].Command,
		What: message.Of(bilingual.Errorf("findings that were put off, and are neither repaired nor kept: %d",
			"achados que ficaram para depois, sem reparo nem fixação: %d", len(all))),
	}
	for _, one := range all[:min(len(all), mostChecks)] {
		said := bilingual.Errorf("%s: its code is still in doubt", "%s: o código continua em dúvida", one.Name)
		if one.Faults != nil {
			said = bilingual.Errorf("%s: faults left: %d", "%s: falhas restantes: %d", one.Name, *one.Faults)
		} else if !one.IsDoubted {
			said = bilingual.Errorf("%s: its differences were left; reprise verify shows those that remain",
				"%s: as diferenças ficaram; reprise verify mostra as que restam", one.Name)
		}
		note.Details = append(note.Details, message.Of(said))
	}
	r.note(note)
	return nil
}
