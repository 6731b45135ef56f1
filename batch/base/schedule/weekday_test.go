package schedule

import (
	"reflect"
	"testing"
)

func TestParse_SevenIsSunday(t *testing.T) {
	for days, same := range map[string]string{
		"7": "0", "07": "0", "7-7": "0", "1-7": "0-6", "0-7": "0-6", "6-7": "sat,sun", "Fri-7": "0,5,6", "1,7": "0,1",
		"7,2-3": "0,2,3", "1-7/2": "0,1,3,5", "2-7/2": "2,4,6", "1-5/7": "1",
	} {
		got, err := Parse("7 7 * 7 " + days)
		want, _ := Parse("7 7 * 7 " + same)
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v (%v), want the days %s", days, got, err, same)
		}
	}
	for _, days := range []string{"8", "17", "1-8", "8-7", "7-1", "1-7/0", "-7"} {
		if _, err := Parse("0 3 * * " + days); err == nil {
			t.Errorf("%s is accepted", days)
		}
	}
}
