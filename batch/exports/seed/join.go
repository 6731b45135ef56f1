package seed

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/send/doubt"
)

const (
	skew = time.Minute // by which the clocks of application and provider may differ
	// leastReach is how far outside its span a line may still be of an effect: a queue stands for hours, and so much a
	// wrong time zone shifts a line.
	leastReach = 24 * time.Hour
	// latestBounce is how long after a message its failure is looked for. Mail servers try for some three days.
	latestBounce = 4 * 24 * time.Hour
)

// The join probes indexes and stops at the first row that decides, so that one recipient with very many effects costs
// no more than many recipients.
const (
	joinTablesSQL = `
		set local jit = off;
		create temporary table semeadura_mensagem (
			n bigint, arquivo bigint, linha bigint, saida timestamptz, semelhanca bigint, leituras jsonb, celulas text,
			recibo text, receipt text, clues bigint[], sent_lines bigint, was_opened_later boolean,
			is_only_accepted boolean,
			outcome text
		) on commit drop;
		create temporary table semeadura_querido (
			n bigint generated always as identity, chave text not null, evento_id text not null,
			ocorrido_em timestamptz not null, semelhanca bigint, valores jsonb, conteudo text, near_clues bigint[],
			lasting_clues bigint[], is_due boolean, exact_values jsonb, own_content text
		) on commit drop;
		create temporary table semeadura_posse (
			n bigint, saida timestamptz, semelhanca bigint, leituras jsonb, sent_lines bigint, outcome text,
			donos bigint,
			dono bigint
		) on commit drop;
		create temporary table semeadura_aberta (n bigint, saida timestamptz, semelhanca bigint, donos bigint)
			on commit drop;
		create temporary table semeadura_juizo (querido bigint primary key, linha bigint not null, causa text)
			on commit drop;
		create temporary table semeadura_falta (like semeadura_querido, is_in_scope boolean) on commit drop;
		create temporary table semeadura_pista (clue bigint, saida timestamptz, n bigint, standing int) on commit drop`
	dropJoinTablesSQL = `
		drop table semeadura_mensagem, semeadura_querido, semeadura_posse, semeadura_aberta, semeadura_juizo,
			semeadura_falta,
			semeadura_pista, semeadura_feito, semeadura_propria`

	similar = ` message.semelhanca = wanted.semelhanca `
	equal   = similar + `and message.leituras @> wanted.valores `
	// Each span is written from both sides, for the index of either table.
	inSpan = ` message.saida between wanted.ocorrido_em - @skew::interval and wanted.ocorrido_em + @span::interval
		and wanted.ocorrido_em between message.saida - @span::interval and message.saida + @skew::interval `
	closeBy = ` message.saida between wanted.ocorrido_em - @skew::interval and wanted.ocorrido_em + @twice::interval
		and wanted.ocorrido_em between message.saida - @twice::interval and message.saida + @skew::interval `
	inReach = ` message.saida between wanted.ocorrido_em - @reach::interval
			and wanted.ocorrido_em + @span::interval + @reach::interval
		and wanted.ocorrido_em between message.saida - @span::interval - @reach::interval and message.saida + @reach::interval `
	unjudged = ` not exists (select from semeadura_juizo judged where judged.querido = wanted.n) `

	// The case of an address counts only where it alone tells two effects apart.
	heedCaseSQL = `
		update semeadura_querido set valores = exact_values
		where valores in (select valores from semeadura_querido group by valores having count(distinct exact_values) > 1)`

	// Counts the effects that could own each message, up to two. One that the ledger has sent at that time counts too.
	ownersSQL = `
		insert into semeadura_posse
		select message.n, saida, semelhanca, leituras, sent_lines, outcome,
			owners.donos + (own.chave <> owners.chave is true)::int, owners.dono
		from semeadura_mensagem message left join semeadura_propria own using (n),
			lateral (select count(*) as donos, min(n) as dono, min(chave) as chave from (
				select wanted.n, wanted.chave from semeadura_querido wanted where` + equal + `and` + inSpan + `limit 2) two) owners
		where outcome in ('sent', 'open') and (own.n is null or owners.donos > 0) order by semelhanca, saida`

	// Judges the effects that could own a message; without a cause the match is unique.
	ownedSQL = `
		insert into semeadura_juizo
		select wanted.n, first.n, case when other.donos > 1 then @shared::text when other.donos = 1 then @several::text
			when first.outcome = 'open' then @open::text end
		from semeadura_querido wanted
			cross join lateral (select * from semeadura_posse message where` + equal + `and` + inSpan + `
				order by message.saida, message.n limit 1) first
			left join lateral (select message.donos from semeadura_posse message where` + equal + `and` + inSpan + `
				and (message.donos > 1 or message.n <> first.n)
				order by message.saida, message.n limit 1) other on true`

	// Collects the messages that no unique match explains.
	unexplainedSQL = `
		insert into semeadura_aberta
		select n, saida, semelhanca, donos from semeadura_posse message
		where not exists (select from semeadura_juizo judged where judged.querido = message.dono and judged.causa is null)`

	// The standings of a message that shares a clue with such an effect.
	matchedOnce, inDoubt, ownerless, onlyOpened = "0", "1", "2", "3"

	cluesSQL = `
		insert into semeadura_pista
		select clue, message.saida, message.n, case when message.outcome = 'opening' then ` + onlyOpened + `
			when loose.donos = 0 then ` + ownerless + ` when loose.donos > 0 then ` + inDoubt + ` else ` + matchedOnce + ` end
		from semeadura_mensagem message left join semeadura_aberta loose using (n), unnest(message.clues) clue
		where message.outcome in ('sent', 'open', 'opening') and exists (select from semeadura_falta)
			and (loose.n is not null or not exists (select from semeadura_propria own where own.n = message.n))
			and clue in (select unnest(near_clues || lasting_clues) from semeadura_falta)`

	// An effect without a message of its own may still have been sent. Each row of the list is one way: by a message
	// with one of some clues and with some standing, in some time.
	nearlySQL = `
		insert into semeadura_juizo
		select wanted.n, message.n, case when message.outcome = 'opening' then @opened::text
			when message.leituras @> wanted.valores then @outside::text else @spelling::text end
		from semeadura_falta wanted,
			lateral (select ocorrido_em - @skew::interval as soonest, ocorrido_em - @reach::interval as reach_from,
				ocorrido_em + @span::interval + @reach::interval as reach_to) times,
			lateral (
				select found.n from (values
					(near_clues, ` + matchedOnce + `, soonest, ocorrido_em + @twice::interval),
					(near_clues, ` + ownerless + `, soonest, reach_to),
					(near_clues, ` + ownerless + `, reach_from, soonest),
					(near_clues, ` + inDoubt + `, reach_from, reach_to),
					(case when is_in_scope then lasting_clues end, ` + ownerless + `, reach_from, 'infinity'),
					(case when is_in_scope then lasting_clues end, ` + inDoubt + `, reach_from, 'infinity'),
					(near_clues, ` + onlyOpened + `, soonest, reach_to)) way(clues, standing, since, until),
					unnest(way.clues) own(clue),
					lateral (select n from semeadura_pista
						where clue = own.clue and standing = way.standing and saida between way.since and way.until
						order by saida, n limit 1) found
				limit 1) near,
			lateral (select * from semeadura_mensagem where n = near.n offset 0) message
		where wanted.n in (
			select n from semeadura_falta, unnest(near_clues || lasting_clues) clue
			where clue in (select clue from semeadura_pista))`

	// A match is not unique if its message is also close to an effect in doubt, for which it may have come late.
	contestedSQL = `
		update semeadura_juizo owner set causa = @shared
		from semeadura_posse message
		where owner.causa is null and message.n = owner.linha and exists (
			select from semeadura_querido wanted join semeadura_juizo judged on judged.querido = wanted.n
			where` + similar + `and` + closeBy + `and judged.causa is not null offset 0)`
	citedSQL = `
		update semeadura_juizo set causa = @shared
		where causa is null and linha in (select linha from semeadura_juizo where causa is not null)`

	// An event on which the handler fails may own any unexplained message of its time.
	unknownSQL = `
		insert into semeadura_juizo
		select wanted.n, message.n, @unchecked::text
		from semeadura_querido wanted, lateral (
			select message.n from semeadura_aberta message where` + inSpan + `order by message.saida, message.n limit 1) message
		where wanted.semelhanca is null`

	// Leaves the stray messages, which are of no effect and cast doubt on none.
	keepStraysSQL = `
		delete from semeadura_aberta message
		where message.donos > 0 or exists (
			select from semeadura_querido wanted join semeadura_juizo judged on judged.querido = wanted.n
			where` + similar + `and` + inReach + `and judged.causa in (@outside, @spelling) offset 0)`
	dropCitedSQL = `
		delete from semeadura_aberta where n in (select linha from semeadura_juizo where causa in (@outside, @spelling))`
)

// lackingSQL collects the effects without a message of their own.
var lackingSQL = `
	insert into semeadura_falta
	select wanted.*, not @has_scope::boolean or exists (
		select from evento_arquivado event where event.id = wanted.evento_id and ` + scopesql.HasEvent + ` offset 0)
	from semeadura_querido wanted where semelhanca is not null and` + unjudged

// spans are the durations of the join, for a log.
type spans struct {
	span  time.Duration // from an event to its latest line
	twice time.Duration // up to here a line is close by
	reach time.Duration // beyond either end of the span
}

func (l Log) within() time.Duration { return cmp.Or(l.Within, DefaultWithin) }

func (l Log) spans() spans {
	span := l.within() + skew
	return spans{span: span, twice: max(span, 2*l.within()), reach: max(l.within(), leastReach)}
}

// exact gives a duration in microseconds, since the length of a day depends on the session's time zone.
func exact(d time.Duration) string { return fmt.Sprintf("%d microseconds", d.Microseconds()) }

// args returns the arguments of the join's statements.
func (m *matcher) args() pgx.NamedArgs {
	s := m.log.spans()
	lead := skew
	if m.lines.sent > 0 && m.lines.wholeDays == m.lines.sent {
		// A date is read as its first instant, and its message may be of an event at any time of that day.
		lead = 24*time.Hour - time.Microsecond
		s.reach += lead
	}
	unknown := cmp.Or(m.Unknown, new(Window))
	rule, _ := record.RuleOf(m.Rules, m.stored)
	args := pgx.NamedArgs{
		"kind": m.kind, "stored": m.stored, "most": mostKeys, "receipt": m.lines.receiptColumn,
		"skew": exact(lead), "span": exact(s.span), "twice": exact(s.twice), "reach": exact(s.reach),
		"bounce": exact(max(latestBounce, s.span)), "began": m.first, "ended": m.last,
		"shared": doubt.SharedLine, "several": doubt.SeveralLines, "outside": doubt.OutsideSpan, "spelling": doubt.Respelled,
		"unchecked": doubt.Unchecked, "open": doubt.OpenOutcome, "opened": doubt.OnlyOpened,
		"has_scope": m.Scope != nil, "unknown_from": unknown.From, "unknown_to": unknown.To,
		"with_corrections": record.KindNames(m.Rules, m.stored, rule.Correction, rule.Retraction),
		"has_steps":        m.lines.hasSteps(), "has_failures": m.hasFailures,
		// A status that all lines share counts as sent, and the report names it as unclear.
		"takes_unfinished": m.lines.unfinished == m.lines.sent && len(m.report.Unclear) > 0,
	}
	maps.Copy(args, scopesql.Args(*cmp.Or(m.Scope, new(record.Scope)), nil))
	return args
}

// execute runs statements with the join's arguments.
func (m *matcher) execute(ctx context.Context, statements ...string) error {
	for _, sql := range statements {
		if _, err := m.stage.tx.Exec(ctx, sql, m.args()); err != nil {
			return err
		}
	}
	return nil
}

// join judges each wanted effect that has to do with a message.
func (m *matcher) join(ctx context.Context) error {
	return m.execute(ctx,
		laterFailuresSQL, ownersSQL,
		`create index on semeadura_posse (semelhanca, saida, n)`, `analyze semeadura_posse (n, semelhanca, saida, dono)`,
		ownedSQL, `analyze semeadura_juizo`, outdatedMatchesSQL,
		unexplainedSQL, `create index on semeadura_aberta (saida, n)`, `analyze semeadura_aberta`,
		lackingSQL, `analyze semeadura_falta (n, semelhanca, ocorrido_em)`,
		cluesSQL, `create index on semeadura_pista (clue, standing, saida, n)`, `analyze semeadura_pista`,
		nearlySQL, `analyze semeadura_juizo`, contestedSQL, citedSQL, unknownSQL, keepStraysSQL, dropCitedSQL)
}
