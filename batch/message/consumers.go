package message

import "fmt"

// A live consumer that a deploy has left behind.
const (
	liveReplaced Code = "ao-vivo-codigo-substituido"
	liveRestart  Code = "ao-vivo-ate-reiniciar"
)

var consumers = catalogue{
	liveReplaced: says(
		"the live consumer {processo} still has code of {manipuladores} that a deploy has replaced",
		"o consumidor ao vivo {processo} ainda tem código de {manipuladores} que uma implantação substituiu",
	),
	liveRestart: says(
		"restart it with the new code: until then it writes and sends what the old code gives",
		"reinicie-o com o código novo: até lá ele grava e envia o que o código antigo dá",
	),
}

// LiveReplaced names a live consumer, and the handlers of which the runners have newer code.
func LiveReplaced(machine string, pid int, handlers []string) Message {
	return say(liveReplaced, Args{"processo": fmt.Sprintf("%s:%d", machine, pid), "manipuladores": texts(handlers)})
}

// LiveNeedsRestart is the remedy for [LiveReplaced].
func LiveNeedsRestart() Message { return say(liveRestart, nil) }
