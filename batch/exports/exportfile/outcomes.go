package exportfile

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// Outcomes judges the columns of a seed's files together, because one page of an export may have only the failures.
type Outcomes struct {
	Meanings
	SentFlag string // what gives [Meanings.Sent] to the command; "" is --sent

	columns map[string]*seedColumn // by folded path
	named   map[string]bool        // the columns that a person names, and whether a file had each
	lines   int64                  // that count as sent
	table   string                 // of the configuration, if one describes a file as a log
}

// seedColumn is a member in all files.
type seedColumn struct {
	valueCounts
	path     string
	isStatus bool
	sayings  sayings
}

// UnclearColumn may show which effects were not sent. Its lines count as sent unless it is explained.
type UnclearColumn struct {
	Column string         `json:"column"`
	Values []UnclearValue `json:"values"`
	// Suspects are the values that most likely mean "not sent".
	Suspects []string `json:"suspects"`
}

// UnclearValue is a value of an [UnclearColumn]; * stands for all that are not listed.
type UnclearValue struct {
	Value string `json:"value"`
	Lines int64  `json:"lines"`
}

// Pair returns COLUMN=VALUE for [Meanings]. Signs in a name do not matter, so one that would end it is replaced.
func (u UnclearColumn) Pair(text string) string {
	return strings.ReplaceAll(u.Column, "=", "_") + "=" + text
}

// TellsNoOutcome reports whether the column parts the lines for a known reason: it has currencies or fees, or only
// Adyen's words for a refund on its way and at its end.
func (u UnclearColumn) TellsNoOutcome() bool {
	isOtherBooking := func(found UnclearValue) bool { return found.Value != "SentForRefund" && found.Value != "Refunded" }
	stem := heading.Stem(u.Column)
	hasOnlyRefunds := stem == recordType && !slices.ContainsFunc(u.Values, isOtherBooking)
	return hasOnlyRefunds || stem == "fee" || money.CurrencyOf("", []string{heading.Snake(u.Column)}) != ""
}

// Counts lists the values with the numbers of their lines.
func (u UnclearColumn) Counts() string {
	var list []string
	for _, v := range u.Values {
		list = append(list, fmt.Sprintf("%q (%d)", value.Excerpt(u.Column)+"="+v.Value, v.Lines))
	}
	return strings.Join(list, ", ")
}

func unclearColumn(path string, groups []outcome.Group) UnclearColumn {
	u := UnclearColumn{Column: path}
	for _, g := range groups {
		u.Values = append(u.Values, UnclearValue(g))
	}
	return u
}

// add takes what a whole file has shown.
func (o *Outcomes) add(d *decode.Decoder, x *export) error {
	if x.lines == 0 {
		return nil
	}
	if o.columns == nil {
		o.columns, o.named = map[string]*seedColumn{}, map[string]bool{}
	}
	if o.lines += x.root.objects; x.log != nil && !x.log.IgnoresKeys {
		o.table = "effects." + x.log.Kind + ".log"
	}
	for _, m := range x.met {
		if (m.role == usedRole && m.counted.Lines == 0) || slices.Contains(x.timeParts, m.path) {
			continue
		}
		x.countAbsent(m)
		if m.role == timeRole && heading.Fold(m.path) == heading.Fold(x.timeColumn) {
			m.blocking.Add("", x.untimed)
			x.untimed = 0
		}
		o.column(m.path).merge(m)
	}
	if x.timeColumn != "" && x.untimed > 0 { // the program has made it
		o.column(x.timeColumn).blocking.Add("", x.untimed)
	}
	if x.isTooWide {
		d.Count(bilingual.Errorf("only the first %d columns and members were examined for outcomes",
			"só as primeiras %d colunas e membros foram examinados em busca de desfechos", mostMembers))
	}
	for _, s := range x.sayings {
		switch o.named[s.column] = o.named[s.column] || s.lastLine > 0; {
		case s.lastLine > 0:
		case s.hasLeftOut: // its lines may all be unsent, or the file may be of another kind
			return o.lacking(s.column)
		default:
			d.Count(bilingual.Errorf("%s has no column %s", "%s não tem a coluna %s", d.File, s.column))
		}
	}
	return nil
}

func (o *Outcomes) column(path string) *seedColumn {
	name := cmp.Or(heading.Fold(path), path)
	if o.columns[name] == nil {
		o.columns[name] = &seedColumn{path: path}
	}
	return o.columns[name]
}

func (c *seedColumn) merge(m *member) {
	c.isStatus, c.sayings = c.isStatus || m.role == statusRole, append(c.sayings, m.sayings...)
	c.all.Merge(&m.all)
	c.counted.Merge(&m.counted)
	c.open.Merge(&m.open)
	c.blocking.Merge(&m.blocking)
}

func (o *Outcomes) lacking(column string) error {
	var paths []string
	for _, c := range o.columns {
		paths = append(paths, c.path)
	}
	if slices.Sort(paths); paths == nil {
		paths = []string{"-"}
	}
	return bilingual.Errorf(
		"you say what the values of %q mean, but no line has that column. Those that may show an outcome: %s",
		"você diz o que os valores de %q significam, mas nenhuma linha tem essa coluna. As que podem mostrar um desfecho: %s",
		column, mapping.ListNames(paths)).Because(record.ErrUsage)
}

// Unclear returns the columns that a person should explain. It fails if the seed cannot go on without that, or if a
// person has named a column that no file has.
func (o *Outcomes) Unclear() (unclear []UnclearColumn, err error) {
	for _, column := range slices.Sorted(maps.Keys(o.named)) {
		if !o.named[column] {
			return nil, o.lacking(column)
		}
	}
	var unexplained []string
	for _, name := range slices.Sorted(maps.Keys(o.columns)) {
		c := o.columns[name]
		if stopping := c.stoppingValues(); stopping != nil {
			unexplained = append(unexplained, unclearColumn(c.path, stopping.Groups()).Counts())
		} else if values := c.unclearValues(o.lines); values != nil {
			u := unclearColumn(c.path, values.Brief())
			u.Suspects = values.Suspects()
			unclear = append(unclear, u)
		}
	}
	if unexplained != nil {
		return nil, o.unexplained(strings.Join(unexplained, ", "))
	}
	return unclear, nil
}

// Splitting returns the columns that part the sent lines by a few words, by zeros or by signs, which nobody has
// explained. The usual meanings of a status do not hold once a person has had to call another of its values sent.
func (o *Outcomes) Splitting() (splitting []UnclearColumn) {
	return o.columnsThatSplit(func(c *seedColumn) bool {
		return c.counted.HasFewWords() || c.counted.HasSomeZeros() || c.counted.HasBothSigns()
	})
}

// Failing returns the columns that nobody has explained, and in which some sent lines have a word such as
// "PayoutFailed", or are booked as payments.
func (o *Outcomes) Failing() []UnclearColumn {
	return o.columnsThatSplit(func(c *seedColumn) bool { return c.counted.HasCompoundFailures() || c.hasPayments() })
}

// These match the folded names of the columns in which a report of money has the sort of each booking, and the folded
// words with which Adyen and Stripe book a payment there.
var (
	bookingColumn = lazy.Regexp(`^(record|transaction|booking)?type$|^(reporting)?category$|^object$`)
	paymentWord   = lazy.Regexp(
		`^(received|authori[sz]ed|sentforsettle|settled\w*|captured?|charge|payment(intent)?)$`)
)

// hasPayments reports whether a line that counts as sent is a payment. A payment has the charge and the amount of its
// full refund, so nothing else tells a list of payments from one of refunds.
func (c *seedColumn) hasPayments() bool {
	isPayment := func(group outcome.Group) bool { return paymentWord().MatchString(heading.Fold(group.Value)) }
	return bookingColumn().MatchString(heading.Stem(c.path)) && slices.ContainsFunc(c.counted.Groups(), isPayment)
}

func (o *Outcomes) columnsThatSplit(splits func(*seedColumn) bool) (splitting []UnclearColumn) {
	for _, name := range slices.Sorted(maps.Keys(o.columns)) {
		c := o.columns[name]
		isUnnamed := func(group outcome.Group) bool {
			return c.sayings.of(group.Value) == unknown && c.sayings.ofOthers() == unknown
		}
		isUsualStatus := c.isStatus && c.sayings.allAre(notSent)
		groups := c.counted.Groups()
		if splits(c) && !isUsualStatus && slices.ContainsFunc(groups, isUnnamed) {
			splitting = append(splitting, unclearColumn(c.path, groups))
		}
	}
	return splitting
}

// stoppingValues returns the values without whose meaning nothing is recorded; nil if there are none.
func (c *seedColumn) stoppingValues() *outcome.Tally {
	// A status that all lines share tells no line from another, as in an export of what was sent.
	isShared := c.isStatus && c.all.IsUniform()
	switch {
	case c.blocking.Lines > 0 && !isShared:
		return &c.blocking
	case len(c.sayings) > 0 && !c.isStatus && !c.restIsSent():
		return &c.open
	}
	return nil
}

// restIsSent reports whether the values that a person has not named, in a column that they have, can only mean sent.
func (c *seedColumn) restIsSent() bool {
	if c.open.AllSucceeded() {
		return true
	}
	if !c.sayings.allAre(notSent) {
		return false
	}
	if namesOnlyEmpty := !slices.ContainsFunc(c.sayings, func(s *saying) bool { return s.value != "" }); namesOnlyEmpty {
		return !c.open.Splits() && !c.open.AllFailed()
	}
	return c.open.IsUniform() && !c.open.HasFailures()
}

// unclearValues returns the values to ask about; nil if there are none. lines is the number of all that count as sent.
func (c *seedColumn) unclearValues(lines int64) *outcome.Tally {
	isUnusedStatus := c.counted.Filled() == 0 && c.blocking.Lines == 0
	switch {
	case c.isStatus && c.open.Lines > 0 && !isUnusedStatus:
		return &c.open
	case c.isStatus && len(c.sayings) == 0 && c.counted.Lines > 0 && c.isAlwaysUnfinished():
		return &c.counted
	case c.isStatus, len(c.sayings) > 0:
		return nil
	case c.counted.Splits(), c.counted.AllFailed() && c.counted.Lines == lines:
		return &c.counted
	}
	return nil
}

// isAlwaysUnfinished recognises a log of the provider's first answers, in which every line is "queued".
func (c *seedColumn) isAlwaysUnfinished() bool {
	return c.all.Lines > 0 && c.all.IsUniform() && outcome.StepOf(c.all.Groups()[0].Value) == outcome.Unfinished
}

// unexplained returns the error for values of which nobody has said what they mean.
func (o *Outcomes) unexplained(values string) error {
	flag := cmp.Or(o.SentFlag, "--sent")
	err := bilingual.Errorf(
		"some lines do not show whether their effect was sent: %s. Say for each value what it means, with "+
			"%s COLUMN=VALUE or --not-sent COLUMN=VALUE; the value may be empty, or * for all that are not known",
		"algumas linhas não mostram se o efeito foi enviado: %s. Diga o que cada valor significa, com "+
			"%s COLUNA=VALOR ou --not-sent COLUNA=VALOR; o valor pode ser vazio, ou * para todos os desconhecidos",
		values, flag)
	if o.table != "" {
		err = bilingual.Errorf("%w. The lists sent and not_sent in [%s] say it for good",
			"%w. As listas sent e not_sent em [%s] o dizem de vez", err, o.table)
	}
	return err.Because(record.ErrUsage)
}
