package source

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/importer"
	"reprise.dev/reprise/batch/importer/decode"
	"reprise.dev/reprise/batch/importer/mapping"
	"reprise.dev/reprise/batch/importer/value"
	"reprise.dev/reprise/batch/internal/feed"
	"reprise.dev/reprise/batch/internal/feed/kafka"
	"reprise.dev/reprise/batch/internal/feed/table"
	"reprise.dev/reprise/batch/schedule"
	"reprise.dev/reprise/batch/secret"
	"reprise.dev/reprise/schema/bilingual"
)

// Config is a table [sources.NAME] of the configuration.
type Config struct {
	// A table or view.
	URL     secret.Ref    `toml:"url"` // "" is the archive's database
	Table   string        `toml:"table"`
	Cursor  string        `toml:"cursor"`
	Overlap time.Duration `toml:"overlap"`

	// A topic of Kafka.
	Brokers           []string   `toml:"brokers"`
	Topic             string     `toml:"topic"`
	TLS               bool       `toml:"tls"`
	CA                secret.Ref `toml:"ca"`
	ClientCertificate secret.Ref `toml:"client_certificate"`
	ClientKey         secret.Ref `toml:"client_key"`
	SASL              string     `toml:"sasl"`
	User              string     `toml:"user"`
	Password          secret.Ref `toml:"password"`

	FeedLive bool `toml:"feed_live"`
	Renumber bool `toml:"renumber"`

	// As in [importer.Options]. They make ids and keys, so the first event pins them.
	Format   string            `toml:"format"`
	Mapping  string            `toml:"mapping"`
	Rows     mapping.Rows      `toml:"rows"`
	Category string            `toml:"category"`
	Key      string            `toml:"key"`
	Tenant   string            `toml:"tenant"`
	TypeMap  map[string]string `toml:"type_map"`
	Zone     string            `toml:"zone"`
	Dates    string            `toml:"dates"`
	IDPrefix string            `toml:"id_prefix"`
}

// Problems returns the invalid settings. It connects to nothing.
func (c Config) Problems() (problems []error) {
	topic := len(c.Brokers) > 0 || c.TLS || c.Topic+c.SASL+c.User != "" ||
		c.CA+c.ClientCertificate+c.ClientKey+c.Password != ""
	switch {
	case topic && (c.URL != "" || c.Table+c.Cursor != "" || c.Overlap != 0):
		problems = append(problems, bilingual.New(
			"it mixes keys of a table (url, table, cursor, overlap) with those of Kafka (brokers, topic, tls, user, …)",
			"mistura chaves de uma tabela (url, table, cursor, overlap) com as do Kafka (brokers, topic, tls, user, …)"))
	case topic:
		problems = c.topic().Problems()
	case c.Table == "" || c.Cursor == "":
		problems = append(problems, bilingual.New("name a table, and as its cursor the column that grows with each row; or brokers and a topic",
			"indique uma tabela (table), e como cursor a coluna que cresce a cada linha; ou brokers e topic"))
	}
	mapsOtherwise := c.Format+c.Mapping+c.Category+c.Key+c.Tenant != "" || len(c.TypeMap) > 0
	if c.ofRows() && (topic || mapsOtherwise) {
		problems = append(problems, bilingual.New(
			"rows is for a table, and excludes format, mapping, category, key, tenant and type_map",
			"rows é para uma tabela, e exclui format, mapping, category, key, tenant e type_map"))
	}
	if c.Overlap != 0 && c.Overlap < time.Second {
		problems = append(problems, bilingual.Errorf("overlap = %s: 1s or more", "overlap = %s: 1s ou mais", c.Overlap))
	}
	o, wrong := c.options()
	if _, err := importer.NewStream(nil, c.place(), o); wrong != nil || err != nil {
		problems = append(problems, errors.Join(wrong, err))
	}
	return problems
}

// ofRows reports whether the table is an ordinary one, whose rows may be updated and deleted.
func (c Config) ofRows() bool { return c.Rows != mapping.Rows{} }

// place names the log that a cursor counts in.
func (c Config) place() string { return cmp.Or(c.Topic, c.Table+" ("+c.Cursor+")") }

func (c Config) topic() kafka.Topic {
	return kafka.Topic{
		Brokers: c.Brokers, Name: c.Topic, TLS: c.TLS, CA: c.CA, ClientCertificate: c.ClientCertificate,
		ClientKey: c.ClientKey, SASL: c.SASL, User: c.User, Password: c.Password,
	}
}

// log returns the table or topic. own is the archive's database.
func (c Config) log(own *pgxpool.Pool) feed.Log {
	if c.Topic != "" {
		return c.topic()
	}
	l := table.Log{Table: c.Table, Column: c.Cursor, Overlap: c.Overlap, Zone: c.Zone, Own: own, Ordinary: c.ofRows()}
	if c.URL != "" {
		l.URL = c.URL.Read
	}
	return l
}

func (c Config) options() (o importer.Options, err error) {
	o = importer.Options{
		Format: c.Format, Mapping: c.Mapping, Category: c.Category, Key: decode.KeyBy(c.Key), Tenant: c.Tenant,
		Types: c.TypeMap, Dates: value.Dates(c.Dates), IDPrefix: c.IDPrefix, Renumber: c.Renumber, IgnoreExtras: true,
		Rows: c.Rows,
	}
	if c.Zone != "" {
		if o.Zone, err = schedule.Zone(c.Zone); err != nil {
			return o, fmt.Errorf("zone: %w", err)
		}
	}
	return o, nil
}

// pins returns the settings that are pinned, by their keys. digest is that of the mapping.
func (c Config) pins(digest string) map[string]string {
	var types []byte
	if len(c.TypeMap) > 0 {
		types, _ = json.Marshal(c.TypeMap) // with sorted keys
	}
	return map[string]string{
		"format": c.Format, "mapping": digest, "category": c.Category, "key": c.Key, "tenant": c.Tenant,
		"type_map": string(types), "zone": c.Zone, "dates": c.Dates, "id_prefix": c.IDPrefix, "rows": c.Rows.String(),
	}
}
