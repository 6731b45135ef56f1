package service

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/cmd/internal/app"
)

// A script may override some rows, and acknowledge the rest of the finding in its next line. The override has counted
// the finding anew in between, which the script cannot know. This file lets its second command work all the same.

// lastPassSQL is when a pass or a runner has last had the chance to close a finding in the ordinary way.
const lastPassSQL = `coalesce((select max(began) from passada, unnest(inicios) began), '-infinity')`

const successorSQL = `
	select newer.execucao_id from verificacao older
	join reprocessamento older_run on older_run.id = older.execucao_id
	join verificacao newer on (newer.agenda, newer.dia) = (older.agenda, older.dia) and newer.numero > older.numero
	join reprocessamento newer_run on newer_run.id = newer.execucao_id and newer_run.manipulador = older_run.manipulador
	where older.execucao_id = @check and older.removida_em is null and older.estado = 'substituida'
		and newer.removida_em is null and newer.estado in ('aberta', 'em-ordem', 'reparada')
		and newer_run.criado_em > ` + lastPassSQL + `
	order by newer.numero desc limit 1`

// RecountedCheck returns the check that has replaced another since the last pass, unless it has found more. Otherwise
// it returns nil.
func RecountedCheck(ctx context.Context, a *app.App, id string) (*record.Replay, error) {
	var successorID string
	err := a.Pool.QueryRow(ctx, successorSQL, pgx.StrictNamedArgs{"check": id}).Scan(&successorID)
	if db.IsNoRows(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	named, err := a.Opened.Replay(ctx, id)
	if err != nil {
		return nil, err
	}
	successor, err := a.Opened.Replay(ctx, successorID)
	if err != nil || successor.Verdict == nil || successor.Verdict.Left.Beyond(named.Verdict.Left) {
		return nil, err
	}
	return &successor, nil
}

// WasClosedByRecount reports whether the finding of a change has turned out repaired since the last pass.
func WasClosedByRecount(ctx context.Context, a *app.App, c change.Change) (wasClosed bool, err error) {
	if c.State != change.Repaired || c.Doubted {
		return false, nil
	}
	err = a.Pool.QueryRow(ctx, `
		select (select max(vigente_em) from excecao where manipulador = $1) > `+lastPassSQL+` is true`, c.Handler).
		Scan(&wasClosed)
	return wasClosed, err
}

const endedRepeatSQL = `
	select coalesce((
		select repeat.id from reprocessamento own, reprocessamento repeat
		where own.id = @simulation and repeat.criado_em > own.criado_em and repeat.manipulador = own.manipulador
			and repeat.modo = 'simular' and repeat.estado in ('concluido', 'parcial')
			and regexp_replace(repeat.id, '[.][0-9]+$', '') = regexp_replace(own.id, '[.][0-9]+$', '')
			and (repeat.agenda is not null or exists (select from mudanca where execucao_id = repeat.id))
		order by repeat.criado_em desc limit 1), '')`

// endedRepeatOf returns the newest simulation that has counted the finding of another anew, or "" if none has ended.
func endedRepeatOf(ctx context.Context, a *app.App, simulation string) (repeat string, err error) {
	err = a.Pool.QueryRow(ctx, endedRepeatSQL, pgx.StrictNamedArgs{"simulation": simulation}).Scan(&repeat)
	return repeat, err
}
