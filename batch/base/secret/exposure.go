package secret

import (
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"reprise.dev/reprise/schema/bilingual"
)

// Exposure says whether other users of this machine can access a file. Root and this process's user do not count.
type Exposure struct {
	Write error // how others can change the content, and the remedy; nil: they cannot
	Read  error // why every user can read it, and the remedy; nil: they cannot
}

// reach is the set of users who can access a folder.
type reach int

const (
	nobody reach = iota // only root and this user
	some                // members of a group
	all
)

// mostLinks is the maximum of links on a path, as in the system.
const mostLinks = 40

// ExposureOf checks a file with each folder and link on its path: whoever can write a folder can replace the file. A
// path that cannot be followed is an error.
func ExposureOf(path string) (Exposure, error) {
	e, _, err := owner(0).follow(path)
	return e, err
}

// owner is the id of one more user who may change files, beside root and this process's user; 0: none.
type owner int

// follow also returns the users that can reach the file, or the files of a folder.
func (o owner) follow(path string) (e Exposure, who reach, err error) {
	if !filepath.IsAbs(path) {
		folder, err := os.Getwd()
		if err != nil {
			return e, all, err
		}
		path = folder + "/" + path // not cleaned: after a link, ".." leads elsewhere
	}
	at, rest := "/", path
	who = all
	for links := 0; ; {
		info, err := os.Lstat(at)
		if err != nil {
			return e, who, err
		}
		e.add(at, info, who, o)
		switch {
		case info.IsDir():
			who = min(who, o.passing(info))
		case info.Mode()&fs.ModeSymlink != 0:
			target, err := os.Readlink(at)
			if links++; err != nil || links > mostLinks {
				return e, who, bilingual.Errorf(
					"%s: too many links, or one that cannot be read",
					"%s: links demais, ou um que não se consegue ler",
					path,
				)
			}
			at, rest = filepath.Dir(at), target+"/"+rest
			if filepath.IsAbs(target) {
				at, who = "/", all
			}
		}
		name := ""
		for name == "" || name == "." {
			if rest == "" {
				return e, who, nil
			}
			name, rest, _ = strings.Cut(rest, "/")
		}
		if name == ".." {
			who = all
		}
		at = filepath.Join(at, name)
	}
}

// add checks one step of the path for the users who can reach it. The last step decides who may read.
func (e *Exposure) add(at string, info fs.FileInfo, who reach, o owner) {
	mode, stat := info.Mode(), info.Sys().(*syscall.Stat_t)
	e.Read = nil
	if who == all && mode.IsRegular() && mode&0o004 != 0 {
		e.Read = bilingual.Errorf("every user may read %s: chmod o-r %[1]s", "todo usuário pode ler %s: chmod o-r %[1]s", at)
	}
	if who == nobody || e.Write != nil {
		return
	}
	folder := at
	if mode&fs.ModeSymlink != 0 {
		folder = filepath.Dir(at) // the link's own, not where it leads
	}
	switch {
	case readOnly(folder):
	case !o.ours(int(stat.Uid)):
		e.Write = bilingual.Errorf("%s belongs to another user: chown %d %[1]s", "%s é de outro usuário: chown %d %[1]s", at,
			os.Geteuid())
	case mode&fs.ModeSymlink != 0, mode.IsDir() && mode&fs.ModeSticky != 0:
		// In a sticky folder only the owner can replace a file, and the owner is checked next.
	case mode&0o002 != 0 || mode&0o020 != 0 && !o.oursAlone(stat.Gid):
		e.Write = bilingual.Errorf("other users may write %s: chmod go-w %[1]s",
			"outros usuários podem gravar em %s: chmod go-w %[1]s", at)
	}
}

// passing returns who can pass through a folder.
func (o owner) passing(info fs.FileInfo) reach {
	switch mode := info.Mode(); {
	case mode&0o001 != 0:
		return all
	case mode&0o010 != 0 && !o.oursAlone(info.Sys().(*syscall.Stat_t).Gid):
		return some
	}
	return nobody
}

// readOnly reports whether a file system is mounted read-only, such as a container's configuration.
func readOnly(at string) bool {
	const flag = 1 // ST_RDONLY on Linux, MNT_RDONLY elsewhere
	var s syscall.Statfs_t
	return syscall.Statfs(at, &s) == nil && s.Flags&flag != 0
}

func (o owner) ours(uid int) bool { return uid == 0 || uid == os.Geteuid() || uid == int(o) }

// oursAlone reports whether a group has no other members, as with the personal groups of many systems. For a group
// outside the system's own files it returns false.
func (o owner) oursAlone(gid uint32) bool {
	if gid == 0 {
		return true
	}
	group, members := strconv.Itoa(int(gid)), 0
	uids := map[string]int{}
	for _, user := range table("/etc/passwd") {
		uid, err := strconv.Atoi(user[2])
		if err != nil {
			continue
		}
		uids[user[0]] = uid
		if user[3] == group {
			members++
			if !o.ours(uid) {
				return false
			}
		}
	}
	for _, entry := range table("/etc/group") {
		if entry[2] != group || entry[3] == "" {
			continue
		}
		for member := range strings.SplitSeq(entry[3], ",") {
			members++
			if uid, known := uids[member]; !known || !o.ours(uid) {
				return false
			}
		}
	}
	return members > 0
}

// table reads a system file of users or groups, whose lines have four fields or more.
func table(path string) (lines [][]string) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil
	}
	for line := range strings.Lines(string(text)) {
		if fields := strings.Split(strings.TrimSpace(line), ":"); len(fields) >= 4 {
			lines = append(lines, fields)
		}
	}
	return lines
}
