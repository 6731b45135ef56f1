package text

import "reprise.dev/reprise/schema/bilingual"

// Replays, progress and actions on replays.
var (
	ReplaysTitle = bilingual.Text{"Queue and history", "Fila e histórico"}
	ReplaysEmpty = bilingual.Text{"No replays yet. n queues one.", "Nenhum replay ainda. n põe um na fila."}

	ProgressNoPartitions = bilingual.Text{"not partitioned yet", "ainda sem partições"}
	NothingToDo          = bilingual.Text{"Nothing to do: no event is in scope.", "Nada a fazer: nenhum evento no escopo."}
	NotPlanned           = bilingual.Text{"not planned yet", "ainda não planejado"}
	OfEvents             = bilingual.Text{"%s of %s {event|events}", "%s de %s {evento|eventos}"}
	OfEffects            = bilingual.Text{"%s of %s {effect|effects}", "%s de %s {efeito|efeitos}"}
	PerSecond            = bilingual.Text{"%s events/s", "%s eventos/s"}
	EffectsPerSecond     = bilingual.Text{"%s effects/s", "%s efeitos/s"}
	StageOf              = bilingual.Text{"stage %d of %d: %s", "etapa %d de %d: %s"}
	StageProjecting      = bilingual.Text{"reading the events", "lendo os eventos"}
	StageFolding         = bilingual.Text{"computing the state", "calculando o estado"}
	StageWriting         = bilingual.Text{"writing the state", "gravando o estado"}
	StageWorking         = bilingual.Text{"sending effects", "enviando efeitos"}
	StageParts           = bilingual.Text{"%s of %s parts", "%s de %s partes"}
	PartDone             = bilingual.Text{"done", "prontas"}
	PartActive           = bilingual.Text{"active", "ativas"}
	PartBegun            = bilingual.Text{"begun", "iniciadas"}
	PartCut              = bilingual.Text{"interrupted", "interrompidas"}
	PartLeft             = bilingual.Text{"not begun", "não iniciadas"}
	PartWaiting          = bilingual.Text{"waiting", "aguardando"}
	PartError            = bilingual.Text{"failing", "com falhas"}
	PartitionGroup       = bilingual.Text{"#%d–#%d  %s of %s done", "#%d–#%d  %s de %s prontas"}
	NoHosts              = bilingual.Text{
		"no runner is up: start one to continue",
		"nenhum executor no ar: inicie um para continuar",
	}
	SlicesInHand = Plural{
		bilingual.Text{"working on %s partition", "trabalhando em %s partição"},
		bilingual.Text{"working on %s partitions", "trabalhando em %s partições"},
	}
	HostIdle    = bilingual.Text{"idle", "ocioso"}
	HostSilent  = bilingual.Text{"no heartbeat for %s", "sem sinal há %s"}
	HostDiffers = bilingual.Text{"different configuration: %s", "configuração diferente: %s"}
	HostUp      = bilingual.Text{"up for %s", "no ar há %s"}

	ActionNotNow = bilingual.Text{"%s is %s: that is not possible now.", "%s está %s: não é possível agora."}
	OnlyPause    = bilingual.Text{"while it is queued or runs", "enquanto está na fila ou em execução"}
	OnlyResume   = bilingual.Text{"when it is paused, partial or failed", "quando está pausado, parcial ou falhou"}
	OnlyCancel   = bilingual.Text{"until it is done", "até estar concluído"}
	OnlyApprove  = bilingual.Text{"for a finished simulation", "para uma simulação terminada"}
	OnlyRevert   = bilingual.Text{"for an apply that is not running", "para uma aplicação que não está em execução"}
	ActionHeld   = bilingual.Text{
		"%s is running it in the foreground and will notice.",
		"%s o executa em primeiro plano e vai perceber.",
	}

	PauseTitle  = bilingual.Text{"Pause %s?", "Pausar %s?"}
	PauseWhat   = bilingual.Text{"Each partition stops at its next checkpoint, within seconds; calls in flight end first. Nothing is lost or repeated: resuming continues from the checkpoints.", "Cada partição para no próximo checkpoint, em segundos; as chamadas em curso terminam antes. Nada se perde nem se repete: ao retomar, continua dos checkpoints."}
	PauseButton = bilingual.Text{"Pause", "Pausar"}
	PauseDone   = bilingual.Text{"%s paused.", "%s pausado."}

	ResumeTitle     = bilingual.Text{"Resume %s?", "Retomar %s?"}
	ResumeWhat      = bilingual.Text{"The partitions continue from their checkpoints as soon as a runner is free. Effects that were sent are not sent again.", "As partições continuam de seus checkpoints assim que houver executor livre. Efeitos já enviados não são enviados de novo."}
	ResumeAgainWhat = bilingual.Text{
		"It ended incomplete. The missing work is retried; completed work is not repeated.",
		"Terminou com pendências. O que falta é tentado de novo; o que foi feito não se repete.",
	}
	ResumeButton = bilingual.Text{"Resume", "Retomar"}
	ResumeDone   = bilingual.Text{"%s resumed.", "%s retomado."}

	ResumeLimit     = bilingual.Text{"effect limit", "limite de efeitos"}
	ResumeLimitHint = bilingual.Text{"empty: %s as before; 0: no limit", "vazio: %s como antes; 0: sem limite"}

	RevertTitle  = bilingual.Text{"Revert the state that %s wrote?", "Reverter o estado que %s gravou?"}
	RevertWhat   = bilingual.Text{"Orders that it wrote and that have not changed since return to their previous value. Later changes by others stay. Effects cannot be undone: what was sent stays sent.", "Os pedidos que ele gravou e que não mudaram desde então voltam ao valor anterior. Mudanças posteriores de outros ficam. Efeitos não se desfazem: o que foi enviado continua enviado."}
	RevertButton = bilingual.Text{"Revert", "Reverter"}
	RevertDone   = bilingual.Text{
		"%s {order is|orders are} as before %s; %s {stays|stay}, because of a later change, a trigger or a constraint.",
		"%s {pedido está|pedidos estão} como antes de %s; %s {fica|ficam}, por mudança de outros, um gatilho ou uma restrição.",
	}
	RevertSimulation = bilingual.Text{"%s is a simulation: it changed nothing.", "%s é uma simulação: não mudou nada."}

	CancelTitle          = bilingual.Text{"Cancel %s for good?", "Cancelar %s definitivamente?"}
	CancelApplyWhat      = bilingual.Text{"Each partition stops at its next checkpoint, within seconds. Written state and sent effects stay: cancelling undoes nothing. A cancelled replay cannot be resumed.", "Cada partição para no próximo checkpoint, em segundos. O estado gravado e os efeitos enviados ficam: cancelar não desfaz nada. Um replay cancelado não pode ser retomado."}
	CancelSimulationWhat = bilingual.Text{"The simulation stops within seconds. It wrote nothing outside its own tables. A cancelled replay cannot be resumed.", "A simulação para em segundos. Não gravou nada fora de suas próprias tabelas. Um replay cancelado não pode ser retomado."}
	CancelButton         = bilingual.Text{"Cancel the replay", "Cancelar o replay"}
	CancelDone           = bilingual.Text{"%s cancelled.", "%s cancelado."}

	ApproveNotSimulation = bilingual.Text{
		"%s is not a simulation: only a simulation can be approved.",
		"%s não é uma simulação: só uma simulação pode ser aprovada.",
	}
	ApproveLooking = bilingual.Text{"Calculating what approving %s does…", "Calculando o efeito da aprovação de %s…"}
	ApproveTitle   = bilingual.Text{"Approve simulation %s", "Aprovar a simulação %s"}
	ApproveAtOnce  = bilingual.Text{"immediately, at any hour", "imediatamente, a qualquer hora"}
	ApproveHours   = bilingual.Text{
		"only %s; outside these hours effects wait",
		"só %s; fora desse horário os efeitos aguardam",
	}
	ApproveType       = bilingual.Text{"type %s", "digite %s"}
	ApproveMismatch   = bilingual.Text{"Does not match %s.", "Não corresponde a %s."}
	ApproveMoved      = bilingual.Text{"The configuration changed since the simulation. The apply keeps the simulation's, and only hosts that still have it work it. If the change is meant, go back and simulate again.", "A configuração mudou desde a simulação. A aplicação mantém a da simulação, e só máquinas que ainda a têm a processam. Se a mudança é intencional, volte e simule de novo."}
	ApproveMovedField = bilingual.Text{"changed keys", "chaves alteradas"}
	ApproveMovedNo    = bilingual.Text{"not accepted", "não aceitas"}
	ApproveMovedYes   = bilingual.Text{"apply as simulated", "aplicar como simulado"}
	ApproveMovedStill = bilingual.Text{
		"Accept the changed configuration, or simulate again.",
		"Aceite que a configuração mudou, ou simule de novo.",
	}
	ApproveButton = bilingual.Text{"Approve and apply", "Aprovar e aplicar"}
	ApproveDone   = bilingual.Text{"%s is queued.", "%s está na fila."}

	QueueTitle         = bilingual.Text{"New replay", "Novo replay"}
	QueueWhat          = bilingual.Text{"A day, a window, positions or orders. You will see a preview before anything is queued.", "Um dia, uma janela, posições ou pedidos. Você verá uma prévia antes de qualquer coisa entrar na fila."}
	QueueMode          = label("mode")
	QueueFrom          = bilingual.Text{"from", "de"}
	QueueTo            = bilingual.Text{"to (not included)", "até (sem incluir)"}
	QueueZone          = bilingual.Text{"time zone", "fuso horário"}
	QueuePositions     = bilingual.Text{"positions", "posições"}
	QueueHandler       = bilingual.Text{"handler", "manipulador"}
	QueueHandlerByType = bilingual.Text{"by event type", "pelo tipo de evento"}
	QueueTypes         = bilingual.Text{"event types", "tipos de evento"}
	QueueOrders        = bilingual.Text{"orders", "pedidos"}
	QueueLimit         = bilingual.Text{"effect limit", "limite de efeitos"}
	QueuePartitions    = bilingual.Text{"partitions", "partições"}
	QueuePriority      = bilingual.Text{"priority (1 goes first)", "prioridade (1 vai primeiro)"}
	QueueID            = bilingual.Text{"id", "id"}
	QueueDayHint       = bilingual.Text{"2026-10-14 or 2026-10-14 09:30", "14/10/2026 ou 14/10/2026 09:30"}
	QueueToHint        = bilingual.Text{"empty: to the end of that day", "vazio: até o fim desse dia"}
	QueuePositionsHint = bilingual.Text{"first:last", "primeira:última"}
	QueueAllHint       = bilingual.Text{"empty: all; several: a; b", "vazio: todos; vários: a; b"}
	QueueNoLimit       = bilingual.Text{"empty: no limit", "vazio: sem limite"}
	QueueIDHint        = bilingual.Text{"empty: generated from mode and day", "vazio: gerado do modo e do dia"}
	QueuePreview       = bilingual.Text{"Preview", "Prévia"}
	QueueButton        = bilingual.Text{"Queue", "Pôr na fila"}
	QueueDone          = bilingual.Text{"%s is queued.", "%s está na fila."}
	QueueBadNumber     = bilingual.Text{"%s: a whole number from %s to %s.", "%s: um número inteiro de %s a %s."}
	QueueBadZone       = bilingual.Text{
		"There is no time zone \"%s\". Write it like America/Sao_Paulo.",
		"Não existe o fuso \"%s\". Escreva como America/Sao_Paulo.",
	}
	QueueBadTime = bilingual.Text{
		"\"%s\" is not a time. Write 2026-10-14 or 2026-10-14 09:30.",
		"\"%s\" não é uma data. Escreva 14/10/2026 ou 14/10/2026 09:30.",
	}
	QueueDayOrMonth = bilingual.Text{
		"\"%s\": day or month first? Write it like 2026-10-14.",
		"\"%s\": dia ou mês primeiro? Escreva como 2026-10-14.",
	}
	QueueNeedsEnd = bilingual.Text{
		"A window that does not start with a whole day needs an end.",
		"Uma janela que não começa com um dia inteiro precisa de um fim.",
	}
	QueueClockChange = bilingual.Text{"\"%s\" is not one instant there: the clocks change. Add the offset, as in 02:30:00-03:00.", "\"%s\" não é um instante só ali: o relógio muda. Escreva a diferença, como 02:30:00-03:00."}
	QueueBadList     = bilingual.Text{
		"%s: a value with a quote or a semicolon goes in quotes, as in \"a;b\".",
		"%s: um valor com aspas ou ponto e vírgula vai entre aspas, como \"a;b\".",
	}
	QueueEmptyWindow = bilingual.Text{
		"The window is empty: its end is not after its start.",
		"A janela é vazia: o fim não vem depois do início.",
	}
	QueueBadPositions = bilingual.Text{
		"Positions are written first:last, as in 1000:2000.",
		"Posições se escrevem primeira:última, como 1000:2000.",
	}
	QueueNoScope = bilingual.Text{"Enter a day, a window, positions or orders.", "Informe um dia, uma janela, posições ou pedidos."}

	PreviewTitle  = bilingual.Text{"Preview: %s %s", "Prévia: %s %s"}
	PreviewEvents = bilingual.Text{"%s {event|events} of %s {order|orders}", "%s {evento|eventos} de %s {pedido|pedidos}"}
	PreviewKind   = bilingual.Text{
		"up to %s wanted · %s already in the ledger · %s of them uncertain",
		"até %s desejados · %s já no ledger · %s deles incertos",
	}
	PreviewSimulates = bilingual.Text{
		"A simulation sends nothing and writes nothing outside its own tables.",
		"Uma simulação não envia nada nem grava fora de suas próprias tabelas.",
	}
	PreviewOverlaps = bilingual.Text{
		"It will wait: %s has these positions.",
		"Vai aguardar: %s ocupa estas posições.",
	}

	FailuresTitle  = bilingual.Text{"Events that could not be processed by %s", "Eventos não processados por %s"}
	UnchangedTitle = bilingual.Text{
		"Events whose state was already correct in %s", "Eventos cujo estado já estava certo em %s",
	}
	NewerTitle = bilingual.Text{
		"Events superseded by a newer version in %s", "Eventos superados por uma versão mais nova em %s",
	}
	OtherTypeTitle = bilingual.Text{
		"Events that %s passed over: of other types, or left out",
		"Eventos que %s ignorou: de outros tipos, ou deixados de fora",
	}
	EventsEmpty   = bilingual.Text{"There are none.", "Não há nenhum."}
	FailuresEmpty = bilingual.Text{"None: every event was processed.", "Nenhum: todos os eventos foram processados."}

	FiringsEmpty = bilingual.Text{"No schedule has run yet.", "Nenhum agendamento rodou ainda."}
	NextNone     = bilingual.Text{"Nothing is scheduled in this configuration.", "Nada está agendado nesta configuração."}
	RunNowTitle  = bilingual.Text{"Run a task now?", "Executar uma tarefa agora?"}
	RunNowWhat   = bilingual.Text{"Runs the overdue slot of the task if there is one, otherwise an extra one. It is refused while the task is running. A runner does the work, not this terminal.", "Executa o disparo em atraso da tarefa, se houver; senão, um extra. É recusado enquanto a tarefa está em execução. O trabalho é feito por um executor, não por este terminal."}
	RunNowTask   = bilingual.Text{"task", "tarefa"}
	RunNowButton = bilingual.Text{"Run now", "Executar agora"}
	RunNowDone   = bilingual.Text{"%s started.", "%s foi iniciada."}
	NextIn       = bilingual.Text{"in %s", "em %s"}
)
