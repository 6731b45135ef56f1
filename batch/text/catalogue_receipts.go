package text

import "reprise.dev/reprise/schema/bilingual"

// Texts about answers and receipts.
var (
	LabelAnswer       = bilingual.Text{"answer", "resposta"}
	LabelSentWith     = bilingual.Text{"sent with", "enviado com"}
	SectionSentWith   = bilingual.Text{"Sent with", "Enviado com"}
	AnswerWas         = bilingual.Text{"answer: %s", "resposta: %s"}
	DecideReceipt     = bilingual.Text{"receipt", "recibo"}
	DecideReceiptHint = bilingual.Text{
		"the provider's id; later effects need it", "o id do provedor; efeitos posteriores precisam dele",
	}
	DecideReceiptBad = bilingual.Text{"Write an id or a JSON object, up to 4 kB.", "Escreva um id ou um objeto JSON, até 4 kB."}
)
