package provider

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/provider/internal/examine"
	"reprise.dev/reprise/batch/provider/recipient"
	"reprise.dev/reprise/batch/record/slips"
)

// Examiner finds the faults and doubts in the requests of one step of a repair's plan. It sends nothing.
type Examiner interface {
	// Add examines the content of a row or group. One that is not to be sent only serves for comparison.
	Add(ctx context.Context, row string, content json.RawMessage, isToSend bool) error
	// Learn notes which members a content has, without a request for it.
	Learn(content json.RawMessage)
	// Findings judges what has been added. Call it once.
	Findings(ctx context.Context) []slips.Finding
}

// NewExaminer returns an examiner for a kind. columns are those of the repair's query, and amounts the numbers among them.
// recipientSQL is the step's query of that name.
func (c Config) NewExaminer(pool *pgxpool.Pool, kind, recipientSQL string, columns, amounts []string) (
	Examiner, error,
) {
	var addressee func(string, json.RawMessage) string
	if query, err := recipient.Parse(recipientSQL); err == nil && c.LooksUpURL() {
		addressee = query.Arguments
	}
	examiner, err := examine.New(examine.Step{
		Kind: kind, URL: c.URL, Program: c.Request, Statement: c.newShaper(nil).statement,
		Given: slices.Concat(givenNames, c.OfEarlierSteps), Columns: columns, Numbers: amounts,
		Addressee: addressee, HasOnlyGroups: c.Step != nil && c.Step.HasOnlyGroups,
	}, pool)
	return examiner, err
}

// NewRequestCalculator returns a function that computes the requests of a step from the text of its program, which may
// be empty. Its result has the body, and is nil if the program fails. stored is the request's context in the ledger. A
// value that this lacks, such as a receipt, is made up as a text that has the name of the row.
func NewRequestCalculator(kind, url, program string) (
	func(ctx context.Context, row string, content, stored json.RawMessage) json.RawMessage, error,
) {
	calculator, err := examine.NewCalculator(kind, url, program)
	if err != nil {
		return nil, err
	}
	return calculator.Request, nil
}
