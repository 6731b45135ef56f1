package source

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/feed"
	"reprise.dev/reprise/batch/events/feed/kafka"
	"reprise.dev/reprise/batch/events/feed/table"
	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/schema/bilingual"
)

// Config is a table [sources.NAME] of the configuration.
type Config struct {
	// These settings describe a table or a view.
	URL     secret.Ref    `toml:"url"` // An empty URL stands for the archive's own database.
	Table   string        `toml:"table"`
	Cursor  string        `toml:"cursor"`
	Overlap time.Duration `toml:"overlap"`

	// These settings describe a topic of Kafka.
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

	// These settings mean the same as in [importer.Options]. They determine the ids and keys of events, so they are
	// stored ("pinned") with the source's first event. Changing them later stops the source until a person accepts the
	// change.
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
	isTopic := len(c.Brokers) > 0 || c.TLS || c.Topic+c.SASL+c.User != "" ||
		c.CA+c.ClientCertificate+c.ClientKey+c.Password != ""
	switch {
	case isTopic && (c.URL != "" || c.Table+c.Cursor != "" || c.Overlap != 0):
		problems = append(problems, bilingual.New(
			"it mixes keys of a table (url, table, cursor, overlap) with those of Kafka (brokers, topic, tls, user, …)",
			"mistura chaves de uma tabela (url, table, cursor, overlap) com as do Kafka (brokers, topic, tls, user, …)"))
	case isTopic:
		problems = c.kafkaTopic().Problems()
	case c.Table == "" || c.Cursor == "":
		problems = append(problems, bilingual.New("name a table, and as its cursor the column that grows with each row; or brokers and a topic",
			"indique uma tabela (table), e como cursor a coluna que cresce a cada linha; ou brokers e topic"))
	}
	mapsOtherwise := c.Format+c.Mapping+c.Category+c.Key+c.Tenant != "" || len(c.TypeMap) > 0
	if c.isOrdinaryTable() && (isTopic || mapsOtherwise) {
		problems = append(problems, bilingual.New(
			"rows is for a table, and excludes format, mapping, category, key, tenant and type_map",
			"rows é para uma tabela, e exclui format, mapping, category, key, tenant e type_map"))
	}
	if c.Overlap != 0 && c.Overlap < time.Second {
		problems = append(problems, bilingual.Errorf("overlap = %s: 1s or more", "overlap = %s: 1s ou mais", c.Overlap))
	}
	options, invalid := c.importOptions()
	if _, err := importer.NewStream(nil, c.origin(), options); invalid != nil || err != nil {
		problems = append(problems, errors.Join(invalid, err))
	}
	return problems
}

// isOrdinaryTable reports whether the source is a table of business data, such as bills, rather than a log of events.
// The rows of such a table may be updated and deleted.
func (c Config) isOrdinaryTable() bool { return c.Rows != mapping.Rows{} }

// origin returns the name of the topic, or the names of the table and its cursor column. A stored cursor is valid only
// as long as the origin stays the same.
func (c Config) origin() string { return cmp.Or(c.Topic, c.Table+" ("+c.Cursor+")") }

func (c Config) kafkaTopic() kafka.Topic {
	return kafka.Topic{
		Brokers: c.Brokers, Name: c.Topic, TLS: c.TLS, CA: c.CA, ClientCertificate: c.ClientCertificate,
		ClientKey: c.ClientKey, SASL: c.SASL, User: c.User, Password: c.Password,
	}
}

// messageLog returns the table or topic to read. A table without a URL is read through the archive's pool.
func (c Config) messageLog(archivePool *pgxpool.Pool) feed.Log {
	if c.Topic != "" {
		return c.kafkaTopic()
	}
	return c.tableLog(archivePool)
}

func (c Config) tableLog(archivePool *pgxpool.Pool) table.Log {
	log := table.Log{
		Table: c.Table, Column: c.Cursor, Overlap: c.Overlap, Zone: c.Zone, Own: archivePool,
		Ordinary: c.isOrdinaryTable(),
	}
	if c.URL != "" {
		log.URL = c.URL.Read
	}
	return log
}

func (c Config) importOptions() (o importer.Options, err error) {
	o = importer.Options{
		Format: c.Format, Mapping: c.Mapping, Category: c.Category, Key: decode.KeyBy(c.Key), Tenant: c.Tenant,
		Types: c.TypeMap, Dates: value.Dates(c.Dates), IDPrefix: c.IDPrefix, Renumber: c.Renumber, IgnoreExtras: true,
		Rows: c.Rows,
	}
	if c.Zone != "" {
		o.Zone, err = schedule.Zone(c.Zone)
		if err != nil {
			return o, fmt.Errorf("zone: %w", err)
		}
	}
	return o, nil
}

// settingsToPin returns the settings that determine ids and keys, by their names in the configuration.
func (c Config) settingsToPin(mappingDigest string) map[string]string {
	var types []byte
	if len(c.TypeMap) > 0 {
		types, _ = json.Marshal(c.TypeMap) // Marshal sorts the keys, so equal maps give the same text.
	}
	return map[string]string{
		"format": c.Format, "mapping": mappingDigest, "category": c.Category, "key": c.Key, "tenant": c.Tenant,
		"type_map": string(types), "zone": c.Zone, "dates": c.Dates, "id_prefix": c.IDPrefix, "rows": c.Rows.String(),
	}
}
