package repair

import (
	"context"
	"encoding/json"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
)

// Applied is the outcome of a call on which the provider has acted, by its answer or as a reviewer has confirmed.
const Applied = "applied"

// Answer is what became of one call.
type Answer struct {
	Key     string
	Outcome string          // [Applied], "refused", "uncertain", "reserved" or "discarded"
	Tenant  string          `json:",omitempty"`
	Reason  message.Word    `json:",omitempty"`
	Answer  json.RawMessage `json:",omitempty"` // the provider's; of a reserved one, why its last try failed
}

const answersSQL = `
	select chave as key, outcome, coalesce(motivo, resultado->>'motivo', '') as reason,
		coalesce(contexto ->> 'tenant', '') as tenant, coalesce(resultado, case when outcome = 'reserved' then (
			select to_jsonb(detalhe) from efeito_ocorrencia where chave = f.chave
			order by id desc limit 1) end) as answer
	from efeito_aplicado f, lateral (select case
		when estado = 'incerto' then 'uncertain' when estado = 'reservado' then 'reserved'
		when desfecho = 'recusado' then 'refused' when desfecho = 'descartado' then 'discarded'
		else 'applied' end as outcome) o
	where execucao_id = $1 order by outcome = 'discarded', outcome = 'applied', chave limit $2`

// Answers lists the calls of an apply as the ledger has them now, without the effects that it only found there. The
// unsettled ones come first and the discarded ones last.
func Answers(ctx context.Context, q db.Querier, apply string, most int) ([]Answer, error) {
	return db.Collect(ctx, q, pgx.RowToStructByName[Answer], answersSQL, apply, most)
}

// Reservations are the effects that an apply has reserved and not settled.
type Reservations struct {
	Free   int64      // given back, or released for another send
	Open   int64      // their calls have no recorded result
	Leased int64      // those of the open ones that a sweep must still leave alone
	Until  *time.Time // when the last lease ends
}

const reservationsSQL = `
	select count(*) filter (where livre) as free, count(*) filter (where not livre) as open,
		count(*) filter (where not livre and reservada_ate >= now()) as leased,
		max(reservada_ate) filter (where not livre) as until
	from efeito_aplicado where estado = 'reservado' and execucao_id = $1`

// ReservationsOf counts the reservations of an apply.
func ReservationsOf(ctx context.Context, q db.Querier, apply string) (Reservations, error) {
	return db.One[Reservations](ctx, q, reservationsSQL, apply)
}

const unreadSQL = `
	select name from unnest($1::text[]) source(name)
	where not exists (select from fonte where nome = name and em_dia_em >= $2) order by 1`

// UnreadSources returns those of the named sources that nobody has read to their end since an instant.
func UnreadSources(ctx context.Context, q db.Querier, names []string, since time.Time) ([]string, error) {
	return db.Collect(ctx, q, pgx.RowTo[string], unreadSQL, names, since)
}

const rejectsSQL = `select count(*) from fonte_mensagem where fonte = $1 and documento is not null`

// CountRejects counts the messages of a source that wait to be retried or dismissed.
func CountRejects(ctx context.Context, q db.Querier, source string) (count int64, err error) {
	err = q.QueryRow(ctx, rejectsSQL, source).Scan(&count)
	return count, err
}

const unknownOrdersSQL = `
	select key from unnest($1::text[]) key where not exists (select from evento_arquivado where pedido_id = key offset 0)`

// UnknownOrders returns those of some keys that no archived event has.
func UnknownOrders(ctx context.Context, q db.Querier, keys []string) ([]string, error) {
	return db.Collect(ctx, q, pgx.RowTo[string], unknownOrdersSQL, keys)
}

// Role is what the connected role may do. The database enforces it; a repair reads it so that it does not ask a
// question whose answer would be refused.
type Role struct {
	Name     string
	FourEyes bool // an apply needs two people
	// NeedsAgreements says that two people each have to say yes to the plan of a repair file.
	NeedsAgreements bool
	Sends, Decides  bool
	// AwaitsRecovery says that no role may send, because nobody has said yet what a restore has lost.
	AwaitsRecovery bool
}

const roleSQL = `
	select session_user::text as name, exists (select from quatro_olhos where acao = 'aplicar') as four_eyes,
		exists (select from quatro_olhos where acao = 'reparar') as needs_agreements,
		has_table_privilege('efeito_aplicado', 'insert') as sends,
		has_function_privilege('efeito_decide(text, text, text, timestamptz, boolean, text, interval)', 'execute') as decides,
		exists (select from efeito_continuidade where (sistema, linha) <> (select * from efeito_servidor())) as awaits_recovery`

// ReadRole describes the connected role.
func ReadRole(ctx context.Context, q db.Querier) (Role, error) { return db.One[Role](ctx, q, roleSQL) }

const emptySQL = `
	select not exists (select from pg_class c join pg_namespace n on n.oid = c.relnamespace where n.nspname = $1)`

// IsEmpty reports whether a schema holds no table or view, or does not exist.
func IsEmpty(ctx context.Context, q db.Querier, schema string) (empty bool, err error) {
	err = q.QueryRow(ctx, emptySQL, schema).Scan(&empty)
	return empty, err
}
