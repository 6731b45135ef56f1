package config

import (
	"log/slog"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/events/source"
)

func (c *Config) validateSources(p *problems) {
	for _, name := range c.withoutTLS {
		p.say(true,
			`sources.%s.sasl = "plain" would send the password in the clear: add tls = true, or tls = false to allow that`,
			`sources.%s.sasl = "plain" enviaria a senha às claras: acrescente tls = true, ou tls = false para permitir isso`,
			name)
	}
	ofType := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(c.Sources)) {
		if kind := c.Sources[name].Rows.Type; kind != "" {
			p.say(ofType[kind] != "", "sources.%s: rows.type %q is also that of sources.%s, so their ids would collide",
				"sources.%s: rows.type %q é também o de sources.%s, e os ids delas colidiriam", name, kind, ofType[kind])
			ofType[kind] = name
		}
		p.value(name == "" || !environmentName().MatchString(name), "sources", name,
			"a name has letters, digits, '.', '_' and '-', 63 at most",
			"um nome tem letras, dígitos, '.', '_' e '-', no máximo 63")
		for _, err := range c.source(name).Problems() {
			p.at("sources."+name, err)
		}
	}
	p.value(c.Status.SourceLag < 0, "status.source_lag", c.Status.SourceLag, "not negative", "não pode ser negativo")
}

func (c *Config) source(name string) source.Config {
	s := c.Sources[name]
	if s.Mapping != "" {
		s.Mapping = c.beside(s.Mapping)
	}
	return s
}

// OpenSources returns the sources in the order of their names. It connects to none.
func (c *Config) OpenSources(pool *pgxpool.Pool, log *slog.Logger) (sources []*source.Source) {
	for _, name := range slices.Sorted(maps.Keys(c.Sources)) {
		sources = append(sources, source.New(pool, name, c.source(name), log))
	}
	return sources
}
