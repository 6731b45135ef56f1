package table

import (
	"strings"
	"testing"
)

// TestP18_Standby: a standby hides the writers that a number must wait for. A time column does not wait for them.
func TestP18_Standby(t *testing.T) {
	t.Parallel()
	var l Log
	if why := l.unfit(relation{Type: "bigint", Standby: true}); why == nil || !strings.Contains(why.Error(), "primary") {
		t.Errorf("a number on a standby: %v", why)
	}
	for _, fit := range []relation{{Type: "bigint"}, {Type: "timestamp with time zone", Standby: true}} {
		if why := l.unfit(fit); why != nil {
			t.Errorf("%+v: %v", fit, why)
		}
	}
}
