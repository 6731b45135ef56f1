package main

const (
	tableCleanUp = "../batch/events/feed/table/cleanup.go"
	tableRead    = "../batch/events/feed/table/read.go"
	sourceHold   = "../batch/events/source/blockers.go"
	sourcePlace  = "../batch/events/source/sequence.go"
	sourceStore  = "../batch/events/source/archive.go"
	sourceMerge  = "../batch/events/internal/merge/merge.go"
)

var (
	eraseTargets = function("purge/expurga_alvos")
	eraseTraces  = function("purge/expurga_vestigios")
	eraseCovers  = function("purge/expurgo_abrange")
	eraseNeeds   = function("purge/expurgo_retidos")

	sourceFiles = []string{tableCleanUp, tableRead, sourceHold, sourceStore, sourcePlace, sourceMerge}
	eraseFiles  = []string{eraseTargets, eraseTraces, eraseCovers, eraseNeeds}
)

// A source loses nothing in silence and keeps each key's order, and an erasure takes all that nothing needs.
var intake = []mutant{
	{"source: one survivor proves nothing", tableCleanUp, "len(alive) > 1 && ", ""},
	{"source: survivors are the newest", tableCleanUp, " && slices.Equal(alive, r.Latest[gone:])", " && slices.IsSorted(alive)"},
	{"source: only few are rollbacks", tableCleanUp, "missing <= fewMissing && ", ""},
	{"source: numbers beyond the rows", tableRead, "r.round.goal = max(r.round.goal, r.round.issued)", ""},
	{"source: a rollback is cleared once", tableRead, "r.Cleared = new(o.goal)", ""},
	{"source: gaps are recorded", tableRead, "r.Gaps.add(r.After, r.value)", ""},
	{
		"source: a stored reject holds", sourceHold,
		"stored.firstOfKey(row); found", "stored.firstOfKey(row); found && false",
	},
	{"source: an illegible key holds", sourceHold, "if len(x.byValue) == 0 {", "if len(x.byValue) >= 0 {"},
	{
		"source: the archive's reject holds", sourceStore,
		"markedMore := s.markBlocked(", "markedMore := false && s.markBlocked(",
	},
	{
		"source: another source's reject holds", sourceHold,
		"return blocker, found && ", "return blocker, false && found && ",
	},
	{"source: a row that turned up has no place", sourcePlace, "= msg.Late || s.mode", "= s.mode"},
	{"source: a row that is read again has none", sourcePlace, "s.mode == modeReread || ", ""},
	{"source: the second hour", sourcePlace, "if second != 0 && ", "if false && "},
	{"source: the earlier event of a key first", sourceMerge, " && (!has || e.At <= at)", " && (has || at == 0)"},
	{"source: what others have not read", sourceMerge, "e.At <= horizon && ", ""},

	{"erase: only later events come back", eraseCovers, " and p_em <= ate", ""},
	{"erase: by its key", eraseCovers, ", sha256('p'::bytea || p_pedido)", ""},
	{"erase: an uncertain effect is owed", eraseNeeds, "a.estado = 'incerto'", "false"},
	{"erase: a replay needs it", eraseNeeds, "r.id = any(p_poupados)", "false"},
	{"erase: a finished check does not", eraseTargets, " and (r.modo = 'aplicar' or r.terminado_em is null)", ""},
	{"erase: a count changes nothing", eraseTargets, "where p_registro is not null\n", "where true\n"},
	{"erase: only their effects", eraseTraces, "'chave = any($8) and evento_id = any($1) and estado", "'estado"},
}
