package archive

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
	"reprise.dev/reprise/schema/bilingual"
)

// Removal is the events at some positions, under the archive's lock.
type Removal struct {
	Positions string // an int8multirange
	Events    int64
	Types     []string
}

const (
	// No replay may be planned, and no live consumer start, between the look at them and the commit.
	freezeSQL = lockSQL + `; lock table reprocessamento, reprocessamento_checkpoint in share row exclusive mode`

	targetSQL = `
		with p as (select $1::text::int8multirange as posicoes), alvo as not materialized (
			select e.* from p, unnest(p.posicoes) r
			join evento_arquivado e on e.posicao >= lower(r) and e.posicao < upper(r))`

	countSQL = targetSQL + `select count(*), coalesce(array_agg(distinct tipo), '{}') from alvo`

	// Later events would take these positions again, so what only names a position refers to them too.
	// The first row ends the statement, so the branches that read all events or the whole ledger come last. A sample of
	// the ledger usually spares those.
	referrerSQL = targetSQL + `
		(select 'effect', chave from (select chave, evento_id from efeito_aplicado limit 1000) sample, p
			where (select posicao from evento_arquivado where id = sample.evento_id limit 1) <@ p.posicoes limit 1)
		union all (select case when modo <> 'aplicar' then 'replay' when faixa is null then 'queued' else 'apply' end,
			id from reprocessamento, p
			where (modo = 'aplicar' or terminado_em is null)
				and (faixa && p.posicoes or modo = 'aplicar' and faixa is null and terminado_em is null) limit 1)
		union all (select 'live', execucao_id from reprocessamento_checkpoint, p
			where ultima_posicao >= lower(p.posicoes) and execucao_id not in (
				select id from reprocessamento union all select execucao_id from reprocessamento_remocao) limit 1)
		union all (select 'change', numero::text from mudanca, p where aceito_ate >= lower(p.posicoes) limit 1)
		union all (select 'override', 'override-' || decision.numero from excecao decision
			join excecao_valor kept on kept.excecao = decision.numero and kept.efeitos is not null
			where decision.suspensa_em is null and exists (
				select from evento_arquivado, p where pedido_id = kept.chave and posicao <@ p.posicoes offset 0)
			limit 1)
		union all (select 'doubt', d.id::text from efeito_duvida d, p where d.posicoes && p.posicoes limit 1)
		union all (select 'purge', id from alvo where payload = expurgo_marca() limit 1)
		union all (select 'effect', chave from efeito_aplicado where evento_id in (select id from alvo) limit 1)
		union all (select 'effect', chave from efeito_ocorrencia
			where substring(chave from '^(.*):') in (select id from alvo) limit 1)
		limit 1`

	removeSQL = targetSQL + `, origens as (
			delete from evento_origem where evento_id in (select id from alvo))
		delete from evento_arquivado where posicao in (select posicao from alvo)`
	// What lies beyond the archive's new end is open again.
	unignoreSQL = `delete from posicao_ignorada where de > (select coalesce(max(posicao), 0) from` + logrange.View + `)`
)

var referrers = map[string][2]string{
	"effect":   {"the ledger has effect %s", "o registro de efeitos tem o efeito %s"},
	"override": {"%s keeps the row of one of their keys; lift it first", "%s mantém a linha de uma das suas chaves; suspenda-o antes"},
	"apply":    {"apply %s covers them", "a aplicação %s os abrange"},
	"replay":   {"simulation %s has not ended; cancel it first", "a simulação %s não terminou; cancele-a antes"},
	"queued": {
		"apply %s has not begun, and may cover them; cancel it first, or wait for its end",
		"a aplicação %s não começou, e pode abrangê-los; cancele-a antes, ou espere o fim dela",
	},
	"live": {
		"consumer %s has a checkpoint beyond them; if it has sent nothing, see \"reprise live forget\"",
		"o consumidor %s tem um checkpoint depois deles; se ele nada enviou, veja \"reprise live forget\"",
	},
	"purge": {
		"event %s was purged, and a new pull would bring its data back",
		"o evento %s foi expurgado, e uma nova leitura traria os dados de volta",
	},
	"change": {"change %s of the code was accepted for them", "a mudança %s do código foi aceita para eles"},
	"doubt":  {"range %s of efeito_duvida puts their effects in doubt", "a faixa %s de efeito_duvida põe os efeitos deles em dúvida"},
}

// Freeze keeps appenders, replays and live consumers out until the transaction ends.
func Freeze(ctx context.Context, tx pgx.Tx) error {
	if err := db.RaiseLimits(ctx, tx); err != nil {
		return err
	}
	_, err := tx.Exec(ctx, freezeSQL)
	return err
}

// Removable counts the events at some positions, after [Freeze]. It refuses if anything refers to one of them.
func Removable(ctx context.Context, tx pgx.Tx, positions string) (r Removal, err error) {
	var kind, name string
	switch err := tx.QueryRow(ctx, referrerSQL, positions).Scan(&kind, &name); {
	case err == nil:
		return r, bilingual.Errorf("its events have to stay: %w", "os eventos dela têm de ficar: %w",
			bilingual.Errorf(referrers[kind][0], referrers[kind][1], name)).Because(record.ErrState)
	case !db.IsNoRows(err):
		return r, fmt.Errorf("what refers to the events: %w", err)
	}
	r.Positions = positions
	err = tx.QueryRow(ctx, countSQL, positions).Scan(&r.Events, &r.Types)
	return r, err
}

// Remove deletes the events.
func (r Removal) Remove(ctx context.Context, tx pgx.Tx) error {
	_, err := tx.Exec(ctx, removeSQL, r.Positions)
	if err == nil {
		_, err = tx.Exec(ctx, unignoreSQL)
	}
	return err
}
