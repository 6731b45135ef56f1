package cmd

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/cmd/internal/breaks"
)

// surface is what scripts can rely on, a line for each name.
type surface map[string]bool

func (s surface) add(format string, args ...any) { s[fmt.Sprintf(format, args...)] = true }

// addResult notes the exit code of a command, and the fields of its JSON or the columns of its CSV.
func (s surface) addResult(line string, r result) error {
	s.add("exit %s: %d", line, r.code)
	switch {
	case strings.Contains(line, "--export csv"):
		header, err := csv.NewReader(strings.NewReader(r.out)).Read()
		if err != nil {
			return fmt.Errorf("%s: %w", line, err)
		}
		for i, name := range header {
			s.add("csv %s: %d %s", line, i+1, name)
		}
	case strings.HasPrefix(r.out, "{") || strings.HasPrefix(r.out, "["):
		for values := json.NewDecoder(strings.NewReader(r.out)); values.More(); {
			var v any
			if err := values.Decode(&v); err != nil {
				return fmt.Errorf("%s: %w", line, err)
			}
			s.addJSON("json "+line+": $", v)
		}
	}
	return nil
}

// addJSON notes each path, and its type unless it is null.
func (s surface) addJSON(path string, v any) {
	s[path] = true
	switch v := v.(type) {
	case map[string]any:
		s[path+" object"] = true
		for name, member := range v {
			s.addJSON(path+"."+name, member)
		}
	case []any:
		s[path+" array"] = true
		for _, item := range v {
			s.addJSON(path+"[]", item)
		}
	case float64:
		s[path+" number"] = true
	case string, bool:
		s.add("%s %T", path, v)
	}
}

func (s surface) addMetrics(text string) {
	label := regexp.MustCompile(`(\w+)="`)
	for _, sample := range regexp.MustCompile(`(?m)^(reprise_\w+)(.*)`).FindAllStringSubmatch(text, -1) {
		s.add("metric %s", sample[1])
		for _, name := range label.FindAllStringSubmatch(sample[2], -1) {
			s.add("metric %s{%s}", sample[1], name[1])
		}
	}
}

// describedMetrics lists today's metrics of the database, also those that have a sample at rare moments only.
func describedMetrics() (names []string) {
	described := make(chan *prometheus.Desc)
	go func() {
		defer close(described)
		query.NewCollector(nil).Describe(described)
		new(status.Collector).Describe(described)
	}()
	name := regexp.MustCompile(`reprise_\w+`)
	for d := range described {
		names = append(names, name.FindString(d.String()))
	}
	return names
}

func (s surface) addFlag(command, name, short string, hasValue bool) {
	if hasValue {
		name += " VALUE"
	}
	s.add("flag %s --%s", command, name)
	if short != "" {
		s.add("flag %s -%s", command, short)
	}
}

// addCommand notes a command of today's program and those under it, also what their help hides.
func (s surface) addCommand(c *cobra.Command) {
	s.add("command %s", c.CommandPath())
	c.InitDefaultHelpFlag()
	c.InitDefaultVersionFlag()
	c.Flags().VisitAll(func(f *pflag.Flag) { s.addFlag(c.CommandPath(), f.Name, f.Shorthand, f.Value.Type() != "bool") })
	for _, sub := range c.Commands() {
		s.addCommand(sub)
	}
}

// eachRelease runs a test for the folder of each release's fixtures.
func eachRelease(t *testing.T, test func(t *testing.T, folder string)) {
	t.Helper()
	eachReleaseWith(t, "", test)
}

// eachReleaseWith runs a test for a subfolder of the releases that have it.
func eachReleaseWith(t *testing.T, subfolder string, test func(t *testing.T, folder string)) {
	t.Helper()
	folders, err := filepath.Glob(filepath.Join("testdata/releases/*", subfolder))
	if err != nil || len(folders) == 0 {
		t.Fatalf("no fixtures of releases: %v", err)
	}
	for _, folder := range folders {
		t.Run(filepath.Base(strings.TrimSuffix(folder, subfolder)), func(t *testing.T) {
			t.Parallel()
			test(t, folder)
		})
	}
}

const (
	// releasedSurface is the surface of the last release.
	releasedSurface = "testdata/lastrelease/surface.txt"
	// unreleased lists the fields of JSON that the last release lacks, for the manual.
	unreleased = "testdata/unreleased.txt"
)

func (s surface) checkUnreleased(t *testing.T) {
	if *renewPages {
		released := textOfFile(t, releasedSurface)
		var added string
		for _, line := range slices.Sorted(maps.Keys(s)) {
			if strings.HasPrefix(line, "json ") && !strings.Contains(released, line+"\n") && !strings.Contains(released, line+" ") {
				added += line + "\n"
			}
		}
		if err := os.WriteFile(unreleased, []byte(added), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	numbered := regexp.MustCompile(`\$.*\.\d`)
	for line := range strings.Lines(textOfFile(t, unreleased)) {
		if numbered.MatchString(line) {
			t.Errorf("a field is named by its data, so another day has other fields: %s", line)
		}
		if !s[strings.TrimSpace(line)] {
			t.Errorf("the manual has a field that is gone; run scripts/docs/renew: %s", line)
		}
	}
}

// TestRelease_Surface: today's program has each command, flag, configuration key, JSON field, CSV column, exit code and
// metric that the last release had, unless package breaks knows that it is meant to be gone. It may have more.
func TestRelease_Surface(t *testing.T) {
	t.Parallel()
	s, shop := newStory(t), newShop(t)
	shop.seen = s.seen
	if *recordFrom != "" {
		s.record(*recordFrom, shop)
		return
	}
	s.tell()
	shop.tellShop()
	s.tellDeploys()
	repairs := newRepairStory(t)
	repairs.seen = s.seen
	repairs.tellRepairs()
	files := newFileStory(t)
	files.seen = s.seen
	files.tellFiles()
	strict := newStrictStory(t)
	strict.seen = s.seen
	strict.tellStrictFiles()
	s.seen.checkUnreleased(t)
	root := newRoot()
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	s.seen.addCommand(root)
	for _, name := range describedMetrics() {
		s.seen.add("metric %s", name)
	}
	var gone []string
	for line := range strings.SplitSeq(strings.TrimSpace(textOfFile(t, releasedSurface)), "\n") {
		if setting, isSetting := strings.CutPrefix(line, "config "); isSetting {
			_, err := config.Parse(strings.Replace(setting, ": ", "\n", 1))
			s.seen[line] = err == nil
		}
		if !s.seen[line] {
			gone = append(gone, line)
		}
	}
	for _, complaint := range breaks.JudgeSurface(gone) {
		t.Error(complaint)
	}
}
