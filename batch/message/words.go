package message

import (
	"slices"
	"strings"

	"reprise.dev/reprise/schema/bilingual"
)

// vocabulary translates stored values: states, modes, verdicts, and log entries of effects.
var vocabulary = map[Word]bilingual.Text{
	// States of replays, slots and effects.
	"enfileirado": {"queued", "na fila"},
	"executando":  {"running", "executando"},
	"pausado":     {"paused", "pausado"},
	"concluido":   {"done", "concluído"},
	"parcial":     {"partial", "parcial"},
	"falhou":      {"failed", "falhou"},
	"cancelado":   {"cancelled", "cancelado"},
	"perdido":     {"missed", "perdido"},
	"reservado":   {"reserved", "reservado"},
	"incerto":     {"uncertain", "incerto"},

	// Verdicts of checks.
	"em-ordem":    {"clean", "em ordem"},
	"nao-julgada": {"not judged", "sem veredito"},
	"aberta":      {"open", "em aberto"},
	"reparada":    {"repaired", "reparada"},
	"reconhecida": {"acknowledged", "reconhecida"},
	"comparando":  {"being compared", "em comparação"},
	"igual":       {"harmless", "inofensiva"},
	"aceita":      {"accepted", "aceita"},
	"monday":      {"Monday", "segunda"},
	"tuesday":     {"Tuesday", "terça"},
	"wednesday":   {"Wednesday", "quarta"},
	"thursday":    {"Thursday", "quinta"},
	"friday":      {"Friday", "sexta"},
	"saturday":    {"Saturday", "sábado"},
	"sunday":      {"Sunday", "domingo"},
	"substituida": {"checked again", "verificada de novo"},
	"reconhecer":  {"acknowledge", "reconhecer"},

	// Modes of replays and policies.
	"simular":    {"simulate", "simular"},
	"aplicar":    {"apply", "aplicar"},
	"suprimir":   {"suppress", "suprimir"},
	"sempre":     {"always", "sempre"},
	"se-gravado": {"if written", "se gravado"},
	"liberar":    {"retry", "tentar de novo"},
	"manter":     {"review", "revisar"},
	"consultar":  {"look up", "consultar"},

	// Reasons why an effect waits.
	AwaitsProvider: {"waits for provider", "aguarda provedor"},
	AwaitsAnswer:   {"in flight", "em curso"},
	AwaitsEarlier:  {"waits its turn", "aguarda a vez"},
	AwaitsPerson:   {"blocked", "bloqueado"},
	AwaitsData:     {"waits for data", "aguarda dados"},
	AwaitsTenant:   {"tenant is failing", "inquilino com falhas"},

	// Executions other than replays.
	"ao-vivo": {"live", "ao vivo"},

	// Results of effects, and verdicts.
	"aplicado":   {"applied", "aplicado"},
	"recusado":   {"refused", "recusado"},
	"confirmado": {"confirmed", "confirmado"},
	"descartado": {"discarded", "descartado"},
	"confirmar":  {"confirm", "confirmar"},
	"reenviar":   {"resend", "reenviar"},
	"descartar":  {"discard", "descartar"},
	"desfazer":   {"undo", "desfazer"},
	"recusar":    {"decision refused", "decisão recusada"},

	// Other records of the chain of decisions.
	"parar":             {"stop sending", "parar o envio"},
	"suspender-parada":  {"lift the stop", "suspender a parada"},
	"esquecer":          {"forget a live consumer", "esquecer um consumidor ao vivo"},
	"fixar":             {"override rows", "fixar linhas"},
	"pedir-fixar":       {"ask to override rows", "pedir para fixar linhas"},
	"soltar":            {"lift an override", "suspender uma exceção"},
	"concordar":         {"agree to a plan", "concordar com um plano"},
	"retirar-semeadura": {"take an export back", "retirar uma exportação"},
	"liberar-reparo":    {"agreed by two people", "aceito por duas pessoas"},

	// Withdrawals, and their reasons.
	"retirada":          {"withdrawn", "retirado"},
	"seguinte-retirado": {"its follower was withdrawn", "o efeito seguinte foi retirado"},
	"aguardava":         {"was waiting", "aguardava"},
	Withdrawn:           {"no longer owed", "não é mais devido"},
	WithdrawnEnded:      {"apply was stopped", "aplicação encerrada"},
	WithdrawnSuppressed: {"kind is suppressed", "tipo suprimido"},
	WithdrawnSuperseded: {"superseded", "superado"},
	WithdrawnUnwanted:   {"no longer wanted", "não é mais pedido"},
	WithdrawnFollower:   {"follows a discard", "segue um descarte"},

	// Debts, and their causes.
	"devido":       {"was owed", "era devido"},
	"sumiu":        {"no longer returned", "não é mais devolvido"},
	"impedido":     {"its event failed", "o evento falhou"},
	"interrompido": {"left half done", "ficou pela metade"},
	"excluido":     {"left out", "deixado de fora"},

	// Log entries of effects.
	"falha-ambigua":      {"uncertain", "incerto"},
	"falha-listada":      {"listed as failed", "listado como falho"},
	"resposta-tardia":    {"late answer", "resposta tardia"},
	"enviado-por-reparo": {"like a repair's step", "como um passo de reparo"},
	"leituras":           {"row read again", "linha relida"},
	"varredura":          {"swept", "varrido"},
	"consulta":           {"looked up", "consultado"},
	"consulta-pedida":    {"look-up requested", "consulta pedida"},
	"decisao-recusada":   {"decision refused", "decisão recusada"},
	"semeadura":          {"recorded by ledger seed", "registrado por ledger seed"},
	"informar-recibo":    {"receipt recorded", "recibo informado"},
	"semear":             {"recorded by ledger seed", "registrado por ledger seed"},

	// Reasons of uncertain effects, and results of look-ups.
	"sem-resposta":            {"no answer", "sem resposta"},
	"interrompida":            {"interrupted", "interrompida"},
	"resposta-invalida":       {"invalid answer", "resposta inválida"},
	"resposta-incompleta":     {"incomplete answer", "resposta incompleta"},
	"resposta-longa":          {"answer over 1 MiB", "resposta > 1 MiB"},
	"chave-invalida":          {"invalid key", "chave inválida"},
	"url-invalida":            {"no valid URL", "URL inválida"},
	"url-sem-https":           {"URL without https", "URL sem https"},
	"url-nao-publica":         {"URL is not public", "URL não pública"},
	"segredo-invalido":        {"no signing key", "sem chave de assinatura"},
	"endereco-internacional":  {"international address", "endereço internacional"},
	"conexao-caiu":            {"connection lost", "conexão caiu"},
	TooOld:                    {"too old", "antigo demais"},
	Overtaken:                 {"overtaken", "ultrapassado"},
	OwedOutdated:              {"outdated", "desatualizado"},
	NoRowTouched:              {"no row touched", "nenhuma linha afetada"},
	DatabaseRefused:           {"database refused", "banco recusou"},
	"leitura-mudou":           {"row has changed", "linha mudou"},
	ValueChanged:              {"value has changed", "valor mudou"},
	UndoOverwrites:            {"written since", "gravado depois"},
	OtherCredential:           {"other credential", "outra credencial"},
	"agiu-fora":               {"acted elsewhere", "agiu fora"},
	"sem-recibo":              {"no receipt", "sem recibo"},
	"sem-sucesso":             {"no known success", "sem sucesso conhecido"},
	"pendente":                {"pending", "pendente"},
	"disse-nao":               {"said no", "disse não"},
	"nao-entendida":           {"not understood", "não entendida"},
	"abandonada":              {"result lost", "resultado perdido"},
	"restaurado":              {"database restored", "banco restaurado"},
	"sem-registro":            {"in no source", "em nenhuma fonte"},
	"falhou-depois":           {"failed later", "falhou depois"},
	"falhou-corrigido":        {"failed, corrected", "falhou, corrigido"},
	"pode-ter-falhado":        {"may have failed", "pode ter falhado"},
	"recibo-falhou":           {"failed receipt", "recibo falhou"},
	"exportacao-retirada":     {"export taken back", "exportação retirada"},
	"panico":                  {"code crashed", "código falhou"},
	"erro-desconhecido":       {"unknown error", "erro desconhecido"},
	"janela-encerrada":        {"window over", "janela encerrada"},
	"tentativas-esgotadas":    {"attempts used up", "tentativas esgotadas"},
	"conteudo-difere":         {"content differs", "conteúdo difere"},
	"provedor-difere":         {"provider differs", "provedor difere"},
	"consulta-nao-encontrado": {"unknown to provider", "provedor não conhece"},
	"nao-enviado":             {"not sent", "não enviado"},
	"recusa-apos-duvida":      {"retry refused", "repetição recusada"},
	"anterior-em-curso":       {"still in progress", "ainda em curso"},
	"aguarda-tentativa":       {"waits for a retry", "aguarda tentativa"},
	"encontrado":              {"found", "encontrado"},
	"consulta-duvidosa":       {"unclear at provider", "duvidoso no provedor"},
	"duvidoso":                {"unclear", "duvidoso"},
	"nao-encontrado":          {"not found", "não encontrado"},
	"inacessivel":             {"inconclusive", "inconclusivo"},
}

// status is the prefix of a reason with an HTTP status.
const status = "resposta-"

var answeredWord = bilingual.Text{"answer ", "resposta "}

// seededBy is the prefix of the execution of seeded effects; the number is that of the record in the chain of
// decisions.
const seededBy = "semeadura/"

var seededWord = bilingual.Text{"decision ", "decisão "}

// heldForRepair is the prefix of the reason of an effect that a repair file may have sent; its name follows.
const heldForRepair = "reparo/"

var (
	repairWord      = bilingual.Text{"repair ", "reparo "}
	explainedRepair = bilingual.Text{
		" has sent a request with the same address or id to this provider; confirm the effect if that was the same message",
		" fez uma chamada com o mesmo endereço ou id a este provedor; confirme o efeito se era a mesma mensagem",
	}
)

// In translates a stored value; an unknown one stays as it is. The result may contain unsafe characters.
func (w Word) In(l Language) string { return w.in(l) }

func (w Word) in(l Language) string {
	if words, ok := vocabulary[w]; ok {
		return words[l]
	}
	if code, ok := strings.CutPrefix(string(w), status); ok {
		return answeredWord[l] + code
	}
	if record, ok := strings.CutPrefix(string(w), seededBy); ok {
		return seededWord[l] + record
	}
	if repair, ok := strings.CutPrefix(string(w), heldForRepair); ok {
		return repairWord[l] + repair
	}
	return string(w)
}

// Words returns the translations of the value.
func (w Word) Words() (words bilingual.Text) {
	for l := range languages {
		words[l] = w.in(l)
	}
	return words
}

// Known reports whether the value has a translation.
func (w Word) Known() bool {
	_, ok := vocabulary[w]
	return ok || strings.HasPrefix(string(w), status) || strings.HasPrefix(string(w), heldForRepair)
}

// Reason returns the stored reason for its name in any language, or for itself.
func Reason(said string) string {
	if slices.Contains(formerAbandoned[:], said) {
		return "abandonada"
	}
	for code := range explanations {
		if words := vocabulary[code]; slices.Contains(words[:], said) {
			return string(code)
		}
	}
	if code := withStatus(said); code != "" {
		return code
	}
	for _, words := range repairWord {
		if repair, ok := strings.CutPrefix(said, words); ok {
			return heldForRepair + repair
		}
	}
	return said
}

// formerAbandoned are words that scripts may still give for a reservation without a result.
var formerAbandoned = bilingual.Text{"process died", "processo morreu"}

// withStatus returns the stored reason for a name such as "answer 422"; "" for other names.
func withStatus(said string) string {
	for _, words := range answeredWord {
		if code, ok := strings.CutPrefix(said, words); ok && code != "" && strings.Trim(code, "0123456789") == "" {
			return status + code
		}
	}
	return ""
}

// Reasons are the stored reasons whose words, in any language, hold a text. A text that begins with "!" stands for what
// follows it.
func Reasons(text string) []string {
	text = strings.ToLower(strings.TrimPrefix(text, "!"))
	if text == "" {
		return nil
	}
	var codes []string
	if code := withStatus(text); code != "" {
		codes = append(codes, code)
	}
	for code := range explanations {
		words := vocabulary[code]
		if code == "abandonada" {
			words[1] += "\n" + strings.Join(formerAbandoned[:], "\n")
		}
		if strings.Contains(strings.ToLower(words[0]+"\n"+words[1]), text) {
			codes = append(codes, string(code))
		}
	}
	slices.Sort(codes)
	return codes
}

// explanations describe the reasons of uncertain effects, and the answers to look-ups.
var explanations = map[Word]bilingual.Text{
	AwaitsProvider: {"its provider is closed, down or slow", "o provedor está fechado, fora do ar ou lento"},
	AwaitsAnswer:   {"an attempt is under way", "uma tentativa está em curso"},
	AwaitsEarlier:  {"an earlier effect is on its way", "um efeito anterior está a caminho"},
	AwaitsData:     {"its recipient's row or a receipt is missing", "falta a linha do destinatário ou um recibo"},
	AwaitsTenant: {
		"its tenant keeps failing, or has asked for a long pause", "o inquilino dele continua falhando, ou pediu uma pausa longa",
	},
	AwaitsPerson: {
		"an earlier effect is uncertain, refused or failed, or its run does not move",
		"um efeito anterior está incerto, foi recusado ou falhou, ou a execução dele não anda",
	},
	Withdrawn: {
		"the provider refused it, and nothing wants it any more: it needs nobody",
		"o provedor o recusou, e nada mais o pede: não exige ação",
	},
	WithdrawnEnded: {
		"its apply was cancelled or reverted, or its live consumer was forgotten",
		"a aplicação dele foi cancelada ou revertida, ou o consumidor ao vivo foi esquecido",
	},
	TooOld: {
		"its event is older than the max_age of its kind, or than a week's backlog: nothing was sent",
		"o evento dele é mais antigo que o max_age do tipo, ou que uma semana de atraso: nada foi enviado",
	},
	Overtaken: {
		"a later effect of its kind and key has left, so it would arrive out of sequence: nothing was sent",
		"um efeito posterior do mesmo tipo e chave já saiu, e ele chegaria fora de ordem: nada foi enviado",
	},
	OwedOutdated: {
		"it did not arrive, and its content is outdated: the next approval sends today's",
		"ele não chegou, e o conteúdo está desatualizado: a próxima aprovação envia o de hoje",
	},
	NoRowTouched: {
		"its statement touched no row: nothing was written",
		"o comando dele não afetou nenhuma linha: nada foi gravado",
	},
	DatabaseRefused: {
		"a constraint, a trigger or a column's type rejected its statement: nothing was written",
		"uma restrição, um gatilho ou o tipo de uma coluna rejeitou o comando dele: nada foi gravado",
	},
	WithdrawnSuppressed: {"its kind is suppressed now", "o tipo dele agora é suprimido"},
	WithdrawnSuperseded: {"a newer version of its order was kept", "uma versão mais nova do pedido foi mantida"},
	WithdrawnUnwanted:   {"the handler no longer produces it", "o manipulador não o produz mais"},
	WithdrawnFollower:   {"it comes after an effect that was discarded", "ele vem depois de um efeito descartado"},
	"devido": {
		"it was approved and never sent, and a person has begun to decide about it",
		"ele foi aprovado e nunca enviado, e uma pessoa começou a decidir sobre ele",
	},
	"sumiu":    {"it was approved, and the handler no longer returns it", "foi aprovado, e o manipulador não o devolve mais"},
	"impedido": {"it was approved, and its event has failed", "foi aprovado, e o evento dele falhou"},
	"interrompido": {
		"it was approved, and its apply ended before it had finished the event",
		"foi aprovado, e a aplicação terminou antes de concluir o evento",
	},
	"excluido": {"the approval of a repair has left it out", "a aprovação de um reparo o deixou de fora"},
	"aguardava": {
		"it was waiting when a person discarded it, and that was taken back",
		"ele aguardava quando uma pessoa o descartou, e isso foi desfeito",
	},
	"leitura-mudou": {
		"its row had changed before a retry, by the earlier attempt or by somebody else; while the provider knows its key, a resend repeats it all the same",
		"a linha tinha mudado antes de uma nova tentativa, pela anterior ou por outra pessoa; enquanto o provedor conhece a chave, um reenvio o repete mesmo assim",
	},
	OtherCredential: {
		"an earlier attempt may have arrived, and its looked-up credential has changed since; a resend takes today's, under which the provider may not know the key",
		"uma tentativa anterior pode ter chegado, e a credencial consultada mudou desde então; um reenvio usa a de hoje, com a qual o provedor pode não conhecer a chave",
	},
	ValueChanged: {
		"somebody has changed a value that a statement uses, so nothing was written; resend it with --set COLUMN=VALUE for today's value. For the planned one, resend it and accept doubt:changed-values",
		"alguém mudou um valor que um comando usa, por isso nada foi gravado; reenvie-o com --set COLUNA=VALOR para o valor de hoje. Para o planejado, reenvie-o e aceite doubt:changed-values",
	},
	UndoOverwrites: {
		"the undo would replace a value that its step has not written, so nothing was written; a resend replaces that value all the same",
		"o undo substituiria um valor que o passo não gravou, por isso nada foi gravado; um reenvio substitui esse valor mesmo assim",
	},
	"agiu-fora": {
		"the statement was rolled back, but what it did outside the database stands, and a resend would repeat that",
		"o comando foi desfeito, mas o que ele fez fora do banco permanece, e um reenvio repetiria isso",
	},
	"sem-resposta": {"the request left and no answer came", "a chamada saiu e nenhuma resposta veio"},
	"interrompida": {"the program stopped waiting for the answer", "o programa deixou de esperar pela resposta"},
	"resposta-invalida": {
		"the provider answered something that its protocol does not allow",
		"o provedor respondeu algo que o protocolo não admite",
	},
	"resposta-incompleta": {"the answer broke off", "a resposta veio pela metade"},
	"endereco-internacional": {
		"the mail server does not offer SMTPUTF8, which this address needs: nothing was sent",
		"o servidor de e-mail não oferece SMTPUTF8, de que este endereço precisa: nada foi enviado",
	},
	"chave-invalida": {
		"no header can carry this key: nothing was sent; it needs key_digest",
		"nenhum cabeçalho comporta esta chave: nada foi enviado; é preciso key_digest",
	},
	"url-invalida": {
		"the looked-up URL is empty, or no http or https URL: nothing was sent",
		"a URL consultada está vazia, ou não é http nem https: nada foi enviado",
	},
	"url-sem-https": {
		"a looked-up URL needs https, unless allow_hosts names its host: nothing was sent",
		"uma URL consultada precisa de https, salvo se allow_hosts indicar o host: nada foi enviado",
	},
	"url-nao-publica": {
		"a looked-up URL needs a public address, unless allow_hosts names its host: nothing was sent",
		"uma URL consultada precisa de um endereço público, salvo se allow_hosts indicar o host: nada foi enviado",
	},
	"segredo-invalido": {
		"the looked-up key is empty or not base64: nothing was sent; other schemes than Standard Webhooks use hmac_sha256",
		"a chave consultada está vazia ou não é base64: nada foi enviado; outros esquemas que não o Standard Webhooks usam hmac_sha256",
	},
	"conexao-caiu": {"the connection broke before an answer came", "a conexão caiu antes de vir uma resposta"},
	"resposta-longa": {
		"the answer exceeds the limit of 1 MiB, so it was not read",
		"a resposta passa do limite de 1 MiB, por isso não foi lida",
	},
	"sem-recibo": {
		"the provider reported success but sent no receipt",
		"o provedor respondeu com sucesso, mas sem o recibo",
	},
	"sem-sucesso": {
		"the answer shows no known success, and like does not list this request; if it is a success, say what one has, as in receipt = \"status=canceled\"",
		"a resposta não mostra um sucesso conhecido, e like não lista esta chamada; se é um sucesso, diga o que ele tem, como em receipt = \"status=canceled\"",
	},
	"pendente":  {"the provider says that it may have acted, or may yet", "o provedor diz que pode ter agido, ou ainda vir a agir"},
	"disse-nao": {"the provider answered, and said no", "o provedor respondeu, e disse não"},
	"nao-entendida": {
		"the program that reads the provider's answers failed on this one",
		"o programa que lê as respostas do provedor falhou com esta",
	},
	"abandonada": {
		"no result was stored, as after a crash or a lost database; the request may well have arrived",
		"nenhum resultado foi gravado, como após uma queda ou sem o banco; a chamada pode bem ter chegado",
	},
	"restaurado": {
		"it may have been sent before the database was restored or failed over",
		"pode ter sido enviado antes de o banco ser restaurado ou trocado",
	},
	"sem-registro": {
		"nothing says whether it was sent before there was a ledger",
		"nada diz se foi enviado antes de existir o registro de efeitos",
	},
	"falhou-depois": {
		"the provider accepted it, and its export shows that it failed afterwards",
		"o provedor o aceitou, e a exportação dele mostra que falhou depois",
	},
	"falhou-corrigido": {
		"an export shows a failure, but a correction has followed; a resend would repeat the first, wrong content",
		"uma exportação mostra uma falha, mas houve uma correção; um reenvio repetiria o primeiro conteúdo, o errado",
	},
	"recibo-falhou": {
		"the provider answered the resend with a receipt that has failed, so it did nothing new",
		"o provedor respondeu ao reenvio com um recibo que falhou, e portanto nada fez de novo",
	},
	"exportacao-retirada": {
		"an export had shown it as sent, and a person has taken that export back",
		"uma exportação o mostrou como enviado, e uma pessoa retirou essa exportação",
	},
	"pode-ter-falhado": {
		"an export shows a failure, which may be another message's, or may have been made up for",
		"uma exportação mostra uma falha, que pode ser de outra mensagem, ou já ter sido compensada",
	},
	"panico": {"the code that was sending it crashed", "o código que enviava falhou"},
	"erro-desconhecido": {
		"the error does not show whether the request was sent",
		"o erro não mostra se a chamada foi enviada",
	},
	"janela-encerrada": {
		"the provider may no longer deduplicate this key",
		"o provedor pode não deduplicar mais esta chave",
	},
	"tentativas-esgotadas": {
		"all attempts that the policy allows are used up",
		"todas as tentativas que a política permite se esgotaram",
	},
	"conteudo-difere": {
		"the content to send differs from what may have been sent",
		"o conteúdo a enviar difere do que pode ter sido enviado",
	},
	"provedor-difere": {
		"it may have gone to another provider than the configured one, which does not know it",
		"pode ter ido a outro provedor que não o configurado, que nada sabe dele",
	},
	"consulta-nao-encontrado": {
		"the provider was asked, and does not have it",
		"o provedor foi consultado, e não o tem",
	},
	"consulta-duvidosa": {
		"the provider was asked, and has something that may or may not be this effect",
		"o provedor foi consultado, e tem algo que pode ou não ser este efeito",
	},
	"duvidoso": {"the provider has something that may be this effect", "o provedor tem algo que pode ser este efeito"},
	"recusa-apos-duvida": {
		"the provider refused a repeated request, but an earlier one may have been delivered",
		"o provedor recusou uma chamada repetida, mas uma anterior pode ter sido entregue",
	},
	"anterior-em-curso": {
		"the provider knows the key, but the earlier request could still fail",
		"o provedor conhece a chave, mas a chamada anterior ainda podia falhar",
	},
	"aguarda-tentativa": {"the next attempt is not due yet", "ainda não é hora da próxima tentativa"},
	"nao-enviado":       {"nothing was sent in that attempt", "nada saiu nessa tentativa"},
	"encontrado":        {"the provider acted on this key", "o provedor agiu com esta chave"},
	"nao-encontrado":    {"the provider does not know this key", "o provedor não conhece esta chave"},
	"inacessivel":       {"no conclusive answer", "nenhuma resposta conclusiva"},
}

var explainedStatus = [languages][2]string{
	English:    {"the provider answered ", ", which proves nothing"},
	Portuguese: {"o provedor respondeu ", ", o que nada prova"},
}

// Explain describes a reason in a sentence; "" for an unknown one. The result may contain unsafe characters.
func (w Word) Explain(l Language) string {
	if words, ok := explanations[w]; ok {
		return words[l]
	}
	if code, ok := strings.CutPrefix(string(w), status); ok {
		return explainedStatus[l][0] + code + explainedStatus[l][1]
	}
	if strings.HasPrefix(string(w), heldForRepair) {
		return w.in(l) + explainedRepair[l]
	}
	return ""
}
