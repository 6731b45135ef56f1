package doubt

import "reprise.dev/reprise/schema/bilingual"

// Causes for which a provider's log leaves an effect in doubt.
const (
	SharedLine   = "shared-line"
	SeveralLines = "several-lines"
	OutsideSpan  = "outside-span"
	Respelled    = "respelled"
	CutID        = "cut-id"
	Unreadable   = "unreadable"
	Unchecked    = "unchecked"
	OpenOutcome  = "open-outcome"
	OnlyOpened   = "only-opened"
	OtherAmount  = "other-amount"
	OtherValue   = "other-value"
)

// Ground is the line of a log that leaves an effect in doubt. The record of a seed keeps it for the reviewer. It has
// no value of the line, because nothing can be erased from the chain of decisions.
type Ground struct {
	Cause string `json:"causa"`
	File  int    `json:"arquivo"` // among the seed's files, from 0
	Line  int64  `json:"linha"`
}

var causes = map[string]bilingual.Text{
	SharedLine: {"may be of this effect or of another", "pode ser deste efeito ou de outro"},
	SeveralLines: {
		"is one of several lines that may be of this effect", "é uma de várias linhas que podem ser deste efeito",
	},
	OutsideSpan: {
		"has the members of this effect, but lies outside its span of time",
		"tem os membros deste efeito, mas fica fora do seu intervalo de tempo",
	},
	Respelled: {
		"has the members of this effect in another spelling or unit, or one is empty",
		"tem os membros deste efeito em outra grafia ou unidade, ou um deles está vazio",
	},
	CutID: {
		"may have the id of this effect, which a spreadsheet has cut to 15 digits; export again, with that column as text",
		"pode ter o id deste efeito, que uma planilha cortou em 15 dígitos; exporte de novo, com essa coluna como texto",
	},
	OpenOutcome: {
		"is of this effect, but its message is still under way, or another line may be its failure",
		"é deste efeito, mas a mensagem ainda está a caminho, ou outra linha pode ser a falha dela",
	},
	OnlyOpened: {
		"is an opening or a click, of this effect's message or of another",
		"é uma abertura ou um clique, da mensagem deste efeito ou de outra",
	},
	OtherAmount: {
		"has the members of this effect, but another amount", "tem os membros deste efeito, mas outra quantia",
	},
	OtherValue: {
		"has the members of this effect, but differs in a column that agrees in the other lines",
		"tem os membros deste efeito, mas difere em uma coluna que confere nas outras linhas",
	},
	Unreadable: {
		"is of this effect, but does not show what was told", "é deste efeito, mas não mostra o que foi dito",
	},
	Unchecked: {
		"may be of this event, on which the handler fails", "pode ser deste evento, em que o manipulador falha",
	},
}

// Why words a ground for people, with the name of its file.
func (g Ground) Why(file string) error {
	cause := causes[g.Cause]
	return bilingual.Errorf("%s line %d "+cause[0], "%s linha %d "+cause[1], file, g.Line)
}
