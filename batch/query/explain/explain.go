// Package explain reconstructs the history of an order: its events with their results in each replay, its effects with
// their log and decisions, and the current state.
package explain

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// Order is the history of an order.
type Order struct {
	ID      string            `json:"id"`
	Why     []message.Message `json:"why"`     // the current state and its causes
	States  []State           `json:"states"`  // in the tables of handlers
	Told    *Told             `json:"told"`    // nil: no effect is known to have been sent
	Events  []Event           `json:"events"`  // the newest hundred, oldest first
	Earlier int64             `json:"earlier"` // number of earlier events
	Runs    []Run             `json:"runs"`    // replays with any of these events: the newest fifty, oldest first

	Overrides []change.Override `json:"overrides,omitempty"` // oldest first, each with this order's values alone
}

// State is an order's row in a handler's table.
type State struct {
	Handler string          `json:"handler"`
	Table   string          `json:"table"`
	Version int64           `json:"version"` // of its event
	Values  json.RawMessage `json:"values"`  // all columns, as an object
	At      *time.Time      `json:"at,omitempty"`
	By      string          `json:"by,omitempty"` // the apply that wrote it; "": a live consumer, or another program

	Reverted bool `json:"reverted,omitempty"` // By did not write it: its revert restored it
	// Repair names the repair file that wrote it.
	Repair string `json:"repair,omitempty"`
}

// Event is an event with its results.
type Event struct {
	replay.Event
	Outcomes []Outcome `json:"outcomes"`
	Effects  []Effect  `json:"effects"`
}

// Outcome is the result of an event in one replay.
type Outcome struct {
	Run    string          `json:"run"` // a replay, or a live consumer
	Did    Did             `json:"did"`
	Reason message.Message `json:"reason,omitzero"` // of a failure
}

// Did is the kind of result.
type Did string

// Results of an event in a replay.
const (
	Stood   Did = "stood"    // it set the order's state
	Newer   Did = "newer"    // a newer event set the state
	Failed  Did = "failed"   // it could not be processed
	NoState Did = "no-state" // it had no state, or a newer version was kept
)

// Run is a replay with its change of the order.
type Run struct {
	ID          string          `json:"id"`
	Handler     string          `json:"handler"`
	Mode        record.Mode     `json:"mode"`
	State       record.State    `json:"state"`
	At          time.Time       `json:"at"` // start, or time of the request
	RequestedBy string          `json:"requested_by"`
	ApprovedBy  string          `json:"approved_by,omitempty"`
	Reverted    *time.Time      `json:"reverted,omitempty"`
	Diff        *record.DiffRow `json:"diff,omitempty"`
	Shape       record.Shape    `json:"-"`
	Positions   []int64         `json:"-"` // of its events
}

// Effect is a ledger row with its history.
type Effect struct {
	Key       string          `json:"key"`
	EventID   string          `json:"-"`
	Kind      string          `json:"kind"`
	Corrects  string          `json:"corrects,omitempty"` // key of the corrected effect
	State     ledger.State    `json:"state"`
	Result    ledger.Result   `json:"result,omitempty"`
	Reason    string          `json:"reason,omitempty"` // why it is uncertain
	Execution string          `json:"execution"`        // the one that reserved it first or finished it
	Content   json.RawMessage `json:"content,omitempty"`
	Answer    json.RawMessage `json:"answer,omitempty"` // the provider's, as stored
	At        time.Time       `json:"at"`               // start of the last attempt, or time of sending in a seed's source
	Since     time.Time       `json:"since"`            // last change
	Would     *Divergence     `json:"would,omitempty"`
	Log       []Entry         `json:"log,omitempty"`
}

// Went reports whether the effect is known to have been sent.
func (e Effect) Went() bool {
	return e.State == ledger.Done && e.Result != ledger.Refused && e.Result != ledger.Discarded
}

// Divergence is the content that the newest replay would have sent instead, unless a correction sent it since.
type Divergence struct {
	Run     string          `json:"run"`
	Content json.RawMessage `json:"content"`
}

// Entry is a log line or a decision about an effect.
type Entry struct {
	At   time.Time `json:"at"`
	What string    `json:"what"` // as stored
	By   string    `json:"by,omitempty"`
	Note string    `json:"note,omitempty"`
}

// Reader supplies the handlers, their tables and the kinds of correction.
type Reader interface {
	Handlers() record.Handlers
	Corrections() map[string]string
	Table(ctx context.Context, h replay.Handler) (*state.Table, error)
}

// Read reads the history of an order from one snapshot. The order may also be given by one of its events, or by the key
// of an effect. It returns [record.ErrNotFound] for an unknown order.
func Read(ctx context.Context, pool *pgxpool.Pool, from Reader, order string) (Order, error) {
	tables := map[string]*state.Table{}
	for name, h := range from.Handlers() {
		t, err := from.Table(ctx, h)
		if err != nil {
			return Order{}, err
		}
		tables[name] = t
	}
	r := reader{
		Order: Order{ID: order}, handlers: from.Handlers(), tables: tables, corrections: from.Corrections(),
	}
	err := db.Snapshot(ctx, pool, func(tx pgx.Tx) error {
		r.tx = tx
		if err := db.DisableSeqScan(ctx, tx); err != nil { // where statistics are missing
			return err
		}
		for _, look := range []func(context.Context) error{
			r.order, r.events, r.runs, r.states, r.failures, r.effects, r.divergences, r.log, r.decisions,
		} {
			if err := look(ctx); err != nil {
				return fmt.Errorf("explain %s: %w", order, err)
			}
		}
		return nil
	})
	if err != nil {
		return r.Order, err
	}
	if len(r.Events) == 0 && len(r.States) == 0 {
		return r.Order, message.Refuse(message.OrderUnknown(order), record.ErrNotFound)
	}
	r.outcomes()
	r.Why = append(r.why(), r.decided...)
	return r.Order, nil
}

// reader collects the history.
type reader struct {
	Order
	tx          pgx.Tx
	handlers    record.Handlers
	tables      map[string]*state.Table
	corrections map[string]string   // result of [record.Corrections]
	failed      map[int64][]Outcome // by position
	deleted     []message.Message   // rows that events deleted
	decided     []message.Message   // what people decided about its rows
}
