package main

// A runner that is older than the database gets no work.
var upgrades = []mutant{
	{"older: one without a version", function("upgrade/reprise_atual"), "is true", "is not false"},
	{"older: by one migration", function("upgrade/reprise_atual"), "p_esquema >=", "p_esquema + 1 >="},
	{"older: gets no job", function("upgrade/reprise_tarefa_tomada"), "return null", "return new"},
	{"older: holds no replay", function("upgrade/reprise_condutor_mantido"), "return null", "return new"},
	{"older: gets no slot", function("upgrade/reprise_disparo_tomado"), "if exists", "if false and exists"},
	{"older: keeps no slot from others", function("upgrade/reprise_disparo_tomado"), "e.id = new.executor and ", ""},
}
