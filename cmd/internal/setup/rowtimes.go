package setup

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/schema/bilingual"
)

// A default or a name only suggests which time of a row is that of its creation. The rows can show it: that time
// differs from row to row, and it rises with a serial id.

// timeEvidenceSQL takes the sample, its times as a list of values, and the sequence in which its rows were inserted.
// Rows that are inserted side by side may take their ids and their times in another order, hence the minute.
const timeEvidenceSQL = `
	select index, count(at) > 1 and min(at) = max(at) as is_constant,
		20 * count(*) filter (where at < previous - interval '1 minute') > count(at) as jumps_back
	from (
		select times.index, times.at, lag(times.at) over (partition by times.index order by %[3]s) as previous
		from %[1]s, lateral (values %[2]s) times(index, at) where isfinite(times.at)) timed
	group by index`

type timeEvidence struct {
	Index                 int
	IsConstant, JumpsBack bool
}

// unlikelyTimes returns the indexes of the times that are the same in all rows, and of those that do not rise with the
// serial id.
func (l look) unlikelyTimes(ctx context.Context, timed fields) (constant, unordered []int, err error) {
	insertion := "times.at" // Without a serial id, every time rises.
	if l.serial != "" {
		insertion = "t." + pgx.Identifier{l.serial}.Sanitize()
	}
	evidence, err := db.Collect(ctx, l.tx, pgx.RowToStructByName[timeEvidence],
		fmt.Sprintf(timeEvidenceSQL, "("+l.sample+") t", timed.values("timestamptz"), insertion))
	constant = []int{}
	unordered = []int{}
	for _, column := range evidence {
		if column.IsConstant {
			constant = append(constant, column.Index)
		}
		if column.JumpsBack {
			unordered = append(unordered, column.Index)
		}
	}
	return constant, unordered, err
}

// precedingSQL counts the rows in which another time is more than an hour before the chosen one, and all rows. A round
// time beside one from a clock is planned, such as the start of a period.
const precedingSQL = `
	select count(*) filter (where other < chosen - interval '1 hour'
			and (other <> date_trunc('minute', other) or chosen = date_trunc('minute', chosen))), count(*)
	from (select t.%[2]s::timestamptz as other, t.%[3]s::timestamptz as chosen from (%[1]s) t) timed`

// doubtTime returns a concern if the rows leave open which of the ranked times is that of their creation. That is so if
// a time that is as likely as the first often lies hours before it.
func (l look) doubtTime(ctx context.Context, ranked fields) ([]Concern, error) {
	chosen := ranked[0]
	var remedies []Remedy
	for _, other := range ranked[1:] {
		if other.unlikeliness > chosen.unlikeliness || (other.Dated && !chosen.Dated) {
			continue
		}
		var earlier, all int64
		err := l.tx.QueryRow(ctx, fmt.Sprintf(precedingSQL, l.sample, other.Quoted, chosen.Quoted)).Scan(&earlier, &all)
		if err != nil {
			return nil, err
		}
		if 20*earlier > all {
			remedies = append(remedies, Remedy{Flag: "--column", Value: "time=" + other.Name, Evidence: bilingual.Errorf(
				"more than an hour earlier in %d of %d rows", "mais de uma hora antes em %d de %d linhas", earlier, all)})
		}
	}
	if len(remedies) == 0 {
		return nil, nil
	}
	return []Concern{{Topic: OfTime, Remedies: remedies, Reason: bilingual.Errorf(
		"%s is taken for the time of a row, but the rows do not show that it is the right one; it decides which rows a "+
			"window has",
		"%s foi tomado como o horário de uma linha, mas as linhas não mostram que é o certo; ele decide quais linhas uma "+
			"janela tem", chosen.Name)}}, nil
}
