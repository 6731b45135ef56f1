package process

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/bilingual"
)

// Limits of a handler's folder. Beyond them it probably holds more than the handler's code, and an error says so.
const (
	maxFiles = 50_000
	maxBytes = 1 << 30
)

// digests identify the files of a folder.
type digests struct {
	files string // by content and relative path, wherever links lead
	// asWritten is what earlier releases stored: they took a link's text for its content, and counted every file.
	asWritten string
}

// walk reads the files of a folder.
type walk struct {
	root     string   // without links
	patterns []string // nil: all files count
	matched  []bool

	sum, asWritten hash.Hash
	open           []string // the folders on the way, so that a circle of links ends
	files          int
	bytes          int64
}

// digest returns the digests of a folder, or of its files that match a pattern. It skips the files of Git and Python's
// caches.
func digest(folder string, patterns []string) (digests, error) {
	w := walk{patterns: patterns, matched: make([]bool, len(patterns)), sum: sha256.New(), asWritten: sha256.New()}
	if err := w.all(folder); err != nil {
		return digests{}, bilingual.Errorf("files of the handler: %w", "arquivos do manipulador: %w", err)
	}
	d := digests{files: hex.EncodeToString(w.sum.Sum(nil))}
	if patterns == nil {
		d.asWritten = hex.EncodeToString(w.asWritten.Sum(nil))
	}
	return d, nil
}

func (w *walk) all(folder string) (err error) {
	w.root, err = resolve(folder)
	if err != nil {
		return err
	}
	target, notLink := os.Readlink(folder)
	if notLink == nil {
		fmt.Fprintf(w.asWritten, "%q -> %q\n", ".", target)
	}
	if err := w.folder(w.root, ".", notLink == nil); err != nil {
		return err
	}
	if i := slices.Index(w.matched, false); i >= 0 {
		return bilingual.Errorf("nothing in %s matches %q", "nada em %s corresponde a %q", folder, w.patterns[i])
	}
	return nil
}

func resolve(name string) (string, error) {
	target, err := filepath.EvalSymlinks(name)
	if err != nil {
		return "", err
	}
	return filepath.Abs(target)
}

// folder reads the folder at, which has a name inside the handler. linked: the way to it led through a link.
func (w *walk) folder(at, name string, linked bool) error {
	if slices.Contains(w.open, at) {
		return nil
	}
	w.open = append(w.open, at)
	defer func() { w.open = w.open[:len(w.open)-1] }()
	entries, err := os.ReadDir(at)
	if err != nil && name != "." {
		return w.unreadable(name, err)
	}
	for _, entry := range entries {
		inner := path.Join(name, entry.Name())
		if err := w.entry(filepath.Join(at, entry.Name()), inner, entry.Type(), linked); err != nil {
			return err
		}
	}
	return err
}

func (w *walk) entry(at, name string, mode fs.FileMode, linked bool) error {
	counts, holds := w.counts(name)
	switch base := path.Base(name); {
	case !counts && !holds, mode.IsDir() && (base == ".git" || base == "__pycache__"):
		return nil
	case mode.IsDir():
		return w.folder(at, name, linked)
	case mode&fs.ModeSymlink != 0:
		return w.link(at, name, linked)
	case counts && mode.IsRegular():
		return w.file(at, name, linked)
	}
	return nil
}

// counts reports whether a pattern matches a name or one of its folders, and whether one may match something inside it.
func (w *walk) counts(name string) (counts, holds bool) {
	steps := strings.Split(name, "/")
	for i, pattern := range w.patterns {
		wanted := strings.Split(path.Clean(pattern), "/")
		n := min(len(wanted), len(steps))
		if ok, _ := path.Match(path.Join(wanted[:n]...), path.Join(steps[:n]...)); ok && n == len(wanted) {
			counts, w.matched[i] = true, true
		} else if ok {
			holds = true
		}
	}
	return counts || w.patterns == nil, holds
}

// link follows a link. One to a file that counts anyway only adds that file's name.
func (w *walk) link(at, name string, linked bool) error {
	text, err := os.Readlink(at)
	if err != nil {
		return err
	}
	if !linked {
		fmt.Fprintf(w.asWritten, "%q -> %q\n", name, text)
	}
	target, err := resolve(at)
	if err != nil {
		fmt.Fprintf(w.sum, "%q leads nowhere\n", name)
		return nil //nolint:nilerr // the process cannot follow it either
	}
	if inside, err := filepath.Rel(w.root, target); err == nil && filepath.IsLocal(inside) {
		if counts, _ := w.counts(inside); counts {
			fmt.Fprintf(w.sum, "%q is %q\n", name, inside)
			return nil
		}
	}
	info, err := os.Stat(target)
	if err != nil {
		return w.unreadable(name, err)
	}
	return w.entry(target, name, info.Mode().Type(), true)
}

func (w *walk) file(at, name string, linked bool) error {
	content, size, err := hashFile(at)
	if err != nil {
		return w.unreadable(name, err)
	}
	fmt.Fprintf(w.sum, "%q %x\n", name, content)
	if !linked {
		fmt.Fprintf(w.asWritten, "%q %x\n", name, content)
	}
	w.files, w.bytes = w.files+1, w.bytes+size
	if w.files > maxFiles || w.bytes > maxBytes {
		return bilingual.Errorf(
			"%s has more than %d files or %d MB: it must hold the handler's code only, or name that in files",
			"%s tem mais de %d arquivos ou %d MB: ali só deve haver o código do manipulador, ou indique-o em files",
			w.root, maxFiles, maxBytes>>20,
		)
	}
	return nil
}

// unreadable accepts a file that this user may not read. The process runs as this user, so no result depends on it.
func (w *walk) unreadable(name string, err error) error {
	if !errors.Is(err, fs.ErrPermission) {
		return err
	}
	fmt.Fprintf(w.sum, "%q is unreadable\n", name)
	return nil
}

func hashOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

func hashFile(name string) (sum []byte, size int64, err error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, 0, err
	}
	defer file.Close()
	content := sha256.New()
	size, err = io.Copy(content, file)
	return content.Sum(nil), size, err
}
