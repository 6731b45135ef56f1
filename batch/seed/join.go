package seed

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

const (
	skew = time.Minute // by which the clocks of application and provider may differ
	// leastReach is how far outside its span a line may still be of an effect: a queue stands for hours, and so much a
	// wrong time zone shifts a line.
	leastReach = 24 * time.Hour
)

// The join probes indexes and stops at the first row that decides, so that one recipient with very many effects costs
// no more than many recipients. w is a wanted effect, l a line.
const (
	joinTablesSQL = `
		set local jit = off;
		create temporary table semeadura_querido (
			n bigint generated always as identity, chave text not null, evento_id text not null,
			ocorrido_em timestamptz not null, semelhanca bigint, valores jsonb, conteudo text
		) on commit drop;
		create temporary table semeadura_posse (like semeadura_linha, donos bigint, dono bigint) on commit drop;
		create temporary table semeadura_aberta (like semeadura_posse) on commit drop;
		create temporary table semeadura_juizo (querido bigint primary key, linha bigint not null, causa text) on commit drop`
	dropJoinTablesSQL = `drop table semeadura_querido, semeadura_posse, semeadura_aberta, semeadura_juizo`

	similar = ` l.semelhanca = w.semelhanca `
	equal   = similar + `and l.leituras @> w.valores `
	// Each span is written from both sides, for the index of either table.
	inSpan = ` l.saida between w.ocorrido_em - @skew::interval and w.ocorrido_em + @span::interval
		and w.ocorrido_em between l.saida - @span::interval and l.saida + @skew::interval `
	closeBy = ` l.saida between w.ocorrido_em - @skew::interval and w.ocorrido_em + @twice::interval
		and w.ocorrido_em between l.saida - @twice::interval and l.saida + @skew::interval `
	inReach = ` l.saida between w.ocorrido_em - @reach::interval and w.ocorrido_em + @span::interval + @reach::interval
		and w.ocorrido_em between l.saida - @span::interval - @reach::interval and l.saida + @reach::interval `
	unjudged = ` not exists (select from semeadura_juizo j where j.querido = w.n) `

	// Counts the effects that could own each line, up to two.
	ownersSQL = `
		insert into semeadura_posse
		select l.*, o.donos, o.dono from semeadura_linha l,
			lateral (select count(*) as donos, min(n) as dono from (
				select w.n from semeadura_querido w where` + equal + `and` + inSpan + `limit 2) two) o
		where l.tipo_efeito = @kind order by l.semelhanca, l.saida`

	// Judges the effects that could own a line; without a cause the match is unique. Lines are of one message if they
	// differ in nothing, as in exports that overlap, or only in their times while they have a receipt.
	ownedSQL = `
		insert into semeadura_juizo
		select w.n, f.n, case when other.donos > 1 then @shared::text when other.donos = 1 then @several::text end
		from semeadura_querido w
			cross join lateral (select * from semeadura_posse l where` + equal + `and` + inSpan + `
				order by l.saida, l.n limit 1) f
			left join lateral (select l.donos from semeadura_posse l where` + equal + `and` + inSpan + `
				and (l.donos > 1 or l.celulas <> f.celulas or l.recibo is distinct from f.recibo
					or l.recibo is null and l.saida <> f.saida)
				order by l.saida, l.n limit 1) other on true`

	// Collects the lines that no unique match explains.
	unexplainedSQL = `
		insert into semeadura_aberta
		select * from semeadura_posse l
		where not exists (select from semeadura_juizo j where j.querido = l.dono and j.causa is null)`

	// An effect without a line of its own may still have been sent: by any line that is close by, or by an unexplained
	// one within reach.
	nearlySQL = `
		insert into semeadura_juizo
		select w.n, l.n, case when l.leituras @> w.valores then @outside::text else @spelling::text end
		from semeadura_querido w, lateral (
			(select l.n, l.leituras from semeadura_posse l where` + similar + `and` + closeBy + `
				order by l.saida, l.n limit 1)
			union all
			(select l.n, l.leituras from semeadura_aberta l where` + similar + `and` + inReach + `
				order by l.saida, l.n limit 1)
			limit 1) l
		where` + unjudged

	// A match is not unique if its line is also close to an effect in doubt, for which it may have come late.
	contestedSQL = `
		update semeadura_juizo owner set causa = @shared
		from semeadura_posse l
		where owner.causa is null and l.n = owner.linha and exists (
			select from semeadura_querido w join semeadura_juizo j on j.querido = w.n
			where` + similar + `and` + closeBy + `and j.causa is not null offset 0)`

	// An event on which the handler fails may own any unexplained line of its time.
	unknownSQL = `
		insert into semeadura_juizo
		select w.n, l.n, @unchecked::text
		from semeadura_querido w,
			lateral (select l.n from semeadura_aberta l where` + inSpan + `order by l.saida, l.n limit 1) l
		where w.semelhanca is null`

	// A stray line is of no effect, and casts doubt on none.
	straySQL = `
		from semeadura_aberta l
		where l.donos = 0 and not exists (
			select from semeadura_querido w join semeadura_juizo j on j.querido = w.n
			where` + similar + `and` + inReach + `and j.causa in (@outside, @spelling) offset 0)`
)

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

// args returns the arguments of the join's statements. Durations are given in microseconds, since the length of a day
// depends on the session's time zone.
func (m *matcher) args() pgx.NamedArgs {
	s := m.log.spans()
	exact := func(d time.Duration) string { return fmt.Sprintf("%d microseconds", d.Microseconds()) }
	return pgx.NamedArgs{
		"kind": m.kind, "stored": m.stored, "most": mostKeys,
		"skew": exact(skew), "span": exact(s.span), "twice": exact(s.twice), "reach": exact(s.reach),
		"shared": SharedLine, "several": SeveralLines, "outside": OutsideSpan, "spelling": Respelled,
		"unchecked": Unchecked,
	}
}

// join judges each wanted effect that has to do with a line.
func (m *matcher) join(ctx context.Context) error {
	for _, step := range []struct{ prepare, sql string }{
		{`create index on semeadura_querido (semelhanca, ocorrido_em); create index on semeadura_querido (n);
			analyze semeadura_querido`, ownersSQL},
		{`create index on semeadura_posse (semelhanca, saida, n); create index on semeadura_posse (n);
			analyze semeadura_posse`, ownedSQL},
		{`analyze semeadura_juizo`, unexplainedSQL},
		{`create index on semeadura_aberta (semelhanca, saida, n); analyze semeadura_aberta`, nearlySQL},
		{`analyze semeadura_juizo`, contestedSQL},
		{`create index on semeadura_aberta (saida, n)`, unknownSQL},
	} {
		if err := m.stage.script(ctx, step.prepare); err != nil {
			return err
		}
		if _, err := m.stage.tx.Exec(ctx, step.sql, m.args()); err != nil {
			return err
		}
	}
	return nil
}
