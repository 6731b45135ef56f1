package service

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/exports/match"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/repair/sent"
	"reprise.dev/reprise/ledger"
)

// Match compares the review queue with a provider's list.
func (d Service) Match(ctx context.Context, o match.Options) (match.Preview, error) {
	needsReceipt, err := d.ReceiptNeeds(ctx)
	if err != nil {
		return match.Preview{}, err
	}
	o.Kind, err = FindKind(ctx, d.App, o.Kind)
	if err != nil {
		return match.Preview{}, err
	}
	if o.Kind != "" {
		o.Kind = record.StoredKind(d.App.Config.Rules(), o.Kind)
	}
	o.ContractOf = d.App.ContractOf
	o.NeedsReceipt = needsReceipt
	o.GoesBy = func(key, member string) bool {
		_, kind, _ := ledger.SplitKey(key)
		return d.App.Config.Effects[kind].GoesBy(member)
	}
	o.RequestSent = sent.RequestSent(d.App.Pool, d.App.ContractOf)
	defer app.LiftMemoryLimit()() // A list is held whole.
	return match.Run(ctx, d.App.Pool, d.Store, o)
}

// MatchList is "review match" for the dashboard, which passes the arguments as they were typed.
func (d Service) MatchList(ctx context.Context, arguments string) (match.Preview, error) {
	o, err := flags.ParseMatch(arguments)
	if err != nil {
		return match.Preview{}, err
	}
	preview, err := d.Match(ctx, o)
	if err != nil {
		return preview, err
	}
	_, err = d.NoteFailuresIfAllowed(ctx, preview)
	return preview, err
}

const unquotedStepsSQL = `
	select step.key from reparo, jsonb_each(passos) step where step.value @> '{"IsReceiptUnused": true}'`

// ReceiptNeeds is [Service.NeedsReceipt] for a caller that can wait for the database. Without its file, a step then
// goes by what its newest plan has stored.
func (d Service) ReceiptNeeds(ctx context.Context) (func(kind string) bool, error) {
	unquoted, err := db.Collect(ctx, d.App.Pool, pgx.RowTo[string], unquotedStepsSQL)
	known := map[string]bool{}
	return func(kind string) bool {
		if _, isKnown := known[kind]; !isKnown {
			known[kind] = d.App.Config.NeedsReceipt(kind) || (d.NeedsReceipt(kind) && !slices.Contains(unquoted, kind))
		}
		return known[kind]
	}, err
}
