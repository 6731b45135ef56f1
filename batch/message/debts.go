package message

import "reprise.dev/reprise/schema/bilingual"

// What an approval owes, and what a statement must not do twice.
const (
	owed           Code = "devidos"
	repeatsBooking Code = "lancaria-de-novo"
)

var debts = catalogue{
	owed: counts(
		bilingual.Text{
			"{n} approved effect was not sent, because the handler no longer returns it",
			"{n} efeito aprovado não foi enviado, porque o manipulador não o devolve mais",
		},
		bilingual.Text{
			"{n} approved effects were not sent, because the handler no longer returns them",
			"{n} efeitos aprovados não foram enviados, porque o manipulador não os devolve mais",
		},
	),
	repeatsBooking: says(
		"the statement of {tipo} would book the whole amount of {original} once more; give {tipo} a provider of its "+
			"own, whose statement books the difference between @told.MEMBER and @true.MEMBER, or reverses @told.MEMBER. If its "+
			"row is only a message, set notice = true in the table of {tipo}",
		"o comando de {tipo} lançaria mais uma vez o valor inteiro de {original}; dê a {tipo} um provedor próprio, "+
			"cujo comando lance a diferença entre @told.MEMBRO e @true.MEMBRO, ou estorne @told.MEMBRO. Se a linha dele "+
			"é só uma mensagem, ponha notice = true na tabela de {tipo}",
	),
}

// Owed says that an apply has not sent some approved effects, because its handler no longer returns them.
func Owed(n int64) Message { return say(owed, Args{"n": n}) }

// RepeatsBooking says that the statement of a correction or retraction would book the whole amount again.
func RepeatsBooking(kind, original string) Message {
	return say(repeatsBooking, Args{"tipo": kind, "original": original})
}
