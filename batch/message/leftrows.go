package message

import (
	"slices"
	"strconv"
	"strings"
)

// Reasons why an apply leaves a row that it could have written.
const (
	sourceUnread      Code = "fonte-nao-lida"
	sourceRejectedKey Code = "fonte-rejeitou-chave"
	sourceRejectedAny Code = "fonte-rejeitou-sem-chave"
	rowOfRepair       Code = "linha-de-reparo"
	wouldOvertake     Code = "ultrapassaria"
	rowOutran         Code = "linha-adiantada"
	hasUnlistedType   Code = "tipo-nao-listado"
	hasLaterType      Code = "tipo-posterior"
	mayBeOfRepair     Code = "talvez-de-reparo"
	lacksBeginning    Code = "historico-sem-inicio"
)

var leftRows = catalogue{
	sourceUnread: says(
		"source {fonte} could not be read, and its row has no version of an archived event, so it may hold more "+
			"than the archive; pull the source, then resume",
		"a fonte {fonte} não pôde ser lida, e a linha dele não tem a versão de um evento arquivado, por isso pode "+
			"conter mais que o arquivo; leia a fonte, depois retome",
	),
	sourceRejectedKey: says(
		"source {fonte} has rejected a message of its key, so its row may hold more than the archive; settle the "+
			"rejects, then resume",
		"a fonte {fonte} rejeitou uma mensagem da chave dele, por isso a linha pode conter mais que o arquivo; "+
			"resolva as rejeições, depois retome",
	),
	sourceRejectedAny: says(
		"source {fonte} has rejected messages whose key is unknown, so the history of any folded row may lack events; "+
			"retry or dismiss the rejects, then simulate again",
		"a fonte {fonte} rejeitou mensagens de chave desconhecida, por isso podem faltar eventos no histórico de "+
			"qualquer linha dobrada; tente de novo ou dispense as rejeições, depois simule de novo",
	),
	rowOfRepair: says(
		"its row is as repair {reparo} has written it; override the row if it is right, or else simulate, and "+
			"approve with --accept repair",
		"a linha dele está como o reparo {reparo} a gravou; fixe a linha se está certa, ou então simule, e aprove "+
			"com --accept repair",
	),
	wouldOvertake: says(
		"its row has not reached the event {evento} at position {posicao}, whose effects nobody has sent; "+
			"wait for the consumer or repair that event, then resume",
		"a linha dele não chegou ao evento {evento}, na posição {posicao}, cujos efeitos ninguém enviou; "+
			"espere o consumidor ou repare esse evento, depois retome",
	),
	rowOutran: says(
		"its row has moved on beyond the folded events, and is not repaired; resume once the archive has the "+
			"row's version, or put a wrong version right",
		"a linha dele avançou além dos eventos dobrados, e não foi reparada; retome quando o arquivo tiver a "+
			"versão da linha, ou corrija uma versão errada",
	),
	hasUnlistedType: says(
		"its row may be right, because its key has events that the handler may not understand: {tipos}; handle them or "+
			"name them in the handler's ignores, or else simulate, and approve with --accept history",
		"a linha dele pode estar certa, porque a chave tem eventos que o manipulador pode não entender: {tipos}; trate-os "+
			"ou ponha-os em ignores do manipulador, ou então simule, e aprove com --accept history",
	),
	hasLaterType: says(
		"its row may be right, because it holds later events of type {tipos}, which the handler does not list; add that "+
			"type to the handler's events or ignores",
		"a linha dele pode estar certa, porque contém eventos posteriores do tipo {tipos}, que o manipulador não lista; "+
			"ponha esse tipo em events ou ignores do manipulador",
	),
	mayBeOfRepair: says(
		"repair {reparo} may have written its row; keep the row with an override, or else simulate, and approve with "+
			"--accept repair",
		"o reparo {reparo} pode ter gravado a linha dele; mantenha-a com uma exceção, ou então simule, e aprove com "+
			"--accept repair",
	),
	lacksBeginning: says(
		"its row may be right, because its key's events begin at version {primeira}, and those of other keys at "+
			"{usual}; import the missing events, or else simulate, and approve with --accept history",
		"a linha dele pode estar certa, porque os eventos da chave começam na versão {primeira}, e os de outras chaves "+
			"na {usual}; importe os eventos que faltam, ou então simule, e aprove com --accept history",
	),
}

// SourceUnread says that a row may hold events of a source that could not be read.
func SourceUnread(source string) Message { return say(sourceUnread, Args{"fonte": source}) }

// SourceRejectedKey says that a row may hold an event that a source has rejected.
func SourceRejectedKey(source string) Message { return say(sourceRejectedKey, Args{"fonte": source}) }

// SourceRejectedAnyKey says that the history of any fold may lack an event that a source has rejected.
func SourceRejectedAnyKey(source string) Message {
	return say(sourceRejectedAny, Args{"fonte": source})
}

// RowOfRepair says that a write would take back what a repair file has written.
func RowOfRepair(repair string) Message { return say(rowOfRepair, Args{"reparo": repair}) }

// WouldOvertake says that a write would move a row past an event whose effects a consumer still owes.
func WouldOvertake(event string, position int64) Message {
	return say(wouldOvertake, Args{"evento": event, "posicao": strconv.FormatInt(position, 10)})
}

// RowOutran says that the row of a fold has moved on before its repair was written.
func RowOutran() Message { return say(rowOutran, nil) }

// HasUnlistedType says that a fold would lack events that seem to change its row.
func HasUnlistedType(types []string) Message {
	return say(hasUnlistedType, Args{"tipos": strings.Join(types, ", ")})
}

// HasLaterType says that a row which is no fold holds events that may have changed it.
func HasLaterType(types []string) Message {
	return say(hasLaterType, Args{"tipos": strings.Join(types, ", ")})
}

// MayBeOfRepair says that nothing shows any more whether a repair file has written a row.
func MayBeOfRepair(repair string) Message { return say(mayBeOfRepair, Args{"reparo": repair}) }

// LacksBeginning says that a fold would begin later than those of most keys.
func LacksBeginning(first, usual int64) Message {
	return say(lacksBeginning, Args{"primeira": strconv.FormatInt(first, 10), "usual": strconv.FormatInt(usual, 10)})
}

// LeavesRow reports whether the message says why an apply has chosen not to write a row.
func (m Message) LeavesRow() bool {
	return slices.Contains([]Code{
		rowEdited, sourceUnread, sourceRejectedKey, sourceRejectedAny, rowOfRepair, wouldOvertake, rowOutran,
		hasUnlistedType, hasLaterType, mayBeOfRepair, lacksBeginning,
	}, m.code)
}
