package examine

import (
	"bytes"
	"encoding/json"
	"math"
	"strconv"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/teamcode/jq"
)

// longDecimal has more places than any amount of money.
var longDecimal = lazy.Regexp(`\d+\.\d{6,}`)

// examineDecimals finds an amount that floating point has spoilt: 19.99 * 100 is 1998.9999999999998, which is a cent
// short after floor, and no amount at all without it.
func (x *Examiner) examineDecimals(sent request, content json.RawMessage) {
	if sent.nearEdge != "" {
		x.note(slips.InexactAmount, sent.row, sent.nearEdge+" → "+sent.text)
		return
	}
	const finestUnits = 1000 // The dinar has three decimal places.
	for _, digits := range longDecimal().FindAllString(sent.text, -1) {
		number, _ := strconv.ParseFloat(digits, 64) // One that is too large is infinite, and near nothing.
		isSpoilt := jq.IsNearMiss(number, math.Round(number*finestUnits)/finestUnits)
		if isSpoilt && !bytes.Contains(content, []byte(digits)) {
			x.note(slips.InexactAmount, sent.row, sent.text)
			return
		}
	}
}
