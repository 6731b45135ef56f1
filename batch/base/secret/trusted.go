package secret

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"reprise.dev/reprise/schema/bilingual"
)

// TrustedWith returns an error if others than the user with this id can change a file, or any file in a folder. Use it
// for files that control the sent effects, or run as this user.
func TrustedWith(path string, uid int) error {
	o := owner(uid)
	exposure, who, err := o.follow(path)
	if err != nil {
		return err
	}
	if exposure.Write != nil {
		return refused(path, exposure.Write)
	}
	return filepath.WalkDir(path, func(at string, entry fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrPermission) && at != path {
			return nil // a folder that is closed to this user, as one of secrets may be
		}
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		var inside Exposure
		link := info.Mode()&fs.ModeSymlink != 0
		if _, err := os.Stat(at); link && err != nil {
			return nil //nolint:nilerr // it leads nowhere
		}
		if inside.add(at, info, who, o); link || inside.Write != nil { // perhaps a folder between hides it
			inside, _, err = o.follow(at)
			if err != nil {
				return err
			}
		}
		if inside.Write != nil {
			return refused(at, inside.Write)
		}
		return nil
	})
}

func refused(path string, why error) error {
	return bilingual.Errorf("%s is refused, others can change it: %w", "%s é recusado, outros podem alterá-lo: %w", path, why)
}

// ReadTrusted reads a file that others cannot change.
func ReadTrusted(path string) (string, error) { return ReadTrustedWith(path, 0) }

// ReadTrustedWith is [ReadTrusted] for a file that the user with this id may change too.
func ReadTrustedWith(path string, uid int) (string, error) {
	info, err := os.Stat(path)
	if err != nil {
		return "", err
	}
	if info.Mode().IsRegular() { // else the caller's own, such as <(…) of a shell
		if err := TrustedWith(path, uid); err != nil {
			return "", err
		}
	}
	return readText(path)
}
