package breaks

import (
	"bytes"
	"cmp"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"reprise.dev/reprise/schema/pgtest"
)

var todaysBinary = flag.String("breaks.binary", "", "the `program` to take for today's, in place of a new build")

const (
	repositoryRoot = "../../.."
	// firstWithFiles is the first release that has repair files.
	firstWithFiles version = "0.6.0"
)

// version is the number of a release, such as 0.6.0.
type version string

func (v version) isBefore(other version) bool {
	return slices.Compare(v.numbers(), other.numbers()) < 0
}

func (v version) numbers() (numbers []int) {
	for part := range strings.SplitSeq(string(v), ".") {
		number, _ := strconv.Atoi(part) // An empty version counts as 0, which is before every release.
		numbers = append(numbers, number)
	}
	return numbers
}

// program is a build of Reprise. Today's has neither a version nor a revision.
type program struct {
	version  version
	revision string
	path     string
}

func (p program) String() string { return cmp.Or(string(p.version), "today") }

// has reports whether the program knows what a release has introduced.
func (p program) has(since version) bool { return p.version == "" || !p.version.isBefore(since) }

var (
	releaseHeading = regexp.MustCompile(`^(\d+\.\d+\.\d+) - `)
	releaseCommit  = regexp.MustCompile(`(?m)^Commit ([0-9a-f]{7,40}), schema`)
)

// listReleases reads the changelog. A release that names no commit there has a tag.
func listReleases(t *testing.T) (releases []program) {
	t.Helper()
	for section := range strings.SplitSeq(readFile(t, filepath.Join(repositoryRoot, "CHANGELOG.md")), "\n## ") {
		heading := releaseHeading.FindStringSubmatch(section)
		if heading == nil || version(heading[1]).isBefore(firstWithFiles) {
			continue
		}
		release := program{version: version(heading[1]), revision: "v" + heading[1]}
		if commit := releaseCommit.FindStringSubmatch(section); commit != nil {
			release.revision = commit[1]
		}
		releases = append(releases, release)
	}
	slices.Reverse(releases)
	if len(releases) == 0 || releases[0].version != firstWithFiles {
		t.Fatalf("the changelog's releases %v do not begin with %s", releases, firstWithFiles)
	}
	return releases
}

// buildReleases leaves out a release that this clone lacks, as a shallow one does, or whose tag is still to be made.
func buildReleases(t *testing.T) (built []program) {
	t.Helper()
	for _, release := range listReleases(t) {
		commit, err := pgtest.Command(t, "git", "rev-parse", "--quiet", "--verify", release.revision+"^{commit}").Output()
		if err != nil {
			t.Run(release.String(), func(t *testing.T) {
				t.Skipf("left out: the comparison with release %s, because the git history lacks %s", release,
					release.revision)
			})
			continue
		}
		release.path = buildCommit(t, strings.TrimSpace(string(commit)))
		built = append(built, release)
	}
	return built
}

// buildCommit keeps the program in the user's cache, because a commit never changes.
func buildCommit(t *testing.T, commit string) (path string) {
	t.Helper()
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}
	folder := filepath.Join(cache, "reprise", "releases")
	path = filepath.Join(folder, commit)
	if _, err := os.Stat(path); err == nil {
		return path
	}
	must(t, os.MkdirAll(folder, 0o750))
	source, err := os.MkdirTemp(folder, "source-")
	must(t, err)
	defer os.RemoveAll(source)
	archive := filepath.Join(source, "source.tar")
	runTool(t, repositoryRoot, "git", "archive", "--output", archive, commit)
	runTool(t, source, "tar", "-xf", archive)
	// The program gets its name only when it is whole, since another test process may look for it meanwhile.
	must(t, os.Rename(buildProgram(t, source, source), path))
	return path
}

func buildToday(t *testing.T) program {
	t.Helper()
	if *todaysBinary != "" {
		return program{path: *todaysBinary}
	}
	return program{path: buildProgram(t, repositoryRoot, t.TempDir())}
}

func buildProgram(t *testing.T, source, folder string) (path string) {
	t.Helper()
	path = filepath.Join(folder, "reprise")
	runTool(t, source, "go", "build", "-buildvcs=false", "-ldflags=-w", "-o", path, "./cmd/reprise")
	return path
}

func runTool(t *testing.T, folder, name string, args ...string) (stdout string) {
	t.Helper()
	var stderr bytes.Buffer
	command := pgtest.Command(t, name, args...)
	command.Dir = folder
	command.Stderr = &stderr
	output, err := command.Output()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, &stderr)
	}
	return string(output)
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return string(text)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
