package store_test

import (
	"reflect"
	"testing"

	"github.com/riverqueue/river"

	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/batch/store/job"
)

// TestJobs_InsertedAsWorkersReadThem compares what the compiler does not: the kinds of jobs, and their fields' tags.
func TestJobs_InsertedAsWorkersReadThem(t *testing.T) {
	t.Parallel()
	fieldsOf := func(args river.JobArgs) []reflect.StructField { return reflect.VisibleFields(reflect.TypeOf(args)) }
	for read, inserted := range map[river.JobArgs]river.JobArgs{
		store.PlanArgs{}:   job.PlanArgs{},
		store.SliceArgs{}:  job.SliceArgs{},
		store.StateArgs{}:  job.StateArgs{},
		store.FinishArgs{}: job.FinishArgs{},
		store.SweepArgs{}:  job.SweepArgs{},
		store.ResendArgs{}: job.ResendArgs{},
		store.LookUpArgs{}: job.LookUpArgs{},
		store.ReportArgs{}: job.ReportArgs{},
	} {
		if inserted.Kind() != read.Kind() {
			t.Errorf("%T: got the kind %q, want %q", inserted, inserted.Kind(), read.Kind())
		}
		if !reflect.DeepEqual(fieldsOf(inserted), fieldsOf(read)) {
			t.Errorf("%T: got the fields %v, want %v", inserted, fieldsOf(inserted), fieldsOf(read))
		}
	}
}
