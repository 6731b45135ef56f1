package text

// Explanation of an order.
var (
	NoOrderChosen     = Text{"no order is selected here", "nenhum pedido está selecionado aqui"}
	ExplainState      = Text{"%s has %s", "%s tem %s"}
	ExplainEarlier    = Text{"%s earlier {event is|events are} left out", "%s {evento anterior fica|eventos anteriores ficam} de fora"}
	ExplainEvent      = Text{"version %s  %s  %s  %s", "versão %s  %s  %s  %s"}
	ExplainNothing    = Text{"no replay has processed it, and it has no known effect", "nenhum replay o processou, e nenhum efeito dele é conhecido"}
	ExplainApproved   = Text{", approved by %s", ", aprovado por %s"}
	ExplainReverted   = Text{", reverted %s", ", revertido em %s"}
	ExplainWrote      = Text{"%s wrote it: %s", "%s gravou: %s"}
	ExplainWouldWrite = Text{"%s would have written it: %s", "%s teria gravado: %s"}
	ExplainNewer      = Text{"%s kept version %s, which is newer", "%s manteve a versão %s, que é mais nova"}
	ExplainWasRight   = Text{"%s found the state correct", "%s achou o estado correto"}
	ExplainNoRecord   = Text{"%s processed it; no change of state is on record", "%s o processou; não há registro de mudança de estado"}
	ExplainNoState    = Text{"%s processed it, and changed no state", "%s o processou, e não mudou estado"}
	ExplainFailed     = Text{"%s could not process it: %s", "%s não pôde processá-lo: %s"}
	ExplainSame       = Text{"unchanged", "sem mudança"}
	ExplainToldLast   = Text{"last sent: %s", "último envio: %s"}
	ExplainInVain     = Text{"last sent: a retraction", "último envio: uma retratação"}
	ExplainCorrection = Text{"%s, which corrects %s", "%s, que corrige %s"}
	ExplainEffect     = Text{"%s: %s; %s, %s", "%s: %s; %s, %s"}
	ExplainWouldSend  = Text{"would be %s now (%s)", "seria %s agora (%s)"}
	ExplainWouldNot   = Text{"would not be sent any more (%s)", "não seria mais enviado (%s)"}
)
