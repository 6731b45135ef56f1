package main

const (
	rowStatements = "../batch/handler/state/stepwise.go"
	rowRevert     = "../batch/handler/state/revert.go"
	rowChildren   = "../batch/handler/state/children.go"
	rowKeys       = "../batch/handler/state/key.go"
	rowFold       = "../batch/rows/write/livefold.go"
	rowLocks      = "../batch/rows/write/refusal.go"
	rowOrder      = "../batch/rows/write/stepwriter.go"
	rowHistory    = "../batch/handler/projection/history.go"
	rowClaims     = "../batch/handler/state/locks.go"
	rowGiveWay    = "../batch/rows/giveway/giveway.go"
	rowShard      = "../batch/rows/write/shard.go"
	rowBatch      = "../batch/rows/write/batch.go"
	rowSteps      = "../batch/rows/write/stepwise.go"
	rowLive       = "../batch/rows/write/live.go"
	rowRestore    = "../batch/store/revert/rows.go"
)

// rowFiles are tested in batch/rows/write.
var rowFiles = []string{
	rowStatements, rowRevert, rowChildren, rowKeys, rowFold, rowLocks, rowOrder, rowHistory,
	rowClaims, rowGiveWay, rowShard, rowBatch, rowSteps, rowLive, rowRestore,
}

// A replay never damages a team's table.
var rows = []mutant{
	{"rows: a tombstone guards its key", rowStatements, `, {{.Tombstone "wanted.pedido"}})`, ")"},
	{"rows: a skipped row fails", rowStatements, "when not seen.igual then 'dropped'", ""},
	{"rows: a deletion excludes writers", rowLocks, "pg_advisory_xact_lock`", "pg_advisory_xact_lock_shared`"},
	{"rows: a temporary error is no refusal", rowLocks, " && !slices.Contains(temporary, class)", ` && class != ""`},
	{"rows: a value passes between shards", rowOrder, "if w.Partial && dependsOnOthers", "if false && dependsOnOthers"},
	{"rows: a refused key keeps its row", rowOrder, "return w.changed[key]", "return false"},
	{"rows: a revert spares what others added", rowRevert, " {{.Deletable}}", ""},
	{"rows: a revert detaches nothing", rowRevert, " {{.Restorable}}", ""},
	{
		"rows: a revert spares a later deletion", rowRevert,
		` and diff.depois_versao = {{.Tombstone "diff.pedido_id"}}`, "",
	},
	{"rows: an inherited row is remembered", rowHistory, "case history.Unarchived:", "case false:"},
	{"rows: a fold does not go on from version 0", rowFold, " || included[row.Key]", " || included[row.Key] && false"},
	{"rows: keys that meet fail", rowKeys, "where o.chave <> u.chave", "where false"},
	{
		"rows: an unchanged child row is not written", rowChildren,
		"where wanted_child.linha is distinct from stored_child.linha", "",
	},
	{"rows: a skipped child row fails its key", rowStatements, "when not (table inteiro) then 'dropped'", ""},
	{"rows: a skipped child row keeps its key from a revert", rowChildren, "where not (table inteiro)", "where false"},
	{
		"rows: children are read after their parent's last write", rowChildren,
		`locked."reprise:xmin" = stored."reprise:xmin"`, "true",
	},
	{"rows: children are locked before they are read", rowOrder, `; lock != ""`, `; lock == "-"`},
	{"rows: a revert spares a child row that others added to", rowChildren, "where true {{.Deletable}}", ""},
	{"rows: a revert restores orphans", rowChildren, "from tem{{.N}} where orfa", "from tem{{.N}} where false"},
	{"rows: a hole fails its key", rowHistory, "case history.Events < history.Newest-base:", "case false:"},
	{"rows: a statement does not wait for a row", rowClaims, `waitMarker, "nowait")`, `waitMarker, "")`},
	{"rows: an update lets others refer to its row", rowClaims, "lockToUpdate = \"for no key update \"", "lockToUpdate = \"for update \""},
	{"rows: a unique value that stays is not assigned", rowClaims, "c.child == nil && !c.InUnique", "c.child == nil"},
	{
		"rows: a revert waits for a new reference", rowRevert,
		`exposed := "wanted.antes_versao is null"`, `exposed := "false"`,
	},
	{"rows: a lock ends a batch", rowGiveWay, "pg.Code == pgerrcode.LockNotAvailable", "pg.Code == pgerrcode.Warning"},
	{"rows: a trigger cannot catch the end of a wait", rowGiveWay, "if g.reachesTrigger {", "if false {"},
	{"rows: a cancelled transaction rolls back", rowGiveWay, "cmp.Or(g.watch.stop(), err)", "cmp.Or(err, []error{g.watch.stop(), nil}[1])"},
	{"rows: a busy key is remembered", rowShard, "slices.Concat(next.Busy, batch.busy)", "slices.Concat(next.Busy)"},
	{"rows: a batch is counted once", rowShard, "and lotes = @batches", "and @batches::bigint >= 0"},
	{
		"rows: a shard stays with its job", rowShard,
		"starts_with(escritor, @valid_prefix) is not true", "@valid_prefix::text <> ''",
	},
	{"rows: refusals add up over batches", rowOrder, "w.Refused+refused > w.Most", "refused > w.Most"},
	{"rows: a key waits for its busy partner", rowSteps, " && len(batch.busy) == 0", ""},
	{"rows: dependent keys are written together", rowBatch, "b.together && len(b.busy) > 0", "b.together && len(b.busy) < 0"},
	{"rows: a live chunk is not cut between partners", rowLive, "Partial: batch.partial", "Partial: false"},
	{"rows: a deletion waits for rows that move away", rowOrder, "w.Partial && w.Table.CascadesWithin()", "false"},
	{"rows: a revert trades values between batches", rowRestore, "len(last.refused) > 1 &&", "len(last.refused) < 0 &&"},
}
