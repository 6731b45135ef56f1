package importer

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/events/archive"
	"reprise.dev/reprise/batch/events/input"
)

// enter loads a parcel into the archive and updates the counters.
func (r *run) enter(ctx context.Context, p parcel) error {
	out, err := r.loader.load(ctx, p)
	if err != nil {
		return err
	}
	return r.settle(p, out)
}

// settle counts the results of a parcel: imported events, conflicts and repetitions.
func (r *run) settle(p parcel, out []archive.Outcome) error {
	var imported, known int64
	for _, o := range out {
		if o.New {
			imported++
		} else if o.Fault == nil {
			known++
		}
	}
	if f := p.file; f.Imported == 0 && f.Repeated > 0 && imported > 0 {
		f.Resumed = p.rows[0].Line.Number
	}
	r.count(p.file, int64(len(p.rows)+len(p.rejects)), imported, known)
	r.count(p.file, p.repeats, 0, p.repeats)
	for what, n := range p.ignored {
		r.count(p.file, n, 0, 0)
		r.report.Ignored[what] += n
	}
	rejects := p.rejects
	for i, o := range out {
		row := &p.rows[i]
		if o.Fault == nil {
			row.ID, row.Position, row.Version = o.ID, o.Position, o.Version
			r.report.accept(row)
			continue
		}
		rejects = append(rejects, rejectOf(p.file, row.Line, 0, o.Fault.Code, o.Fault.Reason))
		if o.SameVersion != "" && len(r.report.SameVersions) < maxSameVersions {
			r.report.SameVersions = append(r.report.SameVersions,
				SameVersion{
					OrderID: string(row.Order), Version: row.Version, Archived: o.SameVersion,
					Refused: string(row.ID),
				})
		}
	}
	slices.SortStableFunc(rejects, func(a, b Reject) int { return cmp.Compare(a.Line, b.Line) })
	for _, reject := range rejects {
		if err := r.reject(p.file, reject); err != nil {
			return err
		}
	}
	r.progress(p.file)
	return p.file.rejects.flush()
}

func (r *run) count(f *fileRun, read, imported, repeated int64) {
	f.Read, f.Imported, f.Repeated = f.Read+read, f.Imported+imported, f.Repeated+repeated
	r.report.Read, r.report.Imported, r.report.Repeated = r.report.Read+read, r.report.Imported+imported,
		r.report.Repeated+repeated
}

func rejectOf(f *fileRun, l input.Line, column int, code string, reason error) Reject {
	reject := Reject{
		File: f.Name, Line: l.Number, Offset: l.Offset, Column: column, Code: code, Reason: reason.Error(), Why: reason,
	}
	reject.setRaw(l.Text)
	return reject
}

// reject records a reject, which was counted as read before.
func (r *run) reject(f *fileRun, reject Reject) error {
	f.Rejected++
	r.report.Rejected[reject.Code]++
	if len(r.report.Rejects) < maxRejects {
		r.report.Rejects = append(r.report.Rejects, reject)
	}
	if r.o.DryRun {
		return nil
	}
	f.FileReport.Rejects = f.rejects.path
	return f.rejects.write(reject)
}

// rejectsOf returns the file for an input's rejects.
func (r *run) rejectsOf(name string) *rejectFile {
	switch {
	case r.all != nil:
		return r.all
	case name == "-" || isDevice(name):
		name = "stdin"
	}
	return &rejectFile{path: name + ".rejects.ndjson"}
}

// isDevice reports whether a name stands for a stream, beside which no file can be written. /dev/shm holds plain files.
func isDevice(name string) bool {
	return strings.HasPrefix(name, "/dev/") && !strings.HasPrefix(name, "/dev/shm/")
}

// closeRejects publishes the files of rejects and completes the report.
func (r *run) closeRejects() error {
	var errs []error
	for _, f := range r.inputs {
		r.report.Files = append(r.report.Files, f.FileReport)
		errs = append(errs, f.rejects.close())
	}
	return errors.Join(errs...)
}
