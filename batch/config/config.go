// Package config reads the TOML file that configures a deployment: providers, policies of effects, limits, schedules.
// config.example.toml documents every key.
package config

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"github.com/BurntSushi/toml"
	"github.com/agnivade/levenshtein"

	"reprise.dev/reprise/batch/base/notary"
	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/base/trace"
	"reprise.dev/reprise/batch/engine"
	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/status/report"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// Config is the configuration of a deployment. [Default] has the value of every key that a file omits.
//
// Keys with the tag local:"true" may differ between the hosts that work a replay; the others may not: see
// [Config.Meanings].
type Config struct {
	// the URL, or a reference: env:NAME, file:PATH, credential:NAME
	Database secret.Ref `toml:"database" local:"true"`
	// of Reprise's tables, apart from the application's
	Schema string `toml:"schema" local:"true"`
	// expected name of the database's environment
	Environment string `toml:"environment" local:"true"`
	Zone        string `toml:"zone" local:"true"`
	Language    string `toml:"language" local:"true"`
	Theme       string `toml:"theme" local:"true"`
	Mouse       bool   `toml:"mouse" local:"true"`
	// Of the dashboard: keys by action, programs by command.
	Keys     map[string][]string `toml:"keys" local:"true"`
	Commands map[string][]string `toml:"commands" local:"true"`

	Run        Run                        `toml:"run" local:"true"`
	Ledger     Ledger                     `toml:"ledger"`
	Commission Commission                 `toml:"commission"`
	Described  map[string]Handler         `toml:"handlers"`
	Effects    map[string]Effect          `toml:"effects"`
	Providers  map[string]provider.Config `toml:"providers"`
	Sources    map[string]source.Config   `toml:"sources" local:"true"`
	Schedules  []Schedule                 `toml:"schedule" local:"true"`
	Review     Review                     `toml:"review"`
	Audit      notary.Options             `toml:"audit" local:"true"`
	Status     status.Limits              `toml:"status" local:"true"`
	Metrics    Metrics                    `toml:"metrics" local:"true"`
	Telemetry  trace.Config               `toml:"telemetry" local:"true"`
	Health     report.Health              `toml:"health" local:"true"`
	Report     Report                     `toml:"report" local:"true"`
	Mail       report.Mail                `toml:"mail" local:"true"`
	Webhook    report.Webhook             `toml:"webhook" local:"true"`

	// Path is the file that was read, or "".
	Path string `toml:"-"`
	// Warnings are settings that are valid but risky, each with its remedy.
	Warnings []error `toml:"-"`

	commission bool     // the file has the table of the built-in handler
	added      []string // handlers in Go
	handlers   record.Handlers
	queries    *queryDatabase
	renamed    map[string]renames // by section
	misspelt   problems           // keys with capitals, and durations in nanoseconds

	withoutPolicy []string // the kinds for which the file has no on_failure
	unsaid        []string // KIND.mode and KIND.when, where the file lacks them
	withoutTLS    []string // the sources with a plain password for which the file has no tls
}

// Run configures the work on replays.
type Run struct {
	Workers     int           `toml:"workers"`
	Slice       time.Duration `toml:"slice"`
	Chunk       int           `toml:"chunk"`
	PoolSize    int           `toml:"pool_size"`
	GapWait     time.Duration `toml:"gap_wait"`
	GiveUpAfter time.Duration `toml:"give_up_after"`
	PassEvery   time.Duration `toml:"pass_every"`

	// The throttle of each new apply.
	RowsPerSecond int64         `toml:"rows_per_second" json:",omitempty"`
	MaxReplicaLag time.Duration `toml:"max_replica_lag" json:",omitempty"`
}

// Ledger configures when a reservation counts as abandoned.
type Ledger struct {
	SweepAge time.Duration `toml:"sweep_age"`
	Margin   time.Duration `toml:"margin"`
}

// Commission configures the commission handler.
type Commission struct {
	Arithmetic string `toml:"arithmetic"`
	Divisor    int64  `toml:"divisor"`
	Ordered    bool   `toml:"ordered" json:",omitempty"`
}

// Effect is the policy of one kind of effect.
type Effect struct {
	Mode        string `toml:"mode"`
	OnFailure   string `toml:"on_failure"`
	When        string `toml:"when"`
	Provider    string `toml:"provider"`
	Recipient   string `toml:"recipient"` // query for a row that the request program gets
	MaxAttempts int    `toml:"max_attempts"`
	After       string `toml:"after"`      // kind of effect of the same event that must be done first
	Correction  string `toml:"correction"` // kind of effect that corrects a wrong content
	Retraction  string `toml:"retraction"` // kind of effect that takes back one that should not have been sent
	// MaxAge is the age of an event beyond which its effect waits for a person. 0: none.
	MaxAge time.Duration `toml:"max_age"`
	// Formerly are its earlier names, oldest first. The pointer keeps an Effect comparable.
	Formerly *[]string `toml:"formerly" local:"true"`
	// Log describes the provider's log for a seed, if its lines have no event ids.
	Log *seed.Log `toml:"log" local:"true"`
	// Tenant is [record.Rule.Tenant].
	Tenant string `toml:"tenant" local:"true" json:",omitempty"`
	// IsNotice is [record.Rule.IsNotice].
	IsNotice bool `toml:"notice" local:"true" json:",omitempty"`
	// IsStep is [record.Rule.IsStep].
	IsStep bool `toml:"-" json:",omitempty"`
}

// Schedule is a scheduled task of the runner.
type Schedule struct {
	Name     string        `toml:"name"`
	Spec     string        `toml:"spec"`
	Zone     string        `toml:"zone"`
	Task     string        `toml:"task"`
	Deadline time.Duration `toml:"deadline"`
	// Formerly are its earlier names, oldest first.
	Formerly []string `toml:"formerly" local:"true"`
	// For task "queue".
	ID      string   `toml:"id"`
	DaysAgo int      `toml:"days_ago"`
	Mode    string   `toml:"mode"`
	Handler string   `toml:"handler"`
	Types   []string `toml:"types"`
	// For simulations; see [record.Tolerance].
	Keep               int           `toml:"keep"`
	CompareDays        int           `toml:"compare_days"`
	RotateEvents       int64         `toml:"rotate_events"`
	TolerateMissing    int64         `toml:"tolerate_missing"`
	TolerateOtherValue int64         `toml:"tolerate_other_value"`
	TolerateState      int64         `toml:"tolerate_state"`
	TolerateAmount     int64         `toml:"tolerate_amount"`
	TolerateFailures   int64         `toml:"tolerate_failures"`
	TolerateEmptyDay   bool          `toml:"tolerate_empty_day"`
	TolerateLag        time.Duration `toml:"tolerate_lag"`
}

// Review configures decisions about uncertain effects.
type Review struct {
	FourEyes   bool          `toml:"four_eyes" local:"true"`
	Quarantine time.Duration `toml:"quarantine"`
}

// Metrics configures the endpoint for metrics.
type Metrics struct {
	Listen string `toml:"listen"`
}

// Report selects the replays that runners report when they end. Reports go to all targets: folder, mail and webhook.
type Report struct {
	Replays string `toml:"replays"` // all, attention or none
	Folder  string `toml:"folder"`
}

// Default returns the configuration without a file.
func Default() Config {
	run := engine.Defaults()
	return Config{
		Zone: "UTC",
		Run: Run{
			Workers: run.Workers, Slice: run.Slice, Chunk: run.Chunk, GapWait: run.GapWait,
			GiveUpAfter: run.GiveUpAfter,
		},
		Ledger:     Ledger{SweepAge: ledger.DefaultSweepAge, Margin: ledger.DefaultMargin},
		Commission: Commission{Arithmetic: "ieee", Divisor: 100},
		Status:     status.Limits{LiveLag: status.DefaultLiveLag},
		Report:     Report{Replays: "all"}, Mail: report.DefaultMail(), Webhook: report.Webhook{Kind: "json"},
	}
}

// Defaults of tables that may occur several times.
var (
	defaultEffect = Effect{
		Mode: record.ModeSuppress, OnFailure: string(ledger.Keep), When: record.WhenAlways,
		MaxAttempts: ledger.DefaultMaxAttempts,
	}
	defaultSchedule = Schedule{Deadline: time.Hour, Mode: string(record.Simulate), DaysAgo: 1, CompareDays: 30}
)

// Parse reads a file's text over the defaults. It refuses unknown keys, because a misspelt rule would never apply.
func Parse(text string) (Config, error) {
	c := Default()
	meta, err := c.decode(text)
	if err != nil {
		var bad toml.ParseError
		if errors.As(err, &bad) {
			return c, bilingual.Errorf(
				"line %d: %s",
				"linha %d: %s",
				bad.Position.Line, withoutValue(bad.Message, text, bad.Position.Line),
			)
		}
		return c, wrongType(err)
	}
	if unknown := meta.Undecoded(); len(unknown) > 0 {
		errs := make([]error, len(unknown))
		for i, k := range unknown {
			errs[i] = unknownKey(k)
		}
		return c, errors.Join(errs...)
	}
	c.commission = meta.IsDefined("commission")
	for name, h := range c.Described {
		fill(&h, defaultHandler, func(key string) bool { return meta.IsDefined("handlers", name, key) })
		c.Described[name] = h
	}
	for name, e := range c.Effects {
		fill(&e, defaultEffect, func(key string) bool { return meta.IsDefined("effects", name, key) })
		if e.Formerly != nil && len(*e.Formerly) == 0 {
			e.Formerly = nil // equal to an Effect without the key
		}
		if !slices.Contains(keysOfTable(meta, "effects", name), "on_failure") {
			c.withoutPolicy = append(c.withoutPolicy, name)
		}
		for _, key := range []string{"mode", "when"} {
			if !meta.IsDefined("effects", name, key) {
				c.unsaid = append(c.unsaid, name+"."+key)
			}
		}
		e.translate()
		c.Effects[name] = e
	}
	slices.Sort(c.withoutPolicy)
	slices.Sort(c.unsaid)
	for name, p := range c.Providers {
		fill(&p, provider.Default(), func(key string) bool { return meta.IsDefined("providers", name, key) })
		if p.Like != "" || p.Statement != "" {
			p.OwnKeys = keysOfTable(meta, "providers", name)
		}
		c.Providers[name] = p
	}
	for _, name := range slices.Sorted(maps.Keys(c.Sources)) {
		if c.Sources[name].SASL == "plain" && !slices.Contains(keysOfTable(meta, "sources", name), "tls") {
			c.withoutTLS = append(c.withoutTLS, name)
		}
	}
	for i := range c.Schedules {
		fillZero(&c.Schedules[i], defaultSchedule)
		c.Schedules[i].Mode = stored(c.Schedules[i].Mode, string(record.Simulate), string(record.Apply))
	}
	return c, nil
}

var word = lazy.Regexp(`[^\s"']{2,}`)

// withoutValue removes the line's value from a parser's message: it may be a secret without quotes.
func withoutValue(message, text string, line int) string {
	lines := strings.Split(text, "\n")
	value := lines[min(max(line, 1), len(lines))-1]
	if _, after, found := strings.Cut(value, "="); found {
		value = after
	}
	return word().ReplaceAllStringFunc(message, func(w string) string {
		if strings.Contains(value, w) {
			return "…"
		}
		return w
	})
}

var incompatible = lazy.Regexp(`line (\d+) \(last key "(.+)"\): (?:incompatible types: .* destination has type (\w+)|type mismatch)`)

// wrongType says in TOML's terms which type a key needs. The parser names those of Go.
func wrongType(err error) error {
	found := incompatible().FindStringSubmatch(err.Error())
	if found == nil {
		return err
	}
	needs, known := map[string]error{
		"slice":   bilingual.New("a list, in [ ]", "uma lista, entre [ ]"),
		"":        bilingual.New("a table, in { }", "uma tabela, entre { }"),
		"map":     bilingual.New("a table, in { }", "uma tabela, entre { }"),
		"string":  bilingual.New("a text, in quotes", "um texto, entre aspas"),
		"boolean": bilingual.New("true or false", "true ou false"),
		"integer": bilingual.New("a whole number", "um número inteiro"),
		"float":   bilingual.New("a number", "um número"),
	}[found[3]]
	if !known {
		return err
	}
	return bilingual.Errorf("line %s: %s must be %w", "linha %s: %s deve ser %w", found[1], found[2], needs)
}

// unknownKey suggests the known key that is closest to an unknown one.
func unknownKey(key toml.Key) error {
	best, distance := "", 3
	for _, known := range knownKeys() {
		if d := levenshtein.ComputeDistance(key[len(key)-1], known); d < distance {
			best, distance = known, d
		}
	}
	if best == "" {
		return bilingual.Errorf("unknown key %s (config.example.toml lists them all)",
			"chave desconhecida %s (config.example.toml lista todas)", key)
	}
	return bilingual.Errorf("unknown key %s (did you mean %s?)", "chave desconhecida %s (você quis dizer %s?)", key, best)
}
