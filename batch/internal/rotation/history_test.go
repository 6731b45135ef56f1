package rotation

import (
	"testing"
	"time"

	"reprise.dev/reprise/batch/internal/past"
)

func TestP28_Rotation_Fates(t *testing.T) {
	wrong := past.DifferingRow{IsWrong: true}
	ahead := past.DifferingRow{IsAhead: true}
	days := new(48 * time.Hour)
	for name, c := range map[string]struct {
		row    past.DifferingRow
		known  rowHistory
		isFold bool
		want   rowFate
	}{
		"first seen":            {wrong, rowHistory{}, false, onlyCounted},
		"never right":           {wrong, rowHistory{WasInLap: true, UnchangedFor: days}, false, onlyCounted},
		"changed since a lap":   {wrong, rowHistory{WasInLap: true}, true, hasGoneWrong},
		"right at a check":      {wrong, rowHistory{WasChecked: true, UnchangedFor: days}, false, hasGoneWrong},
		"put off":               {wrong, rowHistory{WasChecked: true, WasPutOff: true}, false, onlyCounted},
		"reported":              {wrong, rowHistory{WasChecked: true, IsInOpenFinding: true}, false, leftToOthers},
		"lagging":               {past.DifferingRow{IsLagging: true}, rowHistory{WasChecked: true}, false, leftToOthers},
		"just ahead":            {ahead, rowHistory{WasChecked: true}, false, leftToOthers},
		"ahead for an hour":     {ahead, rowHistory{WasChecked: true, UnchangedFor: new(time.Hour)}, false, leftToOthers},
		"ahead for days":        {ahead, rowHistory{WasInLap: true, UnchangedFor: days}, false, hasGoneWrong},
		"a fold ahead for days": {ahead, rowHistory{WasInLap: true, UnchangedFor: days}, true, onlyCounted},
	} {
		if got := fateOf(c.row, c.known, c.isFold); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
}
