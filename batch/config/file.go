package config

import (
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/provider/recipient"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

// systemFile is read if neither an option nor the user's home names a file.
const systemFile = "/etc/reprise/reprise.toml"

// Load reads a file ("": $REPRISE_CONFIG, ~/.config/reprise/config.toml, /etc/reprise/reprise.toml, else the defaults),
// applies environment variables, and reports all invalid settings at once. It refuses a file that other users may
// change, because the file decides where secrets are sent.
func Load(path string) (Config, error) {
	c := Default()
	path, warnings, err := find(path)
	if err != nil {
		return c, err
	}
	if path != "" {
		text, warning, err := read(path)
		if err != nil {
			return c, bilingual.Errorf("configuration: %w", "configuração: %w", err)
		}
		if c, err = Parse(text); err != nil {
			return c, bilingual.Errorf("configuration %s: %w", "configuração %s: %w", path, err)
		}
		c.Path = path
		if keys := c.inClear(); warning != nil && len(keys) > 0 {
			warnings = append(warnings, bilingual.Errorf("the configuration holds secrets (%s), and %w",
				"a configuração tem segredos (%s), e %w", strings.Join(keys, ", "), warning))
		}
	}
	if err := overrideFromEnvironment(&c, os.Environ()); err != nil {
		return c, err
	}
	if err := c.Validate(); err != nil {
		if path == "" {
			return c, bilingual.Errorf("configuration: %w", "configuração: %w", err)
		}
		return c, bilingual.Errorf("configuration %s: %w", "configuração %s: %w", path, err)
	}
	c.Warnings = slices.Concat(warnings, c.misspelt, c.exposed(), c.openBehindLinks(), c.doubts(), c.Telemetry.Doubts())
	return c, nil
}

// find returns the file to read. It never takes one from the working directory, where others may have put it.
func find(path string) (found string, warnings []error, err error) {
	if path != "" {
		return path, nil, nil
	}
	if path = os.Getenv("REPRISE_CONFIG"); path != "" {
		return path, nil, nil
	}
	places := []string{systemFile}
	if dir, err := os.UserConfigDir(); err == nil {
		places = []string{filepath.Join(dir, "reprise", "config.toml"), systemFile}
	}
	for _, p := range places {
		f, err := os.Open(p)
		switch {
		case err == nil:
			return p, warnings, f.Close()
		case errors.Is(err, fs.ErrPermission):
			warnings = append(warnings, bilingual.Errorf("%s exists and is not read: this user may not",
				"%s existe e não é lido: este usuário não pode", p))
		case !errors.Is(err, fs.ErrNotExist):
			return "", warnings, bilingual.Errorf("configuration: %w", "configuração: %w", err)
		}
	}
	if _, err := os.Stat("reprise.toml"); err == nil {
		warnings = append(warnings, bilingual.New(
			"reprise.toml in this directory is not read unless you name it: --config reprise.toml",
			"reprise.toml neste diretório não é lido se você não o indicar: --config reprise.toml",
		))
	}
	return "", warnings, nil
}

// read reads a file that only this user and root can change; it warns if everybody can read it.
func read(path string) (text string, warning, err error) {
	if text, err = secret.ReadTrusted(path); err != nil {
		return "", nil, err
	}
	if exposure, err := secret.ExposureOf(path); err == nil { // else it is a pipe
		warning = exposure.Read
	}
	return text, warning, nil
}

// exposed warns of secrets in files that other users may read or change.
func (c *Config) exposed() (warnings []error) {
	for key, ref := range c.references() {
		path, ok := ref.File()
		if !ok {
			continue
		}
		exposure, err := secret.ExposureOf(path)
		if err != nil {
			continue // reported where the secret is used
		}
		for _, why := range []error{exposure.Write, exposure.Read} {
			if why != nil {
				warnings = append(warnings, fmt.Errorf("%s: %w", key, why))
			}
		}
	}
	return warnings
}

// telling matches names of headers and parameters that usually hold secrets.
var telling = lazy.Regexp(`(?i)auth|token|key|secret|passw|cookie|signature|credential`)

// inClear lists the keys that hold a secret itself instead of a reference.
func (c *Config) inClear() (keys []string) {
	for key, ref := range c.references() {
		database := key == "database" || strings.HasPrefix(key, "sources.") && strings.HasSuffix(key, ".url")
		isLookedUp := recipient.ColumnOf(string(ref)) != ""
		if !ref.IsReference() && !isLookedUp && (database && schema.HasPassword(string(ref)) || !database &&
			telling().MatchString(key)) {
			keys = append(keys, key)
		}
	}
	for name, p := range c.Providers {
		for key, address := range map[string]string{"url": p.URL, "look_up_url": p.LookUpURL, "look_up.url": p.Search.URL} {
			u, err := url.Parse(address)
			if err == nil && telling().MatchString(u.RawQuery) {
				keys = append(keys, "providers."+name+"."+key)
			}
		}
	}
	return keys
}
