package review

import (
	"fmt"
	"testing"
)

func TestStakeOf(t *testing.T) {
	for content, want := range map[string]string{
		`{"cents": 1181, "conta": "DE89370400440532013000"}`:                               "[DE89370400440532013000] [1181 cents]",
		`{"para": ["Ana <ana@shop.example>"], "total": {"value": "12.50"}}`:                "[Ana <ana@shop.example>] [12.50 value]",
		`{"n": "+55 11 91234-5678", "text": "write to help@shop.example", "zip": "01310"}`: "[+55 11 91234-5678] []",
		`{"id": 7, "fee": 90071992547409931}`:                                              "[] [90071992547409931 fee]",
		``:                                                                                 "[] []",
	} {
		stake := stakeOf([]byte(content))
		if got := fmt.Sprint(stake.addresses, stake.numbers); got != want {
			t.Errorf("%s: %s, want %s", content, got, want)
		}
	}
}
