package remedy

import (
	"cmp"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/shellword"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/record/trust"
)

// ForChange returns the ways out of a deploy's finding, or of the doubt that it has left. They do not say which side is
// right.
func ForChange(c change.Change) Ways {
	switch {
	case c.ReplacedAt != nil, c.State == change.Comparing:
		return nil
	case c.State == change.Broken:
		return Ways{
			{Answer: Repair, What: say("deploy a fix; no check runs until then",
				"implante uma correção; até lá nenhuma verificação roda")},
			{Answer: Right, isEmpty: true, What: say("code that does not start cannot be right",
				"código que não inicia não pode estar certo")},
			acknowledgeChange(c),
		}
	case c.NeedsPerson() && c.Repair.Repaired != nil:
		return slices.Concat(Ways{overrideRepairedRows(*c.Repair.Repaired, c.Handler), fixCause(c)}, repairPast(c),
			takeRepairBack(c), declareChangeRight(c), Ways{acknowledgeChange(c)})
	case c.NeedsPerson():
		return slices.Concat(Ways{fixCause(c)}, repairPast(c), declareChangeRight(c), Ways{acknowledgeChange(c)})
	case c.Doubted:
		return slices.Concat(Ways{fixCause(c)}, acceptChange(c), Ways{trustCode(c)})
	}
	return acceptChange(c)
}

func decideChange(verb string, c change.Change, flags ...string) string {
	return strings.Join(append([]string{"reprise change", verb, shellword.Quote(c.Handler)}, flags...), " ") + withNote
}

func fixCause(c change.Change) Way {
	if c.DataChanged {
		return Way{Answer: Repair, What: say(
			"put the data back, or have the handler take it from the event or by the event's time",
			"restaure os dados, ou faça o manipulador tirá-los do evento ou pela hora do evento")}
	}
	return Way{Answer: Repair, What: say("if the new code is wrong, deploy a fix",
		"se o código novo erra, implante uma correção")}
}

func repairPast(c change.Change) Ways {
	switch {
	case c.Simulation != "" && !c.Repair.MendsNothing:
		command := "reprise replay approve " + c.Simulation
		if c.Doubted {
			command += " --accept " + change.Key
		}
		if c.Repair.ApplyID != "" {
			command += " --id " + c.Repair.ApplyID
		}
		return Ways{{Answer: Repair, Action: Approve, Command: command, What: say(
			"if the past is wrong, approve the repair", "se o passado está errado, aprove o reparo")}}
	case c.Differences.OtherValue+c.Differences.Unwanted > 0:
		return Ways{lacksCorrection()}
	}
	return nil
}

// takeRepairBack is the approval that also rewrites the rows of a repair file, which the plain one leaves alone.
func takeRepairBack(c change.Change) (ways Ways) {
	for _, way := range repairPast(c) {
		if way.Action == Approve {
			ways = append(ways, Way{
				Answer: Repair, Place: InApproval, Command: way.Command + " --accept " + record.AcceptRepair,
				What: say("to take back the rows of repair %s as well", "para desfazer também as linhas do reparo %s",
					strings.Join(c.Repair.Repaired.Repairs, ", ")),
			})
		}
	}
	return ways
}

func lacksCorrection() Way {
	return Way{Answer: Repair, What: say(
		"a repair would change nothing: these effects have no correction or retraction",
		"um reparo nada mudaria: estes efeitos não têm correção nem retratação")}
}

func declareChangeRight(c change.Change) Ways {
	ways := acceptChange(c)
	// An earlier release stored no reason.
	reason := cmp.Or(trust.Reason(c.DoubtReason), trust.Unbacked)
	acceptanceEndsDoubt := len(ways) > 0 && reason.IsEndedBy(trust.Accept)
	if c.Doubted && !acceptanceEndsDoubt {
		return append(ways, trustCode(c))
	}
	if len(ways) == 0 {
		return Ways{hasNothingToKeep()}
	}
	return ways
}

func hasNothingToKeep() Way {
	return Way{Answer: Right, isEmpty: true, What: say("there is no value to keep; close it as below",
		"não há valor a manter; feche-o como abaixo")}
}

func trustCode(c change.Change) Way {
	return Way{
		Answer: Right, Action: Trust, IsFinal: true, Command: decideChange("acknowledge", c, "--trust"),
		What: say("trust the code, so that scheduled applies go ahead",
			"confie no código, para que as aplicações agendadas sigam"),
	}
}

// acceptChange returns the acceptance of what the deploy changed, and those of the members that a person has to name.
func acceptChange(c change.Change) (ways Ways) {
	if !c.Acceptable() {
		return nil
	}
	offer := func(what message.Message, named []string) {
		var flags []string
		for _, path := range named {
			flags = append(flags, "--member", shellword.Quote(path))
		}
		ways = append(ways, Way{
			Answer: Right, Action: Accept, IsFinal: true, What: what, Command: decideChange("accept", c, flags...),
		})
	}
	var unproven, inherited []string
	for _, member := range c.Differences.Members {
		if member.Unproven {
			unproven = append(unproven, member.Path())
		} else if member.Inherited {
			inherited = append(inherited, member.Path())
		}
	}
	if named := len(unproven) + len(inherited); named == 0 || named < len(c.Differences.Members) {
		offer(say("accept the change from now on", "aceite a mudança daqui em diante"), nil)
	}
	if len(unproven) > 0 {
		offer(say("nothing shows that the deploy changed %s, so that may be a fault or an edit; if it did, accept it",
			"nada mostra que a implantação mudou %s, então pode ser uma falha ou edição; se mudou, aceite",
			strings.Join(unproven, ", ")), unproven)
	}
	if len(inherited) > 0 {
		offer(say("an earlier deploy changed %s; if that was no fix, and is meant from now on too, accept it",
			"uma implantação anterior mudou %s; se não foi uma correção, e também vale daqui em diante, aceite",
			strings.Join(inherited, ", ")), inherited)
	}
	return ways
}

func acknowledgeChange(c change.Change) Way {
	what := closesFinding()
	if c.Doubted {
		what = say("acknowledge it; scheduled applies go on waiting", "reconheça-o; as aplicações agendadas esperam")
	}
	return Way{Answer: Later, Action: Acknowledge, What: what, Command: decideChange("acknowledge", c)}
}

func closesFinding() message.Message {
	return say("acknowledge it; nothing is repaired or kept", "reconheça-o; isso nada repara nem mantém")
}
