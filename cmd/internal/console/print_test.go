package console

import (
	"strings"
	"testing"
	"time"
)

func TestStatusLine_StepsShareTheirInterval(t *testing.T) {
	var out strings.Builder
	lastProgress.Store(int64(time.Since(processStart) - progressInterval - time.Second))
	for _, step := range []string{"first", "second"} {
		(&StatusLine{w: &out}).Show(step)
	}
	eager := &StatusLine{w: &out, isEager: true}
	eager.Show("verbose")
	eager.Show("again")
	if got := out.String(); got != "first\nverbose\n" {
		t.Errorf("got %q", got)
	}
}
