package message

import (
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// Results of a schedule's slots and of sweeps.
const (
	missed       Code = "disparo-perdido"
	late         Code = "atrasado"
	queued       Code = "enfileirado"
	queuedBefore Code = "enfileirado-antes"
	swept        Code = "levados-a-revisao"
	settled      Code = "encerrados"
	deferred     Code = "adiados"
	lookedUp     Code = "consultados"
	strange      Code = "tipos-sem-politica"
	noEvent      Code = "sem-evento"
	oldestLeft   Code = "mais-antigo"
	nothing      Code = "nada-a-resolver"
	reportQueued Code = "relatorio-na-fila"
	noLongerSent Code = "evento-nao-pede"
)

var slots = catalogue{
	missed: says(
		"missed: no runner was up, or the previous run was still going",
		"perdido: nenhum executor estava no ar, ou a execução anterior ainda não tinha terminado",
	),
	late:         says("{o} (begun {atraso} after its slot)", "{o} (começou {atraso} depois do previsto)"),
	queued:       says("queued {replay}", "{replay} foi posto na fila"),
	queuedBefore: says("already queued as {replay}", "já estava na fila como {replay}"),
	swept: counts(
		bilingual.Text{"{n} moved to review", "{n} levado à revisão"}, bilingual.Text{"{n} moved to review", "{n} levados à revisão"},
	),
	settled: counts(
		bilingual.Text{"{n} finished", "{n} concluído"}, bilingual.Text{"{n} finished", "{n} concluídos"},
	),
	deferred: counts(bilingual.Text{"{n} deferred", "{n} ficou pendente"}, bilingual.Text{"{n} deferred", "{n} ficaram pendentes"}),
	lookedUp: counts(bilingual.Text{"{n} looked up", "{n} consultado"}, bilingual.Text{"{n} looked up", "{n} consultados"}),
	strange: counts(
		bilingual.Text{"{n} effect of a kind without policy", "{n} efeito de um tipo sem política"},
		bilingual.Text{"{n} effects of a kind without policy", "{n} efeitos de um tipo sem política"},
	),
	noEvent:      says("{n} without event", "{n} sem evento"),
	oldestLeft:   says("the oldest has waited for {idade}", "o que restou espera há até {idade}"),
	nothing:      says("nothing to settle", "nada a resolver"),
	reportQueued: says("the report is being sent", "o relatório está sendo enviado"),
	noLongerSent: says(
		"event {evento} wants no effect of kind {tipo} any more",
		"o evento {evento} não pede mais um efeito do tipo {tipo}",
	),
}

func Missed() Message { return say(missed, nil) }

func ReportQueued() Message { return say(reportQueued, nil) }

// Late adds the delay of a slot to its result.
func Late(did Message, by time.Duration) Message {
	return say(late, Args{"o": did, "atraso": by.Round(time.Minute)})
}

func Queued(replay string) Message { return say(queued, Args{"replay": replay}) }

// QueuedBefore: the replay of the slot exists already.
func QueuedBefore(replay string) Message { return say(queuedBefore, Args{"replay": replay}) }

// Sweep is the result of a sweep, as numbers of effects.
type Sweep struct {
	Moved, Settled, Deferred, LookedUp, Unknown, NoEvent int64

	OldestFor time.Duration // age of the oldest effect that is left
}

// Message describes the sweep as a list.
func (s Sweep) Message() Message {
	var did []Message
	for _, part := range []struct {
		n    int64
		code Code
	}{
		{s.Moved, swept},
		{s.Settled, settled},
		{s.Deferred, deferred},
		{s.LookedUp, lookedUp},
		{s.Unknown, strange},
		{s.NoEvent, noEvent},
	} {
		if part.n != 0 {
			did = append(did, say(part.code, Args{"n": part.n}))
		}
	}
	if s.OldestFor > 0 {
		did = append(did, say(oldestLeft, Args{"idade": s.OldestFor}))
	}
	if len(did) == 0 {
		return say(nothing, nil)
	}
	return Join(did)
}

// NoLongerSent: the event no longer wants an effect that was given back.
func NoLongerSent(event, kind string) Message {
	return say(noLongerSent, Args{"evento": event, "tipo": kind})
}
