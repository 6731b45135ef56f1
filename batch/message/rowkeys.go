package message

import "reprise.dev/reprise/schema/bilingual"

// What Reprise says about a table that belongs to the application.
const (
	keyColumnsNotUnique Code = "chaves-sem-indice-unico"
	keyUniqueWithOthers Code = "chave-unica-com-outras"
	keyPartlyUnique     Code = "chave-unica-em-parte"
	keyLacksParts       Code = "chave-sem-partes"
	parentColumnCount   Code = "colunas-da-mae"
	wrongMark           Code = "tipo-da-marca"
	deletesMarked       Code = "apaga-com-marca"
	stateMarked         Code = "estado-marcado"
	omitMarked          Code = "omitidos-marcados"
	rowNeeded           Code = "linha-necessaria"
	rowsNeeded          Code = "linhas-necessarias"
	createsNoRows       Code = "nao-cria-linhas"
	tableAltered        Code = "tabela-alterada"
)

var rowKeys = catalogue{
	keyColumnsNotUnique: says(
		"columns {colunas} are the key and have no unique index of their own: create unique index on {tabela} ({sql})",
		"as colunas {colunas} são a chave e não têm um índice único só delas: create unique index on {tabela} ({sql})",
	),
	keyUniqueWithOthers: says(
		"column {coluna} is the key, but only {colunas} are unique together: name them in key_columns, or give it a "+
			"unique index of its own",
		"a coluna {coluna} é a chave, mas só {colunas} são únicas em conjunto: cite-as em key_columns, ou dê a ela um "+
			"índice único só dela",
	),
	keyPartlyUnique: says(
		`the key {colunas} is unique only where {condicao}: if that leaves out deleted rows, name their column in `+
			`deleted = "…"; otherwise give the key a unique index without a condition`,
		`a chave {colunas} só é única onde {condicao}: se isso exclui as linhas apagadas, cite a coluna delas em `+
			`deleted = "…"; se não, dê à chave um índice único sem condição`,
	),
	keyLacksParts: says(
		"key {chave} names no row: it must have the values of {colunas}, with the key_separator {separador} between them",
		"a chave {chave} não indica nenhuma linha: ela deve ter os valores de {colunas}, com o key_separator "+
			"{separador} entre eles",
	),
	parentColumnCount: says(
		"parent_columns must have one column for each of the parent's key, in the same sequence: {colunas}",
		"parent_columns deve ter uma coluna para cada uma da chave da linha-mãe, na mesma sequência: {colunas}",
	),
	wrongMark: says(
		"column {coluna} is {tipo} not null, and cannot mark deleted rows: an undeleted row must have null, false or 0",
		"a coluna {coluna} é {tipo} not null, e não pode marcar linhas apagadas: uma linha não apagada deve ter null, "+
			"false ou 0",
	),
	deletesMarked: says(
		"the handler deletes the row, but only the application marks rows of {tabela} as deleted: answer state: null",
		"o manipulador apaga a linha, mas só a aplicação marca linhas de {tabela} como apagadas: responda state: null",
	),
	stateMarked: says(
		"its row in {tabela} is marked as deleted, so it is not written and gets no effects",
		"a linha dele em {tabela} está marcada como apagada, e por isso não é gravada nem recebe efeitos",
	),
	omitMarked: counts(
		bilingual.Text{"{n} event of a row that is marked as deleted", "{n} evento de uma linha marcada como apagada"},
		bilingual.Text{"{n} events of rows that are marked as deleted", "{n} eventos de linhas marcadas como apagadas"},
	),
	rowNeeded: says(
		"{tabela} has no row for its key, and the handler has no value for the required {colunas}: let the "+
			"application create the row, then replay the key",
		"{tabela} não tem linha para a chave dele, e o manipulador não tem valor para o que é obrigatório, {colunas}: "+
			"deixe a aplicação criar a linha, depois reprocesse a chave",
	),
	rowsNeeded: counts(
		bilingual.Text{
			"{n} order has no row and will fail, because only the application can create one: {chaves}",
			"{n} pedido não tem linha e vai falhar, porque só a aplicação pode criá-la: {chaves}",
		},
		bilingual.Text{
			"{n} orders have no row and will fail, because only the application can create one: {chaves}",
			"{n} pedidos não têm linha e vão falhar, porque só a aplicação pode criá-la: {chaves}",
		},
	),
	createsNoRows: says(
		"Reprise cannot create rows of {tabela}, because the handler has no value for the required {colunas}; "+
			"it checks and repairs the rows that exist",
		"o Reprise não pode criar linhas de {tabela}, porque o manipulador não tem valor para o que é obrigatório, "+
			"{colunas}; ele verifica e repara as linhas que existem",
	),
	tableAltered: says(
		"table {tabela} was altered meanwhile; the work can be repeated",
		"a tabela {tabela} foi alterada nesse meio-tempo; o trabalho pode ser repetido",
	),
}

// KeyColumnsNotUnique is [KeyNotUnique] for a key of several columns.
func KeyColumnsNotUnique(names []string, table, quoted string) Message {
	return say(keyColumnsNotUnique, Args{"colunas": texts(names), "tabela": table, "sql": quoted})
}

// KeyUniqueWithOthers says that the key is only one of the columns of a unique index.
func KeyUniqueWithOthers(name string, all []string) Message {
	return say(keyUniqueWithOthers, Args{"coluna": name, "colunas": texts(all)})
}

// KeyPartlyUnique says that the key's unique index has a condition which the description does not explain.
func KeyPartlyUnique(names []string, condition string) Message {
	return say(keyPartlyUnique, Args{"colunas": texts(names), "condicao": condition})
}

// KeyLacksParts says that an event's key has too few parts for a key of several columns.
func KeyLacksParts(key string, names []string, separator string) Message {
	return say(keyLacksParts, Args{"chave": key, "colunas": texts(names), "separador": separator})
}

// ParentColumnCount says that a child table names more or fewer columns than its parent's key has.
func ParentColumnCount(parentKey []string) Message {
	return say(parentColumnCount, Args{"colunas": texts(parentKey)})
}

// WrongMark says that a column has no value which could stand for an undeleted row.
func WrongMark(name, columnType string) Message {
	return say(wrongMark, Args{"coluna": name, "tipo": columnType})
}

// DeletesMarked says that a handler wants to delete a row of a table that keeps its deleted rows.
func DeletesMarked(table string) Message { return say(deletesMarked, Args{"tabela": table}) }

// StateMarked says that the application has marked a key's row as deleted.
func StateMarked(table string) Message { return say(stateMarked, Args{"tabela": table}) }

// OmittedMarked counts the events that were not compared, because their rows are marked as deleted.
func OmittedMarked(n int64) Message { return say(omitMarked, Args{"n": n}) }

// RowNeeded says that a key has no row, and that the handler cannot fill all required columns of a new one.
func RowNeeded(table string, required []string) Message {
	return say(rowNeeded, Args{"tabela": table, "colunas": texts(required)})
}

// RowsNeeded counts the keys of a simulation that an apply would fail with [RowNeeded].
func RowsNeeded(n int64, keys []string) Message {
	return say(rowsNeeded, Args{"n": n, "chaves": texts(keys)})
}

// CreatesNoRows says that a table has required columns which the handler does not own.
func CreatesNoRows(table string, required []string) Message {
	return say(createsNoRows, Args{"tabela": table, "colunas": texts(required)})
}

// TableAltered says that a table is no longer as it was when the work began.
func TableAltered(table string) Message { return say(tableAltered, Args{"tabela": table}) }
