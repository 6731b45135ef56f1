package text

import "reprise.dev/reprise/schema/bilingual"

// Texts of several screens, in English and Portuguese.
var (
	ScreenOverview = bilingual.Text{"Overview", "Resumo"}
	ScreenReplays  = bilingual.Text{"Replays", "Replays"}
	ScreenProgress = label("Progress")
	ScreenDiff     = bilingual.Text{"Diff", "Diferenças"}
	ScreenReview   = bilingual.Text{"Review", "Revisão"}
	ScreenSchedule = bilingual.Text{"Schedule", "Agenda"}
	ScreenFailures = bilingual.Text{"Failures", "Falhas"}
	HeadReadOnly   = bilingual.Text{"read-only", "somente leitura"}
	ScreenOrder    = bilingual.Text{"Order", "Pedido"}

	Loading        = bilingual.Text{"loading…", "carregando…"}
	DetailMore     = bilingual.Text{"%s scrolls it", "%s rola"}
	PlaceMore      = bilingual.Text{"more above and below", "há mais acima e abaixo"}
	PlaceCut       = bilingual.Text{"%s/%s, among the first %s", "%s/%s, entre os primeiros %s"}
	PlaceMoreOf    = bilingual.Text{"more above and below, %s in all", "há mais acima e abaixo, %s ao todo"}
	NothingMatches = bilingual.Text{"Nothing matches the filter; esc shows all.", "Nada corresponde ao filtro; esc mostra tudo."}
	Since          = bilingual.Text{"since %s", "desde %s"}

	NoReplayChosen = bilingual.Text{
		"No replay chosen: pick one on screen 1 and press enter.",
		"Nenhum replay escolhido: escolha um na tela 1 e tecle enter.",
	}
	NoSuchReplay = bilingual.Text{"There is no replay %s.", "Não existe o replay %s."}

	// The frame around the screens.
	HeadEvery      = bilingual.Text{"every %ds", "a cada %ds"}
	HeadRole       = bilingual.Text{"role %s", "usuário %s"}
	TooSmall       = bilingual.Text{"window too small: %d×%d", "janela pequena demais: %d×%d"}
	TooSmallNeeds  = bilingual.Text{"needs at least %d×%d", "precisa de pelo menos %d×%d"}
	TooSmallQuit   = bilingual.Text{"q quits", "q sai"}
	BannerAway     = bilingual.Text{"Database unreachable", "Banco inacessível"}
	BannerFailed   = bilingual.Text{"Reading failed", "Falha na leitura"}
	BannerNoSocket = bilingual.Text{"socket %s is missing", "o socket %s não existe"}
	BannerRefused  = bilingual.Text{"%s refuses connections", "%s recusa conexões"}
	BannerStale    = bilingual.Text{"last read %s ago", "última leitura há %s"}
	BannerNothing  = bilingual.Text{"nothing was read yet", "nada foi lido ainda"}
	BannerRetry    = bilingual.Text{"retrying in %s", "nova tentativa em %s"}
	BannerTrying   = bilingual.Text{"retrying now", "tentando agora"}
	BannerBack     = bilingual.Text{"The database is reachable again.", "O banco voltou a responder."}
	BannerRestored = bilingual.Text{
		"Nothing is sent until you run reprise recover: the database was restored or failed over",
		"Nada é enviado até você executar reprise recover: o banco foi restaurado ou trocado",
	}
	UnknownCommand = bilingual.Text{
		"Unknown command %s. Tab completes; ? helps.",
		"Comando desconhecido %s. Tab completa; ? ajuda.",
	}
	KeysDropped = Plural{
		bilingual.Text{
			"%s key was dropped: the dialog was not on the screen yet",
			"%s tecla foi descartada: o diálogo ainda não estava na tela",
		},
		bilingual.Text{
			"%s keys were dropped: the dialog was not on the screen yet",
			"%s teclas foram descartadas: o diálogo ainda não estava na tela",
		},
	}
	NothingToCopy = bilingual.Text{"The selection has no id.", "A seleção não tem id."}
	Copied        = bilingual.Text{
		"%s copied, if this terminal allows it (OSC 52)",
		"%s copiado, se este terminal permitir (OSC 52)",
	}
	NoSuchColumn    = bilingual.Text{"The list has no such column.", "A lista não tem essa coluna."}
	SavedNeedsName  = bilingual.Text{"Give a name: :save NAME, :filter NAME or :forget NAME.", "Dê um nome: :salvar NOME, :filtro NOME ou :esquecer NOME."}
	SavedNothing    = bilingual.Text{"No filter is set on this screen.", "Não há filtro nesta tela."}
	SavedUnknown    = bilingual.Text{"There are no saved filters named %s.", "Não há filtros salvos com o nome %s."}
	SavedKept       = bilingual.Text{"Filters saved as %s.", "Filtros salvos como %s."}
	SavedForgotten  = bilingual.Text{"Filters %s deleted.", "Filtros %s apagados."}
	NothingToFilter = bilingual.Text{"There is nothing to filter on this screen.", "Não há o que filtrar nesta tela."}
	NoSuspend       = bilingual.Text{
		"Cannot suspend: there is no shell to return to.",
		"Não é possível suspender: não há shell para onde voltar.",
	}
	OnlyWhen       = bilingual.Text{"%s: only %s", "%s: só %s"}
	HelpTitle      = bilingual.Text{"Keys", "Teclas"}
	HelpHere       = bilingual.Text{"On this screen", "Nesta tela"}
	HelpMoving     = bilingual.Text{"Moving", "Navegação"}
	HelpEverywhere = bilingual.Text{"On every screen", "Em todas as telas"}
	HelpCommands   = bilingual.Text{"Commands (after a colon)", "Comandos (depois dos dois-pontos)"}
	HelpQuit       = bilingual.Text{
		"Replays continue after you quit.",
		"Os replays continuam depois que você sai.",
	}
	PromptFilter = bilingual.Text{"in %s; !word: without it", "em %s; !palavra: sem ela"}

	// Where a filter is looked for.
	SearchedReplays  = bilingual.Text{"id, handler, state, mode, people", "id, manipulador, estado, modo, pessoas"}
	SearchedEffects  = bilingual.Text{"event, order, replay, reason, content", "evento, pedido, replay, motivo, conteúdo"}
	SearchedReview   = bilingual.Text{"columns, content, answer, error; a|b: either", "colunas, conteúdo, resposta, erro; a|b: ou"}
	SearchedFailures = bilingual.Text{"event, order, reason, type", "evento, pedido, motivo, tipo"}
	SearchedSchedule = bilingual.Text{"task, state, host, detail", "tarefa, estado, máquina, detalhe"}
	SearchedDiff     = bilingual.Text{"order (start of its id)", "pedido (início do id)"}

	PromptSearch  = bilingual.Text{"enter searches; n next, N previous", "enter busca; n próxima, N anterior"}
	NotFound      = bilingual.Text{"%s is not in this text.", "%s não está neste texto."}
	PromptCommand = bilingual.Text{"tab completes, esc leaves", "tab completa, esc sai"}

	// States derived from further facts.
	StateStalled = bilingual.Text{"stalled", "travado"}
	StateWaiting = bilingual.Text{"waiting", "aguardando"}
	StatePausing = bilingual.Text{"pausing…", "pausando…"}

	// Columns.
	ColState       = bilingual.Text{"STATE", "ESTADO"}
	ColReplay      = bilingual.Text{"REPLAY", "REPLAY"}
	ColMode        = bilingual.Text{"MODE", "MODO"}
	ColScope       = bilingual.Text{"SCOPE", "ESCOPO"}
	ColEvents      = bilingual.Text{"EVENTS", "EVENTOS"}
	ColProgress    = bilingual.Text{"DONE", "FEITO"}
	ColRequestedBy = bilingual.Text{"REQUESTED BY", "SOLICITADO POR"}
	ColAge         = bilingual.Text{"AGE", "IDADE"}
	ColRead        = bilingual.Text{"READ", "LIDOS"}
	ColPositions   = bilingual.Text{"POSITIONS", "POSIÇÕES"}
	ColCheckpoint  = bilingual.Text{"CHECKPOINT", "CHECKPOINT"}
	ColPoison      = bilingual.Text{"FAILURES", "FALHAS"}
	ColOwner       = bilingual.Text{"WORKED BY", "EXECUTOR"}
	ColOrder       = bilingual.Text{"ORDER", "PEDIDO"}
	ColAmount      = bilingual.Text{"AMOUNT", "VALOR"}
	ColDecision    = bilingual.Text{"DECISION", "DECISÃO"}
	ColBy          = bilingual.Text{"BY", "POR"}
	ColNote        = bilingual.Text{"WHY", "POR QUÊ"}
	ColEffects     = bilingual.Text{"EFFECTS", "EFEITOS"}
	ColOldest      = bilingual.Text{"OLDEST", "MAIS ANTIGO"}
	ColBefore      = bilingual.Text{"BEFORE", "ANTES"}
	ColAfter       = bilingual.Text{"AFTER", "DEPOIS"}
	ColDelta       = bilingual.Text{"DELTA", "DIFERENÇA"}
	ColVersion     = bilingual.Text{"VERSION", "VERSÃO"}
	ColChanges     = bilingual.Text{"CHANGES", "MUDANÇAS"}
	ColEvent       = bilingual.Text{"EVENT", "EVENTO"}
	ColType        = bilingual.Text{"TYPE", "TIPO"}
	ColOccurred    = bilingual.Text{"OCCURRED", "OCORRIDO"}
	ColPosition    = bilingual.Text{"POSITION", "POSIÇÃO"}
	ColCorrected   = bilingual.Text{"CORRECTION", "CORREÇÃO"}
	ColCorrection  = bilingual.Text{"CORRECTED BY", "CORRIGIDO POR"}
	ColEffect      = bilingual.Text{"EFFECT", "EFEITO"}
	ColSent        = bilingual.Text{"SENT", "ENVIADO"}
	ColTrueNow     = bilingual.Text{"CORRECT NOW", "CORRETO AGORA"}
	ColWouldSend   = bilingual.Text{"WOULD BE SENT", "SERIA ENVIADO"}
	ColKind        = bilingual.Text{"KIND", "TIPO"}
	ColReason      = bilingual.Text{"REASON", "MOTIVO"}
	ColContent     = bilingual.Text{"CONTENT", "CONTEÚDO"}
	ColCount       = bilingual.Text{"COUNT", "QUANTOS"}
	ColTries       = bilingual.Text{"TRIES", "TENT."}
	ColReady       = bilingual.Text{"READY", "PRONTO"}
	ColRun         = bilingual.Text{"RUN", "EXECUÇÃO"}
	ColSlot        = bilingual.Text{"SLOT", "PREVISTO PARA"}
	ColTask        = bilingual.Text{"TASK", "TAREFA"}
	ColTook        = bilingual.Text{"TOOK", "DUROU"}
	ColLate        = bilingual.Text{"LATE", "ATRASO"}
	ColHost        = bilingual.Text{"HOST", "MÁQUINA"}
	ColDetail      = bilingual.Text{"DETAIL", "DETALHE"}

	// Labels.
	LabelScope       = bilingual.Text{"scope", "escopo"}
	LabelUTC         = bilingual.Text{"UTC", "UTC"}
	LabelEvents      = label("events")
	LabelPositions   = bilingual.Text{"positions", "posições"}
	LabelFirst       = bilingual.Text{"first", "primeiro"}
	LabelLast        = bilingual.Text{"last", "último"}
	LabelLimit       = bilingual.Text{"limit", "limite"}
	LabelEffect      = label("effect")
	LabelSending     = bilingual.Text{"sending", "envio"}
	LabelRequestedBy = label("requested by")
	LabelChanges     = bilingual.Text{"changes", "mudanças"}
	LabelContent     = bilingual.Text{"content", "conteúdo"}
	LabelApprovedBy  = label("approved by")
	LabelReverted    = bilingual.Text{"reverted", "revertido"}
	RevertedBy       = bilingual.Text{"%s, by %s: %s {order is|orders are} as before", "%s, por %s: %s {pedido está|pedidos estão} como antes"}
	LabelSimulation  = bilingual.Text{"simulation", "simulação"}
	LabelCut         = bilingual.Text{"partitions", "partições"}
	LabelStarted     = bilingual.Text{"started", "início"}
	LabelFinished    = bilingual.Text{"finished", "fim"}
	LabelVersion     = bilingual.Text{"code", "código"}
	LabelWaiting     = bilingual.Text{"waits", "aguarda"}
	LabelHolder      = bilingual.Text{"worked by", "executado por"}
	LabelElapsed     = bilingual.Text{"elapsed", "decorrido"}
	LabelLeft        = bilingual.Text{"left", "falta"}
	LabelRate        = bilingual.Text{"rate", "ritmo"}
	LabelChanged     = bilingual.Text{"changed", "mudou"}
	LabelSince       = bilingual.Text{"uncertain since", "incerto desde"}
	LabelAttempts    = bilingual.Text{"attempts", "tentativas"}
	LabelPolicy      = bilingual.Text{"provider", "provedor"}
	LabelQuarantine  = bilingual.Text{"quarantine", "quarentena"}
	LabelNextLookUp  = bilingual.Text{"next look-up", "próxima consulta"}

	// Sections.
	SectionPartitions  = bilingual.Text{"Partitions", "Partições"}
	SectionOneByOne    = bilingual.Text{"By partition", "Por partição"}
	SectionEffects     = label("Effects")
	SectionHosts       = bilingual.Text{"Hosts", "Máquinas"}
	SectionAccount     = bilingual.Text{"Account", "Balanço"}
	SectionTotals      = bilingual.Text{"Totals", "Totais"}
	SectionStake       = bilingual.Text{"Expected effects", "Efeitos previstos"}
	SectionEvidence    = bilingual.Text{"Evidence", "Evidências"}
	SectionContent     = bilingual.Text{"Content to send", "Conteúdo a enviar"}
	SectionOccurrences = bilingual.Text{"What happened", "O que aconteceu"}
	SectionLookUps     = bilingual.Text{"The provider's answer", "Resposta do provedor"}
	SectionDecisions   = bilingual.Text{"Decisions so far", "Decisões até agora"}
	SectionEvent       = bilingual.Text{"The event", "O evento"}
	SectionNext        = label("Next")
	SectionFirings     = bilingual.Text{"Slots", "Disparos"}

	// Scope.

	// Warnings about deceptive identifiers.
	WarnHidden = bilingual.Text{
		"contains invisible or control characters; they are shown as escapes",
		"contém caracteres invisíveis ou de controle; eles aparecem como escapes",
	}
	WarnMixed = bilingual.Text{
		"mixes letters of scripts that look alike: compare it letter by letter",
		"mistura letras parecidas de alfabetos diferentes: compare letra por letra",
	}
	WarnSpaced = bilingual.Text{
		"starts or ends with a space, or contains consecutive spaces",
		"começa ou termina com espaço, ou contém espaços seguidos",
	}

	JSONCut = bilingual.Text{
		"… the first %s of %s; %s opens all of it in the pager",
		"… os primeiros %s de %s; %s abre tudo no less",
	}

	// Counters.
	CountRead      = bilingual.Text{"read", "lidos"}
	CountPoison    = Plural{bilingual.Text{"%s failure", "%s falha"}, bilingual.Text{"%s failures", "%s falhas"}}
	CountOtherMode = Plural{
		bilingual.Text{
			"%s event rounds differently (IEEE vs. exact)",
			"%s evento arredonda diferente (IEEE x exata)",
		},
		bilingual.Text{"%s events round differently (IEEE vs. exact)", "%s eventos arredondam diferente (IEEE x exata)"},
	}
	CountPriority = bilingual.Text{"priority %d", "prioridade %d"}
	LimitEffects  = Plural{
		bilingual.Text{"at most %s effect", "no máximo %s efeito"},
		bilingual.Text{"at most %s effects", "no máximo %s efeitos"},
	}
	AccountEvents  = bilingual.Text{"%s {event|events} in scope", "%s {evento|eventos} no escopo"}
	AccountRefused = Plural{
		bilingual.Text{
			"%s effect was refused by its provider: it was not delivered",
			"%s efeito foi recusado pelo provedor: não foi entregue",
		},
		bilingual.Text{
			"%s effects were refused by their provider: they were not delivered",
			"%s efeitos foram recusados pelo provedor: não foram entregues",
		},
	}
	AccountOrders = bilingual.Text{"%s {order|orders}, %s changed or new", "%s {pedido|pedidos}, %s com mudança ou sem linha antes"}
	AccountLate   = Plural{
		bilingual.Text{"%s late event included", "%s evento atrasado incluído"},
		bilingual.Text{"%s late events included", "%s eventos atrasados incluídos"},
	}
	AccountGapsFrom = bilingual.Text{
		"gaps before position %s were not searched; \"reprise verify\" lists them",
		"lacunas antes da posição %s não foram procuradas; \"reprise verify\" as lista",
	}
	AccountGaps = Plural{
		bilingual.Text{"%s position is not in the archive", "%s posição não está no arquivo"},
		bilingual.Text{"%s positions are not in the archive", "%s posições não estão no arquivo"},
	}

	// Outcomes of effects.
	EffectsEmpty       = bilingual.Text{"There are no such effects.", "Não há efeitos assim."}
	EffectOfLive       = bilingual.Text{"The live consumer sent it: there is no replay.", "Foi o consumidor ao vivo: não há replay."}
	CountsTitle        = bilingual.Text{"What %s counted", "O que %s contou"}
	CountsEmpty        = bilingual.Text{"Nothing was counted yet.", "Nada foi contado ainda."}
	EffectsNone        = bilingual.Text{"no effects so far", "nenhum efeito até agora"}
	EffectApplied      = label("applied")
	EffectWouldApply   = label("would apply")
	EffectRegistered   = bilingual.Text{"already done", "já feitos"}
	EffectUncertain    = label("uncertain")
	EffectRefused      = label("refused")
	EffectRefusedMeans = bilingual.Text{"its provider refused it, and did not deliver it", "o provedor o recusou, e não o entregou"}
	EffectReserved     = bilingual.Text{"reserved", "reservados"}
	EffectSuppressed   = label("suppressed")
	EffectSuperseded   = bilingual.Text{"superseded", "superados"}
	EffectDiffers      = bilingual.Text{"sent with another value", "enviados com outro valor"}

	// Rules.
	RuleSuppress    = bilingual.Text{"suppressed: nothing is sent", "suprimido: nada é enviado"}
	RuleApply       = bilingual.Text{"applied", "aplicado"}
	RuleApplyTo     = bilingual.Text{"sent to %s", "enviado a %s"}
	RuleWhenWritten = bilingual.Text{", only for state that was written", ", só para estado gravado"}
	RuleRelease     = bilingual.Text{"deduplicates: failed calls are retried", "deduplica: chamadas com falha são repetidas"}
	RuleKeep        = bilingual.Text{
		"no deduplication: uncertain calls go to review",
		"não deduplica: chamadas incertas vão para revisão",
	}
	RuleLookUp = bilingual.Text{
		"can be asked: uncertain calls are looked up, then reviewed",
		"pode ser consultado: chamadas incertas são consultadas, depois revisadas",
	}
)
