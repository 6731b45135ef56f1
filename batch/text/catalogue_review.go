package text

// Diff and review.
var (
	DiffAll         = Text{"All orders of %s", "Todos os pedidos de %s"}
	DiffChanged     = Text{"Changed orders of %s", "Pedidos alterados de %s"}
	DiffNewOnly     = Text{"New orders of %s", "Pedidos novos de %s"}
	DiffEmpty       = Text{"No such order.", "Nenhum pedido assim."}
	DiffNoChange    = Text{"No order changed. c shows all orders, or the new ones.", "Nenhum pedido mudou. c mostra todos, ou os novos."}
	DiffNew         = Text{"new", "novo"}
	DiffChangedWord = Text{"changed", "alterados"}
	DiffNewWord     = Text{"new", "novos"}
	DiffSameWord    = Text{"unchanged", "iguais"}
	DiffNewTotal    = Text{"new, total", "novos, total"}
	DiffDeltas      = Text{"Deltas", "Diferenças"}
	DiffOrders      = Text{"orders", "pedidos"}

	DiffersTitle    = label("Sent with another value")
	DiffersWhat     = Text{"These effects were sent with content that differs from what would be sent now. They are never sent again. If their kind has a correction, it follows.", "Estes efeitos foram enviados com conteúdo diferente do que seria enviado agora. Nunca são reenviados. Segue uma correção, se o tipo deles indicar uma."}
	DiffersUnsure   = Text{"perhaps sent: not settled", "talvez enviado: não resolvido"}
	CorrectedRemark = Text{"correction: %s", "correção: %s"}
	CorrectedYes    = Text{"follows", "segue"}
	CorrectedNo     = Text{"none", "nenhuma"}
	CorrectedLater  = Text{"not yet", "ainda não"}
	DiffersSent     = Text{"Sent", "Enviado"}
	DiffersWould    = Text{"Would be sent", "Seria enviado"}
	DiffersEmpty    = Text{"Nothing was sent with another value.", "Nada foi enviado com outro valor."}

	ExportTitle = Text{"Export a list of %s", "Exportar uma lista de %s"}
	ExportWhat  = Text{
		"What the list shows, all of its rows, goes to a new file that only you can read.",
		"O que a lista mostra, com todas as linhas, vai para um arquivo novo que só você pode ler.",
	}
	ExportFormat    = Text{"format", "formato"}
	ExportFile      = Text{"file", "arquivo"}
	ExportButton    = Text{"Export", "Exportar"}
	ExportDone      = Text{"%s written, %s.", "%s gravado, %s."}
	ExportExists    = Text{"%s exists already: choose another name.", "%s já existe: escolha outro nome."}
	ExportBadFormat = Text{"export csv FILE or export json FILE", "export csv ARQUIVO ou export json ARQUIVO"}

	ReviewTitle    = Text{"Uncertain and refused effects", "Efeitos incertos e recusados"}
	ReviewEmpty    = Text{"Nothing waits for a decision.", "Nada aguarda decisão."}
	DecisionsTitle = Text{"Decisions, the newest first", "Decisões, as mais novas primeiro"}
	DecisionsEmpty = Text{"Nothing was decided yet.", "Nada foi decidido ainda."}
	ReviewCount    = Text{"%s to decide", "%s a decidir"}
	ReviewOldest   = Text{"oldest %s", "mais antigo %s"}

	QuarantineLeft  = Text{"%s left: a call may still be in flight", "faltam %s: uma chamada ainda pode estar em curso"}
	QuarantineOver  = Text{"over: it can be decided", "terminou: já pode ser decidido"}
	LookUpsMade     = Plural{Text{"%s made", "%s feita"}, Text{"%s made", "%s feitas"}}
	OccurrencesNone = Text{"no records", "nada registrado"}
	DecisionForced  = Text{"forced", "forçada"}
	EventMissing    = Text{"The archive does not have this event.", "O arquivo não contém este evento."}
	VersionOf       = Text{"version %s", "versão %s"}

	VerdictConfirmed = Text{"confirmed", "confirmado"}
	VerdictResent    = Text{"to be sent again", "reenvio pedido"}
	VerdictDiscarded = Text{"discarded", "descartado"}
	VerdictUndone    = Text{"undone", "desfeito"}

	GoneUnknown = Text{"no longer in the queue", "não está mais na fila"}
	GoneSettled = Text{"settled automatically", "resolvido automaticamente"}
	GoneChanged = Text{
		"it changed since it was shown: look at it again",
		"mudou desde que foi mostrado: confira de novo",
	}
	GoneDecided = Text{"%s by %s at %s", "%s por %s às %s"}

	ApproveTold = Text{
		"%s {effect was|effects were} sent with another value; this apply will correct %s",
		"%s {efeito saiu|efeitos saíram} com outro valor; esta aplicação vai corrigir %s",
	}
	ToldSum        = Text{"%s: %s was sent in all; it should have been %s", "%s: saiu %s ao todo; o certo seria %s"}
	RevertCorrects = Text{
		"%s: after you fix the handler, a replay of the same events corrects them (%s).",
		"%s: depois que você corrigir o manipulador, um replay dos mesmos eventos os corrige (%s).",
	}
	RevertNothing = Text{
		"%s: they stay uncorrected, because their kind has no correction.",
		"%s: nada os corrige, pois o tipo não indica uma correção.",
	}
	LabelTrueNow = Text{"correct", "correto"}
	LabelTold    = label("sent")
	TrueNothing  = Text{
		"nothing: the event no longer produces this effect",
		"nada: o evento não produz mais este efeito",
	}
	SectionMayHave = Text{"May have been sent", "Talvez enviado"}
	SectionTrueNow = Text{"Correct now (%s)", "Correto agora (%s)"}
	SectionThread  = Text{"This effect and its corrections", "Este efeito e suas correções"}

	ConfirmTitle = Text{"Confirm that it arrived?", "Confirmar que chegou?"}
	ConfirmWhat  = Text{
		"The effect is recorded as done. Nothing is sent, now or later.",
		"O efeito fica registrado como concluído. Nada é enviado, nem agora nem depois.",
	}
	ConfirmOutdated = Text{
		"The sent content is outdated. The next replay corrects it, if its kind has a correction.",
		"O conteúdo enviado está desatualizado. O próximo replay corrige, se o tipo tiver uma correção.",
	}
	ConfirmMany = Plural{
		Text{"Confirm that %s effect arrived?", "Confirmar que %s efeito chegou?"},
		Text{"Confirm that %s effects arrived?", "Confirmar que %s efeitos chegaram?"},
	}
	ConfirmAll = Text{
		"All of them are recorded as done. Nothing is sent, now or later.",
		"Todos ficam registrados como concluídos. Nada é enviado, nem agora nem depois.",
	}
	LostWrite = Text{
		"This effect is an SQL statement, and the restore has undone whatever it wrote after the backup. Look at " +
			"your table, not at a provider. If the write is missing, resend it, " +
			"unless your application has acted on it.",
		"Este efeito é um comando SQL, e a restauração desfez o que ele gravou depois do backup. Olhe a sua " +
			"tabela, não um provedor. Se a gravação falta, reenvie-o, " +
			"a menos que a sua aplicação já tenha agido com ela.",
	}
	ConfirmButton = Text{"Confirm", "Confirmar"}
	ConfirmDone   = Text{"%s confirmed.", "%s confirmado."}
	ResendTitle   = Text{"Send again? You state that it did not arrive.", "Reenviar? Você afirma que não chegou."}
	ResendWhat    = Text{
		"A runner sends it once more. If the first call did arrive, the recipient gets it twice.",
		"Um executor envia mais uma vez. Se a primeira chamada chegou, o destinatário recebe duas vezes.",
	}
	ResendOutdated = Text{
		"The old content is sent once more, not the current one. The next replay corrects it, if its kind has a correction.",
		"O conteúdo antigo é enviado mais uma vez, não o atual. O próximo replay corrige, se o tipo tiver correção.",
	}
	ResendInVain = Text{
		"The event no longer produces this effect, so it is not sent: it comes back to review, unless it is wanted again.",
		"O evento não produz mais este efeito, e ele não é enviado: volta para a revisão, a menos que seja pedido de novo.",
	}
	ResendMany = Plural{
		Text{
			"Send %s effect again? You state that it did not arrive.",
			"Reenviar %s efeito? Você afirma que não chegou.",
		},
		Text{
			"Send %s effects again? You state that they did not arrive.",
			"Reenviar %s efeitos? Você afirma que não chegaram.",
		},
	}
	ResendAll    = Text{"A runner sends each of them once more. Where the first call did arrive, the recipient gets it twice.", "Um executor envia cada um mais uma vez. Onde a primeira chamada chegou, o destinatário recebe duas vezes."}
	ResendButton = Text{"Send again", "Reenviar"}
	SecondNeeded = Text{
		"Recorded. A second person must decide the same about this row before anything happens.",
		"Registrado. Uma segunda pessoa precisa decidir o mesmo sobre esta linha antes que algo aconteça.",
	}
	UndoOf       = Text{"undo of %s", "desfaz a %s"}
	TakenBack    = Text{"%s (undone)", "%s (desfeita)"}
	SecondAsked  = Text{"%s (waits for a second person)", "%s (espera uma segunda pessoa)"}
	ResendDone   = Text{"%s will be sent once more.", "%s será enviado mais uma vez."}
	DiscardTitle = Text{"Discard: never send this?", "Descartar: nunca enviar isto?"}
	DiscardWhat  = Text{
		"The effect is closed as discarded. Nothing is sent, now or later.",
		"O efeito é encerrado como descartado. Nada é enviado, nem agora nem depois.",
	}
	DiscardOutdated = Text{
		"The current content is not sent either: a discarded effect has no corrections.",
		"O conteúdo atual também não é enviado: um efeito descartado não tem correções.",
	}
	DiscardCorrection = Text{
		"The next replay sends the current content, unless it was sent last.",
		"O próximo replay envia o conteúdo atual, a menos que ele tenha sido o último enviado.",
	}
	DiscardMany = Plural{
		Text{"Discard %s effect: never send it?", "Descartar %s efeito: nunca enviar?"},
		Text{"Discard %s effects: never send them?", "Descartar %s efeitos: nunca enviar?"},
	}
	DiscardAll = Text{
		"All of them are closed as discarded. Nothing is sent, now or later.",
		"Todos são encerrados como descartados. Nada é enviado, nem agora nem depois.",
	}
	DiscardButton = Text{"Discard", "Descartar"}
	DiscardDone   = Text{"%s discarded.", "%s descartado."}

	DecideNote     = Text{"why", "por quê"}
	DecideNoteHint = Text{
		"what you saw, e.g. a ticket or the provider's log",
		"o que você viu, p. ex. um chamado ou o log do provedor",
	}
	DecideNoteMissing = Text{
		"Say why: the note is kept with the decision.",
		"Informe o motivo: ele fica junto da decisão.",
	}
	DecideForce           = Text{"quarantine", "quarentena"}
	ForceNo               = Text{"wait for its end", "esperar o fim"}
	ForceYes              = Text{"decide now, accepting the risk", "decidir agora, assumindo o risco"}
	DecideQuarantine      = Text{"A call may still be in flight for %s. If you decide now, both your decision and that call may take effect. The decision is then recorded as forced.", "Uma chamada ainda pode estar em curso por %s. Se decidir agora, tanto a sua decisão quanto essa chamada podem valer. A decisão fica registrada como forçada."}
	DecideQuarantineStill = Text{
		"In quarantine for %s more. Wait, or choose to decide now.",
		"Em quarentena por mais %s. Espere, ou escolha decidir agora.",
	}
	DecideUnknown = Text{"it is not known whether the decision was recorded; deciding again is safe, because it names the row's version", "não se sabe se a decisão foi registrada; decidir de novo é seguro, porque a decisão cita a versão da linha"}

	UndoTitle = Plural{
		Text{"Undo %s decision?", "Desfazer %s decisão?"},
		Text{"Undo %s decisions?", "Desfazer %s decisões?"},
	}
	UndoWhat = Text{
		"The effects become uncertain again, and wait for a decision. This is refused if something followed: an attempt, an answer or a replay.",
		"O que foi decidido fica incerto de novo e aguarda decisão. Não é possível se algo veio depois: uma tentativa, uma resposta ou um replay.",
	}
	UndoNote    = Text{"decided by mistake", "decidido por engano"}
	UndoButton  = Text{"Undo", "Desfazer"}
	UndoDone    = Text{"%s is uncertain again, as the newest of the queue.", "%s está incerto de novo, como o mais novo da fila."}
	UndoNothing = Text{
		"Nothing was decided since this dashboard was opened. L lists all decisions.",
		"Nada foi decidido desde que este painel foi aberto. L lista todas as decisões.",
	}
	UndoTwice  = Text{"This was undone already.", "Isto já foi desfeito."}
	BulkUndone = Plural{Text{"%s back in the queue", "%s de volta à fila"}, Text{"%s back in the queue", "%s de volta à fila"}}

	AskDone = Plural{
		Text{
			"%s effect will be looked up at its provider as soon as a runner is up.",
			"O provedor é consultado sobre %s efeito assim que houver um executor.",
		},
		Text{
			"%s effects will be looked up at their providers as soon as a runner is up.",
			"Os provedores são consultados sobre %s efeitos assim que houver um executor.",
		},
	}
	AskNobody = Text{
		`No look-up: the effect is settled, or its kind does not have on_failure = "consultar".`,
		`Sem consulta: o efeito já foi resolvido, ou seu tipo não tem on_failure = "consultar".`,
	}
	LookUpDue = Text{"now, by the next runner", "agora, pelo próximo executor"}

	MarkingAll  = Text{"Marking all that match…", "Marcando todos os que correspondem…"}
	MarkedAll   = Plural{Text{"%s marked.", "%s marcado."}, Text{"%s marked.", "%s marcados."}}
	MarkedCount = Plural{Text{"%s marked", "%s marcado"}, Text{"%s marked", "%s marcados"}}
	MarkedFirst = Text{
		"The first %s are marked: that is the most for one decision.",
		"Os primeiros %s estão marcados: é o máximo para uma decisão.",
	}
	BulkBusy = Text{
		"A decision on many effects is still running; esc stops it.",
		"Uma decisão em massa ainda está em curso; esc a interrompe.",
	}
	BulkQuarantine = Plural{Text{"%s is in quarantine, for up to %s: it will be skipped unless you force it. A call may still be in flight.", "%s está em quarentena, por até %s: será pulado, a menos que você force. Uma chamada ainda pode estar em curso."}, Text{"%s are in quarantine, for up to %s: they will be skipped unless you force them. A call may still be in flight.", "%s estão em quarentena, por até %s: serão pulados, a menos que você force. Uma chamada ainda pode estar em curso."}}
	BulkType       = Text{"type %d", "digite %d"}
	BulkMismatch   = Text{"Type %d, the number of effects.", "Digite %d, o número de efeitos."}
	BulkProgress   = Text{"%s of %s, esc stops", "%s de %s, esc interrompe"}
	BulkDone       = Plural{Text{"%s decided", "%s decidido"}, Text{"%s decided", "%s decididos"}}
	BulkOthers     = Plural{
		Text{"%s settled by others meanwhile", "%s resolvido por outros nesse meio-tempo"},
		Text{"%s settled by others meanwhile", "%s resolvidos por outros nesse meio-tempo"},
	}
	BulkRefused = Plural{Text{"%s refused", "%s recusado"}, Text{"%s refused", "%s recusados"}}
	BulkLeft    = Plural{
		Text{"%s left marked", "%s continua marcado"},
		Text{"%s left marked", "%s continuam marcados"},
	}

	FormBusy   = Text{"working…", "trabalhando…"}
	FormCancel = Text{"Back", "Voltar"} // "Cancel" is an action on replays
	FormMore   = Text{"… %s shows more", "… %s mostra mais"}
)
