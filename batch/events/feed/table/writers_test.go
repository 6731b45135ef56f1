package table

import (
	"slices"
	"testing"
)

func TestP18_StillOpen(t *testing.T) {
	one, other := writer{ID: "3/7", PID: new(int32(1))}, writer{ID: "3/8", PID: new(int32(1))}
	prepared, restarted := writer{ID: "-1/900", Name: "pay"}, writer{ID: "0/900", Name: "pay"}
	for name, c := range map[string]struct{ earlier, now, want []writer }{
		"later ones hold later numbers": {[]writer{one}, []writer{one, other, prepared}, []writer{one}},
		"its process began another":     {[]writer{one}, []writer{other}, nil},
		"it may have been prepared":     {[]writer{one}, []writer{prepared}, []writer{prepared}},
		"it outlived a restart":         {[]writer{prepared}, []writer{restarted}, []writer{restarted}},
	} {
		if got := stillOpen(c.earlier, c.now); !slices.Equal(got, c.want) {
			t.Errorf("%s: %v", name, got)
		}
	}
}
