package message

// Reasons why an event could not be processed. Errors of a payload are stored in the live consumer's words.
const (
	infiniteTime Code = "instante-infinito"
	longName     Code = "nome-longo-demais"
	noName       Code = "nome-vazio"
	stateRefused Code = "estado-recusado"
	effectBarred Code = "efeito-recusado"
	panicked     Code = "panico-do-manipulador"
	afterPoison  Code = "depois-de-outro"
	afterPurge   Code = "depois-de-expurgo"
	inSnapshot   Code = "antes-do-snapshot"
	badSnapshot  Code = "snapshot-nao-cabe"
	sameEffect   Code = "efeito-repetido"
	onlyCorrects Code = "so-corrige"
	badPayload   Code = "payload-invalido"
	notJSON      Code = "nao-e-json"
	notObject    Code = "nao-e-objeto"
	absent       Code = "ausente"
	notNumber    Code = "nao-e-numero"
	notWhole     Code = "nao-e-inteiro"
	tooLarge     Code = "grande-demais"
	outOfRange   Code = "comissao-fora-da-faixa"
	purgedEvent  Code = "payload-expurgado"
)

var poisons = catalogue{
	infiniteTime: says("ocorrido_em is infinite", "ocorrido_em é infinito"),
	longName: says(
		"{campo} of the event has {tem} bytes, {limite} at most",
		"{campo} do evento tem {tem} bytes; o máximo é {limite}",
	),
	purgedEvent: says(
		"its payload was removed by a purge",
		"o payload dele foi removido por um expurgo",
	),
	noName:       says("{campo} of the event is empty", "{campo} do evento está vazio"),
	stateRefused: says("the database refuses its state: {erro}", "o banco recusa o estado dele: {erro}"),
	effectBarred: says(
		"the ledger cannot take its effect {tipo}: {erro}",
		"o registro de efeitos não aceita o efeito {tipo} dele: {erro}",
	),
	panicked: says(
		"handler {manipulador} failed: {com}",
		"o manipulador {manipulador} falhou: {com}",
	),
	afterPoison: says(
		"the earlier event {evento} of the same key cannot be processed, so the state since then is unknown",
		"o evento {evento} da mesma chave, que vem antes, não pode ser processado: desde então nada se sabe do estado",
	),
	afterPurge: says(
		"the earlier event {evento} of the same key was purged, so the state since then is unknown",
		"o evento {evento} da mesma chave, que vem antes, foi expurgado: desde então nada se sabe do estado",
	),
	inSnapshot: says(
		"the snapshot of its key has version {versao} already: the state before the event is unknown, and so are its effects",
		"o snapshot da chave já está na versão {versao}: não se sabe o estado antes do evento nem o que ele pede",
	),
	badSnapshot: says(
		"the state of its key in the snapshot {tabela} is invalid: {erro}",
		"o estado da chave em {tabela}, o snapshot do qual ela parte, não serve: {erro}",
	),
	sameEffect: says(
		`the event wants two effects {tipo} of one part ("{parte}"): each needs a part of its own`,
		`o evento quer dois efeitos {tipo} da mesma parte ("{parte}"): cada um precisa de uma parte própria`,
	),
	onlyCorrects: says(
		"effects of kind {tipo} correct those of kind {outro}: a handler must not return them",
		"efeitos {tipo} corrigem os do tipo {outro}: um evento não pode querer um por si",
	),
	badPayload: says("payload of {tipo} is invalid: {porque}", "payload de {tipo} inválido: {porque}").
		asStored("payload de {tipo} invalido: {porque}"),
	notJSON:   says("it is not JSON", "não é JSON").asStored("nao e JSON"),
	notObject: says("it is not an object", "não é um objeto").asStored("nao e um objeto"),
	absent:    says("{campo} is missing", "{campo} ausente").asStored("{campo} ausente"),
	notNumber: says("{campo} = {valor} is not a number", "{campo} = {valor} não é um número").
		asStored("{campo} = {valor} nao e um numero"),
	notWhole: says("{campo} = {valor} is not a whole number", "{campo} = {valor} não é inteiro").
		asStored("{campo} = {valor} nao e inteiro"),
	tooLarge: says("{campo} = {valor} is too large", "{campo} = {valor} é grande demais").
		asStored("{campo} = {valor} e grande demais"),
	outOfRange: says(
		"the commission of valorCentavos = {valor} and percentual = {percentual} does not fit in 64 bits",
		"a comissão de valorCentavos = {valor} e percentual = {percentual} não cabe em 64 bits",
	).asStored("a comissao de valorCentavos = {valor} e percentual = {percentual} nao cabe em 64 bits"),
}

func InfiniteTime() Message { return say(infiniteTime, nil) }

// LongName: a name in the event exceeds the limit of the ledger, in bytes.
func LongName(field string, has, most int) Message {
	return say(longName, Args{"campo": field, "tem": has, "limite": most})
}

// PurgedEvent: a purge removed the payload.
func PurgedEvent() Message { return say(purgedEvent, nil) }

// AfterPurge: a purge removed the payload of an earlier event of the fold.
func AfterPurge(event string) Message { return say(afterPurge, Args{"evento": event}) }

// OfPurge reports whether the message is one of these two.
func (m Message) OfPurge() bool { return m.Code() == purgedEvent || m.Code() == afterPurge }

func NoName(field string) Message { return say(noName, Args{"campo": field}) }

// StateRefused: the database refuses the event's state.
func StateRefused(err Message) Message { return say(stateRefused, Args{"erro": err}) }

// OnlyCorrects: the event wants an effect of a kind that is reserved for corrections.
func OnlyCorrects(kind, other string) Message {
	return say(onlyCorrects, Args{"tipo": kind, "outro": other})
}

// EffectRefused: the ledger does not accept an effect of the event. Its state is not affected.
func EffectRefused(kind string, err Message) Message {
	return say(effectBarred, Args{"tipo": kind, "erro": err})
}

// OfEffect reports whether the message concerns a single effect, not the whole event.
func (m Message) OfEffect() bool {
	return m.IsHeld() || m.code == noPrerequisite || m.code == effectBarred || m.code == noRequest ||
		m.code == correctionHeld || m.code == repeatsBooking
}

// Panicked: a handler panicked, or returned an invalid result.
func Panicked(handler, with string) Message {
	return say(panicked, Args{"manipulador": handler, "com": with})
}

// AfterPoison: an earlier event of the fold could not be processed.
func AfterPoison(event string) Message { return say(afterPoison, Args{"evento": event}) }

// InSnapshot: the event of a fold is not newer than its key's snapshot.
func InSnapshot(version int64) Message { return say(inSnapshot, Args{"versao": version}) }

// BadSnapshot: the snapshot state of the event's key does not fit the state's table.
func BadSnapshot(table string, err Message) Message {
	return say(badSnapshot, Args{"tabela": table, "erro": err})
}

// SameEffect: two wanted effects have the same key.
func SameEffect(kind, part string) Message { return say(sameEffect, Args{"tipo": kind, "parte": part}) }

func BadPayload(eventType string, why Message) Message {
	return say(badPayload, Args{"tipo": eventType, "porque": why})
}

func NotJSON() Message { return say(notJSON, nil) }

func NotObject() Message { return say(notObject, nil) }

func Absent(field string) Message { return say(absent, Args{"campo": field}) }

func NotNumber(field, value string) Message {
	return say(notNumber, Args{"campo": field, "valor": value})
}

func NotWhole(field, value string) Message {
	return say(notWhole, Args{"campo": field, "valor": value})
}

// TooLarge: a number exceeds the range of a double.
func TooLarge(field, value string) Message {
	return say(tooLarge, Args{"campo": field, "valor": value})
}

func OutOfRange(cents, share string) Message {
	return say(outOfRange, Args{"valor": cents, "percentual": share})
}
