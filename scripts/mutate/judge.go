package main

const (
	judgeStates       = "../batch/judge/past/state.go"
	judgeOutcomes     = "../batch/judge/past/outcome.go"
	judgeEnds         = "../batch/judge/past/expected.go"
	judgeSifts        = "../batch/judge/past/sift.go"
	judgeShownEffects = "../batch/judge/check/effects.go"
	judgeEffects      = "../batch/judge/past/effects.go"
	judgeWaivers      = "../batch/judge/past/waiver.go"
	judgeCauses       = "../batch/judge/past/differences.go"
	judgeBehind       = "../batch/rows/teamrows/behind.go"
	judgeLag          = "../batch/record/lag/lag.go"
	judgeAsAccepted   = "../batch/judge/past/asaccepted.go"
	judgeVerdicts     = "../batch/judge/check/judge.go"
	judgeOutdates     = "../batch/judge/check/replace.go"
	judgeRechecks     = "../batch/judge/check/recheck.go"
	judgeRevisits     = "../batch/judge/check/revisit.go"
	judgeDays         = "../batch/judge/check/day.go"
	judgeDayResults   = "../batch/judge/deploy/days.go"
	judgeCompares     = "../batch/judge/check/rows.go"
	judgeCarries      = "../batch/judge/check/carried.sql"
	judgeTypes        = "../batch/judge/check/types.go"
	judgeEarlier      = "../batch/judge/deploy/earlier/earlier.go"
	judgeRecords      = "../batch/judge/deploy/conclude.go"
	judgeBacking      = "../batch/record/change/change.go"
	judgeExpects      = "../batch/handler/projection/expected.go"
	judgeCovers       = "../batch/handler/projection/expectedeffects.go"
	judgeContents     = "../batch/handler/accepted/content.go"
	judgeSweeps       = "../batch/send/doubtedcode.go"
	judgeNotices      = "../batch/judge/deploy/notice.go"
	judgeResets       = "../batch/store/lifecycle/delete.go"
)

var (
	judgeOverrides = function("override/excecao_decide")
	judgeRewrites  = function("override/excecao_regrava")
)

// judgeFiles are tested through the commands.
var judgeFiles = []string{
	judgeStates, judgeEffects, judgeLag, judgeAsAccepted, judgeVerdicts, judgeOutdates, judgeRevisits, judgeEarlier,
	judgeBacking, judgeExpects, judgeSweeps, judgeResets, judgeOverrides, judgeRewrites, judgeCauses, judgeCovers,
	judgeRecords, judgeRechecks, judgeWaivers, judgeDays, judgeDayResults, judgeCompares, judgeCarries, judgeBehind,
	judgeNotices, judgeOutcomes, judgeEnds, judgeSifts, judgeShownEffects,
}

// Every comparison has the same rules, and what a person decided stays true.
var judging = []mutant{
	{
		"judge: lag is no fault of a row", judgeOutcomes,
		"case lacksEvent && expected.Waits:", "case lacksEvent && false:",
	},
	{
		"judge: lag is no missing effect", judgeEffects,
		"case p.isLag(effect.event):", "case p.isLag(effect.event) && false:",
	},
	{"judge: a stuck consumer is no lag", judgeLag, "moved == nil || !moved.After(deadline)", "moved == nil"},
	{
		"judge: an effect that no event wants", judgeEffects,
		"&& kinds.WasWanted(entry) {", "&& kinds.WasWanted(entry) && false {",
	},
	{
		"judge: wrong after lag is checked again", judgeVerdicts,
		"@unlisted and sem_lista_em is null)", "@unlisted and false)",
	},
	{"judge: a check and an apply end in turn", judgeRevisits, "order by numero desc for update", "order by numero desc"},
	{
		"judge: a later day mends a row", judgeRevisits,
		"(verdict.restante->>'Absent')::bigint > 0)", "(verdict.restante->>'Absent')::bigint < 0)",
	},
	{
		"judge: a verdict outlasts an unsettled deploy", judgeOutdates,
		"(older.restante->>'OtherValue')::bigint > 0", "(older.restante->>'OtherValue')::bigint < 0",
	},
	{"judge: a verdict outlasts doubted code", judgeOutdates, " or present.duvidosa)", ")"},
	{
		"judge: doubted code follows undecided code", judgeOutdates,
		"(present.duvidosa and present.numero > finder.numero))", "false)",
	},
	{
		"judge: a row that stalled has a wrong column", earlierVerdicts,
		"where diff.antes_esperado is not null\n", "where diff.antes_esperado->'Lagged' = 'true'\n",
	},
	{"judge: a revert outdates later checks", judgeRechecks, "and not apply.revertendo", "and false"},
	{"judge: an erased message is no earlier fault", earlierVerdicts, "event.is_erased is not true", "true"},
	{"judge: an unshown member must be named", changeConcludes, "len(v.evidence.Changed) > 0 &&", "false &&"},
	{
		"judge: an erasure clears no code", doubtDecides,
		"erased += day.Result.Erased", "erased += 0 * day.Result.Erased",
	},
	{"judge: an old finding is passed on", judgeNotices, "for oldest != nil &&", "for false && oldest != nil &&"},
	{"judge: old counts cover no verdict", judgeOutdates, "> day.comparado_em)", "> day.comparado_em and false)"},
	{"judge: a covered day is checked again", judgeOutdates, "d.UnsettledSince == nil {", "false {"},
	{"judge: a lost type is no other input", changeLikeness, " && !r.lacksTypes", ""},
	{"judge: a later step covers a fold's message", judgeCovers, "if !inRow && r.Table", "if false && r.Table"},
	{"judge: a later message is compared", judgeCovers, "!entry.FirstAttempt.After(a.InForceSince)", "true"},
	{"judge: a changed column is accepted", changeConcludes, "v.addChangedColumns(&finding.Differences)", ""},
	{"judge: an older day is checked again", judgeRecords, "if len(finding.begins) > 0 {", "if false {"},
	{"judge: a gap is left to its check", changeConcludes, "earlier.Add(r.UndigestedMissing)", "_ = r.UndigestedMissing"},
	{
		"judge: own version, in one chunk", judgeOutcomes,
		"row := &rows[i]; row.Waits {", "row := &rows[i]; row.Waits && false {",
	},
	{
		"judge: own version, across chunks", judgeEnds,
		"ExpectedRow{State: event, Waits: p.isLag(event)}", "ExpectedRow{State: event}",
	},
	{"judge: own version, in a check", judgeCompares, "err == nil && at != nil {", "false {"},
	{"judge: a key that differs is simulated", judgeSifts, "p.found.keys[key] = true", "_ = key"},
	{"judge: own version, carried part way", judgeCompares, "|| isCarriedInPart:", "|| (isCarriedInPart && false):"},
	{"judge: own version, before an acceptance", earlierVerdicts, " or diff.antes_esperado is not null)", ")"},
	{"judge: a decision about a deleted row", judgeOutdates, "older.linhas_ausentes", "'{}'::bigint[]"},
	{"judge: a decision to accept during a check", judgeRechecks, "simulation.planejado_em < @accepted", "false"},
	{"judge: a decision to override during a check", judgeRechecks, "simulation.planejado_em is not null", "false"},
	{"judge: a decision is more than an edit", doubtDecides, "neverDiffered || v.isUnvouched()", "neverDiffered"},
	{
		"judge: own version, only if written", judgeBehind,
		"return !writesVersions &&", "return false && !writesVersions &&",
	},
	{"judge: due version, after a skipped event", judgeBehind, "and versao < lagging.waiting", "and false"},
	{"judge: due version, before a deletion", judgeBehind, "!deleted[row.OrderID]", "len(deleted) >= 0"},
	{
		"judge: due version, of a missing row", judgeBehind,
		"!writesVersions && row.BeforeVersion != nil })", "!writesVersions || row.BeforeVersion == nil })",
	},
	{"judge: due version, of a deletion", judgeCompares, "Delete: deletes,", "Delete: false,"},
	{"judge: due version, outlasts a later check", judgeOutdates, "older.linhas_contadas is not null", "false"},
	{"judge: due version, of a counted row", earlierVerdicts, "or diff.pedido_id in (", "or false and diff.pedido_id in ("},
	{
		"judge: due version, without a state", judgeBehind,
		"return !event.Leads() || !scopesql.Has", "return event.Version < due[event.Order] || !event.Leads() || !scopesql.Has",
	},
	{"judge: due version, on a day without states", judgeCauses, "case key.isOfAnyDay:", "case false:"},
	{"judge: due version, overridden", judgeOutdates, "and decision.mudanca is null", "and false"},
	{"judge: backing needs evidence", changeLikeness, "return later.Settled &&", "return false &&"},
	{"judge: backing of a rollback", changeLikeness, "isRollback := ", "isRollback := false && "},
	{"judge: own version, before later events", judgeStates, "lacksOnlyLaterEvents := ", "lacksOnlyLaterEvents := false && "},
	{"judge: a lift has its days checked", judgeRechecks, "or decision.suspensa_em is not null)", ")"},
	{"judge: an unhandled successor", judgeTypes, `!= "" && !isHandled(found.Successor)`, `!= "" && false`},
	{"judge: a usual type is gone", judgeTypes, "found.Usual >= minUsualEvents", "found.Usual < 0"},
	{"judge: a type that is lost later has vanished", changeLikeness, "v.SeenAt.After(since)", "false"},
	{"judge: a type that is lost earlier has not", changeLikeness, "v.SeenAt.After(since)", "true"},
	{
		"judge: a held correction counts once", judgeShownEffects,
		"and list.tipo_efeito <> all(@corrections::text[])", "and (true or list.tipo_efeito <> all(@corrections::text[]))",
	},
	{"judge: a reset keeps the digests before it", judgeResets, "then eventos else 0 end", "then 0 else 0 end"},

	{
		"judge: a fold goes on from a decision", judgeExpects,
		"thread.overrides = decisions.Overrides[thread.Order]", "_ = decisions",
	},
	{
		"judge: a row keeps its decided values", judgeExpects,
		"e.Value = after.integer\n\t\te.Values = after.values\n\t\te.Delete = after.absent", "_ = after",
	},
	{"judge: a correction keeps accepted values", judgeContents, "kept = append(kept, d.Member)", "_ = kept"},
	{"judge: a text quotes no other number", judgeContents, "quotesOtherNumber ||", "(quotesOtherNumber && false) ||"},
	{"judge: no number of a text moves alone", judgeContents, "|| movesUnexplained", "|| (movesUnexplained && false)"},
	{"judge: an override needs a second person", judgeOverrides, "vista.decidida_por = session_user", "false"},
	{"judge: a lifted override holds nothing", changeAccepts, " and decision.suspensa_em is null", ""},
	{"judge: a waiting override holds nothing", changeAccepts, " and decision.vigente_em is not null", ""},

	{"judge: a later fault is a check's", judgeCauses, "group.differsOnlyIn(accepted):", "false:"},
	{
		"judge: an unreached event is a later one", judgeCovers,
		"acceptance.UpTo || rowComesLater", "acceptance.UpTo; _ = rowComesLater",
	},
	{
		"judge: lag keeps no void verdict", judgeOutdates,
		"and version.aceito is not null", "and version.aceito is null",
	},
	{"judge: a rewrite ends what is right", judgeRewrites, "new.estado in ('concluido', 'parcial')", "false"},
	{"judge: accept takes the last deploy alone", changeKeeps, " && !member.NeedsNaming()", ""},
	{"judge: accept keeps no fault of a verdict", judgeEarlier, "lifted, checked,", "lifted, checked[:0],"},
	{"judge: accept keeps no fault of a fix", judgeEarlier, "met, fixed)", "met, fixed[:0])"},
	{"judge: a waiver excuses no whole day", judgeEarlier, "placed.Tally.Count() <= placed.Waived", "0 < placed.Waived"},
	{"judge: a waiver excuses no other member", judgeWaivers, "others += count", "_ = count"},
	{"judge: a waiver excuses no other row", judgeWaivers, "if !w.listsAllRows() {", "if true {"},
	{"judge: a verdict excuses no other row", judgeDays, "reported == len(rows)", "reported <= len(rows)"},
	{"judge: a verdict excuses no other value", judgeDays, "(diff.antes_versao is null or", "(true or"},
	{"judge: a fold carries a fault", judgeCompares, "case fault != nil:", "case fault != nil && false:"},
	{"judge: a fold carries no mended fault", judgeCarries, "@counts_all_rows::boolean and", "true and"},
	{"judge: a fold carries a restored fault", judgeCarries, "was_counted or was_restored", "was_counted"},
	{"judge: a fold carries a gap", judgeCompares, "c.now.hasUnknownRows = true", ""},
	{"judge: a fold carries a gap past a deploy", judgeCarries, "then 'Absent'", "then null"},
	{"judge: a fold carries a fault past a check", judgeOutdates, "(older.linhas_contadas)", "('{}'::bigint[])"},
	{"judge: a fold carries a gap past the archive", judgeCarries, " and versao = moved_on.stored_version", ""},
	{
		"judge: a fold carries a fault in a late row", judgeCompares,
		"if hasCaughtUp && c.wasCounted(shown)", "if false && c.wasCounted(shown)",
	},
	{"judge: a fold carries nothing for ever", judgeRechecks, "interval '1 day'", "interval '1 year'"},
	{"judge: an override keeps what was put off", judgeEffects, "p.listReservedOtherwise(event, effect, entry)", ""},
	{"judge: an accepted text is no earlier fault", earlierVerdicts, "&& !isReworded", "&& (!isReworded || true)"},
	{"judge: a new fault is referred anew", judgeDayResults, "result.Referred = 0", ""},
	{
		"judge: a day is repeated for each handler", judgeRechecks,
		"coalesce(newer_run.manipulador, @handler) = @handler", "true",
	},
	{"judge: a waiver excuses no other value", judgeWaivers, " && found.Recorded == before.Recorded", ""},
	{"judge: accept waits for a missing row", judgeEarlier, "Concat(lacking,", "Concat(lacking[:0],"},
	{
		"judge: late values are the deploy's", earlierVerdicts,
		"verdict.sem_lista_em < @deployed_at", "verdict.sem_lista_em < 'infinity'",
	},
	{
		"judge: a fix has the accepted members", judgeAsAccepted,
		"digests.earlier[id] != digests.now[id] {", "digests.earlier[id] != digests.now[id] && false {",
	},
	{
		"judge: a fix has the settled members", judgeAsAccepted,
		"if !decided.explains(id, digests) {", "if !decided.explains(id, digests) && false {",
	},

	{"judge: overruled code backs nothing", judgeBacking, "c.Versions[c.lastOverruling()+1:]", "c.Versions"},
	{"judge: doubt is inherited", doubtLineage, "(!contradictsBaseline ||", "(!contradictsBaseline && false ||"},
	{"judge: doubt stays with its differences", doubtLineage, "c.Omitted.Earlier > 0", "c.Omitted.Earlier < 0"},
	{"judge: doubt holds the sweep", judgeSweeps, "err != nil || trusted", "err != nil || trusted || true"},
	{"judge: doubt holds every unreviewed run", judgeSweeps, "!run.Live && !run.wasRedeployed", "!run.Live"},
	{"judge: the sweep sends what is unchanged", judgeSweeps, "!unchanged[reservation.Key]", "len(unchanged) >= 0"},
}
