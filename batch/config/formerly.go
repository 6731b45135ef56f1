package config

import (
	"cmp"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// Whatever is renamed keeps its first name in the database: in keys, checkpoints, slots and stored replays. So the
// configuration is put under the first names once, when it is loaded, and nothing stored has to move.

// renames maps the later names of one section to the first ones.
type renames map[string]string

func (r renames) first(name string) string { return cmp.Or(r[name], name) }

// later returns the later names of a first one.
func (r renames) later(first string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r)), func(name string) bool { return r[name] != first })
}

func (r renames) firsts(names []string) []string {
	names = slices.Clone(names)
	for i, name := range names {
		names[i] = r.first(name)
	}
	return names
}

// StoredName returns the name under which the database knows an entry of the section "effects", "handlers",
// "providers" or "schedule".
func (c *Config) StoredName(section, name string) string { return c.renamed[section].first(name) }

// readRenames reads the former names of a section, and refuses those that would stand for two entries.
func readRenames[T any](p *problems, section string, entries map[string]T, formerly func(T) []string) renames {
	r, owners := renames{}, map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(entries)) {
		list, where := formerly(entries[name]), section+"."+name+".formerly"
		for _, former := range list {
			_, inUse := entries[former]
			p.say(former == "", "%s: a name is empty", "%s: um nome está vazio", where)
			p.say(inUse, "%s: %q is still configured; remove one of the two",
				"%s: %q ainda está configurado; remova um dos dois", where, former)
			p.say(owners[former] != "", "%s: %q is a former name of %s already",
				"%s: %q já é um nome antigo de %s", where, former, owners[former])
			if section == "effects" {
				p.at(where, ledger.ValidKind(former))
			}
			if owners[former], r[name] = name, list[0]; former != list[0] {
				r[former] = list[0]
			}
		}
	}
	return r
}

// validateRenames returns the renames by section.
func (c *Config) validateRenames(p *problems) map[string]renames {
	handlers, schedules := map[string]Handler{}, map[string]Schedule{}
	if c.commission {
		handlers[record.Original] = Handler{}
	}
	maps.Copy(handlers, c.Described)
	for _, s := range c.Schedules {
		schedules[s.Name] = s
	}
	all := map[string]renames{
		"effects": readRenames(p, "effects", c.Effects, func(e Effect) []string {
			return *cmp.Or(e.Formerly, new([]string))
		}),
		"handlers":  readRenames(p, "handlers", handlers, func(h Handler) []string { return h.Formerly }),
		"providers": readRenames(p, "providers", c.Providers, func(v provider.Config) []string { return v.Formerly }),
		"schedule":  readRenames(p, "schedule", schedules, func(s Schedule) []string { return s.Formerly }),
	}
	maps.DeleteFunc(all, func(_ string, r renames) bool { return len(r) == 0 })
	return all
}

// useFirstNames puts a valid configuration, with all its references, under the first names.
func (c *Config) useFirstNames(p *problems, all map[string]renames) {
	c.renamed = all
	kinds, current := all["effects"], map[string]string{}
	for kind := range c.Effects {
		for _, name := range append(kinds.later(kinds.first(kind)), kinds.first(kind)) {
			current[name] = kind
		}
	}
	c.Effects = rekeyed(c.Effects, kinds, func(e *Effect) {
		e.Formerly, e.Provider = nil, all["providers"].first(e.Provider)
		e.After = kinds.first(e.After)
		e.Correction, e.Retraction = kinds.first(e.Correction), kinds.first(e.Retraction)
	})
	c.Providers = rekeyed(c.Providers, all["providers"], func(v *provider.Config) { v.Formerly, v.Kinds = nil, current })
	c.Described = rekeyed(c.Described, all["handlers"], func(h *Handler) {
		h.Formerly, h.Effects = nil, kinds.firsts(h.Effects)
	})
	for i := range c.Schedules {
		s := &c.Schedules[i]
		s.Formerly, s.Name, s.Handler = nil, all["schedule"].first(s.Name), all["handlers"].first(s.Handler)
	}
	c.openHandlers(p)
}

func rekeyed[T any](entries map[string]T, r renames, change func(*T)) map[string]T {
	out := make(map[string]T, len(entries))
	for name, entry := range entries {
		change(&entry)
		out[r.first(name)] = entry
	}
	return out
}

// withLaterKinds adds the later names to a list of kinds of effect.
func (c *Config) withLaterKinds(kinds []string) []string {
	all := slices.Clone(kinds)
	for _, kind := range kinds {
		all = append(all, c.renamed["effects"].later(kind)...)
	}
	return all
}

// renamedKinds is a handler in Go that declares later names of kinds.
type renamedKinds struct {
	replay.Handler
	firsts []string
}

func (h renamedKinds) Kinds() []string { return h.firsts }
func (h renamedKinds) Ordered() bool   { return record.IsOrdered(h.Handler) }

func (h renamedKinds) IgnoredTypes() []string { return record.IgnoredTypes(h.Handler) }

func (c *Config) withFirstKinds(h replay.Handler) replay.Handler {
	if firsts := c.renamed["effects"].firsts(h.Kinds()); !slices.Equal(firsts, h.Kinds()) {
		return renamedKinds{h, firsts}
	}
	return h
}
