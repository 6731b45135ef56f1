package slips

import (
	"strings"

	"reprise.dev/reprise/schema/bilingual"
)

// explanations has the cause and the cure for each name.
var explanations = map[Name]error{
	SharedRows: bilingual.New(
		"the statements for different rows write the same rows of a table; look for a lost @ or condition, as in where id = @id",
		"os comandos de linhas diferentes gravam as mesmas linhas de uma tabela; procure um @ ou uma condição que falta, como em where id = @id"),
	MissingMember: bilingual.New(
		`the request reads a member that no planned row has, and would send null; write it as .content.COLUMN, or give it a default such as "// null"`,
		`a chamada lê um membro que nenhuma linha planejada tem, e enviaria null; escreva-o como .content.COLUNA, ou dê-lhe um padrão como "// null"`),
	NullNumber: bilingual.New(
		"a null would leave in the place of a number, and a provider may then take the whole amount; leave such rows out, or use coalesce",
		"um nulo sairia no lugar de um número, e um provedor pode então usar o valor inteiro; deixe essas linhas de fora, ou use coalesce"),
	AbsentMember: bilingual.New(
		`the request reads a member that no planned row has at that place, and would send null or its default; write a column as .content.COLUMN, and give an optional member of JSON a default such as "// null"`,
		`a chamada lê um membro que nenhuma linha planejada tem nesse lugar, e enviaria null ou o padrão; escreva uma coluna como .content.COLUNA, e dê a um membro opcional de JSON um padrão como "// null"`),
	EqualRequests: bilingual.New(
		"different rows would send the very same thing; look for a join that finds one thing several times",
		"linhas diferentes enviariam exatamente a mesma coisa; procure um join que encontra a mesma coisa várias vezes"),
	NoChange: bilingual.New(
		"the statement changes nothing; look for a lost @, as in set cents = @cents",
		"o comando não muda nada; procure um @ que falta, como em set cents = @cents"),
	ManyRows: bilingual.New(
		"the statement writes far more rows than it was given; check its conditions",
		"o comando grava muito mais linhas do que recebeu; confira as condições dele"),
	UnstableID: bilingual.New(
		"the id may name another row at the next reading, so rows would be lost or repeated; select the table's key, as in a || '/' || b as id",
		"o id pode indicar outra linha na próxima leitura, e linhas seriam perdidas ou repetidas; selecione a chave da tabela, como em a || '/' || b as id"),
	Placeholder: bilingual.New(
		`a placeholder would leave as it is typed; a request takes "\(.content.id)", also in its path, and a statement takes @id outside quotes`,
		`um marcador sairia como foi digitado; uma chamada usa "\(.content.id)", também em path, e um comando usa @id fora das aspas`),
	PathValue: bilingual.New(
		`a value changes the request's path; write "\(.content.id | @uri)", and leave out rows where it is empty`,
		`um valor muda o caminho da chamada; escreva "\(.content.id | @uri)", e deixe de fora as linhas em que ele é vazio`),
	JSONText: bilingual.New(
		"a text that holds a JSON object or list would be stored as one JSON string; write @name::text::jsonb to parse it",
		"um texto que contém um objeto ou lista JSON seria gravado como uma só string JSON; escreva @nome::text::jsonb para interpretá-lo"),
	ChangedValues: bilingual.New(
		"rows that have begun would go on with planned values that the query no longer has",
		"linhas que já começaram continuariam com valores planejados que a consulta não tem mais"),
	ExportColumn: bilingual.New(
		"a column splits the export's lines by a few words, by signs or by lacking values, and all count as sent; name any that were not with --not-sent COLUMN=VALUE",
		"uma coluna divide as linhas da exportação por poucas palavras, por sinais ou por valores ausentes, e todas contam como enviadas; indique as que não foram com --not-sent COLUNA=VALOR"),
	AddedStep: bilingual.New(
		"rows get an added step, although the query no longer finds them",
		"linhas recebem um passo acrescentado, embora a consulta não as encontre mais"),
	LateRow: bilingual.New(
		"rows would leave after later ones that have gone already",
		"linhas sairiam depois de outras posteriores que já saíram"),
	AnswerMember: bilingual.New(
		`a read takes a member that no answer has, and so goes by null; check its spelling and the URL, or give it a default such as "// null"`,
		`uma leitura usa um membro que nenhuma resposta tem, e por isso vale null; confira a grafia e a URL, ou dê-lhe um padrão como "// null"`),
	ChangedReading: bilingual.New(
		"rows that have begun would get a request, although the reads no longer confirm them",
		"linhas que já começaram receberiam uma chamada, embora as leituras não as confirmem mais"),
	ChangedID: bilingual.New(
		"the id has changed since steps have run, so repaired rows may come back as new ones",
		"o id mudou desde que passos foram executados, e linhas reparadas podem voltar como novas"),
	ReplacedStep: bilingual.New(
		"rows have had a step that the file no longer gives them, so the one in its place may pay them twice",
		"linhas tiveram um passo que o arquivo não lhes dá mais, e o que o substitui pode pagá-las duas vezes"),
	EmptyGroups: bilingual.New(
		"a step for groups lacks rows for which its when is true, because those skip every step without per",
		"um passo de grupos não tem linhas para as quais o when dele é verdadeiro, pois elas pulam todos os passos sem per"),
	ConvertedValue: bilingual.New(
		"a parameter is converted from its column's type as in psql, which gives another value than its JSON has; for that of the JSON, write (to_json(@name) #>> '{}')",
		"um parâmetro é convertido do tipo da sua coluna como no psql, o que dá um valor diferente do seu JSON; para o do JSON, escreva (to_json(@nome) #>> '{}')"),
	UndoneGroup: bilingual.New("undone groups get their steps again", "grupos desfeitos recebem os passos de novo"),
	CheckedProvider: bilingual.New(
		"a step goes where a checked effect goes; to send lost ones, repair the check of their day instead",
		"um passo vai para onde vai um efeito verificado; para enviar os perdidos, repare a verificação do dia deles"),
	SentByReplay: bilingual.New(
		"a handler's replay, or a consumer that caught up, has lately sent something to the same addresses or ids",
		"um replay de um manipulador, ou um consumidor atrasado, enviou há pouco algo para os mesmos endereços ou ids"),
	ForgottenRun: bilingual.New(
		"a restore may have lost a run of this repair, which --nothing-sent would repeat",
		"uma restauração pode ter perdido uma execução deste reparo, que --nothing-sent repetiria"),
	OtherRepair: bilingual.New(
		"another repair may have done the same work", "outro reparo pode ter feito o mesmo trabalho"),
}

// Explain returns the finding's name, cause, cure and example, in both languages.
func (f Finding) Explain() error {
	said := explanations[f.Name]
	if _, step, hasStep := strings.Cut(f.Kind, "."); hasStep {
		said = bilingual.Errorf("in step %s, %w", "no passo %s, %w", step, said)
	}
	switch {
	case f.Row != "" && f.Count > 1:
		said = bilingual.Errorf("%w. For %s and %d more: %s", "%w. Para %s e mais %d: %s", said, f.Row, f.Count-1, f.Example)
	case f.Row != "":
		said = bilingual.Errorf("%w. For %s: %s", "%w. Para %s: %s", said, f.Row, f.Example)
	case f.Example != "":
		said = bilingual.Errorf("%w. Found: %s", "%w. Encontrado: %s", said, f.Example)
	}
	return bilingual.Errorf("%s: %w", "%s: %w", f.Name, said)
}
