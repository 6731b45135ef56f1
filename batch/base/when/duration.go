package when

import (
	"math"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/schema/bilingual"
)

// ErrNoDuration: the text does not even resemble a duration.
var ErrNoDuration = bilingual.New(
	"is not a duration: write it like 30s, 5min, 1h30m or 7d", "não é uma duração: escreva como 30s, 5min, 1h30m ou 7d")

var (
	errNoUnit = bilingual.New(
		"has no unit: write it like 30s, 5min, 8h or 7d", "não tem unidade: escreva como 30s, 5min, 8h ou 7d")
	errCalendar = bilingual.New(
		"counts months or years, whose length varies: write days, like 180d",
		"conta meses ou anos, cuja duração varia: escreva dias, como 180d")
	errTooLong = bilingual.New("is longer than 292 years", "é mais longo que 292 anos")
)

// units are multiples of those that time.ParseDuration knows.
var units = []struct {
	names []string
	times int64
	of    string
}{
	{strings.Fields("ms"), 1, "ms"},
	{strings.Fields("s sec secs second seconds seg segundo segundos"), 1, "s"},
	{strings.Fields("m min mins minute minutes minuto minutos"), 1, "m"},
	{strings.Fields("h hr hrs hour hours hora horas"), 1, "h"},
	{strings.Fields("d day days dia dias"), 24, "h"},
	{strings.Fields("w week weeks semana semanas"), 7 * 24, "h"},
}

var (
	calendar = strings.Fields("mo mon mons month months mes mês meses y yr year years a ano anos")
	term     = lazy.Regexp(`^(\d+(?:\.\d+)?) *(\pL+|$) *`)
)

// Duration reads what time.ParseDuration does, and also days of 24 hours, weeks, and units as words: 7d, 1 h 30 min.
// Only zero needs no unit.
func Duration(text string) (time.Duration, error) {
	text = strings.TrimSpace(text)
	if d, err := time.ParseDuration(text); err == nil {
		return d, nil
	}
	text, negative := strings.CutPrefix(text, "-")
	var sum time.Duration
	for more := true; more; more = text != "" {
		m := term().FindStringSubmatch(text)
		if m == nil {
			return 0, ErrNoDuration
		}
		d, err := termOf(m[1], m[2])
		if err != nil {
			return 0, err
		}
		if sum += d; sum < 0 {
			return 0, errTooLong
		}
		text = text[len(m[0]):]
	}
	if negative {
		return -sum, nil
	}
	return sum, nil
}

func termOf(number, unit string) (time.Duration, error) {
	lower := strings.ToLower(unit)
	switch {
	case unit == "":
		return 0, errNoUnit
	case unit == "M", slices.Contains(calendar, lower):
		return 0, errCalendar
	}
	for _, u := range units {
		if slices.Contains(u.names, lower) {
			d, err := time.ParseDuration(number + u.of)
			if err != nil || int64(d) > math.MaxInt64/u.times {
				return 0, errTooLong
			}
			return d * time.Duration(u.times), nil
		}
	}
	return 0, ErrNoDuration
}
