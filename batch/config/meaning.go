package config

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/teamcode/jq"
)

// Meanings returns, for each handler, the settings that determine the result of its replays. They are all keys whose
// field and table lack the tag local:"true". It also returns the settings of each schedule: see [record.OfSchedule].
func (c *Config) Meanings() map[string]record.Meaning {
	all := map[string]record.Meaning{}
	for name, h := range c.Handlers() {
		m := record.Meaning{}
		section := "handlers." + name
		if name == record.Original {
			section = "commission"
		}
		for key, value := range h.Meaning() {
			m[section+"."+key] = shortened(value)
			if quote := quotes[key]; quote != "" {
				meanProgram(m, section+"."+key, value, quote)
			}
		}
		m[section+".events"] = written(h.Types())
		m[section+".state"] = written(h.State())
		if listed := c.Described[name].Effects; listed != nil {
			m[section+".effects"] = written(listed)
		}
		if record.IsOrdered(h) {
			m[section+".ordered"] = "true"
		}
		mean(m, "ledger", c.Ledger)
		mean(m, "review", c.Review)
		kinds := h.Kinds()
		if kinds == nil { // any
			kinds = slices.Collect(maps.Keys(c.Effects))
		}
		for _, kind := range c.withCorrections(kinds) {
			e, configured := c.Effects[kind]
			if !configured {
				continue
			}
			mean(m, "effects."+kind, e)
			if e.Mode == record.ModeApply {
				mean(m, "providers."+e.Provider, c.Providers[e.Provider])
			}
		}
		all[name] = m
		for _, later := range record.LaterNames(h) { // for replays that were queued before the rename was declared
			all[later] = record.Meaning{}
			for key, value := range m {
				if rest, own := strings.CutPrefix(key, section+"."); own {
					key = "handlers." + later + "." + rest
				}
				all[later][key] = value
			}
		}
	}
	for _, s := range c.Schedules {
		m := record.Meaning{}
		s.Zone = schedule.Rules(c.zoneOf(s))
		mean(m, "schedule."+s.Name, s)
		all[record.OfSchedule(s.Name)] = m
	}
	return all
}

// mean adds the keys of a table that hosts must share.
func mean(m record.Meaning, table string, v any) {
	of := reflect.ValueOf(v)
	for _, f := range reflect.VisibleFields(of.Type()) {
		// A file without this key has to mean what it meant to releases that lack it.
		if f.Tag.Get("toml") == "like" && of.FieldByIndex(f.Index).IsZero() {
			continue
		}
		if key := f.Tag.Get("toml"); key != "" && key != ignored && f.Tag.Get(local) == "" {
			m[table+"."+key] = written(of.FieldByIndex(f.Index).Interface())
			if quote := quotes[key]; quote != "" {
				meanProgram(m, table+"."+key, of.FieldByIndex(f.Index).String(), quote)
			}
		}
	}
}

// quotes has the keys that hold jq or SQL, with the quote of their texts.
var quotes = map[string]string{
	"program": `"`, "request": `"`, "answer": `"`, "query": "'", "recipient": "'", "statement": "'",
}

// meanProgram adds what the text of a program does not say about its results.
func meanProgram(m record.Meaning, key, program, quote string) {
	meanLines(m, key, program, quote)
	if isJQ := quote == `"`; isJQ && jq.IsCorrected(program) {
		m[key+record.CorrectedJQ] = "true"
	}
}

// meanLines makes a program that was saved on Windows mean the same as elsewhere, unless a line ends inside a quoted
// text: that line end is part of a result.
func meanLines(m record.Meaning, key, program, quote string) {
	if !strings.Contains(program, "\r\n") {
		return
	}
	for line := range strings.Lines(strings.NewReplacer(`\\`, "", `\"`, "").Replace(program)) {
		if strings.Count(line, quote)%2 != 0 {
			return
		}
	}
	m[key], m[key+record.AsWritten] = shortened(strings.ReplaceAll(program, "\r\n", "\n")), m[key]
}

// local is the tag of a key that may differ between hosts.
const local = "local"

func written(v any) string {
	switch v := v.(type) {
	case time.Duration:
		return v.String()
	case string:
		return shortened(shownURL(v))
	case map[string]secret.Ref: // values may be secret, and references may differ between hosts
		shown := map[string]string{}
		for name, value := range v {
			if shown[name] = "…"; !value.IsReference() {
				shown[name] = digest(string(value))
			}
		}
		return written(shown)
	}
	text, err := json.Marshal(v)
	if err != nil {
		return fmt.Sprint(v)
	}
	return string(text)
}

// shortened replaces the end of a long text, such as a program, with a digest.
func shortened(text string) string {
	const most = 80
	if len(text) <= most {
		return text
	}
	return fmt.Sprintf("%s… (%s)", strings.ToValidUTF8(text[:most], ""), digest(text))
}

// shownURL returns a text; for a URL, which may hold a secret, it returns the host and a digest.
func shownURL(text string) string {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" {
		return text
	}
	return fmt.Sprintf("%s://%s/… (%s)", u.Scheme, u.Host, digest(text))
}

func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:6])
}
