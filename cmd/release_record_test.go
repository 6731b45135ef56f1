package cmd

import (
	"bytes"
	"compress/gzip"
	"flag"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"

	"reprise.dev/reprise/schema/pgtest"
)

var recordFrom = flag.String("record", "", "for scripts/fixtures: a `folder` with a release's files and its program")

// record tells all stories to a release, and writes its fixtures into its folder.
func (s *story) record(folder string, shop *story) {
	s.release = filepath.Join(folder, "reprise")
	shop.release = s.release
	s.tell()
	shop.tellShop()
	s.tellDeploys()
	decided := newStory(s.t)
	decided.release = s.release
	decided.tellDecided()
	repairs := newRepairStory(s.t)
	repairs.release = s.release
	repairs.seen = s.seen
	repairs.tellRepairs()
	files := newFileStory(s.t)
	files.release = s.release
	files.seen = s.seen
	files.tellFiles()
	strict := newStrictStory(s.t)
	strict.release = s.release
	strict.seen = s.seen
	strict.tellStrictFiles()
	begun := newBegunStory(s.t)
	begun.release = s.release
	begun.tellBegunFiles()
	s.readHelp("")
	example, err := os.ReadFile(filepath.Join(folder, "config.example.toml"))
	s.must(err)
	s.readExample(string(example))
	s.readMetrics(folder)

	for line := range maps.Clone(s.seen) { // a field with its type needs no line without
		if strings.HasPrefix(line, "json ") {
			delete(s.seen, line[:strings.LastIndexByte(line, ' ')])
		}
	}
	s.store(filepath.Join(folder, "fixtures"))
	shop.store(filepath.Join(s.dir, "shop"))
	decided.store(filepath.Join(s.dir, "decided"))
	repairs.store(filepath.Join(s.dir, "repairs"))
	files.storeFiles(filepath.Join(s.dir, "files"))
	strict.store(filepath.Join(s.dir, "strict"))
	begun.store(filepath.Join(s.dir, "begun"))
	s.dir = filepath.Join(folder, "lastrelease")
	s.must(os.MkdirAll(s.dir, 0o750))
	s.write("surface.txt", strings.Join(slices.Sorted(maps.Keys(s.seen)), "\n")+"\n")
}

// store writes the story's database, and what its provider delivered, into a new folder.
func (s *story) store(folder string) {
	delivered := slices.DeleteFunc(s.provider.Keys(), func(key string) bool { return s.provider.Delivered(key) == 0 })
	slices.Sort(delivered)
	s.dir = folder
	s.must(os.Mkdir(s.dir, 0o750))
	s.write("provider.txt", s.provider.URL+"\n"+strings.Join(delivered, "\n")+"\n")
	s.write("database.sql.gz", s.dump())
}

var (
	helpCommands = regexp.MustCompile(`(?s)(Commands( to \w+)?:\n.*?\n\n)+`)
	helpCommand  = regexp.MustCompile(`(?m)^  ([a-z][\w-]*)`)
	helpFlag     = regexp.MustCompile(`(?m)^  (?:-(\w), |    )--([\w-]+)([ \[]\S)?`)
)

// readHelp notes a command of the release and those under it.
func (s *story) readHelp(path string) {
	help := s.expect(exitDone, path+" --help").out
	s.seen.add("command reprise%s", path)
	_, flags, _ := strings.Cut(help, "Flags")
	for _, f := range helpFlag.FindAllStringSubmatch(flags, -1) {
		s.seen.addFlag("reprise"+path, f[2], f[1], f[3] != "")
	}
	for _, sub := range helpCommand.FindAllStringSubmatch(helpCommands.FindString(help), -1) {
		s.readHelp(path + " " + sub[1])
	}
}

// readExample notes each key of the example configuration with its value, also those in comments.
func (s *story) readExample(text string) {
	table := ""
	for line := range strings.SplitSeq(text, "\n") {
		line = strings.TrimPrefix(line, "# ")
		var parsed map[string]any
		switch _, err := toml.Decode(line, &parsed); {
		case err != nil || len(parsed) == 0 || line[0] == ' ': // prose, or an example within it
		case line[0] == '[':
			table = line
		default:
			s.seen.add("config %s: %s", table, line)
		}
	}
}

// readMetrics notes the metrics that the release declares, since a scrape has only those with a sample.
func (s *story) readMetrics(folder string) {
	files, err := filepath.Glob(filepath.Join(folder, "batch", "*", "*metrics.go"))
	s.must(err)
	for _, file := range files {
		code, err := os.ReadFile(file)
		s.must(err)
		for _, name := range describedMetrics() {
			if bytes.Contains(code, []byte(`("`+strings.TrimPrefix(name, "reprise_")+`",`)) {
				s.seen.add("metric %s", name)
			}
		}
	}
}

// dump returns the database as compressed SQL, without the lines that only psql or the newest servers understand.
func (s *story) dump() string {
	command := pgtest.Command(s.t, "pg_dump", "--no-owner", "--rows-per-insert=1000", s.url)
	command.Stderr = s.t.Output()
	text, err := command.Output()
	s.must(err)
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, err = w.Write(regexp.MustCompile(`(?m)^(\\(un)?restrict|SET transaction_timeout) .*\n`).ReplaceAll(text, nil))
	s.must(err)
	s.must(w.Close())
	return packed.String()
}
