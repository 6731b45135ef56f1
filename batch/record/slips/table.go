package slips

// slip is a line of the table.
type slip struct {
	name Name
	// The explanation has the cause and the cure.
	english, portuguese string
}

// table has every fault and doubt. A new one needs its line here, its detector, and its paragraph in the manual.
//
// The detectors about the past of a repair are in cmd/internal/repair/doubts, those about its requests in
// batch/provider/internal/examine, and those about a running statement in batch/provider/statement.
var table = []slip{
	{
		SharedRows,
		"the statements for different rows write the same rows of a table; look for a lost @ or condition, as in where id = @id",
		"os comandos de linhas diferentes gravam as mesmas linhas de uma tabela; procure um @ ou uma condição que falta, como em where id = @id",
	},
	{
		MissingMember,
		`the request reads a member that no planned row has, and would send null; write it as .content.COLUMN, or give it a default such as "// null"`,
		`a chamada lê um membro que nenhuma linha planejada tem, e enviaria null; escreva-o como .content.COLUNA, ou dê-lhe um padrão como "// null"`,
	},
	{
		NullNumber,
		`a null would leave in the place of a number, and a provider may then take the whole amount; leave such rows out, or use coalesce. If the number is optional, say so with "// null", as in (.content.tip // null)`,
		`um nulo sairia no lugar de um número, e um provedor pode então usar o valor inteiro; deixe essas linhas de fora, ou use coalesce. Se o número é opcional, diga isso com "// null", como em (.content.gorjeta // null)`,
	},
	{
		InexactAmount,
		`jq computes decimals in floating point, so an amount may be a cent off; compute it in the query, where numeric is exact, as in round(owed * 100) as cents. Or take whole cents first with "* 100 | round", multiply only by whole numbers, and divide last`,
		`o jq calcula decimais em ponto flutuante, por isso um valor pode errar por um centavo; calcule-o na consulta, onde numeric é exato, como em round(devido * 100) as centavos. Ou tome antes os centavos inteiros com "* 100 | round", multiplique só por inteiros, e divida por último`,
	},
	{
		AbsentMember,
		`the request reads a member that no planned row has at that place, and would send null or its default; write a column as .content.COLUMN, and give an optional member of JSON a default such as "// null"`,
		`a chamada lê um membro que nenhuma linha planejada tem nesse lugar, e enviaria null ou o padrão; escreva uma coluna como .content.COLUNA, e dê a um membro opcional de JSON um padrão como "// null"`,
	},
	{
		EqualRequests,
		"different rows would send the very same thing; look for a join that finds one thing several times",
		"linhas diferentes enviariam exatamente a mesma coisa; procure um join que encontra a mesma coisa várias vezes",
	},
	{
		NoChange,
		"the statement changes nothing; look for a lost @, as in set cents = @cents",
		"o comando não muda nada; procure um @ que falta, como em set cents = @cents",
	},
	{
		ManyRows,
		"the statement writes far more rows than it was given, or a row that has nothing to do with the planned one; check its conditions",
		"o comando grava muito mais linhas do que recebeu, ou uma linha que nada tem a ver com a planejada; confira as condições dele",
	},
	{
		Cascade,
		"a foreign key has deleted rows of a table that the statement does not name; move them in an earlier step, or name them, as in with gone as (delete from lines where order_id = @id) delete …",
		"uma chave estrangeira apagou linhas de uma tabela que o comando não menciona; mova-as em um passo anterior, ou mencione-as, como em with fora as (delete from itens where pedido = @id) delete …",
	},
	{
		UnstableID,
		"the id may name another row at the next reading, so rows would be lost or repeated; select the table's key, as in a || '/' || b as id",
		"o id pode indicar outra linha na próxima leitura, e linhas seriam perdidas ou repetidas; selecione a chave da tabela, como em a || '/' || b as id",
	},
	{
		Placeholder,
		`a placeholder would leave as it is typed; a request takes "\(.content.id)", also in its path, and a statement takes @id outside quotes`,
		`um marcador sairia como foi digitado; uma chamada usa "\(.content.id)", também em path, e um comando usa @id fora das aspas`,
	},
	{
		PathValue,
		`a value changes the request's path; write "\(.content.id | @uri)", and leave out rows where it is empty`,
		`um valor muda o caminho da chamada; escreva "\(.content.id | @uri)", e deixe de fora as linhas em que ele é vazio`,
	},
	{
		JSONText,
		"a text that holds a JSON object or list would be stored as one JSON string; write @name::text::jsonb to parse it",
		"um texto que contém um objeto ou lista JSON seria gravado como uma só string JSON; escreva @nome::text::jsonb para interpretá-lo",
	},
	{
		ChangedValues,
		"rows that have begun would go on with planned values that the query no longer has",
		"linhas que já começaram continuariam com valores planejados que a consulta não tem mais",
	},
	{
		ExportColumn,
		"a column splits the export's lines by a few words, by signs or by lacking values, and all count as sent; name any that were not with --not-sent COLUMN=VALUE",
		"uma coluna divide as linhas da exportação por poucas palavras, por sinais ou por valores ausentes, e todas contam como enviadas; indique as que não foram com --not-sent COLUNA=VALOR",
	},
	{
		AddedStep,
		"rows get an added step, although the query no longer finds them",
		"linhas recebem um passo acrescentado, embora a consulta não as encontre mais",
	},
	{
		LateRow,
		"rows would leave after later ones that have gone already",
		"linhas sairiam depois de outras posteriores que já saíram",
	},
	{
		AnswerMember,
		`a read takes a member that all or most answers lack, or that a null cuts off, and so goes by null; check its spelling and the URL, or give it a default such as "// null"`,
		`uma leitura usa um membro que falta em todas as respostas ou na maioria, ou que um nulo corta, e por isso vale null; confira a grafia e a URL, ou dê-lhe um padrão como "// null"`,
	},
	{
		ChangedReading,
		"a request may have happened for a row, and the query or the reads no longer confirm that row; if somebody else has done the request, another attempt repeats it",
		"uma chamada pode ter acontecido para uma linha, e a consulta ou as leituras não confirmam mais essa linha; se outra pessoa fez a chamada, uma nova tentativa a repete",
	},
	{
		ChangedID,
		"the id has changed since steps have run, so repaired rows may come back as new ones",
		"o id mudou desde que passos foram executados, e linhas reparadas podem voltar como novas",
	},
	{
		ReplacedStep,
		"rows have had a step that the file no longer gives them, so the one in its place may pay them twice",
		"linhas tiveram um passo que o arquivo não lhes dá mais, e o que o substitui pode pagá-las duas vezes",
	},
	{
		EmptyGroups,
		"a step for groups lacks rows for which its when is true, because those skip every step without per",
		"um passo de grupos não tem linhas para as quais o when dele é verdadeiro, pois elas pulam todos os passos sem per",
	},
	{
		UndoneGroup,
		"undone groups get their steps again",
		"grupos desfeitos recebem os passos de novo",
	},
	{
		CheckedProvider,
		"a step goes where a checked effect goes; to send lost ones, repair the check of their day instead",
		"um passo vai para onde vai um efeito verificado; para enviar os perdidos, repare a verificação do dia deles",
	},
	{
		SentByReplay,
		"a handler's replay, or a consumer that caught up, has lately sent something to the same addresses or ids",
		"um replay de um manipulador, ou um consumidor atrasado, enviou há pouco algo para os mesmos endereços ou ids",
	},
	{
		ForgottenRun,
		"a restore may have lost a run of this repair, which --nothing-sent would repeat",
		"uma restauração pode ter perdido uma execução deste reparo, que --nothing-sent repetiria",
	},
	{
		OtherRepair,
		"another repair may have done the same work; leave the rows that it has repaired out of the query",
		"outro reparo pode ter feito o mesmo trabalho; deixe fora da consulta as linhas que ele reparou",
	},
	{
		"doubt:any-answer",
		`columns insists on no member of the answer, so a gateway's greeting would count as the provider's answer; also read a member that every real answer has, without a default, as in ".body.id as $id | …"`,
		`columns não exige nenhum membro da resposta, por isso a saudação de um gateway contaria como resposta do provedor; leia também um membro que toda resposta válida tem, sem padrão, como em ".body.id as $id | …"`,
	},
	{
		"doubt:own-write",
		"a statement for one row may change a value that a step uses for another; compute that value in the statement, as in set balance = balance + @cents",
		"o comando de uma linha pode mudar um valor que um passo usa para outra; calcule esse valor no comando, como em set saldo = saldo + @centavos",
	},
	{
		"doubt:still-found",
		"the steps have taken other rows out of the query, but not these; look for a trigger or a job that takes the write back",
		"os passos tiraram outras linhas da consulta, mas não estas; procure um gatilho ou uma rotina que desfaz a gravação",
	},
	{
		"doubt:export-outcome",
		"a column of the export may show that some lines have failed or are payments, and all count as sent; name those with --not-sent COLUMN=VALUE",
		"uma coluna da exportação pode mostrar que algumas linhas falharam ou são pagamentos, e todas contam como enviadas; indique-as com --not-sent COLUNA=VALOR",
	},
	{
		"doubt:export-amount",
		"lines of the export have other amounts than their rows, which a reviewer would have to decide; if they are of something else, such as payments or other refunds, take them out of the export",
		"linhas da exportação têm valores diferentes dos das linhas do reparo, que um revisor teria de decidir; se são de outra coisa, como pagamentos ou outros reembolsos, tire-as da exportação",
	},
	{
		"doubt:sent-twice",
		"steps that are done have a second line in the export, and both stand, so somebody may have done them again; look at those lines, and take back what was done twice",
		"passos concluídos têm uma segunda linha na exportação, e as duas valem, então alguém pode tê-los feito de novo; confira essas linhas, e desfaça o que foi feito duas vezes",
	},
	{
		"doubt:other-export",
		"an earlier export has recorded steps as sent that this one lacks, although it covers their time; if the earlier one was wrong, take it back with --forget-sent",
		"uma exportação anterior registrou como enviados passos que faltam nesta, embora ela cubra o horário deles; se a anterior estava errada, retire-a com --forget-sent",
	},
	{
		"doubt:older-export",
		"an earlier run has stopped at a fresher export, which showed steps as sent that this one may lack, so that they would be sent again; give the fresher export",
		"uma execução anterior parou numa exportação mais recente, que mostrava como enviados passos que podem faltar nesta, e que seriam enviados de novo; informe a mais recente",
	},
	{
		"doubt:more-pages",
		"a read gets only the first page of a list, and the answer announces another; narrow the search, or raise its limit. If the first page is enough, give the read uncertain_answers = []",
		"uma leitura só recebe a primeira página de uma lista, e a resposta anuncia outra; restrinja a busca, ou aumente o limite. Se a primeira página basta, dê à leitura uncertain_answers = []",
	},
	{
		"doubt:late-request",
		"a read holds a row back only before its first step, so a request that somebody makes by hand after that would be repeated; make this step the first if it has no per, or accept that once nobody else works on these rows",
		"uma leitura só retém uma linha antes do primeiro passo, por isso uma chamada que alguém faça à mão depois disso seria repetida; ponha este passo primeiro se ele não tem per, ou aceite isso quando ninguém mais mexer nessas linhas",
	},
	{
		"doubt:read-columns",
		"rows share this column of a read's request and differ in another, so the first one's refund could skip the second; ask by the charge alone, or accept that if no two rows can get each other's answer",
		"linhas têm em comum esta coluna da chamada de uma leitura e diferem em outra, por isso o reembolso da primeira poderia fazer pular a segunda; consulte só pela cobrança, ou aceite isso se nenhuma linha pode receber a resposta de outra",
	},
	{
		"doubt:skipping-member",
		"a step for groups lists rows that skip a request, and may tell of a refund that was never made; to leave those rows out, give it the same when",
		"um passo de grupos lista linhas que pulam uma chamada, e pode falar de um reembolso que nunca foi feito; para deixá-las de fora, dê-lhe o mesmo when",
	},
	{
		"doubt:copied-keys",
		"this repair was planned in a database of another name, and would send the keys of that one, for which a shared provider does nothing twice; in a copy with other customers give the file another name, and after a restore or a renaming accept this",
		"este reparo foi planejado em um banco de outro nome, e enviaria as chaves daquele, para as quais um provedor comum não faz nada duas vezes; numa cópia com outros clientes dê outro nome ao arquivo, e depois de uma restauração ou renomeação aceite isto",
	},
}
