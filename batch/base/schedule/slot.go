package schedule

import "reprise.dev/reprise/batch/message"

// State is the state of a slot, as stored in agenda_disparo.estado.
type State string

// The states of a slot.
const (
	Running State = "executando"
	Done    State = "concluido"
	Failed  State = "falhou"
	Missed  State = "perdido" // no host ran it in time
)

// Outcome is the result of a task for its slot.
type Outcome struct {
	State  State // Done, or Running if a job will end the slot
	Detail message.Message
}

// DoneWith returns the outcome of a task that ended while its slot was claimed.
func DoneWith(detail message.Message) Outcome { return Outcome{State: Done, Detail: detail} }

// HandedOut returns the outcome of a task whose job will end the slot.
func HandedOut() Outcome { return Outcome{State: Running} }
