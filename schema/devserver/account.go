package devserver

import (
	"errors"
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"

	"reprise.dev/reprise/schema/bilingual"
)

// account is the operating-system user of the server. PostgreSQL refuses root.
type account struct {
	name     string
	uid, gid int
	switched bool // differs from the caller
}

func serverAccount() (account, error) {
	if os.Geteuid() != 0 {
		return account{name: "uid " + strconv.Itoa(os.Geteuid()), uid: os.Geteuid(), gid: os.Getegid()}, nil
	}
	for _, name := range []string{"postgres", "nobody"} {
		u, err := user.Lookup(name)
		if err != nil {
			continue
		}
		uid, uidErr := strconv.Atoi(u.Uid)
		gid, gidErr := strconv.Atoi(u.Gid)
		if uidErr == nil && gidErr == nil {
			return account{name: name, uid: uid, gid: gid, switched: true}, nil
		}
	}
	return account{}, bilingual.Errorf(
		"PostgreSQL does not run as root, and there is no user postgres or nobody to run it as: create one, or run as another user",
		"o PostgreSQL não roda como root, e não há usuário postgres ou nobody para rodá-lo: crie um, ou execute como outro usuário",
	)
}

func (a account) credential() *syscall.Credential {
	if !a.switched {
		return nil
	}
	return &syscall.Credential{Uid: uint32(a.uid), Gid: uint32(a.gid)}
}

// mkdir creates a directory owned by the server's user.
func (a account) mkdir(path string) error {
	if err := os.Mkdir(path, 0o700); err != nil && !errors.Is(err, os.ErrExist) {
		return err
	}
	info, err := os.Lstat(path)
	if err != nil {
		return err
	}
	if owner := ownerOf(info); !info.IsDir() || owner != os.Geteuid() && owner != a.uid {
		return bilingual.Errorf(
			"%w: %s is not a directory of %s",
			"%w: %s não é um diretório de %s",
			ErrDirectory, path, a.name,
		)
	}
	if a.switched {
		return os.Lchown(path, a.uid, a.gid)
	}
	return nil
}

// canReach reports whether the server's user can enter all parent directories of path. Missing ones will be created
// with that permission.
func (a account) canReach(path string) error {
	for dir := path; ; dir = filepath.Dir(dir) {
		info, err := os.Stat(dir)
		switch {
		case errors.Is(err, os.ErrNotExist):
		case err != nil:
			return fmt.Errorf("%w: %w", error(ErrDirectory), err)
		case !info.IsDir():
			return bilingual.Errorf("%w: %s is not a directory", "%w: %s não é um diretório", ErrDirectory, dir)
		case !a.mayEnter(info):
			return bilingual.Errorf(
				"%w: user %s cannot enter %s",
				"%w: o usuário %s não consegue entrar em %s",
				ErrDirectory, a.name, dir,
			)
		}
		if dir == filepath.Dir(dir) {
			return nil
		}
	}
}

func (a account) mayEnter(info os.FileInfo) bool {
	mode := info.Mode().Perm()
	switch {
	case ownerOf(info) == a.uid:
		return mode&0o100 != 0
	case !a.switched: // the caller's own permissions, groups included
		return true
	default:
		return mode&0o001 != 0
	}
}

func ownerOf(info os.FileInfo) int {
	return int(info.Sys().(*syscall.Stat_t).Uid)
}
