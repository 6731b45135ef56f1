package status

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/message"
)

// TellRepairStates prepares a status for a person. How an inner replay has ended says nothing about its repair file, so
// in [Status.Newest] the state of that repair takes the place of the replay's. Monitors do without this, because it
// counts a repair's steps. If that fails or takes long, the status names the repair without a state.
func TellRepairStates(ctx context.Context, pool *pgxpool.Pool, s *Status) {
	var names []string
	for _, ended := range s.Newest {
		if ended.Repair != "" && !slices.Contains(names, ended.Repair) {
			names = append(names, ended.Repair)
		}
	}
	if len(names) == 0 {
		return
	}
	const patience = 3 * time.Second
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	repairs, _ := ReadRepairs(ctx, pool, names...) // The findings of the status matter more than this word.
	for _, repair := range repairs {
		for i, ended := range s.Newest {
			if ended.Repair == repair.Name {
				s.Newest[i].State = message.Word(repair.State)
			}
		}
	}
}
