package config

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/user"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/handler"
	"reprise.dev/reprise/batch/handler/commission"
	"reprise.dev/reprise/batch/handler/process"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/bilingual"
)

// Handler configures a handler: a program in jq, a query or a command that interprets events, and the table of their
// state.
type Handler struct {
	Events      []string      `toml:"events"`
	Effects     []string      `toml:"effects"` // kinds; nil: all that no other handler lists
	Ordered     bool          `toml:"ordered"` // the effects of a key leave in the order of its versions
	Program     string        `toml:"program"`
	ProgramFile string        `toml:"program_file"`
	Query       string        `toml:"query"`
	QueryFile   string        `toml:"query_file"`
	Command     []string      `toml:"command"`
	Folder      string        `toml:"folder"`
	Files       []string      `toml:"files"`              // patterns of those in the folder that count; nil: all
	Owner       string        `toml:"owner" local:"true"` // one more user who may change its files
	Env         []string      `toml:"env"`
	Timeout     time.Duration `toml:"timeout" local:"true"`
	MemoryMB    int           `toml:"memory_mb" local:"true"`
	State       *State        `toml:"state"`
	// Formerly are its earlier names, oldest first.
	Formerly []string `toml:"formerly" local:"true"`
	// Ignores are the types of event that do not change the state. They change no result, so they are no deploy.
	Ignores []string `toml:"ignores" local:"true"`
}

var defaultHandler = Handler{Timeout: 3 * time.Second, MemoryMB: 1024}

// Add registers a handler written in Go, beside those of the file. The built-in handler is then left out, unless the
// file has its table [commission].
func (c *Config) Add(h replay.Handler) error {
	handlers := c.Handlers()
	if !c.commission {
		delete(handlers, record.Original)
	}
	if _, taken := handlers[h.Name()]; taken {
		return bilingual.Errorf(
			"handler %s: the name is taken by another handler of the configuration",
			"manipulador %s: o nome já é de outro manipulador da configuração",
			h.Name(),
		)
	}
	handlers[h.Name()], c.added = c.withFirstKinds(h), append(c.added, h.Name())
	return nil
}

// Handlers returns the handlers of this program.
func (c *Config) Handlers() record.Handlers {
	if c.handlers == nil {
		var none problems // [Load] has refused invalid ones
		c.openHandlers(&none)
	}
	return c.handlers
}

// CheckHandlers starts the processes of handlers on this host, tries their queries, and reports those that fail.
func (c *Config) CheckHandlers(ctx context.Context) error {
	var bad problems
	broken := c.Broken(ctx)
	for _, name := range slices.Sorted(maps.Keys(broken)) {
		bad = append(bad, fmt.Errorf("handlers.%s: %w", name, broken[name]))
	}
	return errors.Join(bad...)
}

func (c *Config) openHandlers(p *problems) {
	c.handlers = record.Handlers{}
	if c.commission || len(c.Described) == 0 {
		c.handlers[record.Original] = c.withFirstKinds(commission.New(commission.Options(c.Commission)))
	}
	for _, name := range slices.Sorted(maps.Keys(c.Described)) {
		described := c.Described[name]
		before := len(*p)
		described.validate(p, "handlers."+name)
		if _, taken := c.handlers[name]; taken {
			p.say(true,
				"handlers.%s: the name is taken by the built-in handler",
				"handlers.%s: o nome já é do manipulador que vem com o programa",
				name,
			)
		}
		if len(*p) > before {
			continue
		}
		source, err := c.open("handlers."+name, described)
		if err != nil {
			*p = append(*p, err)
			continue
		}
		kinds, others := c.kindsOf(name)
		c.handlers[name] = handler.New(name, described.Events, kinds, described.State.table(), source).
			Without(c.withLaterKinds(others)).RenamedTo(c.renamed["handlers"].later(name)).InOrder(described.Ordered).
			Ignoring(described.Ignores)
	}
}

func (h *Handler) validate(p *problems, where string) {
	ways := 0
	for _, given := range []bool{h.Program != "", h.ProgramFile != "", h.Query != "", h.QueryFile != "", len(h.Command) > 0} {
		if given {
			ways++
		}
	}
	p.say(ways != 1,
		"%s: give one of program, program_file, query, query_file and command",
		"%s: informe um destes: program, program_file, query, query_file ou command",
		where,
	)
	p.say(h.isQuery() && h.State != nil,
		"%s.state: a query has no state; change the table by an effect whose provider is a statement",
		"%s.state: uma consulta não tem estado; altere a tabela por um efeito cujo provedor seja um statement",
		where,
	)
	p.say(len(h.Events) == 0,
		"%s.events: name the types of event that it takes",
		"%s.events: diga que tipos de evento ele aceita",
		where,
	)
	for _, name := range h.Ignores {
		p.say(slices.Contains(h.Events, name), "%s: %q is in both events and ignores; remove it from one",
			"%s: %q está em events e em ignores; tire-o de um deles", where, name)
	}
	p.say(h.Files != nil && (len(h.Command) == 0 || h.Folder == "" || len(h.Files) == 0),
		"%s.files goes with a command and its folder, and names at least one file or folder",
		"%s.files acompanha um command e o folder dele, e indica ao menos um arquivo ou pasta",
		where,
	)
	for _, pattern := range h.Files {
		_, err := path.Match(pattern, "")
		p.value(err != nil || !filepath.IsLocal(pattern) || path.Clean(pattern) == "." || strings.Contains(pattern, "**"),
			where+".files", pattern, `a name inside the folder, such as "src" or "*.js"`,
			`um nome dentro da pasta, como "src" ou "*.js"`)
	}
	// An event on which a process hangs is found after three timeouts, for which a slice must have time.
	p.value(h.Timeout <= 0 || h.Timeout > 5*time.Second, where+".timeout", h.Timeout, "up to 5s", "no máximo 5s")
	p.value(h.MemoryMB < 16, where+".memory_mb", h.MemoryMB, "16 or more", "16 ou mais")
	if s := h.State; s != nil {
		s.validate(p, where)
	}
}

// open returns the program, query or process of a handler. It resolves file names from the configuration's folder.
func (c *Config) open(where string, h Handler) (handler.Source, error) {
	fold := h.State != nil && h.State.Fold
	uid, err := userID(h.Owner)
	if err != nil {
		return nil, fmt.Errorf("%s.owner: %w", where, err)
	}
	switch {
	case h.isQuery():
		return c.openQuery(where, h, uid)
	case len(h.Command) > 0:
		folder := h.Folder
		if folder != "" {
			folder = c.beside(folder)
		}
		if err := trustedCommand(where, folder, h.Command, uid); err != nil {
			return nil, err
		}
		p, err := process.Open(process.Options{
			Command: h.Command, Folder: folder, Files: h.Files, Env: h.Env, Timeout: h.Timeout,
			Memory: h.MemoryMB,
		})
		if err != nil {
			return nil, fmt.Errorf("%s: %w", where, err)
		}
		return p, nil
	case h.ProgramFile != "":
		text, err := secret.ReadTrustedWith(c.beside(h.ProgramFile), uid)
		if err != nil {
			return nil, fmt.Errorf("%s.program_file: %w", where, err)
		}
		return handler.Compile(h.ProgramFile, text, fold)
	}
	return handler.Compile(where+".program", h.Program, fold)
}

func (c *Config) beside(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(filepath.Dir(c.Path), name)
}

// userID returns the id of a user, who is given by name or number; 0 for "".
func userID(name string) (int, error) {
	if uid, err := strconv.ParseUint(cmp.Or(name, "0"), 10, 31); err == nil {
		return int(uid), nil
	}
	found, err := user.Lookup(name)
	if err != nil {
		return 0, bilingual.Errorf("this machine has no user %q; its number will do too",
			"esta máquina não tem o usuário %q; o número dele também serve", name)
	}
	return strconv.Atoi(found.Uid)
}

// openBehindLinks warns of a linked folder whose files other users may change. Earlier releases did not look there.
func (c *Config) openBehindLinks() (warnings []error) {
	for _, name := range slices.Sorted(maps.Keys(c.Described)) {
		h := c.Described[name]
		target, err := filepath.EvalSymlinks(c.beside(h.Folder))
		uid, unknown := userID(h.Owner)
		_, notLink := os.Readlink(c.beside(h.Folder))
		if len(h.Command) == 0 || h.Folder == "" || errors.Join(err, unknown, notLink) != nil {
			continue
		}
		if err := secret.TrustedWith(target, uid); err != nil {
			why := cmp.Or(errors.Unwrap(errors.Unwrap(err)), err) // without the word that it is refused
			warnings = append(warnings, bilingual.Errorf("handlers.%s.folder: others can change the code: %w",
				"handlers.%s.folder: outros podem alterar o código: %w", name, why))
		}
	}
	return warnings
}

// trustedCommand refuses a command whose files other users may change, but for the one with this id.
func trustedCommand(where, folder string, command []string, uid int) error {
	if folder != "" {
		if err := secret.TrustedWith(folder, uid); err != nil {
			return fmt.Errorf("%s.folder: %w", where, err)
		}
	}
	for _, word := range command { // a program or a script elsewhere
		if info, err := os.Stat(word); err != nil || !filepath.IsAbs(word) || !info.Mode().IsRegular() {
			continue
		}
		if err := secret.TrustedWith(word, uid); err != nil {
			return fmt.Errorf("%s.command: %w", where, err)
		}
	}
	return nil
}
