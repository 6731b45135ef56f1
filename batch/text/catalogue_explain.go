package text

import "reprise.dev/reprise/schema/bilingual"

// Explanation of an order.
var (
	NoOrderChosen     = bilingual.Text{"no order is selected here", "nenhum pedido está selecionado aqui"}
	ExplainState      = bilingual.Text{"%s has %s", "%s tem %s"}
	ExplainEarlier    = bilingual.Text{"%s earlier {event is|events are} left out", "%s {evento anterior fica|eventos anteriores ficam} de fora"}
	ExplainEvent      = bilingual.Text{"version %s  %s  %s  %s", "versão %s  %s  %s  %s"}
	ExplainNothing    = bilingual.Text{"no replay has processed it, and it has no known effect", "nenhum replay o processou, e nenhum efeito dele é conhecido"}
	ExplainApproved   = bilingual.Text{", approved by %s", ", aprovado por %s"}
	ExplainReverted   = bilingual.Text{", reverted %s", ", revertido em %s"}
	ExplainWrote      = bilingual.Text{"%s wrote it: %s", "%s gravou: %s"}
	ExplainWouldWrite = bilingual.Text{"%s would have written it: %s", "%s teria gravado: %s"}
	ExplainNewer      = bilingual.Text{"%s kept version %s, which is newer", "%s manteve a versão %s, que é mais nova"}
	ExplainWasRight   = bilingual.Text{"%s found the state correct", "%s achou o estado correto"}
	ExplainNoRecord   = bilingual.Text{"%s processed it; no change of state is on record", "%s o processou; não há registro de mudança de estado"}
	ExplainNoState    = bilingual.Text{"%s processed it, and changed no state", "%s o processou, e não mudou estado"}
	ExplainFailed     = bilingual.Text{"%s could not process it: %s", "%s não pôde processá-lo: %s"}
	ExplainSame       = bilingual.Text{"unchanged", "sem mudança"}
	ExplainToldLast   = bilingual.Text{"last sent: %s", "último envio: %s"}
	ExplainInVain     = bilingual.Text{"last sent: a retraction", "último envio: uma retratação"}
	ExplainCorrection = bilingual.Text{"%s, which corrects %s", "%s, que corrige %s"}
	ExplainEffect     = bilingual.Text{"%s: %s; %s, %s", "%s: %s; %s, %s"}
	ExplainWouldSend  = bilingual.Text{"would be %s now (%s)", "seria %s agora (%s)"}
	ExplainWouldNot   = bilingual.Text{"would not be sent any more (%s)", "não seria mais enviado (%s)"}
)
