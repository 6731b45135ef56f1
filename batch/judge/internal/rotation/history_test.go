package rotation

import (
	"testing"
	"time"

	"reprise.dev/reprise/batch/judge/past"
)

func TestP28_Rotation_Fates(t *testing.T) {
	wrong := past.DifferingRow{}
	ahead := past.DifferingRow{IsAhead: true}
	days := new(48 * time.Hour)
	for name, c := range map[string]struct {
		row   past.DifferingRow
		known rowHistory
		want  rowFate
	}{
		"first seen":          {wrong, rowHistory{}, onlyCounted},
		"never right":         {wrong, rowHistory{WasInLap: true, UnchangedFor: days}, onlyCounted},
		"changed since a lap": {wrong, rowHistory{WasInLap: true}, hasGoneWrong},
		"right at a check":    {wrong, rowHistory{WasChecked: true, UnchangedFor: days}, hasGoneWrong},
		"put off":             {wrong, rowHistory{WasChecked: true, WasPutOff: true}, onlyCounted},
		"reported":            {wrong, rowHistory{WasChecked: true, IsInOpenFinding: true}, leftToOthers},
		"lagging":             {past.DifferingRow{IsLagging: true}, rowHistory{WasChecked: true}, leftToOthers},
		"just ahead":          {ahead, rowHistory{WasChecked: true}, leftToOthers},
		"ahead for an hour":   {ahead, rowHistory{WasChecked: true, UnchangedFor: new(time.Hour)}, leftToOthers},
		"ahead for days":      {ahead, rowHistory{WasInLap: true, UnchangedFor: days}, hasGoneWrong},
	} {
		if got := fateOf(c.row, c.known); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
}
