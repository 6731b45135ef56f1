package lookup

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/exports/exportfile"
	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/exports/internal/entries"
	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/batch/exports/matcher"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/provider/recipient"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// found has what the program of that name gives for an effect, as the lines of a list.
type found struct {
	matcher.List
	listing *provider.Listing
	// receipts has that of each line, as JSON.
	receipts []json.RawMessage
	// recipient is today's row, if the look-up has needed it.
	recipient json.RawMessage
}

// The program has chosen the lines by the effect's values, so all have the same in this column.
const (
	chosenColumn  = "(found)"
	receiptColumn = "receipt"
)

func (q inquiry) fetch(ctx context.Context, row *entries.Row) (*found, error) {
	f := new(found)
	if q.provider.Search.Recipient != "" || recipient.Credentials(row.Context) != nil {
		query, err := recipient.Parse(cmp.Or(q.provider.Search.Recipient, q.rule.Recipient))
		if err != nil {
			return nil, err
		}
		query.IsOfStep = q.rule.IsStep
		f.recipient, _, err = query.Row(ctx, q.Pool, row.EventID, row.Content)
		if err != nil {
			return nil, err
		}
	}
	about, isSame := q.attemptOf(row, f)
	if !isSame {
		return nil, bilingual.New("its recipient is gone, or has another credential, which may be that of another account",
			"o destinatário dele sumiu, ou tem outra credencial, que pode ser de outra conta")
	}
	var err error
	f.listing, err = q.provider.List(ctx, row.Kind, about)
	if err != nil {
		return nil, err
	}
	items, err := f.listing.Found(ctx, row.Content)
	request := q.requestOf(ctx, row, f)
	if request == nil {
		request = row.Content
	}
	for _, item := range items {
		err = cmp.Or(err, f.add(gjson.ParseBytes(item), request))
	}
	return f, err
}

// attemptOf gives an effect the credentials of today's row, and reports whether those are its own.
func (q inquiry) attemptOf(row *entries.Row, f *found) (about ledger.Attempt, isSame bool) {
	about = ledger.Attempt{Key: row.Key, Content: row.Content}
	if q.provider.Search.Recipient == "" {
		about.Context, isSame = recipient.Reveal(row.Key, row.Context, f.recipient)
		return about, isSame
	}
	members := map[string]any{}
	_ = json.Unmarshal(row.Context, &members) // An effect need not have a context.
	members[recipient.Member] = f.recipient
	members[recipient.CredentialsMember] = slices.Collect(maps.Keys(gjson.ParseBytes(f.recipient).Map()))
	about.Context, _ = json.Marshal(members) // Each member is JSON.
	return about, f.recipient != nil
}

// add takes an item for one that the provider has, unless its status or its values say something else than that.
func (f *found) add(item gjson.Result, request []byte) error {
	receipt := item.Get(receiptColumn)
	at, isTime := exportfile.InstantOf(item.Get("time").String())
	if _, unusable := ledger.ParseReceipt(receipt.String()); unusable != nil || receipt.Type == gjson.JSON || !isTime {
		return bilingual.Errorf("found must give {receipt, time}, with the provider's id and a time that has a zone; it gives %s",
			"found deve dar {receipt, time}, com o id do provedor e um horário com fuso; ele dá %s", value.Excerpt(item.Raw))
	}
	delivery := outcome.Delivery{Step: outcome.Accepted}
	cells := []outcome.Token{{Column: chosenColumn, Value: chosenColumn}}
	item.ForEach(func(name, member gjson.Result) bool {
		switch name.Str {
		case "time":
		case "status":
			delivery.Step = outcome.StepOfItem(member.String())
		default:
			cells = append(cells, outcome.Token{Column: name.Str, Value: cell.Text(member)})
		}
		return true
	})
	if contradicts(gjson.ParseBytes(f.listing.ItemOf(receipt.String())), gjson.ParseBytes(request)) {
		delivery.Step = outcome.Unfinished
	}
	f.Add(matcher.Line{At: matcher.Instant(at)}, delivery, cells)
	f.receipts = append(f.receipts, json.RawMessage(receipt.Raw))
	return nil
}

// contradicts reports whether an item has a member of the request's body, in any case of its name, with other letters
// or digits. Such an item may be another message to the same person.
func contradicts(item, request gjson.Result) bool {
	plain := func(text string) string { return strings.ToLower(nonWord().ReplaceAllString(text, "")) }
	for _, body := range []gjson.Result{request.Get("body"), request.Get("form"), request} {
		for name, sent := range body.Map() {
			for otherName, listed := range item.Map() {
				isComparable := plain(name) == plain(otherName) && sent.Type != gjson.JSON && listed.Type != gjson.JSON
				if isComparable && listed.Type != gjson.Null && plain(sent.String()) != plain(listed.String()) {
					return true
				}
			}
		}
	}
	return false
}

var nonWord = lazy.Regexp(`[^\pL\pN]`)

// requestOf is nil if the provider has no program, or that fails. The content is then compared.
func (q inquiry) requestOf(ctx context.Context, row *entries.Row, f *found) []byte {
	about, _ := q.attemptOf(row, f)
	effect := ledger.Effect{EventID: row.EventID, Kind: row.Kind, Content: row.Content, Context: about.Context}
	request, _ := q.provider.Asked(ctx, effect)
	return request
}

func (q inquiry) judge(ctx context.Context, row *entries.Row, f *found) (*matcher.Effect, error) {
	values := []gjson.Result{cell.Of(chosenColumn)}
	asked := &matcher.Effect{Key: row.Key, Values: values, Content: row.Content, Entry: &row.Entry, IsInScope: true}
	others, err := q.rivalsOf(ctx, row, f)
	effects := []*matcher.Effect{asked}
	for _, other := range others {
		rival := &matcher.Effect{Key: other.Key, Values: values, Entry: &other.Entry}
		if other.Kind != row.Kind {
			rival.OtherKind = other.Kind
		}
		effects = append(effects, rival)
	}
	layout := matcher.Layout{
		Values: []int{f.Column(chosenColumn)}, Receipt: f.Column(receiptColumn),
		Timing:    matcher.Timing{Within: matcher.Nearby},
		Vouched:   matcher.Span{From: 1, Until: matcher.Forever},
		RequestOf: func(*matcher.Effect) []byte { return q.requestOf(ctx, row, f) },
	}
	if f.listing.HasNextPage() {
		layout.Flaw = matcher.LacksPage
	}
	matcher.Judge(&f.List, layout, effects)
	return asked, err
}

// rivalsOf returns the other effects that may own a line: one of any kind that has its receipt, and one of this kind
// whose look-up would find a line too.
func (q inquiry) rivalsOf(ctx context.Context, row *entries.Row, f *found) (rivals []*entries.Row, err error) {
	var times matcher.Span
	for _, line := range f.Lines {
		if line.At >= row.FirstAttempt.Add(-2*matcher.Nearby) {
			times = times.With(line.At)
		}
	}
	if times.From == 0 {
		return nil, nil
	}
	seen := map[string]bool{row.Key: true}
	take := func(other *entries.Row) error {
		hasReceipt := func(line *matcher.Line) bool {
			receipt := line.Text(f.Column(receiptColumn))
			return bytes.Contains(other.Answer, []byte(receipt)) &&
				slices.Contains(entries.IDsIn(other.Answer), receipt)
		}
		if seen[other.Key] {
			return nil
		}
		if slices.ContainsFunc(f.Lines, hasReceipt) || (other.Kind == row.Kind && q.findsTheSame(ctx, other, f)) {
			seen[other.Key] = true
			other.Receipts = entries.IDsIn(other.Answer)
			rivals = append(rivals, other)
		}
		return nil
	}
	// A call in flight may become uncertain, and an uncertain effect done, while this reads. So the open ones come
	// twice.
	reader := entries.Reader{Querier: q.Pool}
	longestDelay := q.provider.ActsWithin + q.provider.Timeout + 2*matcher.Skew
	around := matcher.Span{From: times.From.Add(-longestDelay), Until: times.Until.Add(matcher.Skew)}
	ofKind := entries.Reader{Querier: q.Pool, Kinds: []string{row.Kind}}
	err = cmp.Or(ofKind.Open(ctx, take), reader.Tried(ctx, around, take), ofKind.Open(ctx, take))
	return rivals, err
}

func (q inquiry) findsTheSame(ctx context.Context, other *entries.Row, f *found) bool {
	about, _ := q.attemptOf(other, f)
	if other.IsUnsent || (other.Content == nil && !other.WasTried()) || !f.listing.MayAnswer(ctx, about) {
		return false
	}
	items, err := f.listing.Found(ctx, other.Content)
	isShared := func(item json.RawMessage) bool {
		receipt := gjson.GetBytes(item, receiptColumn).Raw
		return slices.ContainsFunc(f.receipts, func(own json.RawMessage) bool { return string(own) == receipt })
	}
	return err != nil || slices.ContainsFunc(items, isShared)
}
