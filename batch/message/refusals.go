package message

import "time"

// Names of the refused commands.
const (
	pausing    Code = "pausar"
	resuming   Code = "retomar"
	cancelling Code = "cancelar"
	reverting  Code = "reverter"
	approving  Code = "aprovar"
	queueing   Code = "enfileirar"
	runningNow Code = "rodar-agora"
	working    Code = "trabalhar"
	theReplay  Code = "o-replay"
)

// Reasons for refusals.
const (
	notFound      Code = "nao-existe"
	exists        Code = "ja-existe"
	held          Code = "com-outro"
	wrongState    Code = "estado-nao-permite"
	notAllowed    Code = "nao-permitido"
	usage         Code = "pedido-invalido"
	isInState     Code = "esta-em"
	changedNone   Code = "simulacao-nada-mudou"
	noState       Code = "so-efeitos"
	notSimulation Code = "so-simulacao-terminada"
	fixedLimits   Code = "limites-da-simulacao"
	fourEyes      Code = "quatro-olhos"
	ownLimit      Code = "limite-proprio"
	idTaken       Code = "id-ocupado"
	idOtherwise   Code = "id-de-outra-configuracao"
	atWork        Code = "em-trabalho"
	heldBy        Code = "em-maos-de"
	otherPass     Code = "outra-passada"
	nothingLost   Code = "nada-em-duvida"
	unfinishedOne Code = "aplicacao-inacabada"
	takenOver     Code = "assumido-por"
	isPaused      Code = "pausado-retome"
	eventNotFound Code = "evento-fora-do-arquivo"
	requestWrong  Code = "pedido-com-erros"
	badID         Code = "id-invalido"
	liveID        Code = "id-ao-vivo"
	severalFit    Code = "manipulador-entre-varios"
	noneFits      Code = "tipos-sem-manipulador"
	noHandler     Code = "manipulador-desconhecido"
	badMode       Code = "modo-invalido"
	badPartitions Code = "particoes-invalidas"
	badPriority   Code = "prioridade-invalida"
	badLimit      Code = "limite-invalido"
	noScope       Code = "escopo-vazio"
	halfWindow    Code = "janela-pela-metade"
	halfPositions Code = "posicoes-pela-metade"
	emptyWindow   Code = "janela-vazia"
	noPositions   Code = "posicoes-vazias"
	ownerPurges   Code = "so-o-dono-expurga"
	wouldPurge    Code = "expurgaria"
	purged        Code = "expurgado"
)

var refusals = catalogue{
	pausing:    says("pause {replay}", "pausar {replay}"),
	resuming:   says("resume {replay}", "retomar {replay}"),
	cancelling: says("cancel {replay}", "cancelar {replay}"),
	reverting:  says("revert {replay}", "reverter {replay}"),
	approving:  says("approve {replay}", "aprovar {replay}"),
	queueing:   says("queue {replay}", "pôr {replay} na fila"),
	working:    says("run {replay}", "executar {replay}"),
	theReplay:  says("replay {replay}", "replay {replay}"),
	runningNow: says("run {tarefa} now", "rodar {tarefa} agora"),

	notFound:    says("no such replay", "esse replay não existe"),
	exists:      says("a replay of that id exists", "já existe um replay com esse id"),
	held:        says("in use by another", "está com outro"),
	wrongState:  says("not allowed in this state", "não é permitido neste estado"),
	notAllowed:  says("not allowed", "não é permitido"),
	usage:       says("invalid request", "solicitação inválida"),
	isInState:   says("it is {estado}", "está {estado}"),
	changedNone: says("a simulation changed nothing", "uma simulação não mudou nada"),
	noState: says(
		"handler {manipulador} has effects only: there is no state to revert",
		"o manipulador {manipulador} só tem efeitos: não há estado a reverter",
	),
	notSimulation: says(
		"it is a replay in mode {modo}, {estado}; only a finished simulation can be approved",
		"é um replay no modo {modo}, {estado}; só se aprova uma simulação terminada",
	),
	fixedLimits: says(
		"a simulation keeps the limits that it was queued with, because they are approved with it: queue another one",
		"uma simulação mantém os limites com que foi para a fila, porque são aprovados com ela: ponha outra na fila",
	),
	fourEyes: says(
		"{quem} requested it; with four-eyes on another database role has to approve",
		"foi solicitada por {quem}; com quatro olhos ligado, outro usuário do banco precisa aprovar",
	),
	ownLimit: says(
		"{quem} requested it; with four-eyes on another database role has to change its limit",
		"foi solicitada por {quem}; com quatro olhos ligado, outro usuário do banco precisa mudar o limite",
	),
	idTaken: says(
		"a replay of that id exists with another scope, mode or limit; it is {estado}. Choose another id",
		"já existe um replay com esse id e outro escopo, modo ou limite; está {estado}. Escolha outro id",
	),
	idOtherwise: says(
		"a replay of that id exists, of another configuration ({diferencas}). Choose another id",
		"já existe um replay com esse id, de outra configuração ({diferencas}). Escolha outro id",
	),
	atWork: says("it is worked by {quem} since {desde}", "está sendo executada por {quem} desde {desde}"),
	heldBy: says("it is in use by {quem} since {desde}", "está com {quem} desde {desde}"),
	nothingLost: says(
		"nothing is in doubt: Reprise has noticed no restore or move of the database. It cannot notice every one: "+
			"if you did go back to a backup, add --snapshot",
		"nada está em dúvida: o Reprise não notou restauração nem troca do banco. Ele não nota todas: "+
			"se você voltou a um backup, acrescente --snapshot",
	),
	unfinishedOne: says(
		"the apply {replay} was not finished, and may have continued in the lost time: it covers events since {desde}; "+
			"give that instant or an earlier one, or cancel {replay} if it did not run then",
		"a aplicação {replay} não tinha terminado e pode ter continuado no tempo perdido: cobre eventos desde {desde}; "+
			"informe esse instante ou um anterior, ou cancele {replay} se não rodou nesse tempo",
	),
	otherPass: says(
		"a pass of {quem} has been running since {desde}; --parallel allows a second one",
		"uma passada de {quem} trabalha desde {desde}; --parallel trabalha ao lado dela",
	),
	takenOver: says("it was taken over by {quem}", "foi assumido por {quem}"),
	isPaused: says(
		"it is paused; resume it first (reprise replay resume {replay})",
		"está pausado; retome-o antes (reprise replay resume {replay})",
	),
	ownerPurges: says(
		"only the owner of the tables may purge",
		"só o dono das tabelas pode expurgar",
	),
	wouldPurge: says(
		"rows with removable data from before {antes}: {linhas}; nothing was removed: use --apply",
		"{linhas} linhas têm dados de antes de {antes} que podem sair; nada foi removido: --apply remove",
	),
	purged: says(
		"data from before {antes} was removed from {linhas} rows",
		"dados de antes de {antes} foram removidos de {linhas} linhas",
	),
	eventNotFound: says("event {evento} is not in the archive", "o evento {evento} não está no arquivo"),
	requestWrong:  says("invalid request: {erros|; }", "solicitação inválida: {erros|; }"),
	badID: says(
		`id "{id}": 1 to 100 of letters, digits, '.', '_', ':' and '-', starting with a letter or digit`,
		`id "{id}": 1 a 100 letras, algarismos, '.', '_', ':' e '-', começando por letra ou algarismo`,
	),
	liveID: says(
		`id "{id}" names the live consumer; choose another`,
		`o id "{id}" é o do consumidor ao vivo; escolha outro`,
	),
	severalFit: says("name one of the handlers: {manipuladores}", "indique um dos manipuladores: {manipuladores}"),
	noneFits:   says("no handler takes event types {tipos}", "nenhum manipulador aceita os tipos de evento {tipos}"),
	noHandler: says(
		`no handler "{manipulador}"; there are: {outros}`,
		`não há manipulador "{manipulador}"; existem: {outros}`,
	),
	badMode:       says(`mode "{modo}": simulate or apply`, `modo "{modo}": simular ou aplicar`),
	badPartitions: says("partitions {valor}: 1 to 4096", "partições {valor}: de 1 a 4096"),
	badPriority:   says("priority {valor}: 1 (first) to 4 (last)", "prioridade {valor}: de 1 (primeiro) a 4 (último)"),
	badLimit:      says("limit of effects {valor}: 0 (none) or more", "limite de efeitos {valor}: 0 (nenhum) ou mais"),
	noScope: says(
		"scope is empty: give a window (--from, --to), positions (--positions A:B) or an order (--order)",
		"o escopo está vazio: informe uma janela (--from, --to), posições (--positions A:B) ou um pedido (--order)",
	),
	halfWindow:    says("window needs both ends", "a janela precisa dos dois limites"),
	halfPositions: says("positions need both ends", "as posições precisam dos dois limites"),
	emptyWindow: says(
		"window is empty: from {de} to {ate} (the end is not part of it)",
		"a janela está vazia: de {de} até {ate} (o fim não é incluído)",
	),
	noPositions: says("positions are empty: {de} to {ate}", "não há posições de {de} até {ate}"),
}

func Pausing(replay string) Message { return say(pausing, Args{"replay": replay}) }

func Resuming(replay string) Message { return say(resuming, Args{"replay": replay}) }

func Cancelling(replay string) Message { return say(cancelling, Args{"replay": replay}) }

func Reverting(replay string) Message { return say(reverting, Args{"replay": replay}) }

func Approving(replay string) Message { return say(approving, Args{"replay": replay}) }

func Queueing(replay string) Message { return say(queueing, Args{"replay": replay}) }

func RunningNow(task string) Message { return say(runningNow, Args{"tarefa": task}) }

// Working names work in the foreground.
func Working(replay string) Message { return say(working, Args{"replay": replay}) }

func NotFound() Message { return say(notFound, nil) }

func Exists() Message { return say(exists, nil) }

func Held() Message { return say(held, nil) }

func WrongState() Message { return say(wrongState, nil) }

func NotAllowed() Message { return say(notAllowed, nil) }

func Usage() Message { return say(usage, nil) }

func IsInState(state Word) Message { return say(isInState, Args{"estado": state}) }

// ChangedNothing: a simulation cannot be reverted.
func ChangedNothing() Message { return say(changedNone, nil) }

// NoState: the handler has effects only.
func NoState(handler string) Message { return say(noState, Args{"manipulador": handler}) }

func NotSimulation(mode, state Word) Message {
	return say(notSimulation, Args{"modo": mode, "estado": state})
}

// FixedLimits: the limits of a simulation do not change.
func FixedLimits() Message { return say(fixedLimits, nil) }

// FourEyes: the requester of a simulation cannot approve it.
func FourEyes(who string) Message { return say(fourEyes, Args{"quem": who}) }

// OwnLimit: the requester of an apply cannot change the limit that was approved.
func OwnLimit(who string) Message { return say(ownLimit, Args{"quem": who}) }

func IDTaken(state Word) Message { return say(idTaken, Args{"estado": state}) }

// QueuedOtherwise: the replay with this id has another configuration. differences are [OtherValue] messages.
func QueuedOtherwise(differences []Message) Message {
	return say(idOtherwise, Args{"diferencas": differences})
}

func AtWork(who string, since time.Time) Message {
	return say(atWork, Args{"quem": who, "desde": since})
}

func HeldBy(who string, since time.Time) Message {
	return say(heldBy, Args{"quem": who, "desde": since})
}

// NothingInDoubt: the database was neither restored nor failed over.
func NothingInDoubt() Message { return say(nothingLost, nil) }

// UnfinishedApply: an apply covers events before the range in doubt, and may have sent their effects.
func UnfinishedApply(replay string, since time.Time) Message {
	return say(unfinishedOne, Args{"replay": replay, "desde": since})
}

func OtherPass(who string, since time.Time) Message {
	return say(otherPass, Args{"quem": who, "desde": since})
}

func TakenOver(who string) Message { return say(takenOver, Args{"quem": who}) }

func IsPaused(replay string) Message { return say(isPaused, Args{"replay": replay}) }

func EventNotFound(event string) Message { return say(eventNotFound, Args{"evento": event}) }

func RequestWrong(errors []Message) Message { return say(requestWrong, Args{"erros": errors}) }

func BadID(id string) Message { return say(badID, Args{"id": id}) }

func LiveID(id string) Message { return say(liveID, Args{"id": id}) }

// SeveralFit: more than one handler takes the event types.
func SeveralFit(handlers []string) Message {
	return say(severalFit, Args{"manipuladores": texts(handlers)})
}

func NoneFits(types []string) Message { return say(noneFits, Args{"tipos": texts(types)}) }

func NoHandler(name string, others []string) Message {
	return say(noHandler, Args{"manipulador": name, "outros": texts(others)})
}

func BadMode(mode string) Message { return say(badMode, Args{"modo": mode}) }

func BadPartitions(n int) Message { return say(badPartitions, Args{"valor": int64(n)}) }

func BadPriority(n int) Message { return say(badPriority, Args{"valor": int64(n)}) }

func BadLimit(n int64) Message { return say(badLimit, Args{"valor": n}) }

func NoScope() Message { return say(noScope, nil) }

func HalfWindow() Message { return say(halfWindow, nil) }

func HalfPositions() Message { return say(halfPositions, nil) }

func EmptyWindow(from, to time.Time) Message { return say(emptyWindow, Args{"de": from, "ate": to}) }

func NoPositions(first, last int64) Message { return say(noPositions, Args{"de": first, "ate": last}) }

// OwnerPurges: only the owner of the tables may purge.
func OwnerPurges() Message { return say(ownerPurges, nil) }

func WouldPurge(rows int64, before time.Time) Message {
	return say(wouldPurge, Args{"linhas": rows, "antes": before})
}

func Purged(rows int64, before time.Time) Message {
	return say(purged, Args{"linhas": rows, "antes": before})
}
