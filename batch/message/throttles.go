package message

import (
	"slices"
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// Reasons why the writes of an apply, a revert or a live consumer wait, and what is said of a revert.
const (
	rowsBusy         Code = "linhas-ocupadas"
	rowRateUsedUp    Code = "ritmo-de-linhas"
	callRateUsedUp   Code = "ritmo-de-chamadas"
	replicaLags      Code = "replica-atrasada"
	replicaCatchesUp Code = "replica-alcancando"
	noReplica        Code = "sem-replica"
	lagHidden        Code = "atraso-oculto"
	lagUnavailable   Code = "atraso-indisponivel"
	badThrottle      Code = "freio-negativo"
	throttleUnused   Code = "freio-sem-uso"
	revertUnfinished Code = "reversao-inacabada"
	revertOvertaken  Code = "reversao-assumida"
)

// namedRows is how many keys a message about busy rows names.
const namedRows = 3

var throttles = catalogue{
	rowsBusy: counts(
		bilingual.Text{
			"{n} busy row is tried again: another transaction holds a lock that the row of {chaves} in {tabela} needs",
			"{n} linha ocupada é tentada de novo: outra transação tem um bloqueio de que a linha de {chaves} em " +
				"{tabela} precisa",
		},
		bilingual.Text{
			"{n} busy rows are tried again: other transactions hold locks that rows in {tabela} need, such as {chaves}",
			"{n} linhas ocupadas são tentadas de novo: outras transações têm bloqueios de que linhas em {tabela} " +
				"precisam, como {chaves}",
		},
	),
	rowRateUsedUp: counts(
		bilingual.Text{"throttled to {n} row a second", "limitado a {n} linha por segundo"},
		bilingual.Text{"throttled to {n} rows a second", "limitado a {n} linhas por segundo"},
	),
	callRateUsedUp: counts(
		bilingual.Text{"throttled to {n} call a second", "limitado a {n} chamada por segundo"},
		bilingual.Text{"throttled to {n} calls a second", "limitado a {n} chamadas por segundo"},
	),
	replicaLags: says(
		"throttled: replica {replica} is {atraso} behind, and {limite} is allowed",
		"limitado: a réplica {replica} está {atraso} atrasada, e o permitido é {limite}",
	),
	replicaCatchesUp: says(
		"throttled: replica {replica} has just connected, and is catching up",
		"limitado: a réplica {replica} acabou de se conectar, e está alcançando o primário",
	),
	noReplica: says(
		"throttled: no replica is connected, so the lag is unknown; "+
			`"reprise replay throttle" with --max-replica-lag 0 goes on without it`,
		"limitado: nenhuma réplica está conectada, então o atraso é desconhecido; "+
			`"reprise replay throttle" com --max-replica-lag 0 segue sem ele`,
	),
	lagHidden: says(
		"throttled: role {papel} cannot read the lag of replicas; grant it pg_read_all_stats, or go on with "+
			`"reprise replay throttle" and --max-replica-lag 0`,
		"limitado: o papel {papel} não pode ler o atraso das réplicas; conceda-lhe pg_read_all_stats, ou siga com "+
			`"reprise replay throttle" e --max-replica-lag 0`,
	),
	lagUnavailable: says(
		"throttled: the lag of replicas cannot be read ({erro}); "+
			`"reprise replay throttle" with --max-replica-lag 0 goes on without it`,
		"limitado: o atraso das réplicas não pode ser lido ({erro}); "+
			`"reprise replay throttle" com --max-replica-lag 0 segue sem ele`,
	),
	badThrottle: says(
		"rows a second and replica lag cannot be negative; 0 is no limit",
		"linhas por segundo e atraso de réplica não podem ser negativos; 0 é sem limite",
	),
	throttleUnused: says(
		"a simulation writes no row of yours: throttle its apply, for instance when you approve it",
		"uma simulação não grava nenhuma linha sua: limite a aplicação dela, por exemplo ao aprová-la",
	),
	revertUnfinished: counts(
		bilingual.Text{
			"the revert of {replay} has not ended; {n} order is restored so far",
			"a reversão de {replay} não terminou; {n} pedido foi restaurado até agora",
		},
		bilingual.Text{
			"the revert of {replay} has not ended; {n} orders are restored so far",
			"a reversão de {replay} não terminou; {n} pedidos foram restaurados até agora",
		},
	),
	revertOvertaken: says(
		"the apply was resumed meanwhile, or another revert has taken over",
		"a aplicação foi retomada nesse meio-tempo, ou outra reversão assumiu",
	),
}

// RowsBusy: the rows of some keys cannot be written now. It names the first few.
func RowsBusy(table string, keys []string) Message {
	named := make([]Message, min(len(keys), namedRows))
	for i := range named {
		named[i] = Text(keys[i])
	}
	return say(rowsBusy, Args{"tabela": table, "n": int64(len(keys)), "chaves": named})
}

// RowRateUsedUp: a replay has written as many rows as its rate allows so far.
func RowRateUsedUp(rows int64) Message { return say(rowRateUsedUp, Args{"n": rows}) }

// CallRateUsedUp says that an apply has made as many calls as its rate allows so far.
func CallRateUsedUp(calls int64) Message { return say(callRateUsedUp, Args{"n": calls}) }

// ReplicaLags: a replica is further behind than a replay allows.
func ReplicaLags(replica string, lag, most time.Duration) Message {
	roundedUp := (lag + time.Second - 1).Truncate(time.Second)
	return say(replicaLags, Args{"replica": replica, "atraso": roundedUp, "limite": most})
}

// ReplicaCatchesUp: a replica has not received the whole log since it connected.
func ReplicaCatchesUp(replica string) Message { return say(replicaCatchesUp, Args{"replica": replica}) }

// NoReplica: a replay has a greatest lag, but no replica tells its own.
func NoReplica() Message { return say(noReplica, nil) }

// LagHidden: the database role sees that there are replicas, but not their lag.
func LagHidden(role string) Message { return say(lagHidden, Args{"papel": role}) }

// LagUnavailable: the server refuses to tell the lag.
func LagUnavailable(err Message) Message { return say(lagUnavailable, Args{"erro": err}) }

// BadThrottle: a limit of a throttle is negative.
func BadThrottle() Message { return say(badThrottle, nil) }

// ThrottleUnused: a simulation cannot be throttled.
func ThrottleUnused() Message { return say(throttleUnused, nil) }

// RevertUnfinished: a revert is running, or was interrupted.
func RevertUnfinished(replay string, restored int64) Message {
	return say(revertUnfinished, Args{"replay": replay, "n": restored})
}

// RevertOvertaken: a revert may not write another batch.
func RevertOvertaken() Message { return say(revertOvertaken, nil) }

// holdsWrites reports whether something outside Reprise keeps a replay from writing rows. It may go on for ever.
func (m Message) holdsWrites() bool {
	return slices.Contains([]Code{rowsBusy, replicaLags, replicaCatchesUp, noReplica}, m.code)
}
