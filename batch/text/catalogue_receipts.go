package text

// Texts about answers and receipts.
var (
	LabelAnswer       = Text{"answer", "resposta"}
	LabelSentWith     = Text{"sent with", "enviado com"}
	SectionSentWith   = Text{"Sent with", "Enviado com"}
	AnswerWas         = Text{"answer: %s", "resposta: %s"}
	DecideReceipt     = Text{"receipt", "recibo"}
	DecideReceiptHint = Text{
		"the provider's id; later effects need it", "o id do provedor; efeitos posteriores precisam dele",
	}
	DecideReceiptBad = Text{"Write an id or a JSON object, up to 4 kB.", "Escreva um id ou um objeto JSON, até 4 kB."}
)
