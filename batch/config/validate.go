package config

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/provider/recipient"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// problems collects invalid settings, each with its key and remedy.
type problems []error

func (p *problems) say(bad bool, english, portuguese string, args ...any) {
	if bad {
		*p = append(*p, bilingual.Errorf(english, portuguese, args...))
	}
}

// at adds the error of a key, if any.
func (p *problems) at(key string, err error) {
	if err != nil {
		*p = append(*p, fmt.Errorf("%s: %w", key, err))
	}
}

// value reports an invalid value and the allowed ones.
func (p *problems) value(bad bool, key string, value any, english, portuguese string) {
	if text, ok := value.(string); ok {
		value = strconv.Quote(text)
	}
	p.say(bad, "%s = %v: "+english, "%s = %v: "+portuguese, key, value)
}

// oneOf reports a value that is not in the list.
func (p *problems) oneOf(key, value string, list ...string) {
	choices := func(words []string, or string) string {
		last := len(words) - 1
		return strings.TrimPrefix(strings.Join(words[:last], ", "), ", ") + or + words[last] // "" is an omitted key
	}
	p.value(!slices.Contains(list, value), key, value, choices(inEnglish(list), " or "), choices(list, " ou "))
}

// environmentName matches the names that the database accepts, and none.
var environmentName = lazy.Regexp(`^([A-Za-z0-9][A-Za-z0-9._-]{0,62})?$`)

// IsEnvironmentName reports whether the database accepts a name for its environment.
func IsEnvironmentName(name string) bool { return name != "" && environmentName().MatchString(name) }

func (p *problems) zone(key, name string) {
	_, err := schedule.Zone(name)
	p.value(err != nil, key, name,
		"not a time zone; write it like America/Sao_Paulo", "não é um fuso horário; escreva como America/Sao_Paulo")
}

// Validate reports all invalid settings. Contradictions name both values; no message repeats a URL or a secret. In a
// valid configuration it replaces names by the first of their "formerly".
func (c *Config) Validate() error {
	var p problems
	p.zone("zone", c.Zone)
	p.value(!environmentName().MatchString(c.Environment), "environment", c.Environment,
		"letters, digits, '.', '_' and '-', 63 at most", "letras, dígitos, '.', '_' e '-', no máximo 63")
	p.oneOf("language", c.Language, "", "en", "pt")
	p.oneOf("theme", c.Theme, "", "auto", "dark", "light", "mono", "plain")
	c.validateRun(&p)
	p.value(c.Ledger.SweepAge < time.Second, "ledger.sweep_age", c.Ledger.SweepAge, "1s or more", "1s ou mais")
	p.value(c.Ledger.Margin < 0, "ledger.margin", c.Ledger.Margin, "not negative", "não pode ser negativo")
	p.value(c.Review.Quarantine < 0, "review.quarantine", c.Review.Quarantine, "not negative", "não pode ser negativo")
	p.value(c.Run.PassEvery < 0, "run.pass_every", c.Run.PassEvery, "not negative", "não pode ser negativo")
	p.value(c.Run.RowsPerSecond < 0, "run.rows_per_second", c.Run.RowsPerSecond, "not negative", "não pode ser negativo")
	p.value(c.Run.MaxReplicaLag < 0, "run.max_replica_lag", c.Run.MaxReplicaLag, "not negative", "não pode ser negativo")
	p.value(c.Status.ArchiveAge < 0, "status.archive_age", c.Status.ArchiveAge, "not negative", "não pode ser negativo")
	p.value(c.Status.LiveLag < time.Second, "status.live_lag", c.Status.LiveLag, "1s or more", "1s ou mais")
	divisor := c.Commission.Divisor
	p.value(divisor != 100 && divisor != 1000, "commission.divisor", divisor,
		"100 (percentual is per cent) or 1000 (per mille)", "100 (percentual em por cento) ou 1000 (em por mil)")
	p.oneOf("commission.arithmetic", c.Commission.Arithmetic, "ieee", "exact")
	p.oneOf("report.replays", c.Report.Replays, "all", "attention", "none")
	p = append(p, c.Mail.Problems()...)
	p = append(p, c.Webhook.Problems()...)
	p = append(p, c.Telemetry.Problems()...)
	c.openHandlers(&p)
	c.readPrograms(&p)
	c.applyContracts()
	for _, kind := range slices.Sorted(maps.Keys(c.Effects)) {
		c.validateEffect(&p, kind)
	}
	c.validateRecipients(&p)
	c.validateCorrections(&p)
	c.validateSources(&p)
	c.validateChains(&p)
	for _, name := range slices.Sorted(maps.Keys(c.Providers)) {
		validateProvider(&p, name, c.Providers[name])
	}
	for i, s := range c.Schedules {
		c.validateSchedule(&p, i, s)
	}
	for key, ref := range c.references() {
		p.at(key, ref.Check())
	}
	if all := c.validateRenames(&p); len(p) == 0 && len(all) > 0 {
		c.useFirstNames(&p, all)
	}
	return errors.Join(p...)
}

func (c *Config) validateRun(p *problems) {
	r := c.Run
	p.value(r.Workers < 1 || r.Workers > 64, "run.workers", r.Workers, "1 to 64", "de 1 a 64")
	p.value(r.Slice < time.Second || r.Slice > time.Minute, "run.slice", r.Slice, "1s to 1m", "de 1s a 1m")
	p.value(r.Chunk < 100, "run.chunk", r.Chunk, "100 or more", "100 ou mais")
	p.say(r.PoolSize != 0 && r.PoolSize < c.SmallestPool(),
		"run.pool_size = %d: run.workers = %d need at least %d connections",
		"run.pool_size = %d: run.workers = %d precisa de pelo menos %d conexões",
		r.PoolSize, r.Workers, c.SmallestPool(),
	)
}

func (c *Config) validateEffect(problems *problems, kind string) {
	e := c.Effects[kind]
	where := "effects." + kind
	problems.at(where, ledger.ValidKind(kind))
	problems.oneOf(where+".mode", e.Mode, record.ModeApply, record.ModeSuppress)
	problems.oneOf(where+".when", e.When, record.WhenAlways, record.WhenWritten)
	if e.Log != nil {
		*problems = append(*problems, e.Log.Problems(where+".log")...)
	}
	policies := []string{string(ledger.Release), string(ledger.Keep), string(ledger.LookUp)}
	problems.oneOf(where+".on_failure", e.OnFailure, policies...)
	if e.Mode != record.ModeApply || !slices.Contains(policies, e.OnFailure) {
		return
	}
	p, ok := c.Providers[e.Provider]
	problems.say(!ok,
		"%s.provider = %q: there is no [providers.%s]",
		"%s.provider = %q: não há [providers.%s]",
		where, e.Provider, e.Provider,
	)
	if !ok {
		return
	}
	onFailure := ledger.OnFailure(e.OnFailure)
	problems.say(onFailure == ledger.Release && !p.Deduplicates,
		"%s.on_failure = \"liberar\" (retry) and providers.%s.deduplicates = false contradict: "+
			"a retry would be a second delivery; use review or look-up",
		"%s.on_failure = \"liberar\" e providers.%s.deduplicates = false se contradizem: uma nova tentativa seria uma segunda entrega; use manter ou consultar",
		where, e.Provider,
	)
	problems.say(onFailure == ledger.LookUp && p.LookUpURL == "" && !p.HasSearch(),
		"%s.on_failure = \"consultar\" (look-up) and no providers.%s.look_up_url contradict: there is nothing to ask",
		"%s.on_failure = \"consultar\" sem providers.%s.look_up_url: não há onde consultar",
		where, e.Provider,
	)
	problems.value(e.MaxAttempts < 0, where+".max_attempts", e.MaxAttempts, "not negative", "não pode ser negativo")
	problems.value(e.MaxAge < 0, where+".max_age", e.MaxAge, "not negative", "não pode ser negativo")
	c.validateTimes(problems, where, e)
}

// validateTimes compares the maximum duration of a call with the times that must exceed it.
func (c *Config) validateTimes(problems *problems, where string, e Effect) {
	p, sweepAge := c.Providers[e.Provider], c.Ledger.SweepAge
	call := p.Timeout + c.Ledger.Margin
	calls := fmt.Sprintf("providers.%s.timeout = %s, ledger.margin = %s", e.Provider, p.Timeout, c.Ledger.Margin)
	problems.say(call >= sweepAge,
		"%s and ledger.sweep_age = %s contradict: "+
			"a call must have ended before its reservation counts as abandoned",
		"%s e ledger.sweep_age = %s se contradizem: uma chamada precisa ter acabado antes que a reserva dela conte como abandonada",
		calls, sweepAge,
	)
	release := e.OnFailure == string(ledger.Release)
	window := cmp.Or(p.DedupWindow, ledger.DefaultDedupWindow)
	problems.say(release && window > 0 && window <= sweepAge+call,
		"%s.on_failure = \"liberar\" (retry) and providers.%s.dedup_window = %s contradict: what was abandoned is found at "+
			"ledger.sweep_age = %s, too late for another call (%s); shorten the sweep age, or use review",
		"%s.on_failure = \"liberar\" e providers.%s.dedup_window = %s se contradizem: o que foi abandonado só é achado com ledger.sweep_age = %s, tarde demais para outra chamada (%s); diminua sweep_age, ou use manter",
		where, e.Provider, window, sweepAge, calls,
	)
	problems.say(c.Review.Quarantine != 0 && c.Review.Quarantine < c.lifetime(p) && !c.extendsQuarantine(p),
		"%s, providers.%s.acts_within = %s and review.quarantine = %s contradict: "+
			"a person may not decide about a call that could still act",
		"%s, providers.%s.acts_within = %s e review.quarantine = %s se contradizem: uma pessoa não pode decidir sobre uma chamada que ainda pode ter efeito",
		calls, e.Provider, p.ActsWithin,
		c.Review.Quarantine,
	)
}

// extendsQuarantine reports whether only the default of acts_within is too long for the configured quarantine. A file
// from before that key stays valid, and gets the longer time.
func (c *Config) extendsQuarantine(p provider.Config) bool {
	q := c.Review.Quarantine
	return p.ActsWithin == provider.Default().ActsWithin && q >= p.Timeout+c.Ledger.Margin && q < c.lifetime(p)
}

var slug = lazy.Regexp(`^[a-z0-9_-]+$`)

// Doubts returns the warnings of a valid configuration that a program has built itself. [Load] puts them into Warnings.
func (c *Config) Doubts() []error { return c.doubts() }

// doubts lists the valid settings that will not do what they seem to say.
func (c *Config) doubts() (doubts problems) {
	for _, name := range slices.Sorted(maps.Keys(c.Providers)) {
		p := c.Providers[name]
		doubts.say(c.extendsQuarantine(p),
			"review.quarantine = %s is extended to %s, since a call could still act: providers.%s.acts_within = %s",
			"review.quarantine = %s passa a %s, pois uma chamada ainda pode ter efeito: providers.%s.acts_within = %s",
			c.Review.Quarantine, c.lifetime(p), name, p.ActsWithin)
		doubtHiddenLists(&doubts, name, p)
		if dotted := dottedName(p.Request); dotted != "" {
			doubts.say(true, "providers.%s.request: the input has no .%s; write the name without a dot",
				"providers.%s.request: a entrada não tem .%s; escreva o nome sem ponto", name, dotted)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.Described)) {
		h := c.Described[name]
		doubts.say(len(h.Command) == 0 && (h.MemoryMB != defaultHandler.MemoryMB ||
			h.Timeout != defaultHandler.Timeout && !h.isQuery()),
			"handlers.%s: memory_mb and timeout limit only a command; a program in jq has 64 MiB and 10s on every host",
			"handlers.%s: memory_mb e timeout só limitam um command; um programa em jq tem 64 MiB e 10s em toda máquina",
			name)
	}
	ping, _ := c.Health.Ping.Read() // reported where it is used
	for i, s := range c.Schedules {
		doubts.say(strings.Contains(ping, "/{schedule}") && !slug().MatchString(s.Name),
			"schedule %d (%s): health.ping uses the name as a slug, and healthchecks.io takes only a-z, 0-9, - and _; "+
				"rename it, with formerly",
			"schedule %d (%s): health.ping usa o nome como slug, e o healthchecks.io só aceita a-z, 0-9, - e _; "+
				"renomeie-o, com formerly", i+1, s.Name)
		if s.Task == "queue" {
			c.checkReplayID(&doubts, i, s)
		}
	}
	return doubts
}

// readPrograms reads the programs of providers from their files.
func (c *Config) readPrograms(problems *problems) {
	for _, name := range slices.Sorted(maps.Keys(c.Providers)) {
		p := c.Providers[name]
		for _, program := range []struct {
			key, file string
			text      *string
		}{
			{"request", p.RequestFile, &p.Request},
			{"answer", p.AnswerFile, &p.Answer},
		} {
			if program.file == "" {
				continue
			}
			where := "providers." + name + "." + program.key
			text, err := secret.ReadTrusted(c.beside(program.file))
			if err != nil {
				problems.at(where+"_file", err)
				continue
			}
			problems.say(*program.text != "" && *program.text != text,
				"give one of %s and %s_file",
				"informe só um destes: %s ou %s_file",
				where, where,
			)
			*program.text = text
		}
		c.Providers[name] = p
	}
}

func validateProvider(problems *problems, name string, p provider.Config) {
	where := "providers." + name
	*problems = append(*problems, p.Problems(where)...)
	for key, refs := range map[string][]secret.Ref{
		"secret": {p.Secret}, "client_secret": {p.ClientSecret}, "client_key": {p.ClientKey},
		"signing_keys": p.SigningKeys,
	} {
		for _, ref := range refs {
			isLookedUp := recipient.ColumnOf(string(ref)) != "" && (key == "signing_keys" || key == "secret")
			if key == "signing_keys" && !ref.IsReference() && !isLookedUp {
				problems.say(true, "%s.%s: write recipient:COLUMN, env:NAME, file:PATH or credential:NAME, never the secret itself",
					"%s.%s: escreva recipient:COLUNA, env:NOME, file:CAMINHO ou credential:NOME, nunca o próprio segredo", where, key)
				continue
			}
			problems.say(ref != "" && !ref.IsReference() && !isLookedUp,
				"%s.%s: write env:NAME, file:PATH or credential:NAME, never the secret itself",
				"%s.%s: escreva env:NOME, file:CAMINHO ou credential:NOME, nunca o próprio segredo",
				where, key,
			)
		}
	}
}
