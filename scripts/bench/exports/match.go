package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/exports/match"
	"reprise.dev/reprise/scripts/bench/rig"
)

const (
	// refundsSQL has a refund for each line. One in 250 is uncertain, and half of those have arrived.
	refundsSQL = `
		set local session_replication_role = replica;
		create table booked as
		select number, 're_' || left(md5('r' || number), 20) as id, 'ch_' || left(md5('c' || number), 20) as charge,
			100 + number %% 9000 as cents, now() - interval '2 days' + number * interval '100 ms' as created,
			number %% 250 = 125 as is_uncertain, number %% 500 <> 125 as has_arrived
		from generate_series(1, %d) number;
		insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, desfecho, motivo, resultado,
			conteudo, criado_em, primeira_tentativa_em, tentativa_em, atualizado_em, quarentena_ate)
		select number || ':refund', number, 'refund', case when is_uncertain then 'incerto' else 'concluido' end, 'fix',
			case when not is_uncertain then 'aplicado' end, case when is_uncertain then 'sem-resposta' end,
			case when not is_uncertain then jsonb_build_object('id', id) end,
			jsonb_build_object('charge', charge, 'cents', cents), created, created, created, created,
			created + interval '5 min'
		from booked;
		analyze efeito_aplicado`
	listSQL = `
		copy (select id, charge, round(cents / 100.0, 2) as amount, date_trunc('second', created) as created,
			'succeeded' as status from booked where has_arrived) to stdout with (format csv, header)`
	listTableSQL = `
		create temporary table listed (id text, charge text, amount numeric, created timestamptz, status text)
		on commit drop`
	// joinSQL counts the effects that have a line, as a person without Reprise would.
	joinSQL = `
		select count(listed.id) from efeito_aplicado effect
		left join listed on listed.charge = effect.conteudo ->> 'charge' and listed.status = 'succeeded'
			and listed.amount * 100 = (effect.conteudo ->> 'cents')::numeric
			and listed.created between effect.tentativa_em - interval '1 min' and effect.quarentena_ate`
)

func measureMatch(ctx context.Context, server *rig.Rig, lines int) (result, error) {
	measured := result{Job: "review match", Lines: lines}
	r, err := emptySite(ctx, server, server.Program())
	if err != nil {
		return measured, err
	}
	defer r.Close()
	if err := r.Exec(ctx, fmt.Sprintf(refundsSQL, lines)); err != nil {
		return measured, err
	}
	var preview match.Preview
	err = withExport(ctx, r, listSQL, func(path string) error {
		began := time.Now()
		if err := copyAndJoin(ctx, r, path); err != nil {
			return err
		}
		measured.Baseline = time.Since(began).Seconds()
		return measured.time(r.Command(ctx, "review", "match", path, "--json"), &preview)
	})
	measured.Matched = int64(len(preview.Arrived.Effects) + len(preview.Absent.Effects))
	measured.Reviews = int64(len(preview.Unclear.Effects))
	return measured, err
}

func copyAndJoin(ctx context.Context, r *rig.Rig, path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	return pgx.BeginFunc(ctx, r.Pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, listTableSQL); err != nil {
			return err
		}
		if _, err := tx.Conn().PgConn().CopyFrom(ctx, file, `copy listed from stdin with (format csv, header)`); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, joinSQL)
		return err
	})
}
