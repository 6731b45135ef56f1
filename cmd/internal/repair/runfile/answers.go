package runfile

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/repair/session"
	"reprise.dev/reprise/schema/bilingual"
)

// An approval stores what its person has answered with the plan. Those answers hold in later runs, as long as the file
// is the same and no row has joined the list or got other values.

// Beside the names of doubts, the answers have the digest of an export, and the kinds that it was matched with.
const (
	exportPrefix  = "export:"
	coveredPrefix = "covered:"
)

var (
	// passingDoubts are about what may happen to a row at any time, so an answer in an earlier run does not hold today.
	passingDoubts = []slips.Name{
		slips.ChangedReading, slips.ChangedValues, slips.LateRow, slips.UndoneGroup, slips.ExportColumn,
		session.OtherExport, session.OlderExport, slips.Name(needs.StillFound),
	}
	// doubtsOfOthers are about what others have done. Their answers hold until another apply or a recovery comes.
	doubtsOfOthers = []slips.Name{slips.OtherRepair, slips.SentByReplay, slips.CheckedProvider, slips.ForgottenRun}
)

type storedAnswer struct {
	Name string
	// IsQuiet says that nobody else has applied or recovered anything since the plan.
	IsQuiet bool
}

// storedAnswersSQL reads the answers to the earlier plans of a list under the same file. It leaves out a plan that was
// limited to chosen rows, because its person has not seen the others. Where two people are needed, a doubt is
// answered only for the role that has accepted it.
const storedAnswersSQL = `
	select name, not exists (
			select from reprocessamento other
			where other.modo = 'aplicar' and other.manipulador <> plan.manipulador
				and coalesce(other.terminado_em, 'infinity') > plan.criado_em)
		and not exists (select from efeito_revisao where decisao = 'recuperar' and criado_em > plan.criado_em) as is_quiet
	from reparo_plano shown join reprocessamento plan on plan.id = shown.simulacao_id, unnest(shown.respostas) name
	where shown.reparo in (@list::text, @list::text || '.canary') and shown.respostas <> '{}'
		and (coalesce(plan.pedidos, '{}') = '{}' or shown.reparo <> @list::text) and plan.criado_em > @grown_at
		and plan.significado = @meaning::jsonb and shown.funcoes is not distinct from @functions::jsonb
		and (not @needs_two::boolean or name !~ '^(doubt|fault):' or exists (
			select from reparo_acordos(plan.id) where revisor = session_user and name = any(aceitos)))`

// revisedAt returns when a list last got a row or a value that no earlier plan has shown.
func (r *fileRun) revisedAt(list rowstore.List) time.Time {
	return slices.MaxFunc([]time.Time{r.planner.GrownAt(list), r.planner.MendedAt(list)}, time.Time.Compare)
}

func (r *fileRun) readAnswers(ctx context.Context, list rowstore.List, since time.Time) ([]storedAnswer, error) {
	args := pgx.StrictNamedArgs{
		"list": r.planner.NameOf(list), "grown_at": since, "meaning": db.JSON(r.planner.Meaning),
		"functions": db.JSON(r.planner.Functions), "needs_two": r.session.NeedsAgreements(),
	}
	answers, err := db.Collect(ctx, r.session.Pool, pgx.RowToStructByName[storedAnswer], storedAnswersSQL, args)
	if err != nil {
		return nil, bilingual.Errorf("read the answers to the earlier plans of %s: %w",
			"ler as respostas aos planos anteriores de %s: %w", r.file.Name, err)
	}
	return answers, nil
}

// recallAnswers gives the session the answers that hold for a list, and returns the kinds that an export has covered.
func (r *fileRun) recallAnswers(ctx context.Context, list rowstore.List) (coveredKinds []string, err error) {
	session := r.session
	answers, err := r.readAnswers(ctx, list, r.revisedAt(list))
	session.ApprovedExports = nil
	for _, answer := range answers {
		if digest, isExport := strings.CutPrefix(answer.Name, exportPrefix); isExport {
			session.ApprovedExports = append(session.ApprovedExports, digest)
		} else if kind, isCovered := strings.CutPrefix(answer.Name, coveredPrefix); isCovered {
			coveredKinds = append(coveredKinds, kind)
		}
	}
	// The plan of the rows has shown the doubts about their groups too.
	if err == nil && list == rowstore.Groups {
		since := slices.MaxFunc([]time.Time{r.revisedAt(rowstore.Rows), r.planner.MendedAt(list)}, time.Time.Compare)
		var ofRows []storedAnswer
		ofRows, err = r.readAnswers(ctx, rowstore.Rows, since)
		answers = append(answers, ofRows...)
	}
	for _, answer := range answers {
		if answer.holdsToday() && !slices.Contains(session.Accepted, answer.Name) {
			session.Accepted = append(slices.Clip(session.Accepted), answer.Name)
		}
	}
	return coveredKinds, err
}

func (a storedAnswer) holdsToday() bool {
	name := slips.Name(a.Name)
	isOvertakenByOthers := slices.Contains(doubtsOfOthers, name) && !a.IsQuiet
	isOutdated := slices.Contains(passingDoubts, name) || isOvertakenByOthers
	return slices.Contains(slips.Acceptable(), name) && !isOutdated
}

const storeAnswersSQL = `
	update reparo_plano set respostas = array(select distinct unnest(respostas || @answers::text[]) order by 1)
	where simulacao_id = @plan`

// storeAnswers stores the accepted doubts, and the digest of the export, with a plan that a person has agreed to.
func (r *fileRun) storeAnswers(ctx context.Context, list rowstore.List, plan string) error {
	session := r.session
	answers := session.Answers()
	isListOfExport := r.matchedList == list && r.hasGroupLog() == (list == rowstore.Groups)
	if export := session.Report.Seed; export != nil && isListOfExport {
		answers = append(answers, exportPrefix+session.DigestOfExport())
		for _, kind := range export.Kinds {
			answers = append(answers, coveredPrefix+kind)
		}
	}
	if len(answers) == 0 {
		return nil
	}
	if _, err := session.Pool.Exec(ctx, storeAnswersSQL, pgx.StrictNamedArgs{"plan": plan, "answers": answers}); err != nil {
		return bilingual.Errorf("record the answers to a plan of %s: %w", "registrar as respostas a um plano de %s: %w",
			r.file.Name, err)
	}
	return nil
}
