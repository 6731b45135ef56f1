package match

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/exports/internal/entries"
	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/batch/exports/internal/receipt"
	"reprise.dev/reprise/batch/exports/matcher"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/provider/sentkey"
)

// period is the time around the uncertain attempts in which each done effect must have its line.
const period = 24 * time.Hour

// The names under which an effect's keys are compared, beside the members of its content.
const (
	keyMember     = "(key)"
	sentKeyMember = "(sent key)"
	eventMember   = "(event)"
)

// effect is one that a list may tell of.
type effect struct {
	*entries.Row
	kind *kind
}

// kind has what the effects of one kind share.
type kind struct {
	contract            provider.Config
	isStep, isStatement bool
}

func (e *effect) wasReviewed() bool { return e.IsOpen() || e.Standing == matcher.Confirmed }

const (
	stepsSQL      = `select kind, step::text from reparo, jsonb_each(passos) recorded(kind, step)`
	otherKindsSQL = `select distinct tipo_efeito from efeito_grupos() where tipo_efeito <> $1`
)

// known has the effects that a list may tell of.
type known struct {
	reader  entries.Reader
	options *Options
	steps   map[string]string
	kinds   map[string]*kind
	period  matcher.Span
	effects []*effect
}

// readEffects takes all uncertain and resent effects, and the others that were attempted around those of the list's
// time. Of those that were simply sent, a long list gets a sample at first.
func readEffects(ctx context.Context, tx pgx.Tx, sheet *list) (k *known, err error) {
	k = &known{reader: entries.Reader{Querier: tx}, options: sheet.options, kinds: map[string]*kind{}}
	k.steps, err = db.Pairs[string, string](ctx, tx, stepsSQL)
	if err := cmp.Or(err, db.RaiseLimits(ctx, tx), k.reader.Open(ctx, k.take)); err != nil {
		return nil, err
	}
	k.period = sheet.periodAround(k.effects)
	k.reader.Step = sheet.linesIn(k.period)/sampledEffects + 1
	return k, k.reader.Tried(ctx, k.period, k.take)
}

func (k *known) effectOf(row *entries.Row) effect {
	if k.kinds[row.Kind] == nil {
		step := gjson.Parse(k.steps[row.Kind])
		contract := k.options.ContractOf(row.Key)
		contract.Receipt = cmp.Or(contract.Receipt, provider.Sign(step.Get("Receipt").Str))
		k.kinds[row.Kind] = &kind{contract, step.Exists(), step.Get("IsStatement").Bool()}
	}
	return effect{row, k.kinds[row.Kind]}
}

func (k *known) take(row *entries.Row) error {
	e := k.effectOf(row)
	if found := receiptIn(&e.kind.contract, row.Answer); found != "" {
		row.Receipts = []string{found}
	}
	row.Answer = nil
	if !e.kind.isStatement {
		k.effects = append(k.effects, &e)
	}
	return nil
}

// complete adds the effects that the sample lacks, unless they bear on nothing: those of the list's kind whose messages
// it settles, and those of other kinds that could own no further line.
func (k *known) complete(ctx context.Context, found *fit, settled *matcher.Settled) error {
	var keys []string
	own := k.reader
	own.Kinds = []string{found.kind}
	err := own.Others(ctx, k.period, func(row *entries.Row) {
		e := k.effectOf(row)
		if !settled.Take([]gjson.Result{cell.Of(e.value(found.links[0].member))},
			receiptIn(&e.kind.contract, row.Answer)) {
			keys = append(keys, row.Key)
		}
	})
	if err != nil {
		return err
	}
	others := k.reader
	others.Kinds, err = db.Collect(ctx, k.reader.Querier, pgx.RowTo[string], otherKindsSQL, found.kind)
	others.Kinds = slices.DeleteFunc(others.Kinds, func(kind string) bool { return gjson.Get(k.steps[kind], "IsStatement").Bool() })
	if err == nil && len(others.Kinds) > 0 {
		err = others.Others(ctx, k.period, func(row *entries.Row) {
			e := k.effectOf(row)
			for _, value := range e.values() {
				if settled.Leaves([]gjson.Result{cell.Of(value)}) {
					keys = append(keys, row.Key)
					break
				}
			}
		})
	}
	return cmp.Or(err, k.reader.ByKeys(ctx, keys, k.take))
}

// linesIn counts the lines with any time in a period.
func (l *list) linesIn(period matcher.Span) (lines int) {
	for _, line := range l.Lines {
		if slices.ContainsFunc(l.timings, func(read *timing) bool { return period.Has(read.of(line)) }) {
			lines++
		}
	}
	return lines
}

// periodAround is empty if the list has nothing of the time of any attempt.
func (l *list) periodAround(open []*effect) matcher.Span {
	var ofList, ofAttempts matcher.Span
	for _, read := range l.timings {
		if read.span.From != 0 {
			ofList = ofList.With(read.span.From.Add(-matcher.Nearby)).With(read.span.Until.Add(matcher.Nearby))
		}
	}
	ofList.Until = max(ofList.Until, matcher.At(l.options.CompleteUntil))
	for _, e := range open {
		if e.WasTried() && e.QuietFrom > ofList.From && e.FirstAttempt < ofList.Until {
			ofAttempts = ofAttempts.With(e.FirstAttempt.Add(-period)).With(e.QuietFrom.Add(period))
		}
	}
	return matcher.Span{From: max(ofList.From, ofAttempts.From), Until: min(ofList.Until, ofAttempts.Until)}
}

// values returns those that can identify an effect, by their members, and in the spelling by which they are compared.
func (e *effect) values() map[string]string {
	values := map[string]string{}
	for _, member := range []string{keyMember, eventMember, sentKeyMember} {
		if value := e.value(member); value != "" {
			values[member] = value
		}
	}
	for _, object := range [][]byte{e.Context, e.Content} {
		eachMember(gjson.ParseBytes(object), "", func(path string, member gjson.Result) {
			if path != sentkey.Member && canIdentify(path, member, e.EventID) {
				values[path] = cell.Loose(cell.Text(member))
			}
		})
	}
	return values
}

// value returns that of one member, or "".
func (e *effect) value(member string) string {
	switch member {
	case keyMember:
		return cell.Loose(e.Key)
	case eventMember:
		return cell.Loose(e.EventID)
	case sentKeyMember:
		if sent := cmp.Or(sentkey.In(e.Context), e.kind.contract.SentKey(e.Key)); sent != e.Key {
			return sent
		}
		return ""
	}
	return cell.Loose(cmp.Or(cell.Text(gjson.GetBytes(e.Content, member)),
		cell.Text(gjson.GetBytes(e.Context, member))))
}

// eachMember visits the plain values of an object. Of a list it takes only the first items, since a group's rows may
// be thousands.
func eachMember(object gjson.Result, path string, visit func(path string, member gjson.Result)) {
	const mostItems = 3
	var items int
	object.ForEach(func(name, member gjson.Result) bool {
		inner := path + gjson.Escape(name.String())
		if member.IsObject() || member.IsArray() {
			eachMember(member, inner+".", visit)
		} else {
			visit(inner, member)
		}
		items++
		return object.IsObject() || items < mostItems
	})
}

var referenceName = lazy.Regexp(`(?i)(^|[_ .])(no|nr|num|numero|ref|reference|order|pedido|invoice|account)$`)

// canIdentify accepts references and addresses. Words, times and amounts are also those of other people's lines.
func canIdentify(path string, member gjson.Result, event string) bool {
	text := cell.Text(member)
	name := path[strings.LastIndexByte(path, '.')+1:]
	if cell.IsBareNumber(text) {
		isNamedSo := money.NamesIdentifier(name) || referenceName().MatchString(name)
		isInKey := slices.Contains(strings.Split(event, "/"), text)
		return isNamedSo || (!matcher.NamesAmount(name) && (isInKey || member.Type == gjson.String))
	}
	isReference := member.Type == gjson.String && (strings.ContainsAny(text, "0123456789@_") || money.NamesIdentifier(name))
	return isReference && text != "" && !outcome.IsTime(text) && !hasFraction(text)
}

func hasFraction(text string) bool {
	written, _ := money.Read(text)
	return written.Decimals == 1 || written.Decimals == 2
}

// receiptIn takes an answer's id where the contract names no receipt.
func receiptIn(contract *provider.Config, stored []byte) string {
	if stored == nil {
		return ""
	}
	answer, own := contract.ReadStored(stored)
	for _, found := range []gjson.Result{gjson.ParseBytes(own), gjson.GetBytes(answer, "id")} {
		if found.Type == gjson.String || found.Type == gjson.Number {
			// An earlier release has stored the long ids of SendGrid's lists.
			return receipt.AsAnswered(receipt.SendGridColumn, strings.Trim(cell.Text(found), "<>"))
		}
	}
	return ""
}
