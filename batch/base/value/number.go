package value

import (
	"bytes"
	"errors"
	"math"
	"strconv"

	"reprise.dev/reprise/schema/bilingual"
)

const (
	maxFraction = 16383 // fraction digits that PostgreSQL's numeric can hold
	plainNumber = 300   // characters without an exponent that both a double and a numeric can hold
)

// unstorable returns why a valid number would change between archive and consumer.
func unstorable(number []byte) error {
	mantissa, exponent := number, []byte(nil)
	if at := bytes.IndexAny(number, "eE"); at >= 0 {
		mantissa = number[:at]
		exponent = number[at:]
	} else if len(number) <= plainNumber {
		return nil
	}
	_, decimals, _ := bytes.Cut(mantissa, []byte("."))
	fraction := len(decimals)
	value, err := strconv.ParseFloat(string(number), 64)
	if errors.Is(err, strconv.ErrRange) {
		return bilingual.New("is beyond the range of a double: a consumer would read infinity",
			"passa do alcance de um double: um consumidor leria infinito")
	}
	if value == 0 && bytes.ContainsAny(mantissa, "123456789") {
		return bilingual.New("is too small for a double: a consumer would read 0",
			"é pequeno demais para um double: um consumidor leria 0")
	}
	shift := 0
	if len(exponent) > 1 {
		// Only a zero can still have an exponent beyond all limits.
		if shift, err = strconv.Atoi(string(exponent[1:])); err != nil || shift > maxFraction {
			return bilingual.New("has an exponent that PostgreSQL refuses", "tem um expoente que o PostgreSQL recusa")
		}
	}
	if fraction-shift > maxFraction {
		return bilingual.Errorf("has more than %d digits after the point: PostgreSQL would round it",
			"tem mais de %d dígitos depois do ponto: o PostgreSQL o arredondaria", maxFraction)
	}
	return nil
}

// WholeNumber reads an integer without exponent or fraction.
func WholeNumber(raw []byte) (int64, bool) {
	digits := raw
	if len(digits) > 0 && digits[0] == '-' {
		digits = digits[1:]
	}
	if len(digits) == 0 || len(digits) > 19 {
		return 0, false
	}
	var n uint64
	for _, c := range digits {
		if c < '0' || c > '9' {
			return 0, false
		}
		n = n*10 + uint64(c-'0') // 19 digits cannot overflow it
	}
	if n > math.MaxInt64 {
		return 0, false
	}
	if len(digits) < len(raw) {
		return -int64(n), true
	}
	return int64(n), true
}

// exactDigits is the length up to which a double holds every integer.
const exactDigits = 15

// Counted reads an integer, also as 7.0: programs write that for a column of doubles.
func Counted(raw []byte) (int64, bool) {
	whole, fraction, _ := bytes.Cut(raw, []byte("."))
	if len(fraction) > 0 && len(bytes.Trim(fraction, "0")) == 0 && len(whole) <= exactDigits {
		raw = whole
	}
	return WholeNumber(raw)
}

// Count reads a position or a version: an integer from 1 to 2⁶³−1, without an exponent.
func Count(code, name string, raw []byte) (int64, *Fault) {
	n, ok := Counted(raw)
	switch {
	case !ok:
		return 0, Faultf(code,
			"%s is %s, which is not a whole number up to 9223372036854775807",
			"%s é %s, que não é um número inteiro até 9223372036854775807",
			name, Excerpt(raw),
		)
	case n < 1:
		return 0, Faultf(code, "%s is %d; it counts from 1", "%s é %d; conta-se a partir de 1", name, n)
	}
	return n, Reachable(code, name, n)
}

// Reachable rejects the highest possible position: ranges of replays and the live consumer end before it.
func Reachable(code, name string, n int64) *Fault {
	if code == CodePosition && n == math.MaxInt64 {
		return Faultf(code,
			"%s is %d, which no replay and no live consumer reaches; the last one is %d",
			"%s é %d, que nenhum replay e nenhum consumidor ao vivo alcança; o último é %d",
			name, n, n-1,
		)
	}
	return nil
}
