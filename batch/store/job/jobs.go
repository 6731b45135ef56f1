package job

import (
	"crypto/sha256"
	"encoding/hex"
	"time"

	"github.com/riverqueue/river"
	"github.com/riverqueue/river/rivertype"

	"reprise.dev/reprise/batch/record"
)

// ControlQueue holds jobs without a replay: sweeps and re-sends.
const ControlQueue = "control"

// ReplayQueue is the queue of one replay. With separate queues a slow provider of one replay never blocks workers of
// another, and a foreground process can work its replay only.
func ReplayQueue(id string) string {
	sum := sha256.Sum256([]byte(id))
	return "replay-" + hex.EncodeToString(sum[:8])
}

// PlanArgs plans a replay: it fixes the scope and cuts it into partitions.
type PlanArgs struct {
	Execution  string `json:"execucao" river:"unique"`
	Generation int    `json:"geracao" river:"unique"`
}

func (PlanArgs) Kind() string { return "planejar" }

// SliceArgs works one partition, in one stage, for some seconds.
type SliceArgs struct {
	Execution  string       `json:"execucao" river:"unique"`
	Stage      record.Stage `json:"etapa" river:"unique"`
	Partition  int          `json:"particao" river:"unique"`
	Generation int          `json:"geracao" river:"unique"`
	Pass       int          `json:"passagem" river:"unique"`
}

func (SliceArgs) Kind() string { return "fatiar" }

// StateArgs writes the states of an apply, shard by shard, in parallel with other such jobs.
type StateArgs struct {
	Execution  string `json:"execucao" river:"unique"`
	Generation int    `json:"geracao" river:"unique"`
	Pass       int    `json:"passagem" river:"unique"`
	Writer     int    `json:"escritor" river:"unique"`
}

func (StateArgs) Kind() string { return "gravar" }

// FinishArgs finishes a replay whose partitions are all done.
type FinishArgs struct {
	Execution  string `json:"execucao" river:"unique"`
	Generation int    `json:"geracao" river:"unique"`
	Pass       int    `json:"passagem" river:"unique"`
}

func (FinishArgs) Kind() string { return "concluir" }

// SweepArgs runs one sweep for a schedule slot.
type SweepArgs struct {
	Task string `json:"tarefa" river:"unique"`
	Slot string `json:"previsto_para" river:"unique"`
}

func (SweepArgs) Kind() string { return "varrer" }

// ResendArgs makes the one send that a reviewer allowed, and those that waited for the decision.
type ResendArgs struct {
	Key      string `json:"chave" river:"unique"`
	Decision int64  `json:"decisao" river:"unique"`
}

func (ResendArgs) Kind() string { return "reenviar" }

// LookUpArgs makes the due look-ups at once, because a reviewer waits.
type LookUpArgs struct {
	Requested time.Time `json:"pedida_em" river:"unique"`
}

func (LookUpArgs) Kind() string { return "consultar" }

// ReportQueue holds reports to send. Only runners with a configured target read it.
const ReportQueue = "reports"

// ReportArgs sends one report to one target.
type ReportArgs struct {
	// Replay is empty for the report of the night before Until.
	Replay string `json:"execucao" river:"unique"`
	// Until is the end of the replay or of the night.
	Until  string `json:"ate" river:"unique"`
	Target string `json:"destino" river:"unique"`
}

func (ReportArgs) Kind() string { return "relatar" }

// unfinishedStates are the job states in which a second job with the same arguments is rejected.
var unfinishedStates = []rivertype.JobState{
	rivertype.JobStateAvailable, rivertype.JobStatePending, rivertype.JobStateRunning,
	rivertype.JobStateRetryable, rivertype.JobStateScheduled,
}

// InsertOpts returns the options of a job that is queued only once while it is unfinished.
func InsertOpts(queue string, priority int) *river.InsertOpts {
	return &river.InsertOpts{
		Queue: queue, Priority: priority, MaxAttempts: 1000,
		UniqueOpts: river.UniqueOpts{ByArgs: true, ByState: unfinishedStates},
	}
}
