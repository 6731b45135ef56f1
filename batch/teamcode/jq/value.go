package jq

import (
	"encoding/json"
	"errors"
	"math"
	"math/big"

	"github.com/itchyny/gojq"
)

// Encode converts a program's value to JSON, with sorted keys. It returns an error for numbers that JSON does not have,
// and for a value beyond the limits.
func Encode(v any) ([]byte, error) {
	var e extent
	if err := e.add(v, 0); err != nil {
		return nil, err
	}
	if e.infinite {
		return nil, errors.New("a number is infinite or not a number")
	}
	return gojq.Marshal(v)
}

// roundHalfUp is Math.round; integers of any size keep their exact value.
func roundHalfUp(v any, _ []any) any {
	switch v.(type) {
	case int, *big.Int:
		return v
	}
	x, ok := gojq.ToFloat64(v)
	if !ok {
		return errors.New("round_half_up: not a number: " + gojq.Preview(v))
	}
	if n, ok := v.(json.Number); ok {
		if whole, ok := new(big.Int).SetString(string(n), 10); ok {
			return whole
		}
	}
	// Floor(x + 0.5) would be wrong: the sum is rounded, and 0.49999999999999994 would give 1.
	floor := math.Floor(x)
	if x-floor >= 0.5 {
		floor++
	}
	return floor
}

// Preview returns the beginning of a value as JSON, for a message.
func Preview(v any) string { return gojq.Preview(v) }
