package seed

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/exports/internal/coverage"
)

// Account says how far a provider's log can be trusted where it has no message. It counts messages, not lines.
type Account struct {
	First time.Time `json:"first"`
	Last  time.Time `json:"last"`
	// Gaps are the three long times without a message that concern the most effects.
	Gaps []Window `json:"gaps,omitempty"`

	Matched       int64 `json:"matched"`
	Failed        int64 `json:"failed"`
	WithoutEffect int64 `json:"messages_without_effect"`
	// OfSkipped counts the messages for rows that a read has skipped.
	OfSkipped int64 `json:"of_skipped_rows,omitempty"`
	// WithoutMessage counts the effects that a replay would send only because the log is silent about them.
	WithoutMessage int64 `json:"effects_without_message"`
	// Before, After and InGaps are those of them whose time the log does not cover.
	Before int64 `json:"before_first"`
	After  int64 `json:"after_last"`
	InGaps int64 `json:"in_gaps"`
	// Released counts the effects that wait to be sent again, although the log has a message that may be theirs.
	Released int64 `json:"released,omitempty"`
	// Closest are the three most similar pairs of an effect without a message and a message without an effect.
	Closest []Pair `json:"closest,omitempty"`

	// ToldOtherwise is a match of a log in which no message says what is wanted.
	ToldOtherwise *Pair `json:"told_otherwise,omitempty"`
	// OtherUnit is a match whose told amount may be the wanted one in another unit.
	OtherUnit *Pair `json:"other_unit,omitempty"`
}

const (
	// dropAccountedSQL leaves the effects for which only the log's silence says that they have not left. A failed
	// message accounts for an effect if it can be of no other, and no stray one to its recipient follows.
	dropAccountedSQL = `
		delete from semeadura_falta wanted
		where not is_in_scope or not is_due or not` + unjudged + `
			or not @has_scope::boolean and ocorrido_em not between @began::timestamptz - @span::interval and @ended
			or ocorrido_em >= @unknown_from and ocorrido_em < @unknown_to
			or exists (select from semeadura where chave = wanted.chave offset 0)
			or exists (select from efeito_aplicado where chave = wanted.chave
				and (estado <> 'reservado' or pode_ter_saido or reenvio) offset 0)`
	dropFailedSQL = `
		delete from semeadura_falta lacking
		where not exists (select from semeadura_pista where clue = any(lacking.near_clues) and standing = ` + ownerless + `
			and saida >= lacking.ocorrido_em offset 0) and n in (
			select owners.n from semeadura_mensagem message, lateral (
				select min(n) as n from (
					select wanted.n from semeadura_querido wanted where` + equal + `and` + inSpan + `limit 2) two
				having count(*) = 1) owners
			where message.outcome = 'failed')`

	accountSQL = `
		select count(*) + (select count(*) from semeadura_propria own join semeadura_mensagem using (n)
				where outcome <> 'failed' and not exists (select from semeadura_posse where n = own.n)),
			(select count(*) from semeadura_mensagem where outcome = 'failed'), (select count(*) from semeadura_aberta),
			greatest(0, max(delay)), greatest(0, -min(delay))
		from semeadura_juizo judged join semeadura_querido wanted on wanted.n = judged.querido
			join semeadura_posse message on message.n = judged.linha,
			lateral (select (extract(epoch from message.saida - wanted.ocorrido_em) * 1000000)::bigint as delay) times
		where judged.causa is null`

	// releasedSQL spares what a reviewer has released in view of an export. A unique match settles what was only given
	// back.
	releasedSQL = `
		select count(*) + (
			-- Any stray message since a failure may be what support has sent in its place.
			select count(*) from semeadura_feito done,
				lateral (select * from efeito_aplicado where chave = done.chave offset 0) entry
			where done.awaits_resend and entry.estado = 'reservado'
				and (select max(saida) from semeadura_aberta) >` + knownFailureSQL + `)
		from efeito_aplicado entry join semeadura_querido wanted using (chave)
			join semeadura_juizo judged on judged.querido = wanted.n
		where entry.estado = 'reservado' and entry.livre and (entry.reenvio or judged.causa is not null)
			and not exists (select from efeito_revisao where chave = entry.chave and motivo_antes = 'sem-registro')
			and not exists (select from efeito_ocorrencia where chave = entry.chave and tipo = 'falhou-depois')`

	// Openings and bounces come long after their messages. So they do not show that the messages of their own time are
	// in the export, and neither does a message that is only known by its failure in a log of steps.
	messageTimesSQL = `
		select (extract(epoch from saida) * 1000000)::bigint from semeadura_mensagem
		where outcome in ('sent', 'open') or outcome = 'failed' and (sent_lines > 0 or not @has_steps::boolean)
		order by saida`
	lackingTimesSQL = `select (extract(epoch from ocorrido_em) * 1000000)::bigint from semeadura_falta order by ocorrido_em`
)

// giveAccount compares what is left on both sides with the times of the log.
func (m *matcher) giveAccount(ctx context.Context) error {
	if err := m.execute(ctx, dropAccountedSQL, dropFailedSQL); err != nil {
		return err
	}
	account := &m.result.Account
	export := coverage.Export{Within: m.log.within().Microseconds()}
	err := m.stage.tx.QueryRow(ctx, accountSQL).
		Scan(&account.Matched, &account.Failed, &account.WithoutEffect, &export.Delay, &export.Lead)
	if err != nil {
		return err
	}
	if err := m.stage.tx.QueryRow(ctx, releasedSQL).Scan(&account.Released); err != nil {
		return err
	}
	export.Messages, err = db.Collect(ctx, m.stage.tx, pgx.RowTo[int64], messageTimesSQL, m.args())
	if err != nil {
		return err
	}
	lacking, err := db.Collect(ctx, m.stage.tx, pgx.RowTo[int64], lackingTimesSQL)
	if err != nil {
		return err
	}
	if len(export.Messages) == 0 {
		export.Messages = []int64{m.first.UnixMicro()}
	}
	account.cover(export, lacking)
	if account.WithoutEffect > 0 && account.WithoutMessage > 0 {
		account.Closest, err = m.closestPairs(ctx)
	}
	return err
}

func (a *Account) cover(export coverage.Export, lacking []int64) {
	instant := func(micros int64) time.Time { return time.UnixMicro(micros).UTC() }
	uncovered := export.Judge(lacking)
	a.First = instant(export.Messages[0])
	a.Last = instant(export.Messages[len(export.Messages)-1])
	a.WithoutMessage = int64(len(lacking))
	a.Before = uncovered.Before
	a.After = uncovered.After
	a.InGaps = uncovered.InGaps
	for _, gap := range uncovered.Gaps {
		a.Gaps = append(a.Gaps, Window{From: instant(gap.From), To: instant(gap.To)})
	}
}
