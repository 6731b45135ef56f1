package review

import (
	"fmt"
	"testing"
)

func TestStakeOf(t *testing.T) {
	for content, want := range map[string]string{
		`{"cents": 1181, "conta": "DE89370400440532013000"}`:                               "[DE89370400440532013000] [cents 1181]",
		`{"para": ["Ana <ana@shop.example>"], "total": {"value": "12.50"}}`:                "[Ana <ana@shop.example>] [total.value 12.50]",
		`{"n": "+55 11 91234-5678", "text": "write to help@shop.example", "zip": "01310"}`: "[+55 11 91234-5678] []",
		`{"id": 7, "fee": 90071992547409931}`:                                              "[] [fee 90071992547409931]",
		``:                                                                                 "[] []",
	} {
		stake := stakeOf([]byte(content))
		var numbers []string
		for _, number := range stake.numbers {
			numbers = append(numbers, number.Member, number.Total.String())
		}
		if got := fmt.Sprint(stake.addresses, numbers); got != want {
			t.Errorf("%s: %s, want %s", content, got, want)
		}
	}
}
