package source

import (
	"context"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/bilingual"
)

const (
	decisionSQL = `insert into fonte_decisao (fonte, decisao, sobre, nota) values ($1, $2, $3, $4)`

	forgetSQL = `
		with mensagens as (delete from fonte_mensagem where fonte = $1),
			trechos as (delete from fonte_trecho where fonte = $1)
		delete from fonte where nome = $1 returning concat_ws(' ', lugar, marca, perda[1])`
)

// The new epoch fences a process that still pulls with the former settings.
var acceptSQL = `
	update fonte set ` + setCursor("$2") + `, lugar = $3, ajustes = $4, perda = null, retomada = null,
		erro = null, epoca = epoca + 1, dono = null, ocupada_ate = null
	where nome = $1`

var errNeverPulled = bilingual.New("it has never been pulled", "ela nunca foi lida").Because(replay.ErrState)

// decide records what a person does to a source, under the database role.
func (s *Source) decide(ctx context.Context, decision, note string, do func(pgx.Tx) (about string, err error)) error {
	if strings.TrimSpace(note) == "" {
		return bilingual.New("say why: --note", "diga por quê: --note").Because(replay.ErrUsage)
	}
	return db.InTx(ctx, s.pool, func(tx pgx.Tx) error {
		about, err := do(tx)
		if db.IsNoRows(err) {
			return errNeverPulled
		}
		if err == nil {
			_, err = tx.Exec(ctx, decisionSQL, s.Name, decision, about, note)
		}
		return err
	})
}

// Accept lets a stopped source go on, and returns what was accepted: a possible loss, or else this host's settings.
func (s *Source) Accept(ctx context.Context, note string) (accepted message.Message, err error) {
	err = s.decide(ctx, "aceitar", note, func(tx pgx.Tx) (string, error) {
		st, err := db.One[state](ctx, tx, stateSQL+" for update", s.Name)
		if err != nil {
			return "", err
		}
		n, err := s.session(st)
		switch {
		case err != nil:
			return "", err
		case st.Loss != nil:
			accepted, st.Cursor = message.Of(bilingual.New(st.Loss[0], st.Loss[1])), st.Resume
		case n.changed == nil:
			return "", bilingual.New("it is not stopped: there is nothing to accept",
				"ela não está parada: não há o que aceitar").Because(replay.ErrState)
		default:
			if accepted, st.Pinned = message.Of(n.changed), n.pins; st.Place != s.config.place() {
				st.Place, st.Cursor = s.config.place(), nil
			}
		}
		_, err = tx.Exec(ctx, acceptSQL, s.Name, string(st.Cursor), st.Place, db.JSON(st.Pinned))
		return accepted.String(), err
	})
	return accepted, err
}

// Forget removes the cursor, the pinned settings and the rejected messages. The events stay.
func (s *Source) Forget(ctx context.Context, note string) error {
	return s.decide(ctx, "esquecer", note, func(tx pgx.Tx) (about string, err error) {
		err = tx.QueryRow(ctx, forgetSQL, s.Name).Scan(&about)
		return about, err
	})
}
