package process

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/record"
)

// tree writes files, and links for contents that begin with an arrow.
func tree(t *testing.T, root string, files map[string]string) {
	t.Helper()
	for name, content := range files {
		at := filepath.Join(root, name)
		err := os.MkdirAll(filepath.Dir(at), 0o700)
		if target, link := strings.CutPrefix(content, "-> "); err == nil && link {
			_ = os.Remove(at) // if there is one
			err = os.Symlink(target, at)
		} else if err == nil {
			err = os.WriteFile(at, []byte(content), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestP13_Digest_FollowsLinks(t *testing.T) {
	releases := map[string]string{
		"current": "-> 1", "shared/rules.js": "100", "copy/rules.js": "100",
		"1/main.js": "m", "1/lib": "-> ../shared", "1/self": "-> .", "1/gone": "-> nowhere", "1/log/today": "a",
		"2/main.js": "m", "2/lib": "-> ../copy", "2/self": "-> ../2", "2/gone": "-> elsewhere", "2/log/today": "a",
		"shared/loop": "-> ../shared", "copy/loop": "-> ../copy",
	}
	for name, c := range map[string]struct {
		files  []string
		deploy map[string]string
		same   bool
	}{
		"an equal copy":            {nil, map[string]string{"current": "-> 2"}, true},
		"a file behind the folder": {nil, map[string]string{"1/main.js": "n"}, false},
		"a file behind a link":     {nil, map[string]string{"shared/rules.js": "1000"}, false},
		"a log":                    {nil, map[string]string{"1/log/today": "b"}, false},
		"a log that is not listed": {[]string{"*.js", "lib"}, map[string]string{"1/log/today": "b", "1/new": ""}, true},
		"a listed file":            {[]string{"*.js"}, map[string]string{"1/new.js": ""}, false},
		"inside a listed folder":   {[]string{"./lib/"}, map[string]string{"shared/deep/new": ""}, false},
		"a listed inner file":      {[]string{"lib/*.js"}, map[string]string{"shared/rules.js": "1000"}, false},
		"beside an inner file":     {[]string{"lib/*.js"}, map[string]string{"shared/notes": ""}, true},
	} {
		root := t.TempDir()
		tree(t, root, releases)
		before, err := digest(filepath.Join(root, "current"), c.files)
		tree(t, root, c.deploy)
		after, failed := digest(filepath.Join(root, "current"), c.files)
		if err != nil || failed != nil || (before.files == after.files) != c.same {
			t.Errorf("%s: %v, %v, the same: %t", name, err, failed, !c.same)
		}
	}
	if _, err := digest(t.TempDir(), []string{"src"}); err == nil || !strings.Contains(err.Error(), `matches "src"`) {
		t.Errorf("a pattern without a file: %v", err)
	}
}

// TestDigest_OfEarlierReleases: a replay that stored the text of a link is still worked.
func TestDigest_OfEarlierReleases(t *testing.T) {
	root := t.TempDir()
	tree(t, root, map[string]string{"current": "-> 1", "1/a": "m", "1/lib": "-> ../shared", "shared/b": "r", "plain/a": "m"})
	file := fmt.Sprintf("\"a\" %x\n", sha256.Sum256([]byte("m")))
	for folder, listed := range map[string]string{
		"current": "\".\" -> \"1\"\n", "1": file + "\"lib\" -> \"../shared\"\n", "plain": file,
	} {
		p, err := Open(Options{Command: []string{"cat"}, Folder: filepath.Join(root, folder)})
		if err != nil {
			t.Fatal(err)
		}
		now, then := record.Meaning{}, record.Meaning{}
		for key, value := range p.Meaning() {
			now["handlers.h."+key] = value
		}
		then["handlers.h.command"], then["handlers.h.env"] = now["handlers.h.command"], now["handlers.h.env"]
		then["handlers.h.files"] = hashOf(listed)
		if moved := then.Differences(now); len(moved) > 0 {
			t.Errorf("%s: %+v", folder, moved)
		}
	}
}

func TestDigest_UnreadableFile(t *testing.T) {
	if os.Geteuid() == 0 {
		t.Skip("root reads every file")
	}
	root := t.TempDir()
	tree(t, root, map[string]string{".env": "secret", "main.js": "m"})
	if err := os.Chmod(filepath.Join(root, ".env"), 0); err != nil {
		t.Fatal(err)
	}
	if _, err := digest(root, nil); err != nil {
		t.Error(err)
	}
}
