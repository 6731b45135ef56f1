package when

import (
	"time"

	"reprise.dev/reprise/schema/lazy"
)

// scanner reads digits and separators; after a failure its results are undefined.
type scanner struct {
	rest   []byte
	failed bool
}

// scan reads a time that begins like 2026-10-14. Every imported event comes here, so it does not allocate.
func scan(text []byte) (w written, err error) {
	s := scanner{rest: text}
	year := s.number(4, 4)
	s.expect("-")
	month := s.number(2, 2)
	s.expect("-")
	day := s.number(2, 2)
	var hour, minute, second, nanos int
	if w.clock = s.take("T") || s.take("t") || s.take(" ") && s.digit(); w.clock {
		hour = s.number(1, 2)
		s.expect(":")
		minute = s.number(2, 2)
		if s.take(":") {
			second = s.number(2, 2)
			nanos, w.cut = s.fraction()
		}
		s.take(" ")
		hour = s.meridiem(hour)
	} else if len(text) > len(time.DateOnly) && text[len(time.DateOnly)] != ' ' {
		s.failed = true // in 2026-10-14-09 the end is as likely an hour as an offset
	}
	w.reading = time.Date(year, time.Month(month), day, hour, minute, second, nanos, time.UTC)
	if s.failed || month < 1 || month > 12 || hour > 23 || minute > 59 || second > 59 || w.reading.Day() != day {
		return w, errNoTime
	}
	if s.zone(&w); s.failed {
		return w, errOffset
	}
	return w, nil
}

func (s *scanner) digit() bool { return len(s.rest) > 0 && '0' <= s.rest[0] && s.rest[0] <= '9' }

func (s *scanner) number(least, most int) (n int) {
	i := 0
	for ; i < most && i < len(s.rest) && s.rest[i]-'0' <= 9; i++ {
		n = n*10 + int(s.rest[i]-'0')
	}
	s.rest, s.failed = s.rest[i:], s.failed || i < least
	return n
}

func (s *scanner) take(word string) bool {
	if len(s.rest) < len(word) || string(s.rest[:len(word)]) != word {
		return false
	}
	s.rest = s.rest[len(word):]
	return true
}

func (s *scanner) expect(word string) { s.failed = !s.take(word) || s.failed }

func (s *scanner) fraction() (nanos int, cut bool) {
	if !s.take(".") && !s.take(",") {
		return 0, false
	}
	s.failed = s.failed || !s.digit()
	for unit := int(time.Second) / 10; s.digit(); unit /= 10 {
		digit := int(s.rest[0] - '0')
		nanos, cut, s.rest = nanos+digit*unit, cut || unit == 0 && digit != 0, s.rest[1:]
	}
	return nanos, cut
}

// meridiem applies AM or PM, which abbreviations such as AMT are not.
func (s *scanner) meridiem(hour int) int {
	if len(s.rest) > 2 && s.rest[2] != ' ' {
		return hour
	}
	afternoon := s.take("PM") || s.take("pm")
	if !afternoon && !s.take("AM") && !s.take("am") {
		return hour
	}
	s.take(" ")
	s.failed = s.failed || hour < 1 || hour > 12
	if afternoon {
		return hour%12 + 12
	}
	return hour % 12
}

var (
	abbreviation = lazy.Regexp(`^[A-Z][A-Za-z]{1,3}[A-Z]$`)
	// zoneName is what Go, Java, JavaScript and mail headers add to an offset.
	zoneName = lazy.Regexp(`^( [A-Z]{3,5}| [+-]\d\d(\d\d)?|\[[\w/+-]+\]| \([^()]+\))$`)
)

// zone reads the rest: nothing, Z, an offset, or an abbreviation.
func (s *scanner) zone(w *written) {
	if len(s.rest) == 0 {
		return
	}
	w.hasOffset = s.take("Z") || s.take("z")
	if !w.hasOffset {
		w.hasOffset = s.take("UTC") || s.take("utc") || s.take("GMT")
		if behind := s.take("-"); behind || s.take("+") {
			if w.offset, w.hasOffset = s.offset(), true; behind {
				w.offset = -w.offset
			}
		}
	}
	if w.hasOffset {
		s.failed = s.failed || len(s.rest) > 0 && !zoneName().Match(s.rest)
		return
	}
	w.abbreviation, s.failed = string(s.rest), !abbreviation().Match(s.rest)
}

// offset reads hh, hhmm, hh:mm or hh:mm:ss, within PostgreSQL's limits.
func (s *scanner) offset() time.Duration {
	hours, minutes, seconds := s.number(2, 2), 0, 0
	if s.take(":") || s.digit() {
		if minutes = s.number(2, 2); s.take(":") {
			seconds = s.number(2, 2)
		}
	}
	s.failed = s.failed || hours > 15 || minutes > 59 || seconds > 59
	return time.Duration(hours*3600+minutes*60+seconds) * time.Second
}
