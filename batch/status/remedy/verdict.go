package remedy

import (
	"cmp"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/shellword"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// ForVerdict returns the ways out of a check's finding. A verdict that is not open has none.
func ForVerdict(v record.Verdict) Ways {
	if !v.Open() {
		return nil
	}
	later := Way{Answer: Later, Action: Acknowledge, What: closesFinding(), Command: acknowledgeCheck(v)}
	if v.Left.Repaired != nil {
		return Ways{keepRepairedRows(v), repairBesideFile(v), later}
	}
	if repair := repairVerdict(v); v.Left.Doubtful != nil && repair.Action == Approve {
		return append(settleDoubtfulRows(v, repair), declareVerdictRight(v), later)
	}
	return Ways{repairVerdict(v), declareVerdictRight(v), later}
}

// settleDoubtfulRows offers the approval only while it has something else to mend, because it leaves those rows alone.
func settleDoubtfulRows(v record.Verdict, approval Way) (ways Ways) {
	rows := v.Left.Doubtful
	if names := slices.Concat(rows.LaterTypes, rows.Types); len(names) > 0 {
		ways = append(ways, Way{Answer: Repair, What: say(
			"deploy a handler that takes %s into account; or, if the handler is right as it is, add that to its ignores",
			"implante um manipulador que leve em conta %s; ou, se ele está certo como está, ponha isso em ignores",
			record.QuotedNames(names))})
	}
	if rows.WithRejects.Count > 0 {
		ways = append(ways, Way{
			Answer: Repair, Command: "reprise source rejects " + shellword.Quote(rows.RejectedBy),
			What: say("settle the rejected messages of these keys", "resolva as mensagens rejeitadas dessas chaves"),
		})
	}
	if rows.WithoutBeginning.Count > 0 {
		command := approval.Command + " --accept " + record.AcceptHistory
		ways = append(ways, Way{Answer: Repair, Place: InApproval, Command: command, What: say(
			"import the first events of these keys; only if none is missing, rebuild the rows",
			"importe os primeiros eventos destas chaves; só se nenhum faltar, refaça as linhas")})
	}
	if rows.Count() < v.Left.Count() && !v.Repair.HasTriedAll {
		approval.What = say("approve the repair of the other faults", "aprove o reparo das outras falhas")
		ways = append(ways, approval)
	}
	return ways
}

// keepRepairedRows keeps what a repair file has written, and none of the finding's other faults.
func keepRepairedRows(v record.Verdict) Way {
	rows := v.Left.Repaired
	way := declareVerdictRight(v)
	switch {
	case rows.Count == v.Left.Count() && !rows.HasDeleted && way.Action == Keep:
		way.What = keepsRowsOf(*rows)
	case rows.Count == int64(len(rows.Keys)):
		way = overrideRepairedRows(*rows, v.Handler)
	default:
		way = Way{Answer: Right, Place: InRepairedRows, Command: "reprise override add KEY" + withNote, What: say(
			"keep each row of repair %s; once the other faults are repaired, --keep-rows keeps all that differ",
			"mantenha cada linha do reparo %s; reparadas as outras falhas, --keep-rows mantém todas as que diferem",
			strings.Join(rows.Repairs, ", "))}
	}
	return way
}

func overrideRepairedRows(rows record.OfRepairs, handler string) Way {
	command := "reprise override add"
	for _, key := range rows.Keys {
		command += " " + shellword.Quote(key)
	}
	if handler != "" {
		command += " --handler " + shellword.Quote(handler)
	}
	return Way{Answer: Right, Place: InRepairedRows, Command: command + withNote, What: keepsRowsOf(rows)}
}

func keepsRowsOf(rows record.OfRepairs) message.Message {
	return say("keep the rows as written by repair %s", "mantenha as linhas como gravadas pelo reparo %s",
		strings.Join(rows.Repairs, ", "))
}

// repairBesideFile offers to take a repair file back only if the finding has nothing else to mend, or if an approval
// has mended what it could.
func repairBesideFile(v record.Verdict) Way {
	way := repairVerdict(v)
	switch {
	case way.Action != Approve:
	case v.Left.Repaired.Count < v.Left.Count() && !v.Repair.HasTriedAll:
		way.What = say("approve the repair of the other faults", "aprove o reparo das outras falhas")
	default:
		way.Action = "" // A plain approval would leave these rows alone, and so do nothing.
		way.Place = InApproval
		way.What = say("take back the rows of repair %s", "desfaça o que o reparo %s gravou",
			strings.Join(v.Left.Repaired.Repairs, ", "))
		way.Command += " --accept " + record.AcceptRepair
	}
	return way
}

func acknowledgeCheck(v record.Verdict, flags ...string) string {
	return strings.Join(append([]string{"reprise replay acknowledge", v.Replay}, flags...), " ") + withNote
}

func repairVerdict(v record.Verdict) Way {
	way := Way{Answer: Repair}
	switch left := v.Left; {
	case v.Under != "" || v.Doubted != "":
		way.What = say("decide about the new code first", "decida antes sobre o código novo")
		way.Place = InOtherFinding
		way.Command = "reprise change show " + shellword.Quote(cmp.Or(v.Doubted, v.Under))
	case v.Outdated:
		way.What = say("it is checked again once no deploy is undecided, and the consumer has caught up",
			"é verificado de novo quando não houver implantação por decidir, e o consumidor estiver em dia")
	case v.Omits != nil && v.Omits.Rejecting != "":
		way.What = say("retry or dismiss the rejected messages; the day is then checked again",
			"tente de novo ou dispense as mensagens rejeitadas; o dia é então verificado de novo")
		way.Place = InOtherFinding
		way.Command = "reprise source rejects " + shellword.Quote(v.Omits.Rejecting)
	case left.Unfinished && v.IsOfRotation():
		way.What = say("the next night checks these rows again", "a próxima noite verifica estas linhas de novo")
	case left.Unfinished:
		way.What = say("check its day again, with reprise schedule run --day",
			"verifique o dia de novo, com reprise schedule run --day")
	case !v.Repair.MendsNothing:
		way.Action = Approve
		way.What = say("approve the repair", "aprove o reparo")
		way.Command = "reprise replay approve " + v.Replay
		if v.Repair.HasOtherCode {
			way.Command += " --again"
		}
		if v.Repair.ApplyID != "" {
			way.Command += " --id " + v.Repair.ApplyID
		}
	case left.Skipped != nil:
		way.What = say("edit these rows to the values that this shows, or have the handler return a state for their events",
			"edite estas linhas para os valores que isto mostra, ou faça o manipulador devolver um estado para os eventos delas")
		way.Command = "reprise verify"
		if v.Handler != "" {
			way.Command += " --handler " + shellword.Quote(v.Handler)
		}
	case left.OtherValue+left.Unwanted > 0 && v.Repair.CannotSend:
		way.What = say("the corrections of these effects cannot be sent; their events are listed with the reasons",
			"as correções destes efeitos não podem ser enviadas; os eventos deles estão na lista, com os motivos")
		way.Command = "reprise replay show " + v.Replay
	case left.OtherValue+left.Unwanted > 0:
		return lacksCorrection()
	case left.Failures > 0:
		way.What = say("deploy code that can process these events", "implante código que processe estes eventos")
	case left.Unexplained > 0:
		way.What = say("import the missing events; or give the rows the versions at which their events end, and run reprise verify",
			"importe os eventos que faltam; ou dê às linhas as versões em que seus eventos acabam, e execute reprise verify")
	default:
		way.What = say("find the events that are missing, and import them", "ache os eventos que faltam, e importe-os")
	}
	return way
}

// Keepable says what "this is right" keeps of a check's finding.
func Keepable(v record.Verdict) (rows, messages bool) {
	// The rotation reports a missing row only if the row was there before.
	hasDeletedRows := v.Left.Absent > 0 && v.IsOfRotation()
	hasOnlySkipped := v.Left.Skipped != nil && v.Left.Skipped.Count == v.Left.Wrong
	return (v.Left.Wrong > 0 && !hasOnlySkipped) || hasDeletedRows, v.Left.OtherValue+v.Left.Unwanted > 0
}

func declareVerdictRight(v record.Verdict) Way {
	keep := func(what message.Message, flags ...string) Way {
		return Way{Answer: Right, Action: Keep, What: what, Command: acknowledgeCheck(v, flags...)}
	}
	// Keeping all that differs from undecided code would keep what its deploy has caused too.
	isOfUnsureCode := v.Under != "" || v.Doubted != "" || v.Outdated
	switch rows, messages := Keepable(v); {
	case (isOfUnsureCode || v.Repair.HasRowsBehind) && (rows || messages), v.Left.Skipped != nil:
		return Way{Answer: Right, Place: InDiff, Command: "reprise override add KEY --member NAME" + withNote, What: say(
			"keep each value that was set on purpose", "mantenha cada valor posto de propósito")}
	case rows && messages:
		return keep(say("keep the rows and the messages as they are", "mantenha as linhas e as mensagens como estão"),
			"--keep-rows", "--keep-messages")
	case rows:
		return keep(say("keep the rows as they are", "mantenha as linhas como estão"), "--keep-rows")
	case messages:
		return keep(say("keep the messages as they were sent", "mantenha as mensagens como saíram"), "--keep-messages")
	case v.Left.Absent > 0:
		return Way{Answer: Right, Place: InDiff, Command: "reprise override add KEY" + withNote, What: say(
			"name each row that was deleted on purpose", "indique cada linha apagada de propósito")}
	}
	return hasNothingToKeep()
}
