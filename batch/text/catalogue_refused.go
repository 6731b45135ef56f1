package text

import "reprise.dev/reprise/schema/bilingual"

// Sending refused effects again.
var (
	RefusedTitle = bilingual.Text{"Send again what was refused?", "Reenviar o que foi recusado?"}
	RefusedWhat  = bilingual.Text{
		"A runner sends the content that its handler computes now. In a repair, run its command again.",
		"Um executor envia o conteúdo que o manipulador dele calcula agora. Num reparo, repita o comando dele.",
	}
	RefusedWhich     = bilingual.Text{"which", "quais"}
	RefusedThis      = bilingual.Text{"this one", "este"}
	RefusedAll       = bilingual.Text{"all %s of this list", "todos os %s desta lista"}
	RefusedNewest    = bilingual.Text{"the newest %s of this list", "os %s mais novos desta lista"}
	RefusedSure      = bilingual.Text{"for all, type %d", "para todos, digite %d"}
	RefusedReleased  = bilingual.Text{"refused effects to be sent again: %s", "efeitos recusados a reenviar: %s"}
	RefusedRequested = bilingual.Text{"waiting for a second person: %s", "à espera de uma segunda pessoa: %s"}
	RefusedLeft      = bilingual.Text{"left as they are: %s (%s)", "ficam como estão: %s (%s)"}
	RefusedAgain     = bilingual.Text{"%s is refused again.", "%s está recusado de novo."}
	RefusedUndo      = bilingual.Text{
		"The effect counts as refused again, unless a runner has begun to send it.",
		"O efeito volta a contar como recusado, a menos que um executor já tenha começado a enviá-lo.",
	}
	ResendWorksFrom = bilingual.Text{
		"A resend keeps the key, so the provider may only repeat its stored answer. It can work from %s.",
		"Um reenvio mantém a chave, e o provedor pode só repetir a resposta que guardou. Ele pode funcionar a partir de %s.",
	}
	RestoreMayLoseKey = bilingual.Text{
		"The restore may have lost a resend under another key. Search the provider by the request's values, not by this key.",
		"A restauração pode ter perdido um reenvio com outra chave. Procure no provedor pelos valores da chamada, não por esta chave.",
	}
	ResendSameKey = bilingual.Text{
		"A resend has the same key: while a provider remembers it, it may repeat its first answer, even an error.",
		"Um reenvio tem a mesma chave: enquanto o provedor se lembrar dela, pode repetir a primeira resposta, mesmo um erro.",
	}
)
