package help

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/text"
)

// Neither Markdown nor roff may take a part of the help for its own syntax.
func TestMan_TextStaysText(t *testing.T) {
	t.Parallel()
	for _, said := range []string{
		"status=* or a_b_c and *x*", "<b>x</b> &amp; [a](b) `c`", `a\nb --flag...`, "# 1. x", "1. x", ".so file", "'x' y",
		"see https://example.com/a_b", "| a | b |", "~~x~~",
	} {
		c := &cobra.Command{Use: "x", Short: said, Long: "first\n" + said}
		c.Flags().Bool("flag", false, strings.ReplaceAll(said, "`", ""))
		p := new(text.Printer)
		PrepareMan(p, c)
		_, page, err := Man(p, c)
		if err != nil {
			t.Fatal(err)
		}
		shown := strings.NewReplacer(`\&`, "", `\\`, `\`).Replace(page)
		if strings.Count(shown, said) != 3-strings.Count(said, "`")/2 {
			t.Errorf("%s is changed:\n%s", said, page)
		}
		if !strings.Contains(page, "--flag\\fP[=true]\n") {
			t.Errorf("the flag has no line of its own:\n%s", page)
		}
		if strings.Contains(page, "\n.so") || strings.Contains(page, "\n'") {
			t.Errorf("%s is a request:\n%s", said, page)
		}
	}
}
