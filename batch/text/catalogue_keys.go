package text

// Commands of one's own.
var (
	OwnNeedsID = Text{"there is no id to give to %s here", "não há aqui um id para dar a %s"}
	OwnFailed  = Text{"%s: %s: %s", "%s: %s: %s"}
	OwnDone    = Text{"%s is done. %s", "%s terminou. %s"}
)

// Short hints for keys.
var (
	KeyScreen  = Text{"screens", "telas"}
	KeyHelp    = Text{"help", "ajuda"}
	KeyFilter  = Text{"filter", "filtrar"}
	KeyCommand = Text{"command", "comando"}
	KeyCopy    = Text{"copy the id or command", "copiar o id ou comando"}
	KeyExplain = Text{"history of the order", "histórico do pedido"}
	KeyRefresh = Text{"refresh", "atualizar"}
	KeyBack    = Text{"back", "voltar"}
	KeyQuit    = Text{"quit", "sair"}
	KeySuspend = Text{"suspend", "suspender"}

	KeyUp       = Text{"up", "acima"}
	KeyDown     = Text{"down", "abaixo"}
	KeyPageUp   = Text{"previous page", "página anterior"}
	KeyPageDown = Text{"next page", "próxima página"}
	KeyTop      = Text{"first", "primeiro"}
	KeyBottom   = Text{"last", "último"}
	KeyLeft     = Text{"left, previous", "esquerda, anterior"}
	KeyRight    = Text{"right, next", "direita, próximo"}
	KeyFocus    = Text{"list or detail", "lista ou detalhe"}

	KeyMatch = Text{"next, previous match", "próxima, anterior ocorrência"}

	KeyOpen       = Text{"open", "abrir"}
	KeyNew        = Text{"new", "novo"}
	KeyPause      = Text{"pause", "pausar"}
	KeyResume     = Text{"resume", "retomar"}
	KeyCancel     = Text{"cancel", "cancelar"}
	KeyApprove    = Text{"approve", "aprovar"}
	KeyRevert     = Text{"revert", "reverter"}
	KeyToProgress = Text{"progress", "andamento"}
	KeyToDiff     = Text{"diff", "diferenças"}
	KeyToFailures = label("failures")

	KeyCounts = Text{"open a count", "abrir uma contagem"}
	KeyView   = Text{"toggle view", "alternar vista"}

	KeySort    = Text{"sort", "ordenar"}
	KeySortBy  = Text{"sort by %s; again to reverse", "ordenar por %s; de novo para inverter"}
	KeyShow    = Text{"which rows", "quais linhas"}
	KeyHistory = Text{"history", "histórico"}
	KeyDiffers = Text{"other value sent", "outro valor enviado"}
	KeyExport  = Text{"export", "exportar"}

	KeyRunNow = Text{"run now", "executar agora"}

	KeyToEffects = Text{"effects", "efeitos"}
	KeyOutcome   = Text{"outcome", "desfecho"}
	KeyToPayload = Text{"its payload", "seu conteúdo"}
	KeyToRun     = Text{"its replay", "seu replay"}

	KeyConfirm = Text{"confirm", "confirmar"}
	KeyResend  = Text{"send again", "reenviar"}
	KeyDiscard = Text{"discard", "descartar"}
	KeyUndo    = Text{"undo", "desfazer"}
	KeyAsk     = Text{"ask provider", "consultar provedor"}
	KeyMark    = Text{"mark", "marcar"}
	KeyMarkAll = Text{"mark all", "marcar todos"}
	KeyUnmark  = Text{"unmark all", "desmarcar todos"}
	KeyKind    = label("kind")
	KeyReason  = label("reason")
	KeyOnlyRun = Text{"only its replay", "só seu replay"}
	KeyLog     = Text{"decisions", "decisões"}
	KeyItem    = Text{"next / previous", "próximo / anterior"}
	KeyPager   = Text{"open in less", "abrir no less"}

	KeyNext     = Text{"next field", "próximo campo"}
	KeyPrevious = Text{"previous field", "campo anterior"}
	KeySubmit   = Text{"next / OK", "próximo / OK"}
	KeyFinish   = Text{"done", "concluir"}
	KeyChoose   = Text{"choose", "escolher"}
	KeyDismiss  = Text{"leave", "sair"}
	KeyYes      = Text{"yes", "sim"}
	KeyYesKey   = Text{"y", "s"}
	KeyNo       = Text{"no", "não"}
)

// Descriptions of commands.
var (
	CommandScreen  = Text{"open a screen", "abrir uma tela"}
	CommandEffects = Text{"refused, uncertain and reserved effects", "efeitos recusados, incertos e reservados"}
	CommandOf      = Text{"open a screen about a replay", "abrir uma tela sobre um replay"}
	CommandNew     = Text{"queue a replay", "pôr um replay na fila"}
	CommandControl = Text{"pause, resume or cancel a replay", "pausar, retomar ou cancelar um replay"}
	CommandApprove = Text{
		"approve a simulation, under your own name for it",
		"aprovar uma simulação, com um nome à sua escolha",
	}
	CommandRevert   = Text{"undo the state that an apply wrote", "desfazer o estado que um replay gravou"}
	CommandRunNow   = Text{"run a scheduled task now", "executar agora um agendamento"}
	CommandExport   = Text{"export a diff", "exportar diferenças"}
	CommandExplain  = Text{"the history of an order", "o histórico de um pedido"}
	CommandNarrow   = Text{"review one kind, reason or run", "revisar um tipo, motivo ou execução"}
	CommandDecide   = Text{"decide the selected effects", "decidir os efeitos selecionados"}
	CommandHide     = Text{"hide a column of the list, or show all again", "ocultar uma coluna da lista, ou mostrar todas"}
	CommandSaved    = Text{"save, restore and delete filters", "salvar, restaurar e apagar filtros"}
	CommandUndo     = Text{"undo the last decision", "desfazer a última decisão"}
	CommandAsk      = Text{"ask the provider about the selected effects", "consultar o provedor sobre os efeitos selecionados"}
	CommandLanguage = Text{"change the language", "mudar o idioma"}
	CommandQuit     = Text{"quit; replays continue", "sair; os replays continuam"}
)
