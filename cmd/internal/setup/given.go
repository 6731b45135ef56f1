package setup

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/handler/state"
)

// holdings is what the sampled events hold: all that a handler could put into a row.
type holdings struct {
	members map[string]bool     // the folded names in any event
	types   string              // folded, one after the other
	values  map[string][]string // in lower case, by the key without its prefix
	micros  map[string][]int64  // the times among those
}

func holdingsOf(t *Table, w way) holdings {
	h := holdings{members: map[string]bool{}, values: map[string][]string{}, micros: map[string][]int64{}}
	for _, key := range w.asked {
		h.values[key] = append(w.split(strings.ToLower(key)), strings.ToLower(key))
	}
	for _, kind := range t.Handled {
		h.types += folded(kind.Name)
	}
	for _, e := range t.rows {
		key := strings.TrimPrefix(e.key, w.prefix)
		if h.values[key] != nil {
			h.micros[key] = append(h.micros[key], e.micros)
			h.values[key] = append(h.values[key], strings.ToLower(e.id), strings.ToLower(e.kind))
		}
		h.add(key, gjson.Parse(e.payload))
		h.add(key, gjson.Parse(e.metadata))
	}
	return h
}

func (h holdings) add(key string, v gjson.Result) {
	if v = unwrapped(v); v.IsObject() || v.IsArray() {
		v.ForEach(func(name, inner gjson.Result) bool {
			if name.Str != "" {
				h.members[folded(name.Str)] = true
			}
			h.add(key, inner)
			return true
		})
		return
	}
	if text := scalar(v); text != "" && h.values[key] != nil {
		h.values[key] = append(h.values[key], strings.ToLower(text))
		if at, fault := value.ParseInstant([]byte(text), time.UTC); fault == nil {
			h.micros[key] = append(h.micros[key], at.Micros)
		}
	}
}

// fewestRows is the number of rows from which their values count as evidence.
const fewestRows = 3

// ungiven returns those of some columns whose values no event of a row's key holds, and that no rule is likely to compute.
func (h holdings) ungiven(ctx context.Context, q db.Querier, w way, columns []state.FoundColumn,
) (names []string, err error) {
	rows, err := w.look(ctx, q, w.asked, "to_jsonb(s.*)")
	if refusal, is := errors.AsType[*pgconn.PgError](err); is && refusal.Code == pgerrcode.InsufficientPrivilege {
		return nil, nil // the role may read only some columns
	}
	if err != nil || len(rows) < fewestRows {
		return nil, err
	}
	for _, c := range columns {
		var cells []keyedRow
		for _, r := range rows {
			if v := gjson.Get(r.Value, gjson.Escape(c.Name)); v.Type != gjson.Null && v.String() != "" {
				cells = append(cells, keyedRow{r.Key, v.String()})
			}
		}
		if !h.gives(c, cells) {
			names = append(names, c.Name)
		}
	}
	return names, nil
}

var (
	referenceName = lazy.Regexp(`(^|_)(id|ID)$|[a-z]I[Dd]$|^id_`)
	label         = lazy.Regexp(`^[\pL_ -]+$`)
)

func refers(column string) bool { return referenceName().MatchString(column) }

// folded returns what all spellings of a name have in common.
func folded(text string) string {
	return strings.Join(word().FindAllString(strings.ToLower(text), -1), "")
}

// gives judges a column by its filled cells.
func (h holdings) gives(c state.FoundColumn, cells []keyedRow) bool {
	isTime := strings.HasPrefix(c.Kind, "timestamp")
	isOpaque := isTime || slices.Contains([]string{"text", "character varying", "citext", "uuid"}, c.Kind) || refers(c.Name)
	if !isOpaque || h.members[folded(c.Name)] { // a sum, a flag or a due date is computed
		return true
	}
	if len(cells) == 0 { // paid_at may only wait for the first OrderPaid that is processed
		stem := words(c.Name)[0]
		return isTime && len(stem) > 3 && strings.Contains(h.types, stem)
	}
	held, labels := 0, map[string]bool{}
	for _, cell := range cells {
		if (isTime && h.holdsTime(cell)) || h.holdsText(cell) {
			held++
		}
		labels[cell.Value] = true
	}
	const mostLabels = 12
	recur := len(labels) <= mostLabels && (len(labels) < len(cells) || len(cells) < fewestRows)
	isStatus := recur && !slices.ContainsFunc(cells, func(cell keyedRow) bool {
		return !label().MatchString(cell.Value)
	})
	return held*2 >= len(cells) || isStatus
}

// holdsText reports whether a cell is a value of its key's events, or has one as a part, as a full name does.
func (h holdings) holdsText(cell keyedRow) bool {
	const shortestPart = 4
	text := strings.ToLower(cell.Value)
	return slices.ContainsFunc(h.values[cell.Key], func(v string) bool {
		return v == text || (len(v) >= shortestPart && strings.Contains(text, v))
	})
}

// holdsTime reports whether a cell is a time of its key's events, perhaps rounded, in another zone, or some days later.
func (h holdings) holdsTime(cell keyedRow) bool {
	const smallestOffset = 15 * time.Minute
	at, fault := value.ParseInstant([]byte(cell.Value), time.UTC)
	return fault != nil || slices.ContainsFunc(h.micros[cell.Key], func(micros int64) bool {
		apart := time.UnixMicro(at.Micros).Sub(time.UnixMicro(micros))
		return (apart - apart.Round(smallestOffset)).Abs() < time.Second
	})
}
