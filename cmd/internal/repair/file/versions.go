package file

import (
	"os"
	"path/filepath"
	"strings"
	"time"
)

// noteVersions remembers when the file, and each program that it names, was last written.
func (f *File) noteVersions() {
	f.writtenAt = map[string]time.Time{f.Path: timeOfWriting(f.Path)}
	var visit func(key string, value any)
	visit = func(key string, value any) {
		for _, table := range tablesOf(value) {
			visit("", table)
		}
		switch value := value.(type) {
		case map[string]any:
			for name, member := range value {
				visit(name, member)
			}
		case string:
			if !filepath.IsAbs(value) {
				value = filepath.Join(filepath.Dir(f.Path), value)
			}
			if strings.HasSuffix(key, "_file") {
				f.writtenAt[value] = timeOfWriting(value)
			}
		}
	}
	visit("", f.tree)
}

// WasWrittenSince reports whether somebody has saved the file, or a program that it names, since it was loaded.
func (f *File) WasWrittenSince() bool {
	for path, writtenAt := range f.writtenAt {
		if !timeOfWriting(path).Equal(writtenAt) {
			return true
		}
	}
	return false
}

// timeOfWriting returns when a file was last written, or zero for anything but a regular file.
func timeOfWriting(path string) time.Time {
	if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
		return info.ModTime()
	}
	return time.Time{}
}
