package store

import (
	"context"
	"strings"
	"unicode/utf8"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/accepted"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/bilingual"
)

// The database adds the role, the time and the archive's last position, and writes the chain of decisions. A runner then
// compares the days again.
const (
	lockChangeSQL   = `select from mudanca where numero = $1 for no key update`
	acceptChangeSQL = `
		update mudanca set nota = $2, aceito = $3::jsonb, duvidosa = false,
			estado = case when $4 then 'aceita' else estado end,
			restante = case when $4 then '{}' else restante - '{Wrong,OtherValue,Unwanted,Members,Examples}'::text[] end
		where numero = $1`
	// A scheduled apply that has not begun will respect the acceptance.
	repairingSQL = `
		select r.id from reprocessamento r, mudanca m
		where m.numero = $1 and r.manipulador = m.manipulador and r.modo = 'aplicar' and r.criado_em > m.vista_em
			and r.estado not in ('concluido', 'cancelado') and r.revertido_em is null and not r.reescreve
			and (r.iniciado_em is not null or r.simulacao_id is not null) order by r.criado_em`
	acknowledgeChangeSQL = `
		update mudanca set nota = $2, estado = 'reconhecida', duvidosa = false, restante = restante - 'Examples'
		where numero = $1`
)

// AcceptChange records that a change of code is meant from now on. The results from before it stay as they are, where
// they differ in the members that the finding names. What is missing keeps the finding open.
func (s *Store) AcceptChange(ctx context.Context, seen change.Change, note string) error {
	return s.decideChange(ctx, seen, note, func(tx pgx.Tx, c change.Change) error {
		if !c.Acceptable() {
			return bilingual.Errorf(
				"%s has no differing values to accept (%w); \"reprise change acknowledge\" closes other findings: %w",
				"%s não tem valores diferentes a aceitar (%w); \"reprise change acknowledge\" fecha outros achados: %w",
				c.Name(), asError(c), replay.ErrState)
		}
		repairing, err := db.Collect(ctx, tx, pgx.RowTo[string], repairingSQL, c.Number)
		if err != nil {
			return err
		}
		if len(repairing) > 0 {
			return bilingual.Errorf(
				"%s: the apply %s would go on rewriting the past; finish or cancel it first: %w",
				"%s: a aplicação %s continuaria a regravar o passado; termine-a ou cancele-a antes: %w",
				c.Name(), repairing[0], replay.ErrState)
		}
		_, err = tx.Exec(ctx, acceptChangeSQL, c.Number, note, db.JSON(accepted.Of(c.Differences)),
			c.Differences.Count() == c.Differences.Acceptable())
		return err
	})
}

// AcknowledgeChange closes the finding of a change without a repair. Later replays still see its differences.
func (s *Store) AcknowledgeChange(ctx context.Context, seen change.Change, note string) error {
	return s.decideChange(ctx, seen, note, func(tx pgx.Tx, c change.Change) error {
		_, err := tx.Exec(ctx, acknowledgeChangeSQL, c.Number, note)
		return err
	})
}

// decideChange refuses a decision about anything but the finding that the person saw.
func (s *Store) decideChange(ctx context.Context, seen change.Change, note string,
	decide func(pgx.Tx, change.Change) error,
) error {
	if !isNote(note) {
		return bilingual.Errorf("%s: write a note that says why: %w", "%s: escreva uma nota que diga por quê: %w",
			seen.Name(), replay.ErrUsage)
	}
	return db.InTx(ctx, s.pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, lockChangeSQL, seen.Number); err != nil {
			return err
		}
		c, err := query.ReadChange(ctx, tx, seen.Name())
		switch {
		case err != nil:
			return err
		case c.ReplacedAt != nil:
			return bilingual.Errorf("%s: a later deploy has replaced it; see \"reprise change show\": %w",
				"%s: uma implantação posterior a substituiu; veja \"reprise change show\": %w", c.Name(), replay.ErrState)
		case c.State.Settled():
			return bilingual.Errorf("%s has no open finding (%w): %w", "%s não tem achado em aberto (%w): %w",
				c.Name(), asError(c), replay.ErrState)
		case c.Differences.Count() > seen.Differences.Count():
			return bilingual.Errorf("%s: more was found since it was shown; look again: %w",
				"%s: há mais achados do que os mostrados; olhe de novo: %w", c.Name(), replay.ErrState)
		}
		if _, err := tx.Exec(ctx, nameOriginSQL, s.origin); err != nil {
			return err
		}
		return decide(tx, c)
	})
}

func asError(c change.Change) error { return message.NewError(c.Headline()) }

func isNote(note string) bool {
	return strings.TrimSpace(note) != "" && utf8.ValidString(note) && !strings.ContainsRune(note, 0)
}

// A person who simulates by hand has looked at the code. Checks and changes offer their repair unasked.
const doubtSQL = `select` + query.IsCheck + ` from reprocessamento r where id = $1 and` + query.Doubted

// doubt reports whether the code of a simulation's handler is in doubt, and whether its approver has to accept that.
func (s *Store) doubt(ctx context.Context, id string) (doubted, binds bool, err error) {
	err = s.pool.QueryRow(ctx, doubtSQL, id).Scan(&binds)
	if db.IsNoRows(err) {
		return false, false, nil
	}
	return err == nil, binds, err
}

const acceptedSinceSQL = `
	select 'change-' || m.numero
	from reprocessamento r join mudanca m on m.manipulador = r.manipulador and m.aceito is not null
	where r.id = $1 and not r.reescreve and lower(r.faixa) <= m.aceito_ate and m.aceita_em > r.iniciado_em`

// beforeAcceptance refuses a simulation that shows repairs which its apply would no longer make.
func (s *Store) beforeAcceptance(ctx context.Context, id string) error {
	since, err := db.Collect(ctx, s.pool, pgx.RowTo[string], acceptedSinceSQL, id)
	if err != nil || len(since) == 0 {
		return err
	}
	return bilingual.Errorf(
		"%s was accepted after this simulation, so an apply would do less than it shows; simulate again: %w",
		"%s foi aceita depois desta simulação, e uma aplicação faria menos do que ela mostra; simule de novo: %w",
		since[0], replay.ErrNotAllowed)
}
