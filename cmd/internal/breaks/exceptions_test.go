package breaks

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// exception is a difference that is meant.
type exception struct {
	// from is the release whose outcome today's program does not have. The shapes are still compared with the others,
	// which therefore say what the outcome must be.
	from    version
	shapes  []string
	aspects []aspect
	// sparesBegun says that a repair which the release has planned must end as it does there.
	sparesBegun bool
	// words stand in the exception's item in the manual.
	words string
}

// exceptions has a line for each item of the manual's "Exceptions for old releases", from 0.6.0 on.
var exceptions = []exception{
	{
		from: "0.6.0", words: "keep their columns' types", aspects: everyAspect, sparesBegun: true,
		shapes: []string{
			"float8 times numeric", "real into numeric", "timestamp from a date on", "timestamp equal to a date",
			"array into text",
		},
	},
	{
		from: "0.6.0", words: "`update cache set stale = true`", aspects: everyAspect,
		shapes: []string{"statement without a parameter", "two amounts for the same rows"},
	},
	{
		from: "0.6.0", words: "three times in a row", aspects: allButExits,
		shapes: []string{"three unlisted statuses in a row"},
	},
	{
		from: "0.6.0", words: "reports a failure", aspects: everyAspect,
		shapes: []string{"success that says no"},
	},
	{
		from: "0.6.0", words: "goes wrong again", aspects: []aspect{ofExits, ofList},
		shapes: []string{"row that goes wrong again"},
	},
	{
		from: "0.6.0", words: "`recover`", aspects: []aspect{ofExits},
		shapes: []string{"recover beside an uncertain step"},
	},

	{
		from: "0.7.0", words: "`row standing`", aspects: []aspect{ofExport},
		shapes: []string{"column named account", "columns named like the export's"},
	},
	{
		from: "0.7.0", words: "running balance", aspects: everyAspect,
		shapes: []string{"running balance", "total in each line", "total of a whole table"},
	},
	{
		from: "0.7.0", words: "`run --once`", aspects: []aspect{ofTables, ofBooks, ofExits},
		shapes: []string{"resend and pass"},
	},
	{
		from: "0.7.0", words: "`\"ok\": true`", aspects: everyAspect,
		shapes: []string{"success with error code 0", "success with ok and errors"},
	},
	{
		from: "0.7.0", words: "`// null`", aspects: everyAspect,
		shapes: []string{"read of a member that may be absent"},
	},
	{
		from: "0.7.0", words: "a partial success at Postmark", aspects: []aspect{ofBooks, ofExits, ofExport, ofList},
		shapes: []string{"mail that will not be delivered"},
	},
	{
		from: "0.7.0", words: "`RefundFailed`", aspects: everyAspect,
		shapes: []string{"export with a failed refund"},
	},
}

var allButExits = []aspect{ofTables, ofBooks, ofExport}

// exceptionFor returns the zero value, which excuses nothing, if the job has no exception.
func exceptionFor(release program, j job) exception {
	for _, one := range exceptions {
		if one.from == release.version && slices.Contains(one.shapes, j.shape) {
			return one
		}
	}
	return exception{}
}

var blockOfRelease = regexp.MustCompile(`If you come from (\d+\.\d+\.\d+)[^\n]*:\n\n((?:(?:- |  ).*\n)+)`)

// manualItems returns the items of the manual's exceptions for each release since firstWithFiles, each as one line.
func manualItems(t *testing.T) map[version][]string {
	t.Helper()
	page := readFile(t, filepath.Join(repositoryRoot, "cmd/manual/operation.md"))
	_, section, _ := strings.Cut(page, "\n### Exceptions for old releases\n")
	section, _, _ = strings.Cut(section, "\n#")
	items := map[version][]string{}
	for _, block := range blockOfRelease.FindAllStringSubmatch(section, -1) {
		if from := version(block[1]); !from.isBefore(firstWithFiles) {
			for item := range strings.SplitSeq(block[2], "\n- ") {
				items[from] = append(items[from], strings.Join(strings.Fields(item), " "))
			}
		}
	}
	return items
}

// TestExceptions_AgreeWithTheManual pairs each exception with one item of its release in the manual.
func TestExceptions_AgreeWithTheManual(t *testing.T) {
	t.Parallel()
	unpaired := manualItems(t)
	for _, one := range exceptions {
		at := slices.IndexFunc(unpaired[one.from], func(item string) bool { return strings.Contains(item, one.words) })
		if at < 0 {
			t.Errorf("the manual's exceptions for %s have no item with %q", one.from, one.words)
			continue
		}
		unpaired[one.from] = slices.Delete(unpaired[one.from], at, at+1)
	}
	for from, items := range unpaired {
		for _, item := range items {
			t.Errorf("no line of the table stands for this exception of %s: %s", from, item)
		}
	}
}

func TestExceptions_NameShapesAndReleases(t *testing.T) {
	t.Parallel()
	releases := listReleases(t)
	for _, one := range exceptions {
		if !slices.ContainsFunc(releases, func(release program) bool { return release.version == one.from }) {
			t.Errorf("the changelog has no release %s", one.from)
		}
		for _, name := range one.shapes {
			isDrawn := slices.ContainsFunc(shapes, func(kind shape) bool { return kind.name == name })
			if isOfManual := strings.Contains(name, ".md example "); !isDrawn && !isOfManual {
				t.Errorf("no shape is called %q", name)
			}
		}
	}
}
