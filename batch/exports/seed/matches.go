package seed

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/exports/matcher"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/send/doubt"
	"reprise.dev/reprise/schema/bilingual"
)

// stageMatches stages each unique match as sent. If its line does not show what was told, the line is rejected, and the
// effect is in doubt: something has left for it.
func (m *logSeed) stageMatches(ctx context.Context) error {
	var matches []*candidate
	for _, c := range m.effects {
		// The message of an attempt that has left is no news to the ledger, unless it is also that of the event.
		hasLeft := c.Entry.IsDone() || c.Entry.WasReopened()
		if c.Verdict == matcher.Sent && c.content != nil && (!hasLeft || m.timing.SpanOf(c.Event).Has(c.Message.At)) {
			matches = append(matches, c)
		}
	}
	slices.SortFunc(matches, func(a, b *candidate) int { return matcher.ByPlace(a.Message, b.Message) })
	readings, err := m.readingsOfTold(matches)
	if err != nil {
		return err
	}
	uncut := m.judgment.UncutFiles(m.lines.named - 1)
	isToldRightly := false
	for _, c := range matches {
		line := c.Message.Line()
		e, err := m.asSent(c, readings)
		if err != nil {
			c.Doubt(doubt.Unreadable, c.Message)
			c.Message.Fate = matcher.InDoubt
			m.report.Files[line.File].Lines--
			m.report.reject(m.Files[line.File], line.Number, &value.Fault{Code: value.CodeType, Reason: err})
			continue
		}
		if cell.MayBeCut(string(e.receipt)) && !uncut[line.File] { // A later step would quote a wrong receipt.
			e.receipt = nil
			m.report.note(errCutReceipts(m.Files[line.File]))
		}
		// If no message says what is wanted, the export may have changed them all.
		isToldRightly = isToldRightly || string(e.content) == string(c.content)
		if isToldRightly {
			m.result.Account.ToldOtherwise = nil
		} else if m.result.Account.ToldOtherwise == nil {
			m.result.Account.ToldOtherwise = m.sideBySide(c, c.Message)
		}
		m.stage.add(e)
		if m.stage.waiting() >= atOnce {
			if err := m.stage.flush(ctx); err != nil {
				return err
			}
		}
	}
	return m.stage.flush(ctx)
}

func errCutReceipts(file string) error {
	return bilingual.Errorf(
		"the receipts of %s are not stored, because a spreadsheet seems to have cut them to 15 digits; export again, "+
			"with that column as text",
		"os recibos de %s não são guardados, porque uma planilha parece tê-los cortado em 15 dígitos; exporte de novo, "+
			"com essa coluna como texto", file)
}

// toldReading says how the cells of a told member are read.
type toldReading struct {
	// isWhole says that the member is a whole number in every content, as cents are.
	isWhole bool
	// hasWholeUnits says that the lines have dollars where the contents have cents.
	hasWholeUnits bool
}

// readingsOfTold finds the unit of each told number. In another unit every message would count as wrong, and its
// correction would pay again. Only lines with decimals show that they have whole units: "11" may be what a bug has paid.
func (m *logSeed) readingsOfTold(matches []*candidate) ([]toldReading, error) {
	readings := make([]toldReading, len(m.told))
	for i, member := range m.told {
		hasFraction := func(c *candidate) bool {
			return c.Told != nil && c.Told[i].Type == gjson.Number && strings.Contains(c.Told[i].Raw, ".")
		}
		readings[i].isWhole = !slices.ContainsFunc(m.effects, hasFraction)
		lines := map[cell.Unit]int{}
		var hasDecimals bool
		var example *candidate
		for _, c := range matches {
			text := cell.Text(m.judgment.ToldIn(c.Message.Line())[i])
			written, _ := money.Read(text)
			hasDecimals = hasDecimals || written.Decimals == 1 || written.Decimals == 2
			if units := cell.UnitsOf(text, c.Told[i].Num); units != nil && c.Told[i].Num != 0 {
				lines[units[0]]++
				if units[0] != 1 {
					example = cmp.Or(example, c)
				}
			}
		}
		column := m.log.Told[member]
		isVouched := slices.Contains(slices.Concat(m.Meanings.Sent, m.log.Sent), column+"=*")
		switch other := lines[0.01] + lines[0.001] + lines[100]; {
		case example == nil || other < lines[1] || isVouched:
		case hasDecimals && readings[i].isWhole && lines[0.01] == other && lines[1] == 0:
			readings[i].hasWholeUnits = true
			m.report.note(bilingual.Errorf("column %s was read in whole units, which are a hundred of %s",
				"a coluna %s foi lida em unidades inteiras, que são cem de %s", column, member))
		default:
			return nil, bilingual.Errorf(
				"line %d has %s %s where %s has %s %s. If the units differ, a correction would pay again, so nothing is "+
					"recorded. Export the amounts with decimals, or convert them with a mapping's program. If those amounts "+
					"were really sent, add %s '%[2]s=*'",
				"a linha %d tem %s %s onde %s tem %s %s. Se as unidades diferem, uma correção pagaria de novo, por isso nada é "+
					"registrado. Exporte os valores com decimais, ou converta-os com o programa de um mapeamento. Se esses valores "+
					"foram mesmo enviados, acrescente %s '%[2]s=*'",
				example.Message.Line().Number, column, m.shown(example.Message.Line()).Values[column], example.Key,
				member,
				example.Told[i].Raw, cmp.Or(m.SentFlag, "--sent")).Because(record.ErrUsage)
		}
	}
	return readings, nil
}

// asSent returns an effect as it has left: the told members are the line's, the others the handler's.
func (m *logSeed) asSent(c *candidate, readings []toldReading) (e effect, err error) {
	line := c.Message.Line()
	e = effect{key: c.Key, event: c.eventID, kind: m.stored, content: c.content, at: int64(c.Message.At)}
	if receipt := m.lines.namedReceipt(line); receipt != "" {
		e.receipt = []byte(receipt)
	}
	for i, told := range m.judgment.ToldIn(line) {
		if written, isAmount := money.Read(cell.Text(told)); isAmount && readings[i].hasWholeUnits &&
			written.Decimals <= 2 {
			told = gjson.Parse(strconv.FormatFloat(math.Round(100*written.Value()), 'f', 0, 64))
		}
		e.content, err = cell.Tell(e.content, m.told[i], told, readings[i].isWhole)
		if err != nil {
			return e, fmt.Errorf("%s: %w", m.log.Told[m.told[i]], err)
		}
	}
	return e, nil
}
