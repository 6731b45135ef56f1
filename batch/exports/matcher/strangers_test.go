package matcher

import "testing"

func TestP1_Match_ShortenedValues(t *testing.T) {
	t.Parallel()
	for written, want := range map[string]struct{ alone, besideAmount bool }{
		"ch_e4da…": {true, true}, "ch_XXXXXX7fbb": {true, true}, "ch_e47fbb": {true, true}, "py_e4da3b7fbb": {true, true},
		"ch_e4d": {false, true}, "ch_e4da3b7fbc": {false, true}, "pi_9": {false, true},
		"ch_c51ce410c1": {false, false}, "ch_c51c...": {false, false},
	} {
		value := referenceOf("ch_e4da3b7fbb")
		found := referenceOf(written)
		if found.mayStandFor(&value, 0, false) != want.alone ||
			found.mayStandFor(&value, 0, true) != want.besideAmount {
			t.Errorf("%s: want %+v", written, want)
		}
	}
}
