package status

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// Resends are the effects that a person has decided to send again, and that have not left.
type Resends struct {
	Count int64
	// Since is when the oldest was decided, or last tried.
	Since time.Time
	// By is "runner" while a runner or a pass is at work, "pass" if a later pass is expected, and otherwise "nobody".
	By string
	// At is when that pass is due, or the runner's next sweep, which takes what it could not send at once. It is nil
	// if that is not known.
	At *time.Time `json:",omitempty"`
}

// These are the values of [Resends.By].
const (
	byRunner = "runner"
	byPass   = "pass"
	byNobody = "nobody"
)

const resendsSQL = `
	select count(*) as count, min(atualizado_em) as since,
		(select min(nome) from reparo where passos ?| array_agg(distinct resent.tipo_efeito)) as repair
	from (select atualizado_em, tipo_efeito from efeito_aplicado where estado = 'reservado' and livre and reenvio
			and motivo is distinct from 'desatualizado'
		order by atualizado_em, chave limit @counted) resent`

// resends notes the decided resends. It follows processes and stops.
func (r *reader) resends(ctx context.Context) error {
	type waitingResends struct {
		Count  int64
		Since  *time.Time
		Repair *string
	}
	waiting, err := db.One[waitingResends](ctx, r.from, resendsSQL, pgx.StrictNamedArgs{"counted": countLimit})
	if err != nil {
		return fmt.Errorf("decided resends: %w", err)
	}
	if waiting.Count == 0 {
		return nil
	}
	r.Resends = &Resends{Count: waiting.Count, Since: *waiting.Since}
	r.Resends.By, r.Resends.At = r.nextSender()
	note := Finding{
		Kind: Resend, Count: waiting.Count, Since: waiting.Since, Command: "reprise effects --outcome reserved",
		What: bounded(message.ResendsWait(waiting.Count, r.Resends.awaited(r.At)), waiting.Count),
	}
	if slices.ContainsFunc(r.Needs, func(f Finding) bool { return f.Kind == Stopped }) {
		note.Details = append(note.Details, inBothLanguages(
			"those under the emergency stop wait until it is lifted",
			"os que estão sob a parada de emergência esperam que ela seja suspensa"))
	}
	if waiting.Repair != nil {
		note.Details = append(note.Details, inBothLanguages(
			"the steps of a repair need its file: %s", "os passos de um reparo precisam do arquivo dele: %s",
			commandOfRepair(*waiting.Repair)))
	}
	r.note(note)
	return nil
}

// nextSender returns [Resends.By] and [Resends.At].
func (r *reader) nextSender() (by string, at *time.Time) {
	switch {
	case r.served(roleRun):
		sweeps := slices.DeleteFunc(slices.Clone(r.Next), func(next record.NextFiring) bool { return !next.Sweeps })
		if len(sweeps) > 0 {
			at = new(slices.MinFunc(sweeps, func(a, b record.NextFiring) int { return a.Next.Compare(b.Next) }).Next)
		}
		return byRunner, at
	case r.served(rolePass):
		return byRunner, nil
	case r.Passes == nil:
		return byNobody, nil
	case r.Passes.Every == 0: // Until passes have shown a rhythm, their next time is a guess.
		return byPass, nil
	}
	return byPass, &r.Passes.Next
}

func (r *Resends) awaited(now time.Time) message.Message {
	switch {
	case r.By == byNobody:
		return inBothLanguages(`a runner or "reprise run --once", and none is expected`,
			`um executor ou "reprise run --once", e nenhum é esperado`)
	case r.By == byRunner && r.At == nil:
		return inBothLanguages("the runner that is at work", "o executor que está trabalhando")
	case r.By == byRunner:
		return message.DueAt(inBothLanguages("the runner that is at work, or else for its next sweep",
			"o executor que está trabalhando, ou então a próxima varredura"), *r.At)
	case r.At == nil:
		return inBothLanguages("the next pass, whose time is not known yet",
			"a próxima passada, cujo horário ainda não se sabe")
	case r.At.Before(now):
		return message.DueAt(inBothLanguages("a pass that is late", "uma passada atrasada"), *r.At)
	}
	return message.DueAt(inBothLanguages("the next pass", "a próxima passada"), *r.At)
}
