package query

import (
	"context"
	"fmt"
	"strings"
	"time"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// repairedColumn reads the row once more, because statements give the table different names.
const repairedColumn = `
	case when modo = 'aplicar' and estado in ('parcial', 'falhou') then (
		select reprocessamento_situacao(x) = 'reparado' from (select id as this) t, reprocessamento x where x.id = t.this
	) else false end as repaired,`

// Standing says where one effect is on its way, also if the ledger has no row for it.
type Standing struct {
	Execution string       // the replay or live consumer that it belongs to
	State     ledger.State // "": it has no row
	Reason    message.Word // of its row, or why it waits
	Version   *time.Time   // of its row

	Refused    bool
	GivenBack  bool         // it is reserved, and free for the next attempt
	WaitsSince *time.Time   // in a queue
	Withdrawn  message.Word // why it must not leave any more; "": it was not withdrawn

	OwedSince *time.Time `json:",omitempty"` // it was approved, and no run is going to send it; Reason says why

	// MayBeCoveredBy is a later apply whose plan was stopped because it might do the same for another event.
	MayBeCoveredBy string `json:",omitempty"`

	// IsOfRepairFile says that the effect is a step of a repair file.
	IsOfRepairFile bool `json:",omitempty"`

	ApplyPaused bool
	ApplyEnded  bool // by a cancellation or a revert
}

// MayBeUnwanted reports whether a resend could repeat the effect under another key, or send what was called off. Only
// a person who looks at this very effect may resend it.
func (s Standing) MayBeUnwanted() bool {
	isWithdrawn := s.Withdrawn != "" || strings.HasPrefix(string(s.Reason), string(message.Withdrawn))
	return isWithdrawn || s.ApplyEnded || s.MayBeCoveredBy != ""
}

// Waits reports whether the effect is still to be sent, and no call is in flight.
func (s Standing) Waits() bool { return s.GivenBack || s.WaitsSince != nil }

// Seen returns the version for a decision; zero if there is nothing to decide. The row of an effect in a queue changes
// with each try, so the time since when it waits stands for it.
func (s Standing) Seen() time.Time {
	switch {
	case s.WaitsSince != nil:
		return *s.WaitsSince
	case s.State == ledger.Uncertain || s.Refused || s.GivenBack:
		return *s.Version
	case s.OwedSince != nil:
		return *s.OwedSince
	}
	return time.Time{}
}

// A queue keeps a settled effect until its run looks again: only one without a row, or with a free one, waits.
const standingSQL = `
	select x.execution, coalesce(f.estado, '') as state, coalesce(w.motivo, f.motivo, debt.causa, '') as reason,
		debt.desde as owed_since,
		f.atualizado_em as version, f.desfecho = 'recusado' is true as refused,
		(f.estado = 'reservado' and f.livre) is true as given_back, w.desde as waits_since,
		case when starts_with(f.motivo, 'retirado') then f.motivo
			when f.chave is null and w.desde is null and debt.desde is null then coalesce(o.detalhe, '') else '' end as withdrawn,
		coalesce(case when debt.desde is not null or f.motivo = 'devido' then (
			select max(later.id) from reprocessamento owing
			join reprocessamento later on later.manipulador = owing.manipulador and later.criado_em > owing.criado_em
			join reparo_plano plan on plan.simulacao_id = later.simulacao_id
			where owing.id = x.execution and plan.paradas @> '[{"Kind": "moved-effects"}]'
				and later.faixa @> (select posicao from evento_arquivado where id = $2)) end, '') as may_be_covered_by,
		exists (select from reparo where nome = split_part(f.tipo_efeito, '.', 1) and passos ? f.tipo_efeito) as is_of_repair_file,
		a.situacao = 'pausado' is true as apply_paused, a.situacao = 'retirado' is true as apply_ended
	from (select) one
	left join efeito_aplicado f on f.chave = $1
	left join lateral (
		select w.* from efeito_espera_execucoes() x(id), evento_arquivado e, efeito_espera w
		where e.id = $2 and (w.execucao_id, w.posicao, w.chave) = (x.id, e.posicao, $1)
		order by w.desde limit 1) w on f.chave is null or f.estado = 'reservado' and f.livre
	left join lateral (
		select detalhe, execucao_id from efeito_ocorrencia where chave = $1 and tipo = 'retirada'
		order by id desc limit 1) o on true
	left join lateral (select * from efeito_dividas($1) order by desde desc limit 1) debt on true
	cross join lateral (select coalesce(f.execucao_id, w.execucao_id, debt.execucao_id, o.execucao_id, '') as execution) x
	left join lateral (
		select reprocessamento_situacao(r) as situacao from reprocessamento r where r.id = x.execution) a on true`

// Standing reads where an effect is.
func (s *Reader) Standing(ctx context.Context, key string) (Standing, error) {
	key = canonical.Text(key)
	event, _, _ := ledger.SplitKey(key)
	standing, err := db.One[Standing](ctx, s.pool, standingSQL, key, event)
	if err != nil {
		return standing, fmt.Errorf("state of %s: %w", key, err)
	}
	return standing, nil
}

// Unsent counts the effects that an apply has begun and not finished, by what a cancellation or a revert makes of them.
type Unsent struct {
	Withdrawn int64 // cannot have left
	ToReview  int64 // may have left
	InFlight  int64
}

const unsentSQL = `
	select count(*) filter (where free and not pode_ter_saido) + (
			select count(*) from efeito_espera w
			where execucao_id = $1 and not exists (select from efeito_aplicado where chave = w.chave offset 0)
		) as withdrawn,
		count(*) filter (where free and pode_ter_saido) as to_review, count(*) filter (where not free) as in_flight
	from efeito_aplicado, lateral (
		select livre or coalesce(reservada_ate, atualizado_em + interval '5 minutes') < clock_timestamp() as free) f
	where estado = 'reservado' and execucao_id = $1`

// Unsent counts the unfinished effects of an apply.
func (s *Reader) Unsent(ctx context.Context, id string) (Unsent, error) {
	unsent, err := db.One[Unsent](ctx, s.pool, unsentSQL, id)
	if err != nil {
		return unsent, fmt.Errorf("unsent effects of %s: %w", id, err)
	}
	return unsent, nil
}

// Undecided counts the effects of a replay that wait for a person now. The replay's own counters tell how it ended.
type Undecided struct {
	Uncertain, Refused int64
	Owed               int64 // approved, and no longer returned by the handler
}

// Effects count that the replay reserved, and those that it found so.
const undecidedSQL = `
	select count(*) filter (where estado = 'incerto') as uncertain, count(*) filter (where estado <> 'incerto') as refused,
		(select count(*) from efeito_dividas() where execucao_id = $1 and causa = 'sumiu') as owed
	from (
		select * from efeito_aplicado where estado = 'incerto' and consultar_em is null
		union all
		select * from efeito_aplicado where desfecho = 'recusado' and motivo is distinct from 'retirado') f
	where execucao_id = $1 or (evento_id, tipo_efeito) in (
		select (select id from evento_arquivado where posicao = p), k.tipo_efeito
		from reprocessamento_efeito k, unnest(k.posicoes) p
		where k.execucao_id = $1 and k.destino in ('refused', 'uncertain'))`

// Undecided counts the uncertain and refused effects of a replay.
func (s *Reader) Undecided(ctx context.Context, id string) (Undecided, error) {
	undecided, err := db.One[Undecided](ctx, s.pool, undecidedSQL, id)
	if err != nil {
		return undecided, fmt.Errorf("undecided effects of %s: %w", id, err)
	}
	return undecided, nil
}
