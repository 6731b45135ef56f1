package text

// Texts of several screens, in English and Portuguese.
var (
	ScreenOverview = Text{"Overview", "Resumo"}
	ScreenReplays  = Text{"Replays", "Replays"}
	ScreenProgress = label("Progress")
	ScreenDiff     = Text{"Diff", "Diferenças"}
	ScreenReview   = Text{"Review", "Revisão"}
	ScreenSchedule = Text{"Schedule", "Agenda"}
	ScreenFailures = Text{"Failures", "Falhas"}
	HeadReadOnly   = Text{"read-only", "somente leitura"}
	ScreenOrder    = Text{"Order", "Pedido"}

	Loading        = Text{"loading…", "carregando…"}
	DetailMore     = Text{"%s scrolls it", "%s rola"}
	PlaceMore      = Text{"more above and below", "há mais acima e abaixo"}
	PlaceCut       = Text{"%s/%s, among the first %s", "%s/%s, entre os primeiros %s"}
	PlaceMoreOf    = Text{"more above and below, %s in all", "há mais acima e abaixo, %s ao todo"}
	NothingMatches = Text{"Nothing matches the filter; esc shows all.", "Nada corresponde ao filtro; esc mostra tudo."}
	Since          = Text{"since %s", "desde %s"}

	NoReplayChosen = Text{
		"No replay chosen: pick one on screen 1 and press enter.",
		"Nenhum replay escolhido: escolha um na tela 1 e tecle enter.",
	}
	NoSuchReplay = Text{"There is no replay %s.", "Não existe o replay %s."}

	// The frame around the screens.
	HeadEvery      = Text{"every %ds", "a cada %ds"}
	HeadRole       = Text{"role %s", "usuário %s"}
	TooSmall       = Text{"window too small: %d×%d", "janela pequena demais: %d×%d"}
	TooSmallNeeds  = Text{"needs at least %d×%d", "precisa de pelo menos %d×%d"}
	TooSmallQuit   = Text{"q quits", "q sai"}
	BannerAway     = Text{"Database unreachable", "Banco inacessível"}
	BannerFailed   = Text{"Reading failed", "Falha na leitura"}
	BannerNoSocket = Text{"socket %s is missing", "o socket %s não existe"}
	BannerRefused  = Text{"%s refuses connections", "%s recusa conexões"}
	BannerStale    = Text{"last read %s ago", "última leitura há %s"}
	BannerNothing  = Text{"nothing was read yet", "nada foi lido ainda"}
	BannerRetry    = Text{"retrying in %s", "nova tentativa em %s"}
	BannerTrying   = Text{"retrying now", "tentando agora"}
	BannerBack     = Text{"The database is reachable again.", "O banco voltou a responder."}
	BannerRestored = Text{
		"Nothing is sent until you run reprise recover: the database was restored or failed over",
		"Nada é enviado até você executar reprise recover: o banco foi restaurado ou trocado",
	}
	UnknownCommand = Text{
		"Unknown command %s. Tab completes; ? helps.",
		"Comando desconhecido %s. Tab completa; ? ajuda.",
	}
	KeysDropped = Plural{
		Text{
			"%s key was dropped: the dialog was not on the screen yet",
			"%s tecla foi descartada: o diálogo ainda não estava na tela",
		},
		Text{
			"%s keys were dropped: the dialog was not on the screen yet",
			"%s teclas foram descartadas: o diálogo ainda não estava na tela",
		},
	}
	NothingToCopy = Text{"The selection has no id.", "A seleção não tem id."}
	Copied        = Text{
		"%s copied, if this terminal allows it (OSC 52)",
		"%s copiado, se este terminal permitir (OSC 52)",
	}
	NoSuchColumn    = Text{"The list has no such column.", "A lista não tem essa coluna."}
	SavedNeedsName  = Text{"Give a name: :save NAME, :filter NAME or :forget NAME.", "Dê um nome: :salvar NOME, :filtro NOME ou :esquecer NOME."}
	SavedNothing    = Text{"No filter is set on this screen.", "Não há filtro nesta tela."}
	SavedUnknown    = Text{"There are no saved filters named %s.", "Não há filtros salvos com o nome %s."}
	SavedKept       = Text{"Filters saved as %s.", "Filtros salvos como %s."}
	SavedForgotten  = Text{"Filters %s deleted.", "Filtros %s apagados."}
	NothingToFilter = Text{"There is nothing to filter on this screen.", "Não há o que filtrar nesta tela."}
	NoSuspend       = Text{
		"Cannot suspend: there is no shell to return to.",
		"Não é possível suspender: não há shell para onde voltar.",
	}
	OnlyWhen       = Text{"%s: only %s", "%s: só %s"}
	HelpTitle      = Text{"Keys", "Teclas"}
	HelpHere       = Text{"On this screen", "Nesta tela"}
	HelpMoving     = Text{"Moving", "Navegação"}
	HelpEverywhere = Text{"On every screen", "Em todas as telas"}
	HelpCommands   = Text{"Commands (after a colon)", "Comandos (depois dos dois-pontos)"}
	HelpQuit       = Text{
		"Replays continue after you quit.",
		"Os replays continuam depois que você sai.",
	}
	PromptFilter = Text{"in %s; !word: without it", "em %s; !palavra: sem ela"}

	// Where a filter is looked for.
	SearchedReplays  = Text{"id, handler, state, mode, people", "id, manipulador, estado, modo, pessoas"}
	SearchedEffects  = Text{"event, order, replay, reason, content", "evento, pedido, replay, motivo, conteúdo"}
	SearchedReview   = Text{"columns, content, answer, error; a|b: either", "colunas, conteúdo, resposta, erro; a|b: ou"}
	SearchedFailures = Text{"event, order, reason, type", "evento, pedido, motivo, tipo"}
	SearchedSchedule = Text{"task, state, host, detail", "tarefa, estado, máquina, detalhe"}
	SearchedDiff     = Text{"order (start of its id)", "pedido (início do id)"}

	PromptSearch  = Text{"enter searches; n next, N previous", "enter busca; n próxima, N anterior"}
	NotFound      = Text{"%s is not in this text.", "%s não está neste texto."}
	PromptCommand = Text{"tab completes, esc leaves", "tab completa, esc sai"}

	// States derived from further facts.
	StateStalled = Text{"stalled", "travado"}
	StateWaiting = Text{"waiting", "aguardando"}
	StatePausing = Text{"pausing…", "pausando…"}

	// Columns.
	ColState       = Text{"STATE", "ESTADO"}
	ColReplay      = Text{"REPLAY", "REPLAY"}
	ColMode        = Text{"MODE", "MODO"}
	ColScope       = Text{"SCOPE", "ESCOPO"}
	ColEvents      = Text{"EVENTS", "EVENTOS"}
	ColProgress    = Text{"DONE", "FEITO"}
	ColRequestedBy = Text{"REQUESTED BY", "SOLICITADO POR"}
	ColAge         = Text{"AGE", "IDADE"}
	ColRead        = Text{"READ", "LIDOS"}
	ColPositions   = Text{"POSITIONS", "POSIÇÕES"}
	ColCheckpoint  = Text{"CHECKPOINT", "CHECKPOINT"}
	ColPoison      = Text{"FAILURES", "FALHAS"}
	ColOwner       = Text{"WORKED BY", "EXECUTOR"}
	ColOrder       = Text{"ORDER", "PEDIDO"}
	ColAmount      = Text{"AMOUNT", "VALOR"}
	ColDecision    = Text{"DECISION", "DECISÃO"}
	ColBy          = Text{"BY", "POR"}
	ColNote        = Text{"WHY", "POR QUÊ"}
	ColEffects     = Text{"EFFECTS", "EFEITOS"}
	ColOldest      = Text{"OLDEST", "MAIS ANTIGO"}
	ColBefore      = Text{"BEFORE", "ANTES"}
	ColAfter       = Text{"AFTER", "DEPOIS"}
	ColDelta       = Text{"DELTA", "DIFERENÇA"}
	ColVersion     = Text{"VERSION", "VERSÃO"}
	ColChanges     = Text{"CHANGES", "MUDANÇAS"}
	ColEvent       = Text{"EVENT", "EVENTO"}
	ColType        = Text{"TYPE", "TIPO"}
	ColOccurred    = Text{"OCCURRED", "OCORRIDO"}
	ColPosition    = Text{"POSITION", "POSIÇÃO"}
	ColCorrected   = Text{"CORRECTION", "CORREÇÃO"}
	ColCorrection  = Text{"CORRECTED BY", "CORRIGIDO POR"}
	ColEffect      = Text{"EFFECT", "EFEITO"}
	ColSent        = Text{"SENT", "ENVIADO"}
	ColTrueNow     = Text{"CORRECT NOW", "CORRETO AGORA"}
	ColWouldSend   = Text{"WOULD BE SENT", "SERIA ENVIADO"}
	ColKind        = Text{"KIND", "TIPO"}
	ColReason      = Text{"REASON", "MOTIVO"}
	ColContent     = Text{"CONTENT", "CONTEÚDO"}
	ColCount       = Text{"COUNT", "QUANTOS"}
	ColTries       = Text{"TRIES", "TENT."}
	ColReady       = Text{"READY", "PRONTO"}
	ColRun         = Text{"RUN", "EXECUÇÃO"}
	ColSlot        = Text{"SLOT", "PREVISTO PARA"}
	ColTask        = Text{"TASK", "TAREFA"}
	ColTook        = Text{"TOOK", "DUROU"}
	ColLate        = Text{"LATE", "ATRASO"}
	ColHost        = Text{"HOST", "MÁQUINA"}
	ColDetail      = Text{"DETAIL", "DETALHE"}

	// Labels.
	LabelScope       = Text{"scope", "escopo"}
	LabelUTC         = Text{"UTC", "UTC"}
	LabelEvents      = label("events")
	LabelPositions   = Text{"positions", "posições"}
	LabelFirst       = Text{"first", "primeiro"}
	LabelLast        = Text{"last", "último"}
	LabelLimit       = Text{"limit", "limite"}
	LabelEffect      = label("effect")
	LabelSending     = Text{"sending", "envio"}
	LabelRequestedBy = label("requested by")
	LabelChanges     = Text{"changes", "mudanças"}
	LabelContent     = Text{"content", "conteúdo"}
	LabelApprovedBy  = label("approved by")
	LabelReverted    = Text{"reverted", "revertido"}
	RevertedBy       = Text{"%s, by %s: %s {order is|orders are} as before", "%s, por %s: %s {pedido está|pedidos estão} como antes"}
	LabelSimulation  = Text{"simulation", "simulação"}
	LabelCut         = Text{"partitions", "partições"}
	LabelStarted     = Text{"started", "início"}
	LabelFinished    = Text{"finished", "fim"}
	LabelVersion     = Text{"code", "código"}
	LabelWaiting     = Text{"waits", "aguarda"}
	LabelHolder      = Text{"worked by", "executado por"}
	LabelElapsed     = Text{"elapsed", "decorrido"}
	LabelLeft        = Text{"left", "falta"}
	LabelRate        = Text{"rate", "ritmo"}
	LabelChanged     = Text{"changed", "mudou"}
	LabelSince       = Text{"uncertain since", "incerto desde"}
	LabelAttempts    = Text{"attempts", "tentativas"}
	LabelPolicy      = Text{"provider", "provedor"}
	LabelQuarantine  = Text{"quarantine", "quarentena"}
	LabelNextLookUp  = Text{"next look-up", "próxima consulta"}

	// Sections.
	SectionPartitions  = Text{"Partitions", "Partições"}
	SectionOneByOne    = Text{"By partition", "Por partição"}
	SectionEffects     = label("Effects")
	SectionHosts       = Text{"Hosts", "Máquinas"}
	SectionAccount     = Text{"Account", "Balanço"}
	SectionTotals      = Text{"Totals", "Totais"}
	SectionStake       = Text{"Expected effects", "Efeitos previstos"}
	SectionEvidence    = Text{"Evidence", "Evidências"}
	SectionContent     = Text{"Content to send", "Conteúdo a enviar"}
	SectionOccurrences = Text{"What happened", "O que aconteceu"}
	SectionLookUps     = Text{"The provider's answer", "Resposta do provedor"}
	SectionDecisions   = Text{"Decisions so far", "Decisões até agora"}
	SectionEvent       = Text{"The event", "O evento"}
	SectionNext        = label("Next")
	SectionFirings     = Text{"Slots", "Disparos"}

	// Scope.

	// Warnings about deceptive identifiers.
	WarnHidden = Text{
		"contains invisible or control characters; they are shown as escapes",
		"contém caracteres invisíveis ou de controle; eles aparecem como escapes",
	}
	WarnMixed = Text{
		"mixes letters of scripts that look alike: compare it letter by letter",
		"mistura letras parecidas de alfabetos diferentes: compare letra por letra",
	}
	WarnSpaced = Text{
		"starts or ends with a space, or contains consecutive spaces",
		"começa ou termina com espaço, ou contém espaços seguidos",
	}

	JSONCut = Text{
		"… the first %s of %s; %s opens all of it in the pager",
		"… os primeiros %s de %s; %s abre tudo no less",
	}

	// Counters.
	CountRead      = Text{"read", "lidos"}
	CountPoison    = Plural{Text{"%s failure", "%s falha"}, Text{"%s failures", "%s falhas"}}
	CountOtherMode = Plural{
		Text{
			"%s event rounds differently (IEEE vs. exact)",
			"%s evento arredonda diferente (IEEE x exata)",
		},
		Text{"%s events round differently (IEEE vs. exact)", "%s eventos arredondam diferente (IEEE x exata)"},
	}
	CountPriority = Text{"priority %d", "prioridade %d"}
	LimitEffects  = Plural{
		Text{"at most %s effect", "no máximo %s efeito"},
		Text{"at most %s effects", "no máximo %s efeitos"},
	}
	AccountEvents  = Text{"%s {event|events} in scope", "%s {evento|eventos} no escopo"}
	AccountRefused = Plural{
		Text{
			"%s effect was refused by its provider: it was not delivered",
			"%s efeito foi recusado pelo provedor: não foi entregue",
		},
		Text{
			"%s effects were refused by their provider: they were not delivered",
			"%s efeitos foram recusados pelo provedor: não foram entregues",
		},
	}
	AccountOrders = Text{"%s {order|orders}, %s changed or new", "%s {pedido|pedidos}, %s com mudança ou sem linha antes"}
	AccountLate   = Plural{
		Text{"%s late event included", "%s evento atrasado incluído"},
		Text{"%s late events included", "%s eventos atrasados incluídos"},
	}
	AccountGapsFrom = Text{
		"gaps before position %s were not searched; \"reprise verify\" lists them",
		"lacunas antes da posição %s não foram procuradas; \"reprise verify\" as lista",
	}
	AccountGaps = Plural{
		Text{"%s position is not in the archive", "%s posição não está no arquivo"},
		Text{"%s positions are not in the archive", "%s posições não estão no arquivo"},
	}

	// Outcomes of effects.
	EffectsEmpty       = Text{"There are no such effects.", "Não há efeitos assim."}
	EffectOfLive       = Text{"The live consumer sent it: there is no replay.", "Foi o consumidor ao vivo: não há replay."}
	CountsTitle        = Text{"What %s counted", "O que %s contou"}
	CountsEmpty        = Text{"Nothing was counted yet.", "Nada foi contado ainda."}
	EffectsNone        = Text{"no effects so far", "nenhum efeito até agora"}
	EffectApplied      = label("applied")
	EffectWouldApply   = label("would apply")
	EffectRegistered   = Text{"already done", "já feitos"}
	EffectUncertain    = label("uncertain")
	EffectRefused      = label("refused")
	EffectRefusedMeans = Text{"its provider refused it, and did not deliver it", "o provedor o recusou, e não o entregou"}
	EffectReserved     = Text{"reserved", "reservados"}
	EffectSuppressed   = label("suppressed")
	EffectSuperseded   = Text{"superseded", "superados"}
	EffectDiffers      = Text{"sent with another value", "enviados com outro valor"}

	// Rules.
	RuleSuppress    = Text{"suppressed: nothing is sent", "suprimido: nada é enviado"}
	RuleApply       = Text{"applied", "aplicado"}
	RuleApplyTo     = Text{"sent to %s", "enviado a %s"}
	RuleWhenWritten = Text{", only for state that was written", ", só para estado gravado"}
	RuleRelease     = Text{"deduplicates: failed calls are retried", "deduplica: chamadas com falha são repetidas"}
	RuleKeep        = Text{
		"no deduplication: uncertain calls go to review",
		"não deduplica: chamadas incertas vão para revisão",
	}
	RuleLookUp = Text{
		"can be asked: uncertain calls are looked up, then reviewed",
		"pode ser consultado: chamadas incertas são consultadas, depois revisadas",
	}
)
