// Package text has the texts of the dashboard and the command line in English and Portuguese, formats numbers, money
// and times for each language, and removes control characters from data.
package text

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/schema/bilingual"
)

// ParseLanguage reads a setting such as "pt", "pt_BR.UTF-8" or "en"; the default is English.
func ParseLanguage(s string) message.Language {
	s = strings.ToLower(s)
	if s == "pt" || strings.HasPrefix(s, "pt_") || strings.HasPrefix(s, "pt-") || strings.HasPrefix(s, "pt.") {
		return message.Portuguese
	}
	return message.English
}

// FromEnvironment returns the language from LC_ALL, else LC_MESSAGES, else LANG, as in POSIX.
func FromEnvironment() message.Language {
	for _, name := range []string{"LC_ALL", "LC_MESSAGES", "LANG"} {
		if v := os.Getenv(name); v != "" {
			return ParseLanguage(v)
		}
	}
	return message.English
}

// Printer writes texts for one language and time zone.
type Printer struct {
	Language message.Language
	Zone     *time.Location
	// Key and IsVerbose are those of [message.Voice].
	Key       bilingual.Text
	IsVerbose bool
	// Handlers have the words for [Printer.For]. It may be nil.
	Handlers *record.Handlers
}

// For returns a printer with one handler's word for a key.
func (p *Printer) For(handler string) *Printer {
	if p.Handlers == nil {
		return p
	}
	own := *p
	own.Key = facts.KeyWord(*p.Handlers, handler)
	return &own
}

// Voice returns how this printer words a text.
func (p *Printer) Voice() message.Voice {
	return message.Voice{Language: p.Language, Zone: p.Zone, Key: p.Key, IsVerbose: p.IsVerbose}
}

// NewPrinter returns a printer; the default zone is the machine's.
func NewPrinter(l message.Language, zone *time.Location) *Printer {
	if zone == nil {
		zone = time.Local
	}
	return &Printer{Language: l, Zone: zone}
}

// S returns a text with its arguments. Clean arguments from data first. "%s {call|calls}" takes the first form if the
// argument before it is 1.
func (p *Printer) S(m bilingual.Text, args ...any) string {
	format := p.Voice().Words(m)
	if len(args) == 0 {
		return format
	}
	return fmt.Sprintf(inflect(format, args), args...)
}

var verbOrForms = lazy.Regexp(`%%|%(?:\[(\d+)\])?[-+#0-9.]*[a-z]|\{([^{}|%]*)\|([^{}|%]*)\}`)

// inflect chooses between the singulars and plurals of a format.
func inflect(format string, args []any) string {
	if !strings.Contains(format, "|") {
		return format
	}
	used := 0
	return verbOrForms().ReplaceAllStringFunc(format, func(found string) string {
		switch parts := verbOrForms().FindStringSubmatch(found); {
		case found[0] == '{' && used > 0 && used <= len(args) && fmt.Sprint(args[used-1]) == "1":
			return parts[2]
		case found[0] == '{':
			return parts[3]
		case parts[1] != "":
			used, _ = strconv.Atoi(parts[1]) // digits
		case found != "%%":
			used++
		}
		return found
	})
}

// Plural is a singular and a plural.
type Plural struct{ One, Many bilingual.Text }

// N returns a plural for n, which is the first argument of the format.
func (p *Printer) N(m Plural, n int64, args ...any) string {
	args = append([]any{p.Int(n)}, args...)
	if n == 1 || n == -1 {
		return p.S(m.One, args...)
	}
	return p.S(m.Many, args...)
}
