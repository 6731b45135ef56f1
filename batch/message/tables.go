package message

// Reasons why a handler's state does not fit its table.
const (
	stateMisfit     Code = "estado-nao-cabe"
	noTable         Code = "tabela-ausente"
	otherTable      Code = "tabela-parecida"
	notTable        Code = "nao-e-tabela"
	noColumn        Code = "coluna-ausente"
	columnTwice     Code = "coluna-repetida"
	columnCount     Code = "numero-de-colunas"
	generatedColumn Code = "coluna-gerada"
	wrongType       Code = "tipo-da-coluna"
	wrongMeasure    Code = "medida-sem-limite"
	keyNotUnique    Code = "chave-sem-indice-unico"
	versionNull     Code = "versao-pode-ser-nula"
	columnNeeded    Code = "coluna-obrigatoria"
	noRight         Code = "sem-direito"
	badValue        Code = "valor-nao-cabe"
	manyPlaces      Code = "casas-demais"
	tableTwice      Code = "tabela-repetida"
	listNeedsKey    Code = "lista-sem-chave"
	lacksPrefix     Code = "chave-sem-prefixo"
	keysMeet        Code = "chaves-na-mesma-linha"
	notList         Code = "nao-e-lista"
	rowTwice        Code = "linha-repetida"
	sharedEffect    Code = "efeito-de-dois"
	nothingToFollow Code = "efeito-sem-estado"
)

var tables = catalogue{
	stateMisfit: says(
		"the state of handler {manipulador} does not fit table {tabela}: {erros|; }",
		"o estado do manipulador {manipulador} não cabe na tabela {tabela}: {erros|; }",
	),
	noTable: says("there is no such table", "essa tabela não existe"),
	otherTable: says(
		"there is no such table, only {outras}: write it as in SQL",
		"essa tabela não existe, só {outras}: escreva-a como em SQL",
	),
	notTable: says("it is not a table", "não é uma tabela"),
	noColumn: says("there is no column {coluna}, only {outras}", "não há coluna {coluna}, só {outras}"),
	columnTwice: says(
		"column {coluna} is named twice",
		"a coluna {coluna} é citada duas vezes",
	),
	columnCount: says(
		"{tem} value columns are named: 1 to {limite}",
		"são citadas {tem} colunas de valores: de 1 a {limite}",
	),
	generatedColumn: says(
		"column {coluna} is computed by the database, and cannot be written",
		"a coluna {coluna} é calculada pelo banco e não pode ser gravada",
	),
	wrongType: says("column {coluna} is {tipo}, must be {aceitos}", "a coluna {coluna} é {tipo}, deve ser {aceitos}"),
	wrongMeasure: says(
		"column {coluna} is {tipo}; a measure is a whole number, or numeric with up to 18 digits, such as numeric(12,2)",
		"a coluna {coluna} é {tipo}; a medida é um número inteiro ou numeric com até 18 dígitos, como numeric(12,2)",
	),
	keyNotUnique: says(
		"column {coluna} is the key and has no unique index of its own: create unique index on {tabela} ({sql})",
		"a coluna {coluna} é a chave e não tem um índice único só dela: create unique index on {tabela} ({sql})",
	),
	versionNull: says(
		"column {coluna} is the version and may be null: alter table {tabela} alter column {sql} set not null",
		"a coluna {coluna} é a versão e pode ser nula: alter table {tabela} alter column {sql} set not null",
	),
	columnNeeded: says(
		"column {coluna} must not be null and has no default: name it among the values, or give it a default",
		"a coluna {coluna} não pode ser nula e não tem valor padrão: cite-a entre os valores ou dê a ela um valor padrão",
	),
	noRight: says(
		"this database role may not {direitos} column {coluna}",
		"este usuário do banco não tem o direito de {direitos} na coluna {coluna}",
	),
	tableTwice: says(
		"the handler names this table twice: each list needs a table of its own",
		"o manipulador cita esta tabela duas vezes: cada lista precisa de uma tabela só dela",
	),
	listNeedsKey: says(
		"the list needs a key: without one a row that changes is deleted, and that would reach {tabela} through its foreign key",
		"a lista precisa de key: sem ela uma linha que muda é apagada, o que atingiria {tabela} pela chave estrangeira",
	),
	lacksPrefix: says(
		"key {chave} names no row: it must be the key_prefix {prefixo} and then the row's key",
		"a chave {chave} não indica nenhuma linha: ela deve ser o key_prefix {prefixo} seguido da chave da linha",
	),
	keysMeet: says(
		"keys {chave} and {outra} both lead to row {linha} of {tabela}, so neither is written",
		"as chaves {chave} e {outra} levam ambas à linha {linha} de {tabela}, e por isso nenhuma é gravada",
	),
	notList: says(
		"{campo} = {valor} is not a list of objects; [] stands for no rows",
		"{campo} = {valor} não é uma lista de objetos; [] indica nenhuma linha",
	),
	rowTwice: says(
		"{campo} has two rows with {chave}: merge them in the handler, or leave out the list's key",
		"{campo} tem duas linhas com {chave}: junte-as no manipulador, ou omita o key da lista",
	),
	sharedEffect: says(
		"handlers {um} and {outro} may both want effect {tipo} of the same events, under one key: list the kinds of each in effects of its table [handlers.…]",
		"os manipuladores {um} e {outro} podem querer o efeito {tipo} dos mesmos eventos, sob uma só chave: liste os tipos de cada um em effects da tabela [handlers.…] dele",
	),
	nothingToFollow: says(
		`effect {tipo} follows only a state that was written (when = "se-gravado"), and handler {manipulador} keeps none`,
		`o efeito {tipo} só segue um estado gravado (when = "se-gravado"), e o manipulador {manipulador} não guarda nenhum`,
	),
	badValue: says(
		"{campo} = {valor} does not fit column {coluna}, which is {tipo}",
		"{campo} = {valor} não cabe na coluna {coluna}, que é {tipo}",
	),
	manyPlaces: says(
		"{campo} = {valor} has more decimal places than column {coluna}, which is {tipo}: round it in the handler, "+
			"or name the column in round = [...]",
		"{campo} = {valor} tem mais casas decimais que a coluna {coluna}, que é {tipo}: arredonde no manipulador, "+
			"ou cite a coluna em round = [...]",
	),
}

func StateMisfit(handler, table string, wrong []Message) Message {
	return say(stateMisfit, Args{"manipulador": handler, "tabela": table, "erros": wrong})
}

// NoTable: the table does not exist. alike are those whose name differs only in schema, case or quotes.
func NoTable(alike []string) Message {
	if len(alike) == 0 {
		return say(noTable, nil)
	}
	return say(otherTable, Args{"outras": texts(alike)})
}

// NotTable: the name belongs to something else, such as a view.
func NotTable() Message { return say(notTable, nil) }

// NoColumn: the table lacks a column; others are the existing ones.
func NoColumn(name string, others []string) Message {
	return say(noColumn, Args{"coluna": name, "outras": texts(others)})
}

// ColumnTwice: two values use the same column.
func ColumnTwice(name string) Message { return say(columnTwice, Args{"coluna": name}) }

// ColumnCount: there are no value columns, or too many.
func ColumnCount(has, most int) Message { return say(columnCount, Args{"tem": has, "limite": most}) }

// GeneratedColumn: the database computes the column itself.
func GeneratedColumn(name string) Message { return say(generatedColumn, Args{"coluna": name}) }

func WrongType(name, has string, accepted []string) Message {
	return say(wrongType, Args{"coluna": name, "tipo": has, "aceitos": texts(accepted)})
}

// WrongMeasure: the column's changes cannot be summed exactly.
func WrongMeasure(name, has string) Message {
	return say(wrongMeasure, Args{"coluna": name, "tipo": has})
}

// KeyNotUnique: the key has no unique index. quoted is the column's SQL name.
func KeyNotUnique(name, table, quoted string) Message {
	return say(keyNotUnique, Args{"coluna": name, "tabela": table, "sql": quoted})
}

// VersionNull: the version may be null. quoted is the column's SQL name.
func VersionNull(name, table, quoted string) Message {
	return say(versionNull, Args{"coluna": name, "tabela": table, "sql": quoted})
}

// NoRight: the database role lacks privileges on a column, such as "insert, update".
func NoRight(privileges, column string) Message {
	return say(noRight, Args{"direitos": privileges, "coluna": column})
}

// TableTwice: a child table is also the parent's, or that of another list.
func TableTwice() Message { return say(tableTwice, nil) }

// ListNeedsKey: replacing a child row would cascade to another table.
func ListNeedsKey(referrer string) Message { return say(listNeedsKey, Args{"tabela": referrer}) }

// LacksPrefix: the key of a row cannot be derived from that of an event.
func LacksPrefix(key, prefix string) Message {
	return say(lacksPrefix, Args{"chave": key, "prefixo": prefix})
}

// KeysMeet: the keys of two events lead to one row.
func KeysMeet(key, other, row, table string) Message {
	return say(keysMeet, Args{"chave": key, "outra": other, "linha": row, "tabela": table})
}

// NotList: the value for a child table is something else.
func NotList(field, value string) Message { return say(notList, Args{"campo": field, "valor": value}) }

// RowTwice: two items of a list have one key.
func RowTwice(field, key string) Message { return say(rowTwice, Args{"campo": field, "chave": key}) }

// SharedEffect: two handlers want the same kind of effect for the same events.
func SharedEffect(one, other, kind string) Message {
	return say(sharedEffect, Args{"um": one, "outro": other, "tipo": kind})
}

// NothingToFollow: an effect depends on a written state, but its handler has none.
func NothingToFollow(handler, kind string) Message {
	return say(nothingToFollow, Args{"manipulador": handler, "tipo": kind})
}

// BadValue: a value or key of an event's state does not fit its column.
func BadValue(field, value, column, columnType string) Message {
	return say(badValue, Args{"campo": field, "valor": value, "coluna": column, "tipo": columnType})
}

// ManyPlaces: a value of an event's state would lose decimal places in its column.
func ManyPlaces(field, value, column, columnType string) Message {
	return say(manyPlaces, Args{"campo": field, "valor": value, "coluna": column, "tipo": columnType})
}
