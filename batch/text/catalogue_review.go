package text

import "reprise.dev/reprise/schema/bilingual"

// Diff and review.
var (
	DiffAll         = bilingual.Text{"All orders of %s", "Todos os pedidos de %s"}
	DiffChanged     = bilingual.Text{"Changed orders of %s", "Pedidos alterados de %s"}
	DiffNewOnly     = bilingual.Text{"New orders of %s", "Pedidos novos de %s"}
	DiffEmpty       = bilingual.Text{"No such order.", "Nenhum pedido assim."}
	DiffNoChange    = bilingual.Text{"No order changed. c shows all orders, or the new ones.", "Nenhum pedido mudou. c mostra todos, ou os novos."}
	DiffNew         = bilingual.Text{"new", "novo"}
	DiffChangedWord = bilingual.Text{"changed", "alterados"}
	DiffNewWord     = bilingual.Text{"new", "novos"}
	DiffSameWord    = bilingual.Text{"unchanged", "iguais"}
	DiffNewTotal    = bilingual.Text{"new, total", "novos, total"}
	DiffDeltas      = bilingual.Text{"Deltas", "Diferenças"}
	DiffOrders      = bilingual.Text{"orders", "pedidos"}

	DiffersTitle    = label("Sent with another value")
	DiffersWhat     = bilingual.Text{"These effects were sent with content that differs from what would be sent now. They are never sent again. If their kind has a correction, it follows.", "Estes efeitos foram enviados com conteúdo diferente do que seria enviado agora. Nunca são reenviados. Segue uma correção, se o tipo deles indicar uma."}
	DiffersUnsure   = bilingual.Text{"perhaps sent: not settled", "talvez enviado: não resolvido"}
	CorrectedRemark = bilingual.Text{"correction: %s", "correção: %s"}
	CorrectedYes    = bilingual.Text{"follows", "segue"}
	CorrectedNo     = bilingual.Text{"none", "nenhuma"}
	CorrectedLater  = bilingual.Text{"not yet", "ainda não"}
	DiffersSent     = bilingual.Text{"Sent", "Enviado"}
	DiffersWould    = bilingual.Text{"Would be sent", "Seria enviado"}
	DiffersEmpty    = bilingual.Text{"Nothing was sent with another value.", "Nada foi enviado com outro valor."}

	ExportTitle = bilingual.Text{"Export a list of %s", "Exportar uma lista de %s"}
	ExportWhat  = bilingual.Text{
		"What the list shows, all of its rows, goes to a new file that only you can read.",
		"O que a lista mostra, com todas as linhas, vai para um arquivo novo que só você pode ler.",
	}
	ExportFormat    = bilingual.Text{"format", "formato"}
	ExportFile      = bilingual.Text{"file", "arquivo"}
	ExportButton    = bilingual.Text{"Export", "Exportar"}
	ExportDone      = bilingual.Text{"%s written, %s.", "%s gravado, %s."}
	ExportExists    = bilingual.Text{"%s exists already: choose another name.", "%s já existe: escolha outro nome."}
	ExportBadFormat = bilingual.Text{"export csv FILE or export json FILE", "export csv ARQUIVO ou export json ARQUIVO"}

	ReviewTitle    = bilingual.Text{"Uncertain and refused effects", "Efeitos incertos e recusados"}
	ReviewEmpty    = bilingual.Text{"Nothing waits for a decision.", "Nada aguarda decisão."}
	DecisionsTitle = bilingual.Text{"Decisions, the newest first", "Decisões, as mais novas primeiro"}
	DecisionsEmpty = bilingual.Text{"Nothing was decided yet.", "Nada foi decidido ainda."}
	ReviewCount    = bilingual.Text{"%s to decide", "%s a decidir"}
	ReviewOldest   = bilingual.Text{"oldest %s", "mais antigo %s"}

	QuarantineLeft  = bilingual.Text{"%s left: a call may still be in flight", "faltam %s: uma chamada ainda pode estar em curso"}
	QuarantineOver  = bilingual.Text{"over: it can be decided", "terminou: já pode ser decidido"}
	LookUpsMade     = Plural{bilingual.Text{"%s made", "%s feita"}, bilingual.Text{"%s made", "%s feitas"}}
	OccurrencesNone = bilingual.Text{"no records", "nada registrado"}
	DecisionForced  = bilingual.Text{"forced", "forçada"}
	EventMissing    = bilingual.Text{"The archive does not have this event.", "O arquivo não contém este evento."}
	VersionOf       = bilingual.Text{"version %s", "versão %s"}

	VerdictConfirmed = bilingual.Text{"confirmed", "confirmado"}
	VerdictResent    = bilingual.Text{"to be sent again", "reenvio pedido"}
	VerdictDiscarded = bilingual.Text{"discarded", "descartado"}
	VerdictUndone    = bilingual.Text{"undone", "desfeito"}

	GoneUnknown = bilingual.Text{"no longer in the queue", "não está mais na fila"}
	GoneSettled = bilingual.Text{"settled automatically", "resolvido automaticamente"}
	GoneChanged = bilingual.Text{
		"it changed since it was shown: look at it again",
		"mudou desde que foi mostrado: confira de novo",
	}
	GoneDecided = bilingual.Text{"%s by %s at %s", "%s por %s às %s"}

	ApproveTold = bilingual.Text{
		"%s {effect was|effects were} sent with another value; this apply will correct %s",
		"%s {efeito saiu|efeitos saíram} com outro valor; esta aplicação vai corrigir %s",
	}
	ToldSum        = bilingual.Text{"%s: %s was sent in all; it should have been %s", "%s: saiu %s ao todo; o certo seria %s"}
	RevertCorrects = bilingual.Text{
		"%s: after you fix the handler, a replay of the same events corrects them (%s).",
		"%s: depois que você corrigir o manipulador, um replay dos mesmos eventos os corrige (%s).",
	}
	RevertNothing = bilingual.Text{
		"%s: they stay uncorrected, because their kind has no correction.",
		"%s: nada os corrige, pois o tipo não indica uma correção.",
	}
	LabelTrueNow = bilingual.Text{"correct", "correto"}
	LabelTold    = label("sent")
	TrueNothing  = bilingual.Text{
		"nothing: the event no longer produces this effect",
		"nada: o evento não produz mais este efeito",
	}
	SectionMayHave = bilingual.Text{"May have been sent", "Talvez enviado"}
	SectionTrueNow = bilingual.Text{"Correct now (%s)", "Correto agora (%s)"}
	SectionThread  = bilingual.Text{"This effect and its corrections", "Este efeito e suas correções"}

	ConfirmTitle = bilingual.Text{"Confirm that it arrived?", "Confirmar que chegou?"}
	ConfirmWhat  = bilingual.Text{
		"The effect is recorded as done. Nothing is sent, now or later.",
		"O efeito fica registrado como concluído. Nada é enviado, nem agora nem depois.",
	}
	ConfirmOutdated = bilingual.Text{
		"The sent content is outdated. The next replay corrects it, if its kind has a correction.",
		"O conteúdo enviado está desatualizado. O próximo replay corrige, se o tipo tiver uma correção.",
	}
	ConfirmMany = Plural{
		bilingual.Text{"Confirm that %s effect arrived?", "Confirmar que %s efeito chegou?"},
		bilingual.Text{"Confirm that %s effects arrived?", "Confirmar que %s efeitos chegaram?"},
	}
	ConfirmAll = bilingual.Text{
		"All of them are recorded as done. Nothing is sent, now or later.",
		"Todos ficam registrados como concluídos. Nada é enviado, nem agora nem depois.",
	}
	LostWrite = bilingual.Text{
		"This effect is an SQL statement, and the restore has undone whatever it wrote after the backup. Look at " +
			"your table, not at a provider. If the write is missing, resend it, " +
			"unless your application has acted on it.",
		"Este efeito é um comando SQL, e a restauração desfez o que ele gravou depois do backup. Olhe a sua " +
			"tabela, não um provedor. Se a gravação falta, reenvie-o, " +
			"a menos que a sua aplicação já tenha agido com ela.",
	}
	ConfirmButton = bilingual.Text{"Confirm", "Confirmar"}
	ConfirmDone   = bilingual.Text{"%s confirmed.", "%s confirmado."}
	ResendTitle   = bilingual.Text{"Send again? You state that it did not arrive.", "Reenviar? Você afirma que não chegou."}
	ResendWhat    = bilingual.Text{
		"A runner sends it once more. If the first call did arrive, the recipient gets it twice.",
		"Um executor envia mais uma vez. Se a primeira chamada chegou, o destinatário recebe duas vezes.",
	}
	ResendOutdated = bilingual.Text{
		"The old content is sent once more, not the current one. The next replay corrects it, if its kind has a correction.",
		"O conteúdo antigo é enviado mais uma vez, não o atual. O próximo replay corrige, se o tipo tiver correção.",
	}
	ResendInVain = bilingual.Text{
		"The event no longer produces this effect, so it is not sent: it comes back to review, unless it is wanted again.",
		"O evento não produz mais este efeito, e ele não é enviado: volta para a revisão, a menos que seja pedido de novo.",
	}
	ResendMany = Plural{
		bilingual.Text{
			"Send %s effect again? You state that it did not arrive.",
			"Reenviar %s efeito? Você afirma que não chegou.",
		},
		bilingual.Text{
			"Send %s effects again? You state that they did not arrive.",
			"Reenviar %s efeitos? Você afirma que não chegaram.",
		},
	}
	ResendAll    = bilingual.Text{"A runner sends each of them once more. Where the first call did arrive, the recipient gets it twice.", "Um executor envia cada um mais uma vez. Onde a primeira chamada chegou, o destinatário recebe duas vezes."}
	ResendButton = bilingual.Text{"Send again", "Reenviar"}
	SecondNeeded = bilingual.Text{
		"Recorded. A second person must decide the same about this row before anything happens.",
		"Registrado. Uma segunda pessoa precisa decidir o mesmo sobre esta linha antes que algo aconteça.",
	}
	UndoOf       = bilingual.Text{"undo of %s", "desfaz a %s"}
	TakenBack    = bilingual.Text{"%s (undone)", "%s (desfeita)"}
	SecondAsked  = bilingual.Text{"%s (waits for a second person)", "%s (espera uma segunda pessoa)"}
	ResendDone   = bilingual.Text{"%s will be sent once more.", "%s será enviado mais uma vez."}
	DiscardTitle = bilingual.Text{"Discard: never send this?", "Descartar: nunca enviar isto?"}
	DiscardWhat  = bilingual.Text{
		"The effect is closed as discarded. Nothing is sent, now or later.",
		"O efeito é encerrado como descartado. Nada é enviado, nem agora nem depois.",
	}
	DiscardOutdated = bilingual.Text{
		"The current content is not sent either: a discarded effect has no corrections.",
		"O conteúdo atual também não é enviado: um efeito descartado não tem correções.",
	}
	DiscardCorrection = bilingual.Text{
		"The next replay sends the current content, unless it was sent last.",
		"O próximo replay envia o conteúdo atual, a menos que ele tenha sido o último enviado.",
	}
	DiscardMany = Plural{
		bilingual.Text{"Discard %s effect: never send it?", "Descartar %s efeito: nunca enviar?"},
		bilingual.Text{"Discard %s effects: never send them?", "Descartar %s efeitos: nunca enviar?"},
	}
	DiscardAll = bilingual.Text{
		"All of them are closed as discarded. Nothing is sent, now or later.",
		"Todos são encerrados como descartados. Nada é enviado, nem agora nem depois.",
	}
	DiscardButton = bilingual.Text{"Discard", "Descartar"}
	DiscardDone   = bilingual.Text{"%s discarded.", "%s descartado."}

	DecideNote     = bilingual.Text{"why", "por quê"}
	DecideNoteHint = bilingual.Text{
		"what you saw, e.g. a ticket or the provider's log",
		"o que você viu, p. ex. um chamado ou o log do provedor",
	}
	DecideNoteMissing = bilingual.Text{
		"Say why: the note is kept with the decision.",
		"Informe o motivo: ele fica junto da decisão.",
	}
	DecideForce           = bilingual.Text{"quarantine", "quarentena"}
	ForceNo               = bilingual.Text{"wait for its end", "esperar o fim"}
	ForceYes              = bilingual.Text{"decide now, accepting the risk", "decidir agora, assumindo o risco"}
	DecideQuarantine      = bilingual.Text{"A call may still be in flight for %s. If you decide now, both your decision and that call may take effect. The decision is then recorded as forced.", "Uma chamada ainda pode estar em curso por %s. Se decidir agora, tanto a sua decisão quanto essa chamada podem valer. A decisão fica registrada como forçada."}
	DecideQuarantineStill = bilingual.Text{
		"In quarantine for %s more. Wait, or choose to decide now.",
		"Em quarentena por mais %s. Espere, ou escolha decidir agora.",
	}
	DecideUnknown = bilingual.Text{"it is not known whether the decision was recorded; deciding again is safe, because it names the row's version", "não se sabe se a decisão foi registrada; decidir de novo é seguro, porque a decisão cita a versão da linha"}

	UndoTitle = Plural{
		bilingual.Text{"Undo %s decision?", "Desfazer %s decisão?"},
		bilingual.Text{"Undo %s decisions?", "Desfazer %s decisões?"},
	}
	UndoWhat = bilingual.Text{
		"The effects become uncertain again, and wait for a decision. This is refused if something followed: an attempt, an answer or a replay.",
		"O que foi decidido fica incerto de novo e aguarda decisão. Não é possível se algo veio depois: uma tentativa, uma resposta ou um replay.",
	}
	UndoNote    = bilingual.Text{"decided by mistake", "decidido por engano"}
	UndoButton  = bilingual.Text{"Undo", "Desfazer"}
	UndoDone    = bilingual.Text{"%s is uncertain again, as the newest of the queue.", "%s está incerto de novo, como o mais novo da fila."}
	UndoNothing = bilingual.Text{
		"Nothing was decided since this dashboard was opened. L lists all decisions.",
		"Nada foi decidido desde que este painel foi aberto. L lista todas as decisões.",
	}
	UndoTwice  = bilingual.Text{"This was undone already.", "Isto já foi desfeito."}
	BulkUndone = Plural{bilingual.Text{"%s back in the queue", "%s de volta à fila"}, bilingual.Text{"%s back in the queue", "%s de volta à fila"}}

	AskDone = Plural{
		bilingual.Text{
			"%s effect will be looked up at its provider as soon as a runner is up.",
			"O provedor é consultado sobre %s efeito assim que houver um executor.",
		},
		bilingual.Text{
			"%s effects will be looked up at their providers as soon as a runner is up.",
			"Os provedores são consultados sobre %s efeitos assim que houver um executor.",
		},
	}
	AskNobody = bilingual.Text{
		`No look-up: the effect is settled, or its kind does not have on_failure = "consultar".`,
		`Sem consulta: o efeito já foi resolvido, ou seu tipo não tem on_failure = "consultar".`,
	}
	LookUpDue = bilingual.Text{"now, by the next runner", "agora, pelo próximo executor"}

	MarkingAll  = bilingual.Text{"Marking all that match…", "Marcando todos os que correspondem…"}
	MarkedAll   = Plural{bilingual.Text{"%s marked.", "%s marcado."}, bilingual.Text{"%s marked.", "%s marcados."}}
	MarkedCount = Plural{bilingual.Text{"%s marked", "%s marcado"}, bilingual.Text{"%s marked", "%s marcados"}}
	MarkedFirst = bilingual.Text{
		"The first %s are marked: that is the most for one decision.",
		"Os primeiros %s estão marcados: é o máximo para uma decisão.",
	}
	BulkBusy = bilingual.Text{
		"A decision on many effects is still running; esc stops it.",
		"Uma decisão em massa ainda está em curso; esc a interrompe.",
	}
	BulkQuarantine = Plural{bilingual.Text{"%s is in quarantine, for up to %s: it will be skipped unless you force it. A call may still be in flight.", "%s está em quarentena, por até %s: será pulado, a menos que você force. Uma chamada ainda pode estar em curso."}, bilingual.Text{"%s are in quarantine, for up to %s: they will be skipped unless you force them. A call may still be in flight.", "%s estão em quarentena, por até %s: serão pulados, a menos que você force. Uma chamada ainda pode estar em curso."}}
	BulkType       = bilingual.Text{"type %d", "digite %d"}
	BulkMismatch   = bilingual.Text{"Type %d, the number of effects.", "Digite %d, o número de efeitos."}
	BulkProgress   = bilingual.Text{"%s of %s, esc stops", "%s de %s, esc interrompe"}
	BulkDone       = Plural{bilingual.Text{"%s decided", "%s decidido"}, bilingual.Text{"%s decided", "%s decididos"}}
	BulkOthers     = Plural{
		bilingual.Text{"%s settled by others meanwhile", "%s resolvido por outros nesse meio-tempo"},
		bilingual.Text{"%s settled by others meanwhile", "%s resolvidos por outros nesse meio-tempo"},
	}
	BulkRefused = Plural{bilingual.Text{"%s refused", "%s recusado"}, bilingual.Text{"%s refused", "%s recusados"}}
	BulkLeft    = Plural{
		bilingual.Text{"%s left marked", "%s continua marcado"},
		bilingual.Text{"%s left marked", "%s continuam marcados"},
	}

	FormBusy   = bilingual.Text{"working…", "trabalhando…"}
	FormCancel = bilingual.Text{"Back", "Voltar"} // "Cancel" is an action on replays
	FormMore   = bilingual.Text{"… %s shows more", "… %s mostra mais"}
)
