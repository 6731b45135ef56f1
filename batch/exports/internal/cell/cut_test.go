package cell_test

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/exports/internal/cell"
)

func TestCutForms(t *testing.T) {
	for id, want := range map[string]string{
		"8816178952467103":    "8816178952467100",
		"8816178952467109":    "8816178952467100 8816178952467110",
		"008816178952467103":  "8816178952467100",
		"1234567890123450001": "1234567890123450000",
		"8816178952467100":    "",
		"881617895246713":     "",
		"ch_8816178952467103": "",
	} {
		if got := strings.Join(cell.CutForms(id), " "); got != want {
			t.Errorf("%s: got %q, want %q", id, got, want)
		}
	}
}
