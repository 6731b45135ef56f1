// Package binding ties an unfinished effect to the configuration that may finish it. Several configurations often share
// one ledger: cron has the nightly one, a repair has its own, and a daemon may still have yesterday's.
//
// An approved effect is bound to the configuration of its apply. A resend is bound to the configuration of the reviewer
// who decided it, because that person has fixed the cause there. A reviewer whose configuration does not send the kind
// binds nothing. A host with another configuration leaves the effect alone, and records that for the status.
package binding

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

// Meanings has the configurations of some handlers, by their names.
type Meanings map[string]record.Meaning

// bindResendSQL stores the reviewer's configuration of each handler that sends the effect's kind. For the effect of a
// replay, only that replay's handler counts.
const bindResendSQL = `
	insert into efeito_vinculo (chave, decisao, significado)
	select entry.chave, @decision, (
		select jsonb_object_agg(name, meaning) from jsonb_each(@meanings::jsonb) handler(name, meaning)
		where meaning ->> ('effects.' || entry.tipo_efeito || '.mode') = 'aplicar'
			and name = coalesce((select manipulador from reprocessamento where id = entry.execucao_id), name))
	from efeito_aplicado entry where entry.chave = @key
	on conflict (chave) do update set decisao = excluded.decisao, significado = excluded.significado, deixado_em = null`

// BindResend binds an effect to the configuration of the process that has just recorded a resend of it. meanings is
// that configuration as JSON, or nil if it is unknown.
func BindResend(ctx context.Context, tx pgx.Tx, key string, decision int64, meanings any) error {
	if meanings == nil {
		return nil
	}
	_, err := tx.Exec(ctx, bindResendSQL, pgx.StrictNamedArgs{"key": key, "decision": decision, "meanings": meanings})
	if err != nil {
		return fmt.Errorf("bind the resend of %s to this configuration: %w", key, err)
	}
	return nil
}

// OfResendSQL returns an SQL expression for the [Meanings] to which the newest resend of an effect is bound. It is null
// if there are none. key is an SQL expression for the effect's key.
func OfResendSQL(key string) string {
	return `(select bound.significado from efeito_vinculo bound where bound.chave = ` + key + ` and bound.decisao = (
		select max(id) from efeito_revisao where chave = bound.chave and decisao = 'reenviar'))`
}

// KeysThatMatter returns the configuration keys of those differences that bear on an effect of a kind. The first list
// is about the handler, which computes the effect. The second is about the kind and its provider, which send it.
func KeysThatMatter(differences []record.Difference, bound record.Meaning, kind string) (computing, sending []string) {
	sendingTables := []string{"effects." + kind, "providers." + bound["effects."+kind+".provider"]}
	for _, difference := range differences {
		isIn := func(table string) bool { return strings.HasPrefix(difference.Key+".", table+".") }
		switch {
		case isIn("handlers"), isIn("commission"):
			computing = append(computing, difference.Key)
		case slices.ContainsFunc(sendingTables, isIn):
			sending = append(sending, difference.Key)
		}
	}
	return computing, sending
}

// LeftAlone is an effect that this host does not finish, with the configuration keys that are the reason.
type LeftAlone struct {
	Key         string   `json:"chave"`
	Differences []string `json:"diferencas"`
}

// A row is written only if it says something new, because a daemon looks at a waiting resend every few seconds.
const noteLeftAloneSQL = `
	insert into efeito_vinculo as bound (chave, deixado_em, diferencas)
	select chave, clock_timestamp(), diferencas
	from json_to_recordset(@effects::json) effect(chave text, diferencas text[])
	order by chave
	on conflict (chave) do update set deixado_em = excluded.deixado_em, diferencas = excluded.diferencas
	where (bound.deixado_em >= (select atualizado_em from efeito_aplicado where chave = bound.chave)) is not true`

// NoteLeftAlone records for the status that this host has met effects that are bound to another configuration.
func NoteLeftAlone(ctx context.Context, pool *pgxpool.Pool, effects []LeftAlone) error {
	if len(effects) == 0 {
		return nil
	}
	if _, err := pool.Exec(ctx, noteLeftAloneSQL, pgx.StrictNamedArgs{"effects": db.JSON(effects)}); err != nil {
		return fmt.Errorf("note the effects that wait for another configuration: %w", err)
	}
	return nil
}
