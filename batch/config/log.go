package config

import "reprise.dev/reprise/batch/exports/seed"

// SeedLogs returns the descriptions of the providers' logs, by kind of effect, for [seed.Options].
func (c *Config) SeedLogs() map[string]seed.Log {
	logs := map[string]seed.Log{}
	for kind, e := range c.Effects {
		if e.Log != nil {
			logs[kind] = *e.Log
		}
	}
	return logs
}
