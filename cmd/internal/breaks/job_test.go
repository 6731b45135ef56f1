package breaks

import (
	"fmt"
	"slices"
	"strings"
)

// job is a repair as a team does it.
type job struct {
	// shape is the name by which an exception refers to the job.
	shape string
	// since is the first release that knows all keys of the file.
	since     version
	tablesSQL string
	// file is the text of fix.toml, in which PROVIDER stands for the provider's address.
	file       string
	otherFiles map[string]string
	conduct    conduct
	acts       []act
	// typedParameter gives another result than in 0.6.0, unless it gets the cast that today's plan advises.
	typedParameter string
}

func (j job) String() string {
	return fmt.Sprintf("-- the tables\n%s\n-- the file\n%s\n-- the provider\n%+v", j.tablesSQL, j.file, j.conduct)
}

// act is one command of a job.
type act struct {
	name string
	// line has the command's arguments, in which NOW stands for the time.
	line string
	// beforeSQL is what the team's application does before the command.
	beforeSQL string
	// endsFailures has the provider recover before the command.
	endsFailures bool
}

const repairLine = "repair fix.toml --nothing-sent"

// These acts are part of every job.
var (
	planAct   = act{name: "plan", line: repairLine}
	runAct    = act{name: "run", line: repairLine + " --yes"}
	listAct   = act{name: "list", line: "repair --list --json"}
	statusAct = act{name: "status", line: "status"}
	exportAct = act{name: "export", line: "repair fix.toml --export csv"}
	// cronAct is the same command on the next night.
	cronAct = act{name: "cron", line: runAct.line}
)

// actsAround puts a job's own acts after its first run.
func actsAround(own ...act) []act {
	return slices.Concat([]act{planAct, runAct}, own, []act{listAct, statusAct, exportAct, cronAct})
}

// upgrade is the moment at which a team installs today's program.
type upgrade struct {
	// before names the first act that today's program does.
	before string
	// isHalfSent says that the release has begun that act, and was interrupted.
	isHalfSent bool
}

var (
	afterPlan    = upgrade{before: runAct.name}
	whileSending = upgrade{before: runAct.name, isHalfSent: true}
	afterRun     = upgrade{before: listAct.name}
)

func (u upgrade) String() string {
	if u.isHalfSent {
		return "upgrade during " + u.before
	}
	return "upgrade before " + u.before
}

// upgrades lists each moment from the plan to the list. Only a file that sends a request for each row, and knows what
// a busy provider answers, can be interrupted half-way.
func (j job) upgrades() (all []upgrade) {
	if strings.Contains(j.file, busyStatuses) {
		all = append(all, whileSending)
	}
	for _, next := range j.acts[1 : slices.Index(j.acts, listAct)+1] {
		all = append(all, upgrade{before: next.name})
	}
	return all
}
