package config

import (
	"encoding/json"
	"fmt"
	"reflect"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/handler"
	"reprise.dev/reprise/batch/handler/commission"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/bilingual"
)

// experiment is the configuration that a simulation sends to the runners. It holds data only: runners never execute a
// command or read a table that a replay names. If the simulation needs those, the experiment is empty, and only hosts
// with that configuration work it.
type experiment struct {
	Commission *Commission `json:"commission,omitempty"`
	Events     []string    `json:"events,omitempty"`
	Kinds      []string    `json:"kinds,omitempty"`  // of effects
	Others     []string    `json:"others,omitempty"` // kinds of other handlers
	Program    string      `json:"program,omitempty"`
	Ordered    bool        `json:"ordered,omitempty"`
}

// Experiment encodes this configuration of a handler for runners with another one. configured is their handler.
func (c *Config) Experiment(configured replay.Handler) (json.RawMessage, error) {
	name := configured.Name()
	here, err := c.Handlers().Get(name)
	if err != nil {
		return nil, err
	}
	var e experiment
	described, own := c.Described[name]
	switch {
	case !reflect.DeepEqual(here.State(), configured.State()) || len(described.Command) > 0 || described.isQuery():
	case !own && name == record.Original:
		e.Commission = &c.Commission
	case own:
		e.Events, e.Program, e.Ordered = described.Events, described.Program, described.Ordered
		e.Kinds, e.Others = c.kindsOf(name)
		e.Others = c.withLaterKinds(e.Others)
		if described.ProgramFile != "" {
			text, err := secret.ReadTrusted(c.beside(described.ProgramFile))
			if err != nil {
				return nil, fmt.Errorf("handlers.%s.program_file: %w", name, err)
			}
			e.Program = text
		}
	}
	return json.Marshal(e)
}

// OpenExperiment returns the handler of a simulation that tests another configuration. configured is this host's own.
func OpenExperiment(configured replay.Handler, raw json.RawMessage) (replay.Handler, error) {
	if string(raw) == record.HostHandler {
		return configured, nil
	}
	var e experiment
	if err := json.Unmarshal(raw, &e); err != nil {
		return nil, bilingual.Errorf("experiment of handler %s: %w", "experimento do manipulador %s: %w",
			configured.Name(), err)
	}
	if o := e.Commission; o != nil {
		if o.Arithmetic != commission.IEEE && o.Arithmetic != commission.Exact || o.Divisor <= 0 {
			return nil, bilingual.New("experiment of handler comissao: its arithmetic or its divisor cannot be",
				"experimento do manipulador comissao: a aritmética ou o divisor dele não pode ser")
		}
		return commission.New(commission.Options(*o)), nil
	}
	state := configured.State()
	program, err := handler.Compile("experiment", e.Program, state != nil && state.Fold)
	if err != nil {
		return nil, err
	}
	return handler.New(configured.Name(), e.Events, e.Kinds, state, program).Without(e.Others).InOrder(e.Ordered), nil
}
