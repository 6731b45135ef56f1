package match

import (
	"cmp"
	"context"
	"slices"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/exports/matcher"
	"reprise.dev/reprise/schema/bilingual"
)

// reading is what the matcher makes of a list under one fit.
type reading struct {
	*list
	*fit
	layout  matcher.Layout
	effects []*matcher.Effect
	*matcher.Judgment
	// failure is that of the first request which could not be read.
	failure error
	// verdicts has one for each effect of the kind that is or was in review.
	verdicts []*verdict
	// damage is the fault of a line that has neither a value nor a time, so that it may be anybody's.
	damage   error
	warnings []error
}

type verdict struct {
	of      *effect
	judged  *matcher.Effect
	receipt string
}

// arrayItem matches the path of a member inside an array.
var arrayItem = lazy.Regexp(`\.\d+\.`)

// readAs prepares a list and the effects for the matcher.
func (l *list) readAs(ctx context.Context, found *fit, known *known, ev *evidence) (*reading, error) {
	r := &reading{list: l, fit: found}
	if arrayItem().MatchString(l.Columns[found.timing.column]) {
		return nil, refuse("each line holds a list of its own, as a page does; give the lines of those lists, one after the other",
			"cada linha contém uma lista própria, como uma página; informe as linhas dessas listas, uma após a outra")
	}
	if err := found.checkAgreement(l, ev); err != nil {
		return nil, err
	}
	l.goBy(found.timing)
	layout := matcher.Layout{
		Values: []int{found.links[0].column}, IsRespelled: true, Timing: matcher.Timing{Within: matcher.Nearby},
		Ignored: l.Harmless(l.options.Meanings.Sent), Flaw: r.findFlaw(),
		Vouched: matcher.Span{Until: matcher.At(l.options.CompleteUntil)},
	}
	for _, read := range l.timings {
		layout.Ignored = append(layout.Ignored, read.column)
	}
	for _, other := range slices.Concat(found.links[1:], found.weakLinks) {
		layout.AliasNames = append(layout.AliasNames, other.member)
	}
	if err := found.chooseReceiptColumn(l, ev, &layout); err != nil {
		return nil, err
	}
	if known.reader.Step > 1 {
		layout.Settled = matcher.NewSettled(&l.List, layout)
		if err := known.complete(ctx, found, layout.Settled); err != nil {
			return nil, err
		}
	}
	r.effects = r.forMatcher(known.effects, layout.AliasNames)
	if l.options.RequestSent != nil {
		byKey := make(map[string]*effect, len(known.effects))
		for _, e := range known.effects {
			byKey[e.Key] = e
		}
		layout.RequestOf = func(e *matcher.Effect) []byte {
			of := byKey[e.Key]
			request, err := l.options.RequestSent(ctx, Attempt{of.Key, of.Execution, of.Content, of.Context})
			r.failure = cmp.Or(r.failure, err)
			return request
		}
	}
	r.layout = layout
	return r, nil
}

func (r *reading) forMatcher(known []*effect, aliases []string) (effects []*matcher.Effect) {
	main := r.links[0]
	var isListed map[string]bool
	for _, e := range known {
		judged := &matcher.Effect{Key: e.Key, Entry: &e.Entry, IsInScope: true}
		effects = append(effects, judged)
		if e.Kind != r.kind {
			// Nothing says under which member another kind would stand in the list.
			if isListed == nil {
				isListed = r.valuesIn(main.column)
			}
			var listed string
			for _, value := range e.values() {
				if isListed[value] {
					listed = max(listed, value)
				}
			}
			judged.OtherKind = e.Kind
			judged.Values = []gjson.Result{cell.Of(listed)}
			continue
		}
		judged.Values = []gjson.Result{cell.Of(e.value(main.member))}
		for _, member := range aliases {
			judged.Aliases = append(judged.Aliases, e.value(member))
		}
		// The content of a step that an export has recorded would only blur the columns of the requests.
		if !e.IsSeeded {
			judged.Content = e.Content
		}
		if e.wasReviewed() {
			r.verdicts = append(r.verdicts, &verdict{of: e, judged: judged})
		}
	}
	return effects
}

func (l *list) valuesIn(column int) map[string]bool {
	values := map[string]bool{}
	for _, line := range l.Lines {
		values[cell.Loose(line.Text(column))] = true
	}
	return values
}

// findFlaw returns why the files themselves cannot show that anything is absent, or "".
func (r *reading) findFlaw() matcher.Cause {
	isDamaged := func(line *matcher.Line) bool { return line.At == 0 && line.Text(r.links[0].column) == "" }
	if at := slices.IndexFunc(r.Lines, isDamaged); at >= 0 {
		r.damage = bilingual.Errorf("line %w: %w", "linha %w: %w", r.place(r.Lines[at]), r.faultOf(r.Lines[at]))
	}
	switch {
	case r.timing.lacksZone:
		return matcher.NoZone
	case r.damage != nil:
		return matcher.DamagedLine
	case len(r.pages.Incomplete()) > 0:
		return matcher.LacksPage
	}
	return ""
}

// checkKind refuses a list that may be of something else. Either receipts prove it, or an effect that is or was in
// review has a line that no other kind may own.
func (r *reading) checkKind() error {
	fits := r.IsProven
	var difference string
	for _, v := range r.verdicts {
		message := v.judged.Message
		difference = cmp.Or(difference, v.judged.Difference)
		if message == nil || !v.of.Attempts().Has(message.At) || v.judged.Difference != "" || v.judged.Cause == matcher.SimilarLine {
			continue
		}
		fits = true
		if other := r.RivalKind(message); other != "" && r.options.Kind == "" {
			return errSeveralKinds(r.kind, other)
		}
	}
	switch {
	case fits:
		return nil
	case difference != "":
		return refuse(
			"the lines with the values of the uncertain effects of %s have other amounts or texts, such as %s; is it the right "+
				"list? If that column is harmless, say so with --sent 'COLUMN=*'",
			"as linhas com os valores dos efeitos incertos de %s têm outras quantias ou textos, como %s; é a lista certa? Se "+
				"essa coluna é inofensiva, diga isso com --sent 'COLUNA=*'", r.kind, difference)
	}
	return errOfOtherEffects(r.kind)
}
