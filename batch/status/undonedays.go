package status

import (
	"context"
	"slices"

	"reprise.dev/reprise/batch/base/shellword"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/undonedays"
	"reprise.dev/reprise/batch/status/remedy"
)

// undoneDays finds the schedules that have left days without their apply, however long ago. The commands are for the
// first of those days.
func (r *reader) undoneDays(ctx context.Context) error {
	days, err := undonedays.List(ctx, r.from)
	for len(days) > 0 {
		first := days[0]
		count := slices.IndexFunc(days, func(day undonedays.Day) bool { return day.Schedule != first.Schedule })
		if count < 0 {
			count = len(days)
		}
		days = days[count:]
		arguments := shellword.Quote(first.Schedule) + " --day " + first.Date
		f := Finding{
			Kind: Slots, Subject: first.Schedule, Count: int64(count), Since: &first.Slot,
			What:    message.DaysUndone(first.Schedule, int64(count), first.Date),
			Command: "reprise schedule run " + arguments, Decisions: remedy.OfUndoneDay(first.Schedule, first.Date),
		}
		if first.Failure != "" {
			f.Details = append(f.Details,
				message.SlotsFailed(first.Schedule, 1, message.Read(first.Failure, first.FailureCode)))
		}
		f.Details = append(f.Details, message.CloseDayWith("reprise schedule close "+arguments))
		r.need(f)
	}
	return err
}
