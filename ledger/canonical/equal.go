package canonical

import (
	"bytes"
	"encoding/json"
	"slices"

	"reprise.dev/reprise/schema/lazy"
)

// Equal reports whether two contents, canonical or read from jsonb, have the same value. Numbers compare by their exact
// decimal value. The canonical form keeps the zero of 19.90: providers receive it, and stored hashes were made of it.
func Equal(a, b json.RawMessage) bool {
	if bytes.Equal(a, b) {
		return true
	}
	if x, y := fingerprint(a), fingerprint(b); x != 0 && y != 0 && x != y {
		return false
	}
	a, errA := JSON(a)
	b, errB := JSON(b)
	return errA == nil && errB == nil &&
		bytes.Equal(scalar().ReplaceAllFunc(a, shortest), scalar().ReplaceAllFunc(b, shortest))
}

// scalar matches a string or a number in the canonical form.
var scalar = lazy.Regexp(`"(?:[^"\\]|\\.)*"|[0-9.]+`)

// shortest drops the zeros at the end of a fraction. A string ends with a quote, and stays as it is.
func shortest(token []byte) []byte {
	if bytes.IndexByte(token, '.') < 0 {
		return token
	}
	return bytes.TrimSuffix(bytes.TrimRight(token, "0"), []byte("."))
}

// fingerprint sums up the strings and numbers of a content without repeated keys, in any order. It tells most different
// contents apart without parsing them. 0: escapes or exponents leave it unknown.
func fingerprint(content []byte) (sum uint64) {
	if bytes.IndexByte(content, '\\') >= 0 {
		return 0
	}
	for len(content) > 0 {
		n := 0
		for n < len(content) && (content[n] == '.' || '0' <= content[n] && content[n] <= '9') {
			n++
		}
		if content[0] == '"' {
			n = bytes.IndexByte(content[1:], '"') + 2
		} else if n > 0 && n < len(content) && (content[n] == 'e' || content[n] == 'E') {
			return 0
		}
		var hash uint64
		for _, c := range shortest(content[:n]) {
			hash = (hash ^ uint64(c)) * 1099511628211 // the prime of FNV
		}
		sum, content = sum+hash, content[max(n, 1):]
	}
	return sum
}

// HasHash is [Equal] for a content of which only the hash is left. It tries the other's numbers with up to four decimal
// places, in a bounded number of combinations; false is therefore no proof of a difference.
func HasHash(canonical json.RawMessage, hash []byte) bool {
	const places = 4
	if bytes.Equal(Hash(canonical), hash) {
		return true
	}
	numbers := slices.DeleteFunc(scalar().FindAllIndex(canonical, -1),
		func(at []int) bool { return canonical[at[0]] == '"' })
	tries := 625 // all combinations of four numbers
	var try func(head []byte, from int, numbers [][]int) bool
	try = func(head []byte, from int, numbers [][]int) bool {
		if len(numbers) == 0 {
			tries--
			return bytes.Equal(Hash(append(head, canonical[from:]...)), hash)
		}
		begin, end := numbers[0][0], numbers[0][1]
		number := shortest(canonical[begin:end])
		_, fraction, _ := bytes.Cut(number, []byte("."))
		head = append(append(head, canonical[from:begin]...), number...)
		for n := len(fraction); !try(head, end, numbers[1:]); n++ {
			if n >= places || tries <= 0 {
				return false
			}
			if n == 0 {
				head = append(head, '.')
			}
			head = append(head, '0')
		}
		return true
	}
	return try(nil, 0, numbers)
}

// IsPurged reports whether a content, as the database writes it, is the mark of a purge: see expurgo_marca.
func IsPurged(content []byte) bool {
	return string(content) == `{"expurgado": "removed by reprise purge"}`
}
