package text

import (
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// Texts about the batches in which applies and reverts write.
var (
	LabelThrottle    = bilingual.Text{"throttle", "vazão"}
	RevertUnfinished = bilingual.Text{
		"the revert has not ended; unless it is still running, go on with: reprise replay revert %s --confirm %s",
		"a reversão não terminou; se ela não está mais em execução, continue com: reprise replay revert %s --confirm %s",
	}
)

// Throttle says how fast an apply may write.
func (p *Printer) Throttle(t record.Throttle) string {
	var limits []string
	if t.RowsPerSecond > 0 {
		limits = append(limits, p.S(bilingual.Text{"at most %s {row|rows} a second", "no máximo %s {linha|linhas} por segundo"},
			p.Int(t.RowsPerSecond)))
	}
	if t.CallsPerSecond > 0 {
		limits = append(limits, p.S(bilingual.Text{"at most %s {call|calls} a second", "no máximo %s {chamada|chamadas} por segundo"},
			p.Int(t.CallsPerSecond)))
	}
	if t.MaxReplicaLag > 0 {
		limits = append(limits, p.S(bilingual.Text{"replicas at most %s behind", "réplicas no máximo %s atrasadas"},
			message.Duration(t.MaxReplicaLag)))
	}
	if len(limits) == 0 {
		return p.S(bilingual.Text{"none", "sem limite"})
	}
	return strings.Join(limits, "; ")
}
