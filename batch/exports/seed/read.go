package seed

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/input"
	"reprise.dev/reprise/batch/exports/exportfile"
	"reprise.dev/reprise/batch/exports/internal/listfile"
	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema/bilingual"
)

const (
	atOnce      = 20_000 // effects per statement
	mostRejects = 20     // in a report
)

// reader stages the effects in files.
type reader struct {
	Options
	stage       *stage
	report      *Report
	outcomes    exportfile.Outcomes
	total       int64 // bytes of all files; 0 is unknown
	read        int64 // of finished files
	past        decode.Past
	pages       listfile.Pages
	failedLines []int64 // by file
}

func (r *reader) file(ctx context.Context, name string) error {
	how := listfile.Options{
		Command: "reprise ledger seed", Stdin: r.stdin(), Encoding: r.Encoding, Columns: r.Columns, IsOfLine: r.isOfLine,
	}
	if r.Mapping != nil {
		how.List = r.Mapping.Events
	}
	opened, err := listfile.Open(ctx, name, how)
	if err != nil {
		return err
	}
	s := opened.Source
	defer s.Close()
	r.failedLines = append(r.failedLines, 0)
	if opened.IsEmptyPage {
		r.pages.AddEmpty()
		sum, err := s.Sum()
		r.report.Files = append(r.report.Files, File{Name: name, SHA256: sum})
		return err
	}
	if err := keysAlone(s, r.Columns); err != nil {
		return err
	}
	format, chosen := exportfile.EffectsOrLog(r.Mapping, r.Kind, &r.outcomes, r.logColumns())
	d := &decode.Decoder{
		Format: format, File: filepath.Base(name), Zone: r.Zone, Dates: r.Dates,
		Past:   r.past,
		Shared: &decode.Shared{Memory: map[string]string{}, Notes: r.report.Notes, Said: r.report.Said},
	}
	if !r.SkipRejected {
		d.ReadOn = "--skip-rejected"
	}
	if d.Format.Zone != nil {
		d.Zone = d.Format.Zone
	}
	next, err := d.Events(s)
	if err != nil {
		return err
	}
	file, kinds := File{Name: name}, r.kinds()
	pages, before, offset := cmp.Or(s.Values, new(input.Values)), r.report.Lines, int64(-1)
	var entries, shown int64
	take := func(row decode.Row, fault *value.Fault) {
		entries++
		if s.Table == nil && pages.List == "" && row.Line.Offset != offset {
			pages.Page(row.Line.Text)
			offset = row.Line.Offset
		}
		var e effect
		log := chosen()
		if fault == nil && log == nil {
			e, fault = effectOf(&row, kinds)
		}
		if !r.count(name, row.Line.Number, fault) {
			r.addUnsent(log, &row, fault, kinds)
			return
		}
		if file.Lines++; log != nil {
			r.stage.addLine(log, len(r.report.Files), &row)
		} else {
			r.stage.add(e)
		}
	}
	for {
		err := next(take)
		if errors.Is(err, io.EOF) {
			break
		}
		if err == nil && entries >= shown+atOnce {
			shown = entries
			err = r.stage.flush(ctx)
			r.Progress(Progress{
				BytesRead: r.read + s.Stored.N.Load(), BytesTotal: r.total,
				Effects: r.report.Lines - r.report.RejectedTotal(),
			})
		}
		if err != nil {
			return err
		}
	}
	if file.SHA256, err = s.Sum(); err != nil {
		return err
	}
	if log := chosen(); log != nil {
		r.report.Logs[log.Kind] = new(LogReport)
	}
	r.pages.Add(name, file.SHA256, pages, entries)
	if r.report.Lines == before && r.failedLines[len(r.report.Files)] == 0 {
		r.report.Empty = append(r.report.Empty, name)
	}
	r.read += s.Stored.N.Load()
	r.report.Files = append(r.report.Files, file)
	return r.stage.flush(ctx)
}

// isOfLine reports whether a member is one that a line is read by, so that its object is no page. A mapping may read
// any member, and names its list itself.
func (r *reader) isOfLine(member string) bool {
	paths := []string{"chave", "key", "idempotency_key", "evento_id", "event_id"}
	for _, log := range r.logColumns() {
		paths = append(append(paths, log.Match...), log.Time)
	}
	return r.Mapping != nil || slices.ContainsFunc(paths, func(path string) bool {
		outermost, _, _ := strings.Cut(path, ".")
		return path != "" && heading.Fold(outermost) == heading.Stem(member)
	})
}

// addUnsent stages a line that does not count as sent, and may end the message of one that does.
func (r *reader) addUnsent(log *exportfile.Log, row *decode.Row, fault *value.Fault, kinds []string) {
	isReadable := fault.Code == value.CodeIgnored || fault.Code == value.CodeUndelivered
	delivery := exportfile.DeliveryOf(row)
	if !isReadable || delivery == nil || delivery.Step.CountsAsSent() {
		return
	}
	file := len(r.report.Files)
	if delivery.Step == outcome.Failed {
		r.failedLines[file]++
	}
	if log != nil {
		r.stage.addLine(log, file, row)
		return
	}
	row.Payload = nil
	switch unsent, fault := effectOf(row, kinds); {
	case fault != nil:
	case delivery.Step == outcome.Failed:
		r.stage.addFailure(unsent, file, row.Line.Number)
	default:
		r.stage.addWithheld(unsent)
	}
}

// files reads all files.
func (r *reader) files(ctx context.Context) (err error) {
	r.outcomes = exportfile.Outcomes{Meanings: r.Meanings, SentFlag: r.SentFlag}
	for _, name := range r.Files {
		if err := r.file(ctx, name); err != nil {
			return err
		}
	}
	if r.report.Unclear, err = r.outcomes.Unclear(); err != nil {
		return err
	}
	for range r.pages.Unproven() {
		r.report.note(listfile.ErrUnprovenSequence)
	}
	r.report.Incomplete = r.pages.Incomplete()
	r.report.Splitting = r.outcomes.Splitting()
	r.report.Failing = r.outcomes.Failing()
	r.findReceipts()
	r.excuseColumns()
	return nil
}

// refuseEmpty ends a seed whose files have no sent effect, and no failure of one that the ledger has.
func (r *reader) refuseEmpty() (err error) {
	if r.report.Lines > 0 || r.Unknown != nil || r.stage.tellsOfLedger {
		return nil
	}
	err = bilingual.Errorf("%w: no effect found in %s", "%w: nenhum efeito encontrado em %s",
		record.ErrUsage, strings.Join(r.Files, ", "))
	switch ignored := len(r.report.Ignored) > 0; {
	case ignored && len(r.report.Logs) == 0 && r.Meanings.NotSent != nil:
		err = bilingual.Errorf("%w: no line counts as sent", "%w: nenhuma linha conta como enviada", err)
	case ignored && len(r.report.Logs) > 0:
		err = bilingual.Errorf("%w: no line of the log counts as sent", "%w: nenhuma linha do log conta como enviada", err)
	case ignored && r.Mapping != nil:
		err = bilingual.Errorf(
			`%w: all was passed over by the program. If the effects are in a list, name it in the mapping (events = "messages")`,
			`%w: tudo foi deixado de lado pelo programa. Se os efeitos estão em uma lista, indique-a no mapeamento (events = "messages")`,
			err)
	}
	return err
}

// keysAlone recognises a table of one column, which may be keys without a header.
func keysAlone(s *input.Source, columns []string) error {
	if s.Table != nil || s.Values != nil {
		return nil
	}
	head, err := s.Head()
	head = bytes.TrimSpace(head)
	if err != nil || len(head) == 0 || head[0] == '{' {
		return err
	}
	s.Table, err = s.AsTable(columns, func(fields [][]byte) []string {
		if bytes.IndexByte(fields[0], ':') < 0 {
			return nil
		}
		return []string{"key"}
	})
	return err
}

func (r *reader) stdin() io.Reader {
	if r.Stdin != nil {
		return r.Stdin
	}
	return os.Stdin
}

// count counts a line, and reports whether it describes an effect.
func (r *reader) count(file string, line int64, fault *value.Fault) bool {
	if fault != nil && fault.Code == value.CodeIgnored {
		r.report.Ignored[fault.Reason.Error()]++
		r.report.Said[fault.Reason.Error()] = fault.Reason
		return false
	}
	r.report.Lines++
	if fault != nil {
		r.report.reject(file, line, fault)
	}
	return fault == nil
}

// reject counts a rejected line, and lists the first ones.
func (r *Report) reject(file string, line int64, fault *value.Fault) {
	if r.Rejected[fault.Code]++; len(r.Rejects) < mostRejects {
		r.Rejects = append(r.Rejects, Reject{File: file, Line: line, Reason: fault.Reason.Error(), Why: fault.Reason})
	}
}

// effect is an effect that was sent.
type effect struct {
	key, event, kind string
	content          []byte // canonical; nil if unknown
	at               int64  // microseconds since 1970; 0 if unknown
	receipt          []byte // JSON; nil if unknown
}

func effectOf(row *decode.Row, kinds []string) (e effect, fault *value.Fault) {
	part := string(row.Order)
	e = effect{event: string(row.ID), kind: string(bytes.TrimSpace(row.Kind)), at: row.At.Micros, receipt: row.Receipt}
	e.key = ledger.PartKey(e.event, e.kind, part)
	switch {
	case e.event == "":
		return e, value.Faultf(value.CodeMissing, "the id of the event is empty", "o id do evento está vazio")
	case len(e.event) > ledger.MaxName:
		return e, value.Faultf(value.CodeTooLong,
			"the id of the event has %d bytes, %d at most",
			"o id do evento tem %d bytes, no máximo %d",
			len(e.event), ledger.MaxName,
		)
	case e.kind == "":
		return e, value.Faultf(value.CodeMissing,
			"the kind of the effect is missing: name its column in a mapping, or one kind for all (--kind)",
			"falta o tipo do efeito: indique a coluna dele em um mapeamento, ou um só tipo para todos (--kind)",
		)
	case !slices.Contains(kinds, e.kind):
		return e, value.Faultf(value.CodeKind,
			"no handler of the configuration wants effects of kind %s; there are %s",
			"nenhum manipulador da configuração quer efeitos do tipo %s; existem %s",
			value.Excerpt(e.kind), strings.Join(kinds, ", "),
		)
	}
	if err := ledger.ValidPart(e.kind, part); err != nil {
		return e, &value.Fault{Code: value.CodeTooLong, Reason: err}
	}
	if len(row.Payload) > 0 {
		var err error
		if e.content, err = canonical.JSON(row.Payload); err != nil {
			return e, value.Faultf(value.CodeType, "the content: %v", "o conteúdo: %v", err)
		}
	}
	return e, nil
}

// size returns the total size of the files; 0 if one is unknown.
func size(files []string) (n int64) {
	for _, name := range files {
		info, err := os.Stat(name)
		if err != nil || !info.Mode().IsRegular() {
			return 0
		}
		n += info.Size()
	}
	return n
}
