package message

// Reasons why a provider's program cannot build a request for an effect.
const (
	noRequest      Code = "sem-pedido"
	notOne         Code = "nao-e-um-resultado"
	byContract     Code = "so-da-configuracao"
	severalBodies  Code = "varios-corpos"
	longKey        Code = "chave-longa-demais"
	unfitKey       Code = "chave-fora-de-cabecalho"
	oneOf          Code = "um-destes"
	aPath          Code = "um-caminho"
	fields         Code = "campos"
	headerValue    Code = "um-valor-de-cabecalho"
	aText          Code = "texto"
	anAddress      Code = "um-endereco"
	lacksReceipt   Code = "falta-recibo"
	lacksAnswer    Code = "falta-resposta"
	notGiven       Code = "nao-fornecido"
	takesNull      Code = "toma-nulo"
	ofSkippedStep  Code = "de-passo-pulado"
	noRecipient    Code = "sem-destinatario"
	manyRecipients Code = "varios-destinatarios"
	badRecipient   Code = "destinatario-falhou"
)

var requests = catalogue{
	noRequest: says(
		"no request can be made of its effect {tipo}: {porque}",
		"não dá para fazer a chamada do efeito {tipo} dele: {porque}",
	),
	notOne: says(
		"the program gave {n} results; it must give one",
		"o programa deu {n} resultados; deve dar um",
	),
	byContract: says(
		"only the configuration may set {onde}",
		"{onde} só pode ser definido na configuração",
	),
	longKey: says(
		"its key has {tem} bytes, and the provider takes {limite} (key_max_length): set key_digest = true",
		"a chave tem {tem} bytes, e o provedor aceita {limite} (key_max_length): defina key_digest = true",
	),
	unfitKey: says(
		"its key has an outer blank or a control character, which no HTTP header carries: set key_digest = true",
		"a chave tem espaço na ponta ou caractere de controle, que nenhum cabeçalho HTTP leva: defina key_digest = true",
	),
	severalBodies: says(
		"body, form and text exclude each other",
		"body, form e text se excluem",
	),
	oneOf: says("one of {valores}", "um destes: {valores}"),
	aPath: says(
		`a path that begins with "/", without "." and ".." as parts`,
		`um caminho que começa com "/", sem "." nem ".." como partes`,
	),
	fields: says(
		"an object of texts, numbers, true, false, and lists of them",
		"um objeto de textos, números, true, false, e listas deles",
	),
	headerValue: says("a text that a header can carry", "um texto que caiba em um cabeçalho"),
	aText:       says("a text", "um texto"),
	anAddress:   says("one mail address", "um só endereço de e-mail"),
	lacksReceipt: says(
		"the receipt of {chave} is missing; record it (review decide … confirm --receipt ID) and replay the event",
		"falta o recibo de {chave}; informe-o (review decide … confirm --receipt ID) e reprocesse o evento",
	),
	lacksAnswer: says(
		"the answer to {chave} is missing; record it (review decide … confirm --receipt JSON) and replay the event",
		"falta a resposta a {chave}; informe-a (review decide … confirm --receipt JSON) e reprocesse o evento",
	),
	ofSkippedStep: says(
		"it uses {nome}, which a row lacks if it skips that step: write coalesce(@{nome}, …) in a statement, or "+
			"({nome}? // null) in a request, or give this step the same when",
		"ele usa {nome}, que falta a uma linha que pula aquele passo: escreva coalesce(@{nome}, …) em um comando, ou "+
			"({nome}? // null) em um request, ou dê a este passo o mesmo when",
	),
	notGiven: says(
		"the program uses {nome}, which this effect does not have",
		"o programa usa {nome}, que este efeito não tem",
	),
	takesNull: says(
		"{nome} is null; fill it in and replay the event, or write {nome} // null if a null may be sent",
		"{nome} é nulo; preencha-o e reprocesse o evento, ou escreva {nome} // null se um nulo pode ser enviado",
	),
	noRecipient: says(
		"its recipient query finds no row for {valores}; add the row and replay the event",
		"a consulta recipient não acha linha para {valores}; inclua a linha e reprocesse o evento",
	),
	manyRecipients: says(
		"its recipient query finds several rows for {valores}; it must find one",
		"a consulta recipient acha várias linhas para {valores}; deve achar uma",
	),
	badRecipient: says("its recipient query fails: {porque}", "a consulta recipient falha: {porque}"),
}

func NoRequest(kind string, why Message) Message {
	return say(noRequest, Args{"tipo": kind, "porque": why})
}

// NotOne: a program returned n results instead of one.
func NotOne(n int) Message { return say(notOne, Args{"n": n}) }

// ByContract: a program sets a value that only the configuration may set.
func ByContract(path string) Message { return say(byContract, Args{"onde": path}) }

func SeveralBodies() Message { return say(severalBodies, nil) }

// LongKey: the effect's key exceeds the provider's limit, in bytes.
func LongKey(has, most int) Message { return say(longKey, Args{"tem": has, "limite": most}) }

// UnfitKey: no header can carry the effect's key.
func UnfitKey() Message { return say(unfitKey, nil) }

// OneOf, Path, Fields, HeaderValue, SomeText and Address describe the expected value.
func OneOf(values string) Message { return say(oneOf, Args{"valores": values}) }
func Path() Message               { return say(aPath, nil) }
func Fields() Message             { return say(fields, nil) }
func HeaderValue() Message        { return say(headerValue, nil) }
func SomeText() Message           { return say(aText, nil) }
func Address() Message            { return say(anAddress, nil) }

// LacksReceipt and LacksAnswer: a request needs what the ledger does not have of an earlier effect.
func LacksReceipt(key string) Message { return say(lacksReceipt, Args{"chave": key}) }
func LacksAnswer(key string) Message  { return say(lacksAnswer, Args{"chave": key}) }

// NotGiven: a request program uses a value that is for other kinds of effect.
func NotGiven(name string) Message { return say(notGiven, Args{"nome": name}) }

// TakesNull: a request takes a null from the recipient's row, or from the answer to an earlier effect.
func TakesNull(path string) Message { return say(takesNull, Args{"nome": path}) }

// OfSkippedStep: a step of a repair file uses a value of an earlier step that its row has not had.
func OfSkippedStep(name string) Message { return say(ofSkippedStep, Args{"nome": name}) }

// NoRecipient, ManyRecipients and BadRecipient: the query for the recipient gave no single row.
func NoRecipient(values string) Message    { return say(noRecipient, Args{"valores": values}) }
func ManyRecipients(values string) Message { return say(manyRecipients, Args{"valores": values}) }
func BadRecipient(why Message) Message     { return say(badRecipient, Args{"porque": why}) }
