package status

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/record/logrange"
)

// This file shows a repair file as the one job that it is to a person. It reads only Reprise's tables, and not the
// file.

// RepairState says in one word where a repair file stands. Scripts meet these values.
type RepairState string

// The states of a repair file.
const (
	RepairPlanned      RepairState = "planned"      // Its newest plan has work, and no approval.
	RepairRunning      RepairState = "running"      // A process works on it.
	RepairPaused       RepairState = "paused"       // A person has paused it.
	RepairNeedsPerson  RepairState = "needs-person" // Some of its steps or rows wait for a decision.
	RepairUnfinished   RepairState = "unfinished"   // Only its command has to run again.
	RepairCancelled    RepairState = "cancelled"    // A person has cancelled its newest apply.
	RepairComplete     RepairState = "complete"
	RepairUndone       RepairState = "undone"
	RepairPartlyUndone RepairState = "partly-undone" // Its undo has ended, and some steps stand.
)

// Repair is a repair file with what has become of it.
type Repair struct {
	Name      string
	State     RepairState
	CreatedAt time.Time
	// Rows counts the rows that its plans have had.
	Rows  int64
	Steps []RepairStep
	// Needs says what waits for a person, and Commands what goes on, in the sequence in which to run them.
	Needs    []message.Message `json:",omitempty"`
	Commands []string          `json:",omitempty"`
	// Notes says why it stands where it does.
	Notes []message.Message `json:",omitempty"`
	// Replays has its newest inner replays, newest first.
	Replays []record.Replay `json:"-"`

	account account.Account
}

// RepairStep is a step of a repair file, or its undo, as the ledger has it now.
type RepairStep struct {
	Name, Kind string
	// Per is the column of its groups. It is empty for a step of each row.
	Per    string `json:",omitempty"`
	IsUndo bool   `json:",omitempty"`
	// Planned is how often the step is to happen in all. It is 0 while its groups are not planned.
	Planned int64
	// MayGrow says that more groups may be planned, because some rows have not ended.
	MayGrow bool `json:",omitempty"`
	// Unended counts the effects that are in flight, or wait for another attempt.
	Done, Uncertain, Refused, GivenUp, Unended int64
	// Undone counts the effects that an undo has taken back. Done lacks them.
	Undone int64 `json:",omitempty"`
	// Sums has the planned values of what is done. Only [ReadRepair] sets it.
	Sums facts.Sums `json:",omitempty"`
	// RequestsToDo and RequestsDone have the sums of the requests' own numbers as of the file's last run, where they are
	// not those of a column.
	RequestsToDo, RequestsDone facts.Sums `json:",omitempty"`

	unsummed []string
}

// Ended counts the effects that need neither a run nor a decision.
func (s RepairStep) Ended() int64 { return s.Done + s.Undone + s.GivenUp }

func (s RepairStep) inLedger() int64 { return s.Ended() + s.Uncertain + s.Refused + s.Unended }

// Unsent counts the effects that are planned, and that nothing has tried yet.
func (s RepairStep) Unsent() int64 { return s.Planned - s.inLedger() }

// Current returns the inner replay that a pause, a cancellation or an approval of the repair is about.
func (r Repair) Current() (current record.Replay) {
	if at := slices.IndexFunc(r.Replays, isUnended); at >= 0 {
		return r.Replays[at]
	}
	if len(r.Replays) > 0 {
		return r.Replays[0]
	}
	return current
}

func isUnended(r record.Replay) bool {
	return r.State == record.Queued || r.State == record.Running || r.State == record.Paused
}

// Completion counts the steps that have ended. It is unknown while some groups are not planned, because the last step
// for the rows is not the end.
func (r Repair) Completion() (whole record.Completion) {
	whole.Known = true
	for _, step := range r.Steps {
		if step.IsUndo && step.inLedger() == 0 {
			continue // An undo that is only planned takes nothing from what is done.
		}
		whole.Part += step.Ended()
		whole.Whole += step.Planned
	}
	if !r.HasEnded() && whole.Part == whole.Whole {
		whole.Known = false
	}
	return whole
}

const (
	mostRepairs      = 200
	mostInnerReplays = 50

	repairsSQL = `
		select nome as name, criado_em as created_at, passos as steps,
			-- A row has a further event for each time that it was undone or redone, with a higher version.
			(select count(*) from evento_arquivado where versao = 1
				and posicao between primeira and primeira + (listas #>> '{rows,Events}')::bigint - 1) as rows,
			array(select step ->> 'name' from jsonb_path_query(plan.arquivo, '$.step[*]') step) as sequence
		from reparo left join lateral (
			select arquivo from reparo_plano where reparo = nome || '.rows' and arquivo is not null
			order by mostrado_em desc limit 1) plan on true
		where @names::text[] is null or nome = any(@names)
		order by criado_em desc limit @most`
	innerReplaysSQL = query.SelectReplaysSQL + `
		where manipulador = $1 and posicao_ate < $2 order by criado_em desc, id limit $3`
	doneStepsSQL = `
		efeito_grupos() grupo, lateral (
			select * from efeito_aplicado
			where starts_with(estado, 'concluido') and (tipo_efeito, expurgo) = (grupo.tipo_efeito, grupo.expurgo) offset 0) entry
		where grupo.tipo_efeito = any(@kinds)`
	// outcomeOfEntrySQL takes a refusal that nothing wants any more for given up.
	outcomeOfEntrySQL = `case when estado = 'incerto' then 'uncertain' when estado = 'reservado' then 'unended'
		when desfecho = 'recusado' and motivo is distinct from 'retirado' then 'refused'
		when desfecho in ('recusado', 'descartado') then 'given-up' else 'done' end`
	stepCountsSQL = `
		select tipo_efeito as kind, ` + outcomeOfEntrySQL + ` as outcome, count(*) as effects
		from (
			select entry.tipo_efeito, estado, desfecho, motivo from ` + doneStepsSQL + `
			union all
			select tipo_efeito, estado, desfecho, motivo from efeito_aplicado where estado = 'incerto' and tipo_efeito = any(@kinds)
			union all
			select tipo_efeito, estado, desfecho, motivo from efeito_aplicado where estado = 'reservado' and tipo_efeito = any(@kinds)
		) entries group by 1, 2`
)

// recordedStep has the members of reparo.passos that a reader without the file needs.
type recordedStep struct {
	Per      string
	IsUndo   bool
	Unsummed []string

	RequestsToDo, RequestsDone facts.Sums
}

type repairRow struct {
	Name      string
	CreatedAt time.Time
	Rows      int64
	Steps     map[string]recordedStep
	Sequence  []string
}

// ReadRepairs returns the newest repair files, or the named ones, without their sums.
func ReadRepairs(ctx context.Context, pool *pgxpool.Pool, names ...string) (repairs []Repair, err error) {
	err = db.Snapshot(ctx, pool, func(tx pgx.Tx) (err error) {
		repairs, err = readRepairs(ctx, tx, names)
		return err
	})
	return repairs, err
}

// ReadRepair returns one repair file with its sums, or [record.ErrNotFound].
func ReadRepair(ctx context.Context, pool *pgxpool.Pool, name string) (repair Repair, err error) {
	err = db.Snapshot(ctx, pool, func(tx pgx.Tx) error {
		found, err := readRepairs(ctx, tx, []string{name})
		if err != nil {
			return err
		}
		if len(found) == 0 {
			return fmt.Errorf("repair %s: %w", name, record.ErrNotFound)
		}
		repair = found[0]
		return repair.readSums(ctx, tx)
	})
	return repair, err
}

func readRepairs(ctx context.Context, tx pgx.Tx, names []string) ([]Repair, error) {
	rows, err := db.Collect(ctx, tx, pgx.RowToStructByName[repairRow], repairsSQL,
		pgx.StrictNamedArgs{"names": names, "most": mostRepairs})
	if err != nil {
		return nil, fmt.Errorf("list the repair files: %w", err)
	}
	repairs := make([]Repair, len(rows))
	for i, row := range rows {
		repairs[i] = Repair{Name: row.Name, CreatedAt: row.CreatedAt, Rows: row.Rows, Steps: row.steps()}
		if err := repairs[i].read(ctx, tx); err != nil {
			return nil, fmt.Errorf("read repair %s: %w", row.Name, err)
		}
	}
	return repairs, nil
}

// steps returns those of the newest file in its sequence, then those that it has lost, and then the undos.
func (r repairRow) steps() (steps []RepairStep) {
	for kind, recorded := range r.Steps {
		steps = append(steps, RepairStep{
			Name: strings.TrimPrefix(kind, r.Name+"."), Kind: kind, Per: recorded.Per, IsUndo: recorded.IsUndo,
			unsummed: recorded.Unsummed, RequestsToDo: recorded.RequestsToDo, RequestsDone: recorded.RequestsDone,
		})
	}
	rank := func(step RepairStep) int {
		if step.IsUndo {
			return len(r.Sequence) + 1
		}
		if at := slices.Index(r.Sequence, step.Name); at >= 0 {
			return at
		}
		return len(r.Sequence)
	}
	slices.SortFunc(steps, func(a, b RepairStep) int { return cmp.Or(rank(a)-rank(b), cmp.Compare(a.Name, b.Name)) })
	return steps
}

func (r *Repair) kinds() (kinds []string) {
	for _, step := range r.Steps {
		kinds = append(kinds, step.Kind)
	}
	return kinds
}

func (r *Repair) step(kind string) *RepairStep { return &r.Steps[slices.Index(r.kinds(), kind)] }

func (r *Repair) read(ctx context.Context, tx pgx.Tx) (err error) {
	r.account, err = account.Read(ctx, tx, r.Name)
	if err != nil {
		return err
	}
	r.Replays, err = query.SelectReplays(ctx, tx, innerReplaysSQL, r.Name, int64(logrange.First), mostInnerReplays)
	if err != nil {
		return err
	}
	var kind, outcome string
	var effects int64
	rows, _ := tx.Query(ctx, stepCountsSQL, pgx.StrictNamedArgs{"kinds": r.kinds()}) // The rows have its error too.
	_, err = pgx.ForEachRow(rows, []any{&kind, &outcome, &effects}, func() error {
		step := r.step(kind)
		*map[string]*int64{
			"done": &step.Done, "uncertain": &step.Uncertain, "refused": &step.Refused, "given-up": &step.GivenUp,
			"unended": &step.Unended,
		}[outcome] = effects
		return nil
	})
	if err != nil {
		return err
	}
	for _, undo := range r.Steps {
		if kind := strings.TrimSuffix(undo.Kind, ".undo"); undo.IsUndo && slices.Contains(r.kinds(), kind) {
			step := r.step(kind)
			step.Undone = min(undo.Done, step.Done)
			step.Done -= step.Undone
		}
	}
	if err := r.assumeAccount(ctx, tx); err != nil {
		return err
	}
	if err := r.judge(ctx, tx); err != nil {
		return err
	}
	r.countPlanned()
	return nil
}

// countPlanned goes by the newest plan that has a step. A plan counts what is done already, too. A canary's has only
// some rows.
func (r *Repair) countPlanned() {
	for i := range r.Steps {
		step := &r.Steps[i]
		step.Planned = step.inLedger()
		at := slices.IndexFunc(r.Replays, func(plan record.Replay) bool {
			return plan.Mode == record.Simulate && plan.Summary != nil && !strings.Contains(plan.ID, ".canary") &&
				plan.Summary.Effects[step.Kind] != (record.EffectCounters{})
		})
		if at >= 0 && !r.HasEnded() {
			counted := r.Replays[at].Summary.Effects[step.Kind]
			step.Planned = max(step.Planned,
				counted.Applied+counted.Registered+counted.Refused+counted.Uncertain+counted.Pending)
		}
	}
	r.Steps = slices.DeleteFunc(r.Steps, func(step RepairStep) bool { return step.IsUndo && step.Planned == 0 })
	hasOpenRows := slices.ContainsFunc(r.Steps, func(step RepairStep) bool { return step.Per == "" && !step.IsUndo && step.Ended() < step.Planned })
	for i, step := range r.Steps {
		r.Steps[i].MayGrow = step.Per != "" && !step.IsUndo && hasOpenRows
	}
}
