package text

import "reprise.dev/reprise/schema/bilingual"

// Commands of one's own.
var (
	OwnNeedsID = bilingual.Text{"there is no id to give to %s here", "não há aqui um id para dar a %s"}
	OwnFailed  = bilingual.Text{"%s: %s: %s", "%s: %s: %s"}
	OwnDone    = bilingual.Text{"%s is done. %s", "%s terminou. %s"}
)

// Short hints for keys.
var (
	KeyScreen  = bilingual.Text{"screens", "telas"}
	KeyHelp    = bilingual.Text{"help", "ajuda"}
	KeyFilter  = bilingual.Text{"filter", "filtrar"}
	KeyCommand = bilingual.Text{"command", "comando"}
	KeyCopy    = bilingual.Text{"copy the id or command", "copiar o id ou comando"}
	KeyExplain = bilingual.Text{"history of the order", "histórico do pedido"}
	KeyRefresh = bilingual.Text{"refresh", "atualizar"}
	KeyBack    = bilingual.Text{"back", "voltar"}
	KeyQuit    = bilingual.Text{"quit", "sair"}
	KeySuspend = bilingual.Text{"suspend", "suspender"}

	KeyUp       = bilingual.Text{"up", "acima"}
	KeyDown     = bilingual.Text{"down", "abaixo"}
	KeyPageUp   = bilingual.Text{"previous page", "página anterior"}
	KeyPageDown = bilingual.Text{"next page", "próxima página"}
	KeyTop      = bilingual.Text{"first", "primeiro"}
	KeyBottom   = bilingual.Text{"last", "último"}
	KeyLeft     = bilingual.Text{"left, previous", "esquerda, anterior"}
	KeyRight    = bilingual.Text{"right, next", "direita, próximo"}
	KeyFocus    = bilingual.Text{"list or detail", "lista ou detalhe"}

	KeyMatch = bilingual.Text{"next, previous match", "próxima, anterior ocorrência"}

	KeyOpen       = bilingual.Text{"open", "abrir"}
	KeyNew        = bilingual.Text{"new", "novo"}
	KeyPause      = bilingual.Text{"pause", "pausar"}
	KeyResume     = bilingual.Text{"resume", "retomar"}
	KeyCancel     = bilingual.Text{"cancel", "cancelar"}
	KeyApprove    = bilingual.Text{"approve", "aprovar"}
	KeyRevert     = bilingual.Text{"revert", "reverter"}
	KeyToProgress = bilingual.Text{"progress", "andamento"}
	KeyToDiff     = bilingual.Text{"diff", "diferenças"}
	KeyToFailures = label("failures")

	KeyCounts = bilingual.Text{"open a count", "abrir uma contagem"}
	KeyView   = bilingual.Text{"toggle view", "alternar vista"}

	KeySort    = bilingual.Text{"sort", "ordenar"}
	KeySortBy  = bilingual.Text{"sort by %s; again to reverse", "ordenar por %s; de novo para inverter"}
	KeyShow    = bilingual.Text{"which rows", "quais linhas"}
	KeyHistory = bilingual.Text{"history", "histórico"}
	KeyDiffers = bilingual.Text{"other value sent", "outro valor enviado"}
	KeyExport  = bilingual.Text{"export", "exportar"}

	KeyRunNow = bilingual.Text{"run now", "executar agora"}

	KeyToEffects = bilingual.Text{"effects", "efeitos"}
	KeyOutcome   = bilingual.Text{"outcome", "desfecho"}
	KeyToPayload = bilingual.Text{"its payload", "seu conteúdo"}
	KeyToRun     = bilingual.Text{"its replay", "seu replay"}

	KeyConfirm = bilingual.Text{"confirm", "confirmar"}
	KeyResend  = bilingual.Text{"send again", "reenviar"}
	KeyDiscard = bilingual.Text{"discard", "descartar"}
	KeyUndo    = bilingual.Text{"undo", "desfazer"}
	KeyAsk     = bilingual.Text{"ask provider", "consultar provedor"}
	KeyMark    = bilingual.Text{"mark", "marcar"}
	KeyMarkAll = bilingual.Text{"mark all", "marcar todos"}
	KeyUnmark  = bilingual.Text{"unmark all", "desmarcar todos"}
	KeyKind    = label("kind")
	KeyReason  = label("reason")
	KeyOnlyRun = bilingual.Text{"only its replay", "só seu replay"}
	KeyLog     = bilingual.Text{"decisions", "decisões"}
	KeyItem    = bilingual.Text{"next / previous", "próximo / anterior"}
	KeyPager   = bilingual.Text{"open in less", "abrir no less"}

	KeyNext     = bilingual.Text{"next field", "próximo campo"}
	KeyPrevious = bilingual.Text{"previous field", "campo anterior"}
	KeySubmit   = bilingual.Text{"next / OK", "próximo / OK"}
	KeyFinish   = bilingual.Text{"done", "concluir"}
	KeyChoose   = bilingual.Text{"choose", "escolher"}
	KeyDismiss  = bilingual.Text{"leave", "sair"}
	KeyYes      = bilingual.Text{"yes", "sim"}
	KeyYesKey   = bilingual.Text{"y", "s"}
	KeyNo       = bilingual.Text{"no", "não"}
)

// Descriptions of commands.
var (
	CommandScreen  = bilingual.Text{"open a screen", "abrir uma tela"}
	CommandEffects = bilingual.Text{"refused, uncertain and reserved effects", "efeitos recusados, incertos e reservados"}
	CommandOf      = bilingual.Text{"open a screen about a replay", "abrir uma tela sobre um replay"}
	CommandNew     = bilingual.Text{"queue a replay", "pôr um replay na fila"}
	CommandControl = bilingual.Text{"pause, resume or cancel a replay", "pausar, retomar ou cancelar um replay"}
	CommandApprove = bilingual.Text{
		"approve a simulation, under your own name for it",
		"aprovar uma simulação, com um nome à sua escolha",
	}
	CommandRevert   = bilingual.Text{"undo the state that an apply wrote", "desfazer o estado que um replay gravou"}
	CommandRunNow   = bilingual.Text{"run a scheduled task now", "executar agora um agendamento"}
	CommandExport   = bilingual.Text{"export a diff", "exportar diferenças"}
	CommandExplain  = bilingual.Text{"the history of an order", "o histórico de um pedido"}
	CommandNarrow   = bilingual.Text{"review one kind, reason or run", "revisar um tipo, motivo ou execução"}
	CommandDecide   = bilingual.Text{"decide the selected effects", "decidir os efeitos selecionados"}
	CommandHide     = bilingual.Text{"hide a column of the list, or show all again", "ocultar uma coluna da lista, ou mostrar todas"}
	CommandSaved    = bilingual.Text{"save, restore and delete filters", "salvar, restaurar e apagar filtros"}
	CommandUndo     = bilingual.Text{"undo the last decision", "desfazer a última decisão"}
	CommandAsk      = bilingual.Text{"ask the provider about the selected effects", "consultar o provedor sobre os efeitos selecionados"}
	CommandLanguage = bilingual.Text{"change the language", "mudar o idioma"}
	CommandQuit     = bilingual.Text{"quit; replays continue", "sair; os replays continuam"}
)
