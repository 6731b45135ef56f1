package ledger

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/ledger/canonical"
)

// LookUpVerdict is the result of asking a provider about a key.
type LookUpVerdict string

// The verdicts.
const (
	Found       LookUpVerdict = "encontrado"     // the provider acted on the key
	NotFound    LookUpVerdict = "nao-encontrado" // the provider answered, and does not know the key
	Unclear     LookUpVerdict = "duvidoso"       // the provider has something that may be the effect
	Unreachable LookUpVerdict = "inacessivel"    // no usable answer
)

// LookUpAnswer is a provider's answer to a look-up by key.
type LookUpAnswer struct {
	Verdict LookUpVerdict
	Answer  json.RawMessage // the provider's, as evidence; or nil
	Detail  string          // for people
}

// lookUpLease is how long a host keeps a due look-up to itself. A second look-up does no harm; it only wastes a call.
const lookUpLease = 5 * time.Minute

// dueLookUpsSQL hands out look-ups.
const dueLookUpsSQL = `
with devidas as materialized (
    select chave from efeito_aplicado
    where estado = 'incerto' and consultar_em <= clock_timestamp()
    order by consultar_em, chave limit @most
    for update skip locked
)
update efeito_aplicado
set consultar_em = clock_timestamp() + @lease::bigint * interval '1 microsecond'
where chave = any(array(select chave from devidas))
returning ` + uncertainColumns

// lookUpSQL records an answer for the version of the row that was looked up. An outage only delays the next look-up,
// longer each time; it keeps the row's version, so a reviewer's decision stays valid. $1 key, $2 version, $3 verdict,
// $4 answer, $5 detail.
const lookUpSQL = `
with visto as materialized (
    select chave, execucao_id from efeito_aplicado
    where chave = $1 and estado = 'incerto' and atualizado_em = $2
    for update
), mudou as (
    update efeito_aplicado e
    set estado = case when $3 = 'encontrado' then 'concluido' else e.estado end,
        desfecho = case when $3 = 'encontrado' then 'aplicado' end,
        resultado = case when $3 = 'encontrado' then $4::jsonb else e.resultado end,
        motivo = case $3
            when 'encontrado' then null when 'nao-encontrado' then 'consulta-nao-encontrado'
            when 'duvidoso' then 'consulta-duvidosa' else e.motivo end,
        atualizado_em = case when $3 = 'inacessivel' then e.atualizado_em else clock_timestamp() end,
        consultas = e.consultas + 1,
        consultar_em = case when $3 = 'inacessivel' and e.consultar_em is not null then
            clock_timestamp() + case e.consultas
            when 0 then interval '5 minutes'
            when 1 then interval '30 minutes'
            when 2 then interval '2 hours'
            when 3 then interval '12 hours'
            else interval '24 hours' end
            -- The request may still arrive.
            when $3 = 'nao-encontrado' and e.consultar_em is not null and e.quarentena_ate > clock_timestamp()
                then e.quarentena_ate end
    where e.chave = any(array(select chave from visto))
)
insert into efeito_ocorrencia (chave, execucao_id, tipo, detalhe, resposta)
select $1, coalesce((select execucao_id from visto), ''),
    case when exists (select from visto) then 'consulta' else 'resposta-tardia' end, $3 || ': ' || $5::text, $4::jsonb`

const requestLookUpsSQL = `select efeito_consulta($1, $2)`

// RequestLookUps makes look-ups due at once and returns how many. It ignores effects that are not uncertain or whose
// policy is not [LookUp]. kinds are those with look-ups, for effects that store no policy.
func (l *Ledger) RequestLookUps(ctx context.Context, keys, kinds []string) (requested int64, err error) {
	ctx, cancel := l.bounded(ctx)
	defer cancel()
	err = l.pool.QueryRow(ctx, requestLookUpsSQL, pgx.QueryExecModeExec, keys, kinds).Scan(&requested)
	return requested, wrap(l.explained(err), "ask the provider")
}

// ReasonUnclear is that of an effect for which a look-up has found something that may or may not be it.
const ReasonUnclear = "consulta-duvidosa"

// beginLookUpsSQL leaves out the effects whose look-ups have ended. The end of a quarantine cuts a pause short, because
// only a look-up from after it can show an absence.
const beginLookUpsSQL = `
update efeito_aplicado set consultar_em = clock_timestamp()
where estado = 'incerto' and tipo_efeito = any(@kinds::text[]) and tentativa_em is not null
    and (consultar_em is null or consultar_em > clock_timestamp() and quarentena_ate <= clock_timestamp() and not
	exists (
        select from efeito_ocorrencia past
        where past.chave = efeito_aplicado.chave and past.tipo = 'consulta' and past.criado_em >= quarentena_ate))
    and not starts_with(motivo, 'consulta-') and motivo <> all(@answered::text[])
    and efeito_falhou_depois(chave, motivo) is not true`

// BeginLookUps makes the look-ups of some kinds due, whatever policy their effects have. answered has the reasons about
// which no look-up can tell more.
func (l *Ledger) BeginLookUps(ctx context.Context, kinds, answered []string) error {
	ctx, cancel := l.bounded(ctx)
	defer cancel()
	_, err := l.pool.Exec(ctx, beginLookUpsSQL, pgx.StrictNamedArgs{"kinds": kinds, "answered": answered})
	return wrap(err, "begin look-ups")
}

// DueLookUps hands out uncertain effects whose look-up is due. Each effect goes to one host, at most once in five
// minutes.
func (l *Ledger) DueLookUps(ctx context.Context, limit int) ([]UncertainEffect, error) {
	due, err := collect(ctx, l, dueLookUpsSQL, scanUncertain, pgx.StrictNamedArgs{
		"sweep_age": microseconds(l.SweepAge), "most": limit, "lease": microseconds(lookUpLease),
	})
	return due, wrap(err, "hand out look-ups")
}

// RecordLookUp records an answer about the row whose version was seen. Found settles the effect. NotFound and Unclear
// end the look-ups and leave it for a person. Unreachable retries after one, five and thirty minutes, two, twelve and
// twenty-four hours, then daily, and never escalates. An answer about a row that changed meanwhile is logged and
// changes nothing. While a call may still act, NotFound leaves one more look-up for the end of the quarantine.
func (l *Ledger) RecordLookUp(ctx context.Context, key string, seen time.Time, a LookUpAnswer) error {
	switch a.Verdict {
	case Found, NotFound, Unclear, Unreachable:
	default:
		return fmt.Errorf("record look-up of %s: %w: verdict %q", key, ErrInvalid, a.Verdict)
	}
	ctx, cancel := l.bounded(ctx)
	defer cancel()
	_, err := l.pool.Exec(ctx, lookUpSQL, pgx.QueryExecModeExec,
		key, seen, a.Verdict, canonical.Answer(a.Answer), canonical.Text(a.Detail))
	return wrap(err, "record look-up of %s", key)
}
