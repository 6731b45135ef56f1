package schema

var AlteredTables = alteredTables
