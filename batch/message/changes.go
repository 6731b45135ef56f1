package message

import (
	"fmt"
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// What a change of a handler's code does to the past.
const (
	codeBroken      Code = "codigo-nao-inicia"
	codeComparing   Code = "codigo-comparando"
	codeFirst       Code = "codigo-primeiro"
	codeHarmless    Code = "codigo-igual"
	codeDiffers     Code = "codigo-difere"
	codeDiffered    Code = "codigo-diferia"
	codeUnproven    Code = "codigo-sem-prova"
	resultsUnproven Code = "resultados-sem-prova"
	omitStateless   Code = "omitidos-sem-estado"
	omitLost        Code = "omitidos-tipo-perdido"
	restartLive     Code = "reiniciar-ao-vivo"
	unbacked        Code = "codigo-sem-apoio"
	inDoubt         Code = "codigo-em-duvida"
	doubtRefused    Code = "codigo-nao-aceito"
	waitsForCode    Code = "espera-codigo"
	statesOther     Code = "estados-outros"
	statesBehind    Code = "estados-atrasados"
	memberDiffers   Code = "membro-difere"
	memberChanged   Code = "membro-mudou"
	memberSums      Code = "membro-somas"
	currencySums    Code = "moeda-somas"
	example         Code = "exemplo"
	noResult        Code = "nenhum-resultado"
	codeUnreached   Code = "codigo-inalcancado"
	statedVersion   Code = "versao-declarada"
	versionOfCode   Code = "versao-do-codigo"
	versionsOfCode  Code = "versoes-do-codigo"
	agreesWith      Code = "concorda"
	agreesWithOpen  Code = "concorda-com-aberta"
	contradicts     Code = "contradiz"
	noCommonEvents  Code = "sem-eventos-em-comum"
	omitPurged      Code = "omitidos-expurgados"
	omitUnreadable  Code = "omitidos-ilegiveis"
	omitLag         Code = "omitidos-atrasados"
	omitUnknown     Code = "omitidos-desconhecidos"
	omitSuppressed  Code = "omitidos-suprimidos"
	omitAccepted    Code = "omitidos-aceitos"
	keepsAccepted   Code = "mantem-aceitos"
	rewritesAccepts Code = "reescreve-aceitos"
	carriedOver     Code = "mesmos-resultados"
)

var changes = catalogue{
	codeBroken: says("the new code of {h} does not start", "o código novo de {h} não inicia"),
	codeComparing: says(
		"the code of {h} is being compared with the past: {feitos} of {dias} days",
		"o código de {h} está sendo comparado com o passado: {feitos} de {dias} dias",
	),
	codeFirst: says(
		"the first version of {h} that a runner saw", "a primeira versão de {h} que um executor viu"),
	codeHarmless: says(
		"the code of {h} changed, and no result differs", "o código de {h} mudou, e nenhum resultado difere"),
	codeDiffers: counts(
		bilingual.Text{
			"the code of {h} changed, and {n} earlier result differs", "o código de {h} mudou, e {n} resultado anterior difere",
		},
		bilingual.Text{
			"the code of {h} changed, and {n} earlier results differ",
			"o código de {h} mudou, e {n} resultados anteriores diferem",
		},
	),
	codeDiffered: counts(
		bilingual.Text{
			"the code of {h} changed, and {n} earlier result differed",
			"o código de {h} mudou, e {n} resultado anterior diferia",
		},
		bilingual.Text{
			"the code of {h} changed, and {n} earlier results differed",
			"o código de {h} mudou, e {n} resultados anteriores diferiam",
		},
	),
	codeUnproven: says(
		"the code of {h} gives other results than before, and the record cannot show which are right",
		"o código de {h} dá outros resultados que antes, e o registro não mostra quais estão certos",
	),
	resultsUnproven: counts(
		bilingual.Text{"{n} result may differ, and cannot be compared", "{n} resultado pode diferir, e não há como comparar"},
		bilingual.Text{"{n} results may differ, and cannot be compared", "{n} resultados podem diferir, e não há como comparar"},
	),
	omitStateless: counts(
		bilingual.Text{"{n} order whose last event gives no state", "{n} pedido cujo último evento não dá estado"},
		bilingual.Text{"{n} orders whose last event gives no state", "{n} pedidos cujo último evento não dá estado"},
	),
	omitLost: counts(
		bilingual.Text{"{n} event of a type that the code no longer takes", "{n} evento de um tipo que o código não trata mais"},
		bilingual.Text{"{n} events of a type that the code no longer takes", "{n} eventos de um tipo que o código não trata mais"},
	),
	restartLive: says(
		"the live consumer {processo} keeps the code that it started with: restart it after a deploy",
		"o consumidor ao vivo {processo} fica com o código com que subiu: reinicie-o depois de uma implantação",
	),
	unbacked: says(
		"no earlier version agrees with it, as is usual for a new bug",
		"nenhuma versão anterior concorda com ele, como costuma acontecer com um bug novo",
	),
	inDoubt: says(
		"the code of {h} or its data changed, and no earlier version is known to agree with it: "+
			"a repair may spread a new bug (reprise change show {h})",
		"o código de {h} ou seus dados mudaram, e não se sabe de versão anterior que concorde com ele: "+
			"um reparo pode espalhar um bug novo (reprise change show {h})",
	),
	doubtRefused: says(
		"{que}; if the new code is right, approve with --accept change",
		"{que}; se o código novo está certo, aprove com --accept change",
	),
	waitsForCode: says("it waits, because {que}", "espera, porque {que}"),
	statesOther: counts(
		bilingual.Text{"{n} order has another state", "{n} pedido tem outro estado"},
		bilingual.Text{"{n} orders have another state", "{n} pedidos têm outro estado"},
	),
	statesBehind: counts(
		bilingual.Text{"{n} order is not at its newest event", "{n} pedido não está no seu evento mais novo"},
		bilingual.Text{"{n} orders are not at their newest event", "{n} pedidos não estão no seu evento mais novo"},
	),
	memberDiffers: says("{nome}: {n}", "{nome}: {n}"),
	memberChanged: says(
		"{nome}: the code gives other values, but no compared row differs",
		"{nome}: o código dá outros valores, mas nenhuma linha comparada difere",
	),
	currencySums: says("{gravado} recorded, {novo} by this code", "{gravado} registrado, {novo} por este código"),
	memberSums: says(
		"{nome}: {n}, in all {gravado} recorded, {novo} by this code",
		"{nome}: {n}, ao todo {gravado} registrado, {novo} por este código",
	),
	example:  says("{o}: {gravado} recorded, {novo} by this code", "{o}: {gravado} registrado, {novo} por este código"),
	noResult: says("nothing", "nada"),
	codeUnreached: says("the code of {h} cannot be reached, or does not start",
		"o código de {h} não pode ser alcançado, ou não inicia"),
	statedVersion:  says("version {nome}", "a versão {nome}"),
	versionOfCode:  says("the version of {de}", "a versão de {de}"),
	versionsOfCode: says("the {n} versions from {de} to {ate}", "as {n} versões de {de} a {ate}"),
	agreesWith:     says("agrees with {que}", "concorda com {que}"),
	agreesWithOpen: says(
		"agrees with {que}, which nobody has cleared", "concorda com {que}, que ninguém liberou"),
	contradicts:    says("contradicts {que}", "contradiz {que}"),
	noCommonEvents: says("shares no event with {que}", "não tem evento em comum com {que}"),
	omitPurged: counts(
		bilingual.Text{"{n} purged event", "{n} evento expurgado"}, bilingual.Text{"{n} purged events", "{n} eventos expurgados"}),
	omitUnreadable: counts(
		bilingual.Text{"{n} event that the handler cannot be given", "{n} evento que não pode ser dado ao manipulador"},
		bilingual.Text{"{n} events that the handler cannot be given", "{n} eventos que não podem ser dados ao manipulador"},
	),
	omitLag: counts(
		bilingual.Text{"{n} result that the live consumer has not reached", "{n} resultado a que o consumidor ao vivo não chegou"},
		bilingual.Text{
			"{n} results that the live consumer has not reached", "{n} resultados a que o consumidor ao vivo não chegou",
		},
	),
	omitUnknown: counts(
		bilingual.Text{"{n} effect with an unknown content", "{n} efeito de conteúdo desconhecido"},
		bilingual.Text{"{n} effects with an unknown content", "{n} efeitos de conteúdo desconhecido"},
	),
	omitSuppressed: counts(
		bilingual.Text{"{n} effect of a suppressed kind", "{n} efeito de um tipo suprimido"},
		bilingual.Text{"{n} effects of suppressed kinds", "{n} efeitos de tipos suprimidos"},
	),
	omitAccepted: counts(
		bilingual.Text{"{n} result that a decision keeps", "{n} resultado que uma decisão mantém"},
		bilingual.Text{"{n} results that a decision keeps", "{n} resultados que uma decisão mantém"},
	),
	keepsAccepted: says(
		"results from before the change that was accepted at {em} stay as they are; "+
			"\"replay queue --rewrite-accepted\" repairs them too",
		"os resultados de antes da mudança aceita em {em} ficam como estão; "+
			"\"replay queue --rewrite-accepted\" os repara também",
	),
	rewritesAccepts: says(
		"it also rewrites and corrects the results from before the change that was accepted at {em}",
		"também regrava e corrige os resultados de antes da mudança aceita em {em}",
	),
	carriedOver: says(
		"the code changed since the simulation: \"reprise replay approve {id} --again\" goes on if its results are the same",
		"o código mudou desde a simulação: \"reprise replay approve {id} --again\" segue se os resultados forem os mesmos",
	),
}

func CodeBroken(handler string) Message { return say(codeBroken, Args{"h": handler}) }

func CodeComparing(handler string, done, days int) Message {
	return say(codeComparing, Args{"h": handler, "feitos": int64(done), "dias": int64(days)})
}

func CodeFirst(handler string) Message { return say(codeFirst, Args{"h": handler}) }

func CodeHarmless(handler string) Message { return say(codeHarmless, Args{"h": handler}) }

func CodeDiffers(handler string, n int64) Message {
	return say(codeDiffers, Args{"h": handler, "n": n})
}

func CodeDiffered(handler string, n int64) Message {
	return say(codeDiffered, Args{"h": handler, "n": n})
}

// CodeUnproven: the code contradicts the earlier versions only in results that cannot be compared with the record.
func CodeUnproven(handler string) Message { return say(codeUnproven, Args{"h": handler}) }

func ResultsUnproven(n int64) Message { return say(resultsUnproven, Args{"n": n}) }

func OmittedStateless(n int64) Message { return say(omitStateless, Args{"n": n}) }

// OmittedLost: an earlier version of the code took the type of these events, and no handler takes it now.
func OmittedLost(n int64) Message { return say(omitLost, Args{"n": n}) }

// RestartLive names a live consumer that has older code than a runner.
func RestartLive(machine string, pid int) Message {
	return say(restartLive, Args{"processo": fmt.Sprintf("%s:%d", machine, pid)})
}

// Unbacked: no settled version of the code agrees with the new one.
func Unbacked() Message { return say(unbacked, nil) }

// CodeInDoubt says why a repair with a handler's new code is not advised.
func CodeInDoubt(handler string) Message { return say(inDoubt, Args{"h": handler}) }

// DoubtNotAccepted refuses an approval while the code is in doubt.
func DoubtNotAccepted(handler string) Message {
	return say(doubtRefused, Args{"que": CodeInDoubt(handler)})
}

// WaitsForCode is why a scheduled apply does not begin.
func WaitsForCode(handler string) Message {
	return say(waitsForCode, Args{"que": CodeInDoubt(handler)})
}

func StatesOther(n int64) Message { return say(statesOther, Args{"n": n}) }

func StatesBehind(n int64) Message { return say(statesBehind, Args{"n": n}) }

func MemberDiffers(name string, n int64) Message {
	if n == 0 {
		return say(memberChanged, Args{"nome": name})
	}
	return say(memberDiffers, Args{"nome": name, "n": n})
}

// MemberSums names the recorded and the computed sum of a member.
func MemberSums(name string, n int64, recorded, computed Message) Message {
	return say(memberSums, Args{"nome": name, "n": n, "gravado": recorded, "novo": computed})
}

// CurrencySums names the recorded and the computed sum of a member in one currency.
func CurrencySums(recorded, computed Message) Message {
	return say(currencySums, Args{"gravado": recorded, "novo": computed})
}

// Example names the recorded and the computed value of something; "" is none.
func Example(what, recorded, computed string) Message {
	value := func(text string) Message {
		if text == "" {
			return say(noResult, nil)
		}
		return Text(text)
	}
	return say(example, Args{"o": what, "gravado": value(recorded), "novo": value(computed)})
}

// Versions names consecutive versions of the code by the times at which runners first saw them.
func Versions(n int64, first, last time.Time) Message {
	if n == 1 {
		return say(versionOfCode, Args{"de": first})
	}
	return say(versionsOfCode, Args{"n": n, "de": first, "ate": last})
}

// CodeUnreached says that a handler whose code is elsewhere has not stated its version.
func CodeUnreached(handler string) Message { return say(codeUnreached, Args{"h": handler}) }

// StatedVersions is [Versions] for code that states its version.
func StatedVersions(n int64, first, last string) Message {
	if n == 1 {
		return say(statedVersion, Args{"nome": first})
	}
	return say(versionsOfCode, Args{"n": n, "de": first, "ate": last})
}

func AgreesWithCode(versions Message) Message { return say(agreesWith, Args{"que": versions}) }

func AgreesWithOpenCode(versions Message) Message { return say(agreesWithOpen, Args{"que": versions}) }

func ContradictsCode(versions Message) Message { return say(contradicts, Args{"que": versions}) }

func NoCommonEvents(versions Message) Message { return say(noCommonEvents, Args{"que": versions}) }

func OmittedPurged(n int64) Message { return say(omitPurged, Args{"n": n}) }

func OmittedUnreadable(n int64) Message { return say(omitUnreadable, Args{"n": n}) }

func OmittedLag(n int64) Message { return say(omitLag, Args{"n": n}) }

func OmittedUnknown(n int64) Message { return say(omitUnknown, Args{"n": n}) }

func OmittedSuppressed(n int64) Message { return say(omitSuppressed, Args{"n": n}) }

func OmittedAccepted(n int64) Message { return say(omitAccepted, Args{"n": n}) }

// KeepsAccepted: a replay leaves the results from before an accepted change alone.
func KeepsAccepted(at time.Time) Message { return say(keepsAccepted, Args{"em": at}) }

// RewritesAccepted: a replay was told to repair them too.
func RewritesAccepted(at time.Time) Message { return say(rewritesAccepts, Args{"em": at}) }

// CarryOver names the command that takes an approval over a deploy.
func CarryOver(id string) Message { return say(carriedOver, Args{"id": id}) }
