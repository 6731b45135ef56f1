package message

import (
	"strconv"
	"strings"
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// What people decided about results, and what changed around the code.
const (
	dataDiffers        Code = "dados-diferem"
	dataDiffered       Code = "dados-diferiam"
	readsChangingData  Code = "le-dados-que-mudam"
	overruled          Code = "codigo-superado"
	onlyDoubtedAgree   Code = "so-duvidosas-concordam"
	agreesAsAccepted   Code = "concorda-com-o-aceito"
	heldForCode        Code = "retido-pelo-codigo"
	staysInDoubt       Code = "segue-em-duvida"
	hostBehind         Code = "maquina-atrasada"
	kindIsNew          Code = "tipo-novo"
	omitOverridden     Code = "omitidos-fixados"
	omitEarlier        Code = "omitidos-anteriores"
	correctionHeld     Code = "correcao-retida"
	effectHeld         Code = "efeito-sem-valor-aceito"
	decidedMisfit      Code = "valor-decidido-nao-cabe"
	typeVanished       Code = "tipo-de-evento-sumiu"
	typeReplaced       Code = "tipo-substituido"
	keepsOverridden    Code = "mantem-fixados"
	undoesAcknowledged Code = "desfaz-reconhecidos"
	keptValues         Code = "valores-fixados"
	keptWithoutRow     Code = "fixado-sem-linha"
	stayAsTold         Code = "ficam-como-ditos"
	wasOverridden      Code = "foi-fixado"
	overrideLifted     Code = "excecao-suspensa"
	wasAccepted        Code = "valores-aceitos"
	overrideAwaits     Code = "excecao-aguarda"
)

var decisions = catalogue{
	dataDiffers: counts(
		bilingual.Text{
			"the code of {h} is unchanged, but its data is not: {n} earlier result differs",
			"o código de {h} não mudou, mas seus dados sim: {n} resultado anterior difere",
		},
		bilingual.Text{
			"the code of {h} is unchanged, but its data is not: {n} earlier results differ",
			"o código de {h} não mudou, mas seus dados sim: {n} resultados anteriores diferem",
		},
	),
	dataDiffered: counts(
		bilingual.Text{
			"the data that {h} reads changed, and {n} earlier result differed",
			"os dados que {h} lê mudaram, e {n} resultado anterior diferia",
		},
		bilingual.Text{
			"the data that {h} reads changed, and {n} earlier results differed",
			"os dados que {h} lê mudaram, e {n} resultados anteriores diferiam",
		},
	),
	readsChangingData: says(
		"it gave other results for the same events before, so it reads something that changes, such as a table or the "+
			"clock; a repair would apply today's data to the past",
		"ele dava outros resultados para os mesmos eventos, logo lê algo que muda, como uma tabela ou o relógio; um "+
			"reparo aplicaria os dados de hoje ao passado",
	),
	overruled: says(
		"it agrees only with code that a later repair or acceptance has overruled",
		"ele só concorda com código que um reparo ou aceite posterior superou",
	),
	onlyDoubtedAgree: says(
		"the versions that agree with it are in doubt too", "as versões que concordam com ele também estão em dúvida"),
	agreesAsAccepted: says("agrees with what was accepted of {que}", "concorda com o que foi aceito: {que}"),
	heldForCode: says(
		"the code of {h} would change an effect that was put off, and is in doubt or not compared yet; see "+
			"\"reprise change show\"",
		"o código de {h} mudaria um efeito adiado, e está em dúvida ou ainda não foi comparado; veja "+
			"\"reprise change show\"",
	),
	staysInDoubt: says(
		"the code of {h} is in doubt, so its scheduled applies wait",
		"o código de {h} está em dúvida, e suas aplicações agendadas esperam",
	),
	hostBehind: says(
		"the host {host} has missed a deploy of {h}: give it the code that the other hosts run",
		"a máquina {host} perdeu uma implantação de {h}: dê a ela o código que as outras executam",
	),
	kindIsNew: says("{nome}: {n}, a new kind of effect", "{nome}: {n}, um novo tipo de efeito"),
	omitOverridden: counts(
		bilingual.Text{"{n} order that a person has overridden", "{n} pedido que uma pessoa fixou"},
		bilingual.Text{"{n} orders that a person has overridden", "{n} pedidos que uma pessoa fixou"},
	),
	omitEarlier: counts(
		bilingual.Text{
			"{n} difference that this change did not cause, which is left to the check of its day",
			"{n} diferença que esta mudança não causou, e que fica para a verificação do seu dia",
		},
		bilingual.Text{
			"{n} differences that this change did not cause, which are left to the checks of their days",
			"{n} diferenças que esta mudança não causou, e que ficam para as verificações dos seus dias",
		},
	),
	correctionHeld: says(
		"its correction would quote other numbers than those that were accepted; tell the recipient yourself, "+
			"cancel the apply, and acknowledge the finding",
		"sua correção citaria outros números que os aceitos; avise você o destinatário, cancele a aplicação, e "+
			"reconheça o achado",
	),
	effectHeld: says(
		"its numbers are from before an accepted change, and the present code cannot give them; send it yourself, or "+
			"replay the event with --rewrite-accepted",
		"seus números são de antes de uma mudança aceita, e o código atual não os dá; envie-o você, ou reprocesse o "+
			"evento com --rewrite-accepted",
	),
	decidedMisfit: says(
		"a value that a person decided does not fit the table any more: {erro}",
		"um valor que uma pessoa decidiu não cabe mais na tabela: {erro}",
	),
	typeVanished: says(
		"no event of type {tipo}; comparable days have {usual}", "nenhum evento do tipo {tipo}; dias comparáveis têm {usual}"),
	typeReplaced: says(
		"events of type {tipo}: {eventos}, and comparable days have {usual}; of the new type {novo}, which no handler "+
			"takes: {novos}",
		"eventos do tipo {tipo}: {eventos}, e dias comparáveis têm {usual}; do novo tipo {novo}, que nenhum manipulador "+
			"aceita: {novos}",
	),
	keepsOverridden: counts(
		bilingual.Text{
			"{n} order was overridden after the simulation, and keeps those values: {chaves}",
			"{n} pedido foi fixado depois da simulação, e fica com esses valores: {chaves}",
		},
		bilingual.Text{
			"{n} orders were overridden after the simulation, and keep those values: {chaves}",
			"{n} pedidos foram fixados depois da simulação, e ficam com esses valores: {chaves}",
		},
	),
	undoesAcknowledged: counts(
		bilingual.Text{
			"it rewrites {n} order whose state a person has acknowledged: {chaves}; \"reprise override add\" keeps it",
			"regrava {n} pedido cujo estado uma pessoa reconheceu: {chaves}; \"reprise override add\" o mantém",
		},
		bilingual.Text{
			"it rewrites {n} orders whose state a person has acknowledged: {chaves}; \"reprise override add\" keeps them",
			"regrava {n} pedidos cujo estado uma pessoa reconheceu: {chaves}; \"reprise override add\" os mantém",
		},
	),
	keptValues:     says("{chave} at version {versao}: {valores}", "{chave} na versão {versao}: {valores}"),
	keptWithoutRow: says("{chave} at version {versao}: no row", "{chave} na versão {versao}: sem linha"),
	stayAsTold:     says("and these messages, as they were told: {efeitos}", "e estas mensagens, como foram ditas: {efeitos}"),
	wasOverridden: says(
		"{quem} decided at {em} that its row is right as it was ({nome}: {nota}): {que}",
		"{quem} decidiu em {em} que sua linha está certa como estava ({nome}: {nota}): {que}",
	),
	overrideLifted: says("{quem} lifted {nome} at {em}", "{quem} suspendeu {nome} em {em}"),
	wasAccepted: says(
		"it keeps values from before {nome}, which {quem} accepted at {em}: {que}",
		"ele mantém valores de antes de {nome}, que {quem} aceitou em {em}: {que}",
	),
	overrideAwaits: says(
		"{nome} of {quem} waits for the approval of a second person",
		"{nome} de {quem} aguarda a aprovação de uma segunda pessoa",
	),
}

// DataDiffers is the finding that unchanged code contradicts its own earlier results.
func DataDiffers(handler string, n int64) Message {
	return say(dataDiffers, Args{"h": handler, "n": n})
}

// DataDiffered is [DataDiffers] once it is closed.
func DataDiffered(handler string, n int64) Message {
	return say(dataDiffered, Args{"h": handler, "n": n})
}

// ReadsChangingData says why code is in doubt that contradicts itself.
func ReadsChangingData() Message { return say(readsChangingData, nil) }

// Overruled says why code is in doubt that a person has decided against.
func Overruled() Message { return say(overruled, nil) }

// OnlyDoubtedAgree says why code is in doubt although earlier versions agree with it.
func OnlyDoubtedAgree() Message { return say(onlyDoubtedAgree, nil) }

// StaysInDoubt is about code in doubt that has no open finding.
func StaysInDoubt(handler string) Message { return say(staysInDoubt, Args{"h": handler}) }

// WaitsForDeploy is why a host with replaced code does not begin a scheduled replay.
func WaitsForDeploy(host, handler string) Message {
	return say(waitsForCode, Args{"que": say(hostBehind, Args{"host": host, "h": handler})})
}

// AgreesAsAccepted names versions of which only some members were accepted.
func AgreesAsAccepted(versions Message) Message { return say(agreesAsAccepted, Args{"que": versions}) }

// HeldForCode says why a sweep does not give an effect that was put off another content.
func HeldForCode(handler string) Message { return say(heldForCode, Args{"h": handler}) }

// KindIsNew counts the missing effects of a kind that the earlier code did not give.
func KindIsNew(kind string, n int64) Message { return say(kindIsNew, Args{"nome": kind, "n": n}) }

// OmittedOverridden counts rows in which the record cannot judge the handler.
func OmittedOverridden(n int64) Message { return say(omitOverridden, Args{"n": n}) }

// OmittedEarlier counts the differences that are not in the finding of a change.
func OmittedEarlier(n int64) Message { return say(omitEarlier, Args{"n": n}) }

// CorrectionHeld is why a correction is left to a person.
func CorrectionHeld() Message { return say(correctionHeld, nil) }

// EffectHeld is why an unsent effect from before an acceptance is left to a person.
func EffectHeld() Message { return say(effectHeld, nil) }

// DecidedMisfit is why an event fails whose key has a decided value that its column cannot hold.
func DecidedMisfit(why Message) Message { return say(decidedMisfit, Args{"erro": why}) }

// TypeVanished is the finding that a day has no event of a usual type.
func TypeVanished(name string, usual int64) Message {
	return say(typeVanished, Args{"tipo": name, "usual": usual})
}

// TypeReplaced is the finding that a type without a handler has taken the place of a usual one.
func TypeReplaced(name string, events, usual int64, successor string, itsEvents int64) Message {
	return say(typeReplaced, Args{"tipo": name, "eventos": events, "usual": usual, "novo": successor, "novos": itsEvents})
}

// KeepsOverridden tells an approver of rows in the diff that the apply will leave alone. keys are the first of them.
func KeepsOverridden(n int64, keys []string) Message {
	return say(keepsOverridden, Args{"n": n, "chaves": firstKeys(n, keys)})
}

// UndoesAcknowledged tells an approver of rows that a person has seen as they are. keys are the first of them.
func UndoesAcknowledged(n int64, keys []string) Message {
	return say(undoesAcknowledged, Args{"n": n, "chaves": firstKeys(n, keys)})
}

func firstKeys(n int64, keys []string) string {
	if n > int64(len(keys)) {
		return strings.Join(keys, ", ") + ", …"
	}
	return strings.Join(keys, ", ")
}

// OverrideAwaits is about an override that is not in force yet.
func OverrideAwaits(name, by string) Message {
	return say(overrideAwaits, Args{"nome": name, "quem": by})
}

// KeptValues names the decided values of a key, which are a JSON object.
func KeptValues(key string, version int64, values string) Message {
	return say(keptValues, Args{"chave": key, "versao": strconv.FormatInt(version, 10), "valores": values})
}

// KeptWithoutRow is [KeptValues] for a key that is to have no row.
func KeptWithoutRow(key string, version int64) Message {
	return say(keptWithoutRow, Args{"chave": key, "versao": strconv.FormatInt(version, 10)})
}

// StayAsTold names the effects that an override keeps.
func StayAsTold(effects string) Message { return say(stayAsTold, Args{"efeitos": effects}) }

// WasOverridden explains an order by an override, whose values are what.
func WasOverridden(name, by string, at time.Time, note string, what Message) Message {
	return say(wasOverridden, Args{"nome": name, "quem": by, "em": at, "nota": note, "que": what})
}

// OverrideLifted says who ended an override.
func OverrideLifted(name, by string, at time.Time) Message {
	return say(overrideLifted, Args{"nome": name, "quem": by, "em": at})
}

// WasAccepted explains an order by an accepted change, whose values are what.
func WasAccepted(name, by string, at time.Time, what Message) Message {
	return say(wasAccepted, Args{"nome": name, "quem": by, "em": at, "que": what})
}
