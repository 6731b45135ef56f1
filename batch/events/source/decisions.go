package source

import (
	"context"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

const (
	insertDecisionSQL = `insert into fonte_decisao (fonte, decisao, sobre, nota) values ($1, $2, $3, $4)`

	forgetSourceSQL = `
		with rejects as (delete from fonte_mensagem where fonte = $1),
			ranges as (delete from fonte_trecho where fonte = $1)
		delete from fonte where nome = $1 returning concat_ws(' ', lugar, marca, perda[1])`

	acceptSQL = `
		update fonte set` + setCursorSQL + `, lugar = @origin, ajustes = @settings, perda = null, retomada = null,
			-- Raising the epoch revokes the lease of any process that is still pulling with the old settings.
			erro = null, epoca = epoca + 1, dono = null, ocupada_ate = null
		where nome = @source`
)

var errNeverPulled = bilingual.New("it has never been pulled", "ela nunca foi lida").Because(record.ErrState)

// recordDecision carries out a person's decision about a source, and records it in the same transaction. The record
// includes the description that carryOut returns.
func (s *Source) recordDecision(ctx context.Context, decision, note string,
	carryOut func(pgx.Tx) (about string, err error),
) error {
	if strings.TrimSpace(note) == "" {
		return bilingual.New("say why: --note", "diga por quê: --note").Because(record.ErrUsage)
	}
	return db.InTx(ctx, s.pool, func(tx pgx.Tx) error {
		about, err := carryOut(tx)
		if db.IsNoRows(err) {
			return errNeverPulled
		}
		if err == nil {
			_, err = tx.Exec(ctx, insertDecisionSQL, s.Name, decision, about, note)
		}
		return err
	})
}

// Accept lets a stopped source go on, and returns what was accepted. A source stops if messages may have been lost, or
// if settings have changed that determine the ids and keys of its events. If the source is not stopped, Accept closes
// its findings of missed rows.
func (s *Source) Accept(ctx context.Context, note string) (accepted message.Message, err error) {
	err = s.recordDecision(ctx, "aceitar", note, func(tx pgx.Tx) (string, error) {
		row, err := db.One[sourceRow](ctx, tx, sourceRowSQL+" for update", s.Name)
		if err != nil {
			return "", err
		}
		session, err := s.newSession(row)
		switch {
		case err != nil:
			return "", err
		case row.Loss != nil:
			accepted = message.Of(bilingual.New(row.Loss[0], row.Loss[1]))
			row.Cursor = row.CursorAfterLoss
		case session.settingsChange == nil:
			accepted, err = s.closeMissed(ctx, tx)
			if err == nil && accepted.IsZero() {
				err = bilingual.New("it is not stopped: there is nothing to accept",
					"ela não está parada: não há o que aceitar").Because(record.ErrState)
			}
			return accepted.String(), err
		default:
			if err := session.pinNewPrefix(ctx, tx); err != nil {
				return "", err
			}
			accepted = message.Of(session.settingsChange)
			row.PinnedSettings = session.settings
			if row.Origin != s.config.origin() {
				row.Origin = s.config.origin()
				row.Cursor = nil
			}
		}
		_, err = tx.Exec(ctx, acceptSQL, pgx.StrictNamedArgs{
			"source": s.Name, "cursor": string(row.Cursor), "origin": row.Origin, "settings": db.JSON(row.PinnedSettings),
		})
		return accepted.String(), err
	})
	return accepted, err
}

// Forget removes the source's cursor, pinned settings and rejects. Its events stay in the archive.
func (s *Source) Forget(ctx context.Context, note string) error {
	return s.recordDecision(ctx, "esquecer", note, func(tx pgx.Tx) (about string, err error) {
		err = tx.QueryRow(ctx, forgetSourceSQL, s.Name).Scan(&about)
		return about, err
	})
}
