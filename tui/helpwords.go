package tui

import (
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/screen"
)

// The last line of a screen has room for a word about each key, and the help for a sentence. A screen may give a key
// another word, and so another meaning. That is why the sentences are found by the word, and not by the key.

// describeKey returns what the key with a hint does on a screen. A hint without a sentence stands for itself.
func describeKey(e *screen.Env, on screen.ID, hint string) string {
	for _, sentences := range []map[bilingual.Text]bilingual.Text{keySentencesByScreen[on], keySentences} {
		for known, sentence := range sentences {
			if e.S(known) == hint {
				return e.S(sentence)
			}
		}
	}
	return hint
}

var keySentencesByScreen = map[screen.ID]map[bilingual.Text]bilingual.Text{
	screen.Overview: {
		text.KeyRepair:      {"approve the repair of the selected finding", "aprovar o reparo do achado selecionado"},
		text.KeyKeep:        {"keep what was found, because it is right", "manter o que foi achado, porque está certo"},
		text.KeyKeepRepair:  {"keep the rows that a repair file has written", "manter as linhas que um arquivo de reparo gravou"},
		text.KeyTrust:       {"trust the new code, so that scheduled applies go on", "confiar no código novo, para que as aplicações sigam"},
		text.KeyLater:       {"put the finding off; nothing is repaired or kept", "adiar o achado; isso nada repara nem mantém"},
		text.KeyItsFindings: {"give each finding of the incident a line", "dar uma linha a cada achado do incidente"},
		text.KeyDecide:      {"choose an answer to the selected finding", "escolher uma resposta ao achado selecionado"},
	},
	screen.Progress: {
		text.KeyView: {"show the partitions as a map or as a table", "mostrar as partições como mapa ou como tabela"},
	},
	screen.Review: {
		text.KeyView: {"group the effects by their cause, or list them again", "agrupar os efeitos pela causa, ou voltar a listá-los"},
		text.KeyOpen: {"show an effect's evidence, or the effects of a group", "mostrar as evidências de um efeito, ou os efeitos de um grupo"},
	},
	screen.Failures: {
		text.KeyOutcome: {"list the failures, or the events of another count", "listar as falhas, ou os eventos de outra contagem"},
	},
}

var keySentences = map[bilingual.Text]bilingual.Text{
	text.KeyScreen:  {"go to the screen with this number", "ir para a tela com este número"},
	text.KeyHelp:    {"show or close this help", "mostrar ou fechar esta ajuda"},
	text.KeyFilter:  {"filter the list, or search the open text", "filtrar a lista, ou buscar no texto aberto"},
	text.KeyCommand: {"type one of the commands", "digitar um dos comandos"},
	text.KeyCopy:    {"copy the selected id or command", "copiar o id ou o comando selecionado"},
	text.KeyExplain: {"show the history of the selected order", "mostrar o histórico do pedido selecionado"},
	text.KeyRefresh: {"read everything again, and redraw the screen", "ler tudo de novo, e redesenhar a tela"},
	text.KeyBack:    {"close what is open, clear the filter, or go back", "fechar o que está aberto, limpar o filtro, ou voltar"},
	text.KeyQuit:    {"quit the dashboard; replays continue", "sair do painel; os replays continuam"},
	text.KeySuspend: {"suspend the dashboard; fg brings it back", "suspender o painel; fg o traz de volta"},
	text.KeyStop:    {"emergency stop: let no effect leave", "parada de emergência: não deixar nenhum efeito sair"},

	text.KeyUp:       {"go up one line", "subir uma linha"},
	text.KeyDown:     {"go down one line", "descer uma linha"},
	text.KeyPageUp:   {"go to the previous page", "ir para a página anterior"},
	text.KeyPageDown: {"go to the next page", "ir para a próxima página"},
	text.KeyTop:      {"go to the first line", "ir para a primeira linha"},
	text.KeyBottom:   {"go to the last line", "ir para a última linha"},
	text.KeyLeft:     {"go left, or to the previous item", "ir para a esquerda, ou para o item anterior"},
	text.KeyRight:    {"go right, or to the next item", "ir para a direita, ou para o próximo item"},
	text.KeyFocus:    {"move between the list and its details", "alternar entre a lista e os detalhes"},
	text.KeyMatch:    {"go to the next or the previous match in a text", "ir para a próxima ocorrência num texto, ou para a anterior"},

	text.KeyOpen:                            {"open the selected line", "abrir a linha selecionada"},
	text.KeyNew:                             {"queue a new replay", "pôr um novo replay na fila"},
	text.KeyPause:                           {"pause the replay; it keeps its progress", "pausar o replay; ele guarda o andamento"},
	text.KeyResume:                          {"resume the replay where it has stopped", "retomar o replay de onde parou"},
	text.KeyCancel:                          {"cancel the replay; what it has done stays", "cancelar o replay; o que ele fez permanece"},
	text.KeyApprove:                         {"approve the simulation, to write its rows and send its effects", "aprovar a simulação, para gravar as linhas e enviar os efeitos"},
	text.KeyRevert:                          {"revert the rows that the apply wrote; sent effects stay", "reverter as linhas que o replay gravou; efeitos enviados ficam"},
	text.KeyToProgress:                      {"show the replay's progress", "mostrar o andamento do replay"},
	text.KeyToDiff:                          {"show the diff: the rows that the replay changes", "mostrar as diferenças: as linhas que o replay muda"},
	text.KeyToFailures:                      {"list the events that the replay could not process", "listar os eventos que o replay não pôde processar"},
	text.KeyToEffects:                       {"list the replay's effects", "listar os efeitos do replay"},
	text.KeyCounts:                          {"list the events or effects behind a count", "listar os eventos ou efeitos por trás de uma contagem"},
	{"go on or undo", "seguir ou desfazer"}: {"run the repair's file: go on, undo, redo, or answer a doubt", "executar o arquivo do reparo: seguir, desfazer, refazer, ou responder a uma dúvida"},
	{"throttle", "limitar"}:                 {"slow down the apply's rows and calls", "desacelerar as gravações e as chamadas do replay"},

	text.KeySort:     {"sort by the next column", "ordenar pela próxima coluna"},
	text.KeyShow:     {"show the differing, all, the new or the changed rows", "mostrar as linhas que diferem, todas, as novas ou as alteradas"},
	text.KeyHistory:  {"show the history of the selected order", "mostrar o histórico do pedido selecionado"},
	text.KeyDiffers:  {"list the effects that were sent with another value", "listar os efeitos enviados com outro valor"},
	text.KeyExport:   {"export the list to a file, as CSV or JSON", "exportar a lista para um arquivo, em CSV ou JSON"},
	text.KeyOverride: {"declare the row right as it is, so that repairs keep it", "declarar a linha certa como está, para que reparos a mantenham"},
	text.KeyLeaveOut: {"mark the row to leave it out of the approval", "marcar a linha para deixá-la fora da aprovação"},

	text.KeyRunNow:    {"run the selected task now", "executar agora a tarefa selecionada"},
	text.KeyOutcome:   {"list the effects of another outcome", "listar os efeitos de outro desfecho"},
	text.KeyToPayload: {"show the payload of the selected event", "mostrar o conteúdo do evento selecionado"},
	text.KeyToRun:     {"go to the replay of the selected line", "ir para o replay da linha selecionada"},

	text.KeyConfirm:                        {"confirm that the effect has arrived; nothing is sent", "confirmar que o efeito chegou; nada é enviado"},
	text.KeyResend:                         {"send the effect again", "reenviar o efeito"},
	text.KeyDiscard:                        {"discard the effect, so that it is never sent", "descartar o efeito, para que nunca seja enviado"},
	text.KeyUndo:                           {"undo a decision; the effect returns to the queue", "desfazer uma decisão; o efeito volta para a fila"},
	text.KeyAsk:                            {"ask the provider whether the effect has arrived", "consultar o provedor para saber se o efeito chegou"},
	text.KeyMark:                           {"mark the row, to decide several at once", "marcar a linha, para decidir várias de uma vez"},
	text.KeyMarkAll:                        {"mark all rows that the filter finds", "marcar todas as linhas que o filtro encontra"},
	{"mark up to here", "marcar até aqui"}: {"mark all rows from the last mark up to here", "marcar todas as linhas da última marca até aqui"},
	text.KeyUnmark:                         {"remove all marks", "remover todas as marcas"},
	text.KeyKind:                           {"show only one kind of effect; again for the next", "mostrar só um tipo de efeito; de novo para o próximo"},
	text.KeyReason:                         {"show only the effects with one reason; again for the next", "mostrar só os efeitos com um motivo; de novo para o próximo"},
	text.KeyOnlyRun:                        {"show only the effects of this one's replay, or all again", "mostrar só os efeitos do replay deste, ou todos de novo"},
	text.KeyLog:                            {"list the decisions that people have made", "listar as decisões que foram tomadas"},
	text.KeyItem:                           {"show the previous or the next effect", "mostrar o efeito anterior ou o próximo"},
	text.KeyPager:                          {"open the details in your pager, such as less", "abrir os detalhes no seu paginador, como o less"},
}
