package message

import "reprise.dev/reprise/schema/bilingual"

// What an approver must know before an apply is queued, and why a part cannot be left out.
const (
	keepsEdited       Code = "mantem-editadas"
	undoesEdited      Code = "desfaz-editadas"
	rowsUnversioned   Code = "linhas-sem-versao"
	effectsErased     Code = "efeitos-apagados"
	willPassConsumer  Code = "vai-ultrapassar"
	hasPassedConsumer Code = "ultrapassou"
	fallsBehind       Code = "recua-do-consumidor"
	keyNotSimulated   Code = "chave-nao-simulada"
	kindNotSent       Code = "tipo-nao-enviado"
)

var approvals = catalogue{
	keepsEdited: counts(
		bilingual.Text{
			"somebody has edited {n} row since the simulation ({chaves}); the apply leaves it, and ends partial",
			"alguém editou {n} linha desde a simulação ({chaves}); a aplicação a deixa, e termina parcial",
		},
		bilingual.Text{
			"somebody has edited {n} rows since the simulation ({chaves}); the apply leaves them, and ends partial",
			"alguém editou {n} linhas desde a simulação ({chaves}); a aplicação as deixa, e termina parcial",
		},
	),
	undoesEdited: says(
		"it would overwrite edits that an earlier apply has left alone ({chaves}; {n} in all); to keep them, run "+
			"\"reprise override add\" first, or use --without-order",
		"ela sobrescreveria edições que uma aplicação anterior poupou ({chaves}; {n} ao todo); para mantê-las, execute "+
			"antes \"reprise override add\", ou use --without-order",
	),
	rowsUnversioned: counts(
		bilingual.Text{
			"{n} row has version 0 ({chaves}), and would lose whatever it holds beyond the archive; import the newest " +
				"events first",
			"{n} linha tem a versão 0 ({chaves}), e perderia o que contiver além do arquivo; importe antes os " +
				"eventos mais novos",
		},
		bilingual.Text{
			"{n} rows have version 0 ({chaves}), and would lose whatever they hold beyond the archive; import the newest " +
				"events first",
			"{n} linhas têm a versão 0 ({chaves}), e perderiam o que contiverem além do arquivo; importe antes os " +
				"eventos mais novos",
		},
	),
	effectsErased: counts(
		bilingual.Text{
			"{n} effect of the simulation was erased since, and is not sent",
			"{n} efeito da simulação foi apagado desde então, e não é enviado",
		},
		bilingual.Text{
			"{n} effects of the simulation were erased since, and are not sent",
			"{n} efeitos da simulação foram apagados desde então, e não são enviados",
		},
	),
	willPassConsumer: says(
		"rows move past events that your consumer will then skip ({chaves}; {n} in all); their effects leave only if "+
			"this apply or a later one sends them",
		"linhas avançam além de eventos que o seu consumidor então vai pular ({chaves}; {n} ao todo); os efeitos "+
			"deles só saem se esta aplicação ou uma posterior os enviar",
	),
	hasPassedConsumer: says(
		"it has moved rows past events that your consumer now skips ({chaves}; {n} in all); to send their effects, "+
			"simulate and approve again",
		"ela avançou linhas além de eventos que o seu consumidor agora pula ({chaves}; {n} ao todo); para enviar os "+
			"efeitos deles, simule e aprove de novo",
	),
	fallsBehind: says(
		"rows go back behind events that your consumer may have skipped meanwhile ({chaves}; {n} in all); they lack "+
			"those events until you simulate and approve again",
		"linhas recuam para antes de eventos que o seu consumidor pode ter pulado nesse meio-tempo ({chaves}; {n} ao "+
			"todo); elas ficam sem esses eventos até você simular e aprovar de novo",
	),
	keyNotSimulated: says(
		"the simulation has no event of order {chave}, so it cannot be left out",
		"a simulação não tem evento do pedido {chave}, por isso ele não pode ficar de fora",
	),
	kindNotSent: says(
		"the simulation does not send kind {tipo}, so it cannot be left out",
		"a simulação não envia o tipo {tipo}, por isso ele não pode ficar de fora",
	),
}

// KeepsEdited names the rows that were edited since a simulation. keys are the first of them.
func KeepsEdited(n int64, keys []string) Message {
	return say(keepsEdited, Args{"n": n, "chaves": firstKeys(n, keys)})
}

// RowsUnversioned names the rows that do not show which events they hold. keys are the first of them.
func RowsUnversioned(n int64, keys []string) Message {
	return say(rowsUnversioned, Args{"n": n, "chaves": firstKeys(n, keys)})
}

// EffectsErased counts the effects of a simulation that an erasure has taken since.
func EffectsErased(n int64) Message { return say(effectsErased, Args{"n": n}) }

// WillPassConsumer names the rows of a fold that an apply advances, although it may not send all of their effects.
func WillPassConsumer(n int64, keys []string) Message {
	return say(willPassConsumer, Args{"n": n, "chaves": firstKeys(n, keys)})
}

// HasPassedConsumer is [WillPassConsumer] after such an apply was cancelled.
func HasPassedConsumer(n int64, keys []string) Message {
	return say(hasPassedConsumer, Args{"n": n, "chaves": firstKeys(n, keys)})
}

// KeyNotSimulated refuses to leave out a key that a simulation lacks, which is probably mistyped.
func KeyNotSimulated(key string) Message { return say(keyNotSimulated, Args{"chave": key}) }

// KindNotSent refuses to leave out a kind that a simulation would not send, which is probably mistyped.
func KindNotSent(kind string) Message { return say(kindNotSent, Args{"tipo": kind}) }

// UndoesEdited warns of rows that an earlier apply has left as edited, and that a new simulation rewrites.
func UndoesEdited(n int64, keys []string) Message {
	return say(undoesEdited, Args{"n": n, "chaves": firstKeys(n, keys)})
}

// FallsBehindConsumer warns of rows that a revert takes back behind events which the consumer has passed.
func FallsBehindConsumer(n int64, keys []string) Message {
	return say(fallsBehind, Args{"n": n, "chaves": firstKeys(n, keys)})
}
