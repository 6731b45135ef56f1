package flags

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/exports/match"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/schema/bilingual"
)

// Match says how a provider's list is read. "review match" and the dashboard's :match share these flags, because they
// print the same advice.
type Match struct {
	options match.Options
	zone    string
	// completeUntil is the text of that option.
	completeUntil string
}

func (m *Match) Define(c *cobra.Command) {
	f := c.Flags()
	o := &m.options
	f.StringVar(&o.Kind, "kind", "", "the `kind` of effect that the list has, if it fits several")
	f.StringVar(&m.zone, "zone", "", "time `zone` of times without one (default: read them as UTC, and call nothing absent)")
	f.StringVar(&o.ReceiptColumn, "receipt", "", "the `column` with the provider's ids, if the list does not show it")
	f.StringArrayVar(&o.Meanings.Sent, "sent", nil, "a `COLUMN=VALUE` that means sent; may be repeated")
	f.StringArrayVar(&o.Meanings.NotSent, "not-sent", nil, "a `COLUMN=VALUE` whose lines have failed; may be repeated")
	f.StringVar(&m.completeUntil, "complete-until", "",
		"the list lacks no line until this `time`, although it ends earlier; without a zone it is that of --zone, or UTC")
	DefineText(c, &o.Dates, &o.Encoding)
}

// Options checks the flags. It takes at least one file.
func (m *Match) Options(files []string) (o match.Options, err error) {
	o = m.options
	o.File = files[0]
	o.MoreFiles = files[1:]
	if o.Dates != "" && o.Dates != value.DayFirst && o.Dates != value.MonthFirst {
		return o, exit.AsUsage(bilingual.Errorf("--dates %q: day-first or month-first", "--dates %q: day-first ou month-first", o.Dates))
	}
	if m.zone != "" {
		o.Zone, err = schedule.Zone(m.zone)
		if err != nil {
			return o, exit.AsUsage(bilingual.Errorf("--zone %q is not a time zone", "--zone %q não é um fuso horário", m.zone))
		}
	}
	if m.completeUntil != "" {
		reader := schedule.Reader{Zone: cmp.Or(o.Zone, time.UTC)}
		o.CompleteUntil, _, err = reader.Instant(m.completeUntil)
		if err != nil {
			return o, exit.AsUsage(fmt.Errorf("--complete-until: %w", err))
		}
	}
	return o, CheckMeanings(o.Meanings, "--sent")
}

// quotedWord matches an argument that may have spaces between quotes.
var quotedWord = lazy.Regexp(`(?:"[^"]*"|'[^']*'|\S)+`)

// typedFiles returns the whole text as one path, which may have spaces, unless each of its words is a file. No shell is
// there to expand a tilde.
func typedFiles(typed string) []string {
	pathOf := func(word string) string {
		path := strings.Trim(strings.TrimSpace(word), `"'`)
		if home, err := os.UserHomeDir(); err == nil && strings.HasPrefix(path, "~/") {
			return home + path[1:]
		}
		return path
	}
	isMissing := func(path string) bool {
		_, err := os.Stat(path)
		return err != nil
	}
	var paths []string
	for _, word := range quotedWord().FindAllString(typed, -1) {
		paths = append(paths, pathOf(word))
	}
	if whole := pathOf(typed); paths == nil || !isMissing(whole) || slices.ContainsFunc(paths, isMissing) {
		return []string{whole}
	}
	return paths
}

// ParseMatch reads what follows :match. The files come first.
func ParseMatch(line string) (match.Options, error) {
	typed, rest, hasFlags := strings.Cut(" "+line, " --")
	files := typedFiles(typed)
	var given Match
	c := new(cobra.Command)
	given.Define(c)
	var err error
	if hasFlags {
		var words []string
		for _, word := range quotedWord().FindAllString("--"+rest, -1) {
			words = append(words, strings.NewReplacer(`"`, "", `'`, "").Replace(word))
		}
		err = c.Flags().Parse(words)
	}
	if err != nil || files[0] == "" || slices.Contains(files, "-") || c.Flags().NArg() > 0 {
		return match.Options{}, bilingual.New(
			"write :match FILE, and after it any of --kind, --zone, --receipt, --sent, --not-sent, --complete-until, --dates and --encoding",
			"escreva :match ARQUIVO, e depois dele, se preciso, --kind, --zone, --receipt, --sent, --not-sent, --complete-until, --dates e --encoding")
	}
	return given.Options(files)
}
