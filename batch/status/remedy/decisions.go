package remedy

import "reprise.dev/reprise/batch/message"

// Decision is a command that settles a finding, or shows what is needed for that. The dashboard runs it on its own
// terminal, so the command's questions, guards and roles are the same as in a shell.
type Decision struct {
	What message.Message
	// Arguments follow the program's name. No shell reads them.
	Arguments []string
	// Names are the arguments that come from data. They follow "--", so that none is taken for a flag.
	Names []string
	// Flag takes a text that the person types, such as "--note". It is empty if the command needs none.
	Flag string
	// Repair is the name of the repair whose file the person has to name, or is empty.
	Repair string
}

const noteFlag = "--note"

// OfOverride returns the decisions about an override that waits for a second person.
func OfOverride(name string) []Decision {
	names := []string{name}
	return []Decision{
		{What: say("show its rows", "mostrar as linhas"), Arguments: []string{"override", "show"}, Names: names},
		{What: say("approve it", "aprová-la"), Arguments: []string{"override", "approve"}, Names: names},
		{What: say("withdraw it", "retirá-la"), Arguments: []string{"override", "lift"}, Names: names, Flag: noteFlag},
	}
}

// OfConsumer returns the decision about a live consumer that has stopped for good.
func OfConsumer(handler string) []Decision {
	return []Decision{{
		What:      say("forget the consumer, and withdraw the effects that wait for it", "esquecer o consumidor, e retirar os efeitos que o esperam"),
		Arguments: []string{"live", "forget"}, Names: []string{handler},
	}}
}

// OfRejects returns the decisions about the rejected messages of a source.
func OfRejects(source string) []Decision {
	names := []string{source}
	return []Decision{
		{What: say("list them", "listá-las"), Arguments: []string{"source", "rejects"}, Names: names},
		{What: say("retry them", "tentar de novo"), Arguments: []string{"source", "retry"}, Names: names},
		{
			What: say("give all up", "desistir de todas"), Arguments: []string{"source", "dismiss", "--all"}, Names: names,
			Flag: noteFlag,
		},
	}
}

// OfLoss returns the decision about a source that has stopped, because it may have lost events.
func OfLoss(source string) []Decision {
	return []Decision{{
		What:      say("accept that, and let the source go on", "aceitar isso, e deixar a fonte seguir"),
		Arguments: []string{"source", "accept"}, Names: []string{source}, Flag: noteFlag,
	}}
}

// OfMissedRows returns the decisions about a source that has gone on, although it may have missed rows.
func OfMissedRows(source string) []Decision {
	names := []string{source}
	return []Decision{
		{
			What: say("read the table again", "ler a tabela de novo"), Arguments: []string{"source", "pull", "--again"},
			Names: names,
		},
		{
			What: say("close this", "encerrar isto"), Arguments: []string{"source", "accept"},
			Names: names, Flag: noteFlag,
		},
	}
}

// OfUndoneDay returns the decisions about a day that a schedule should have applied.
func OfUndoneDay(schedule, date string) []Decision {
	names := []string{schedule}
	return []Decision{
		{
			What: say("apply the day", "aplicar o dia"), Arguments: []string{"schedule", "run", "--day", date},
			Names: names,
		},
		{
			What: say("give the day up", "desistir do dia"), Arguments: []string{"schedule", "close", "--day", date},
			Names: names, Flag: noteFlag,
		},
	}
}

// OfUnanswered returns the decision about the keys that an apply has left out for want of an answer.
func OfUnanswered(apply string) []Decision {
	return []Decision{{
		What:      say("they need nothing", "elas não precisam de nada"),
		Arguments: []string{"replay", "acknowledge"}, Names: []string{apply}, Flag: noteFlag,
	}}
}

// OfRestated returns the decision about effects that ran under a statement which was changed since.
func OfRestated(apply string) []Decision {
	return []Decision{{
		What:      say("their rows are right, or were mended", "as linhas deles estão certas, ou foram corrigidas"),
		Arguments: []string{"replay", "acknowledge"}, Names: []string{apply}, Flag: noteFlag,
	}}
}

// OfRestore returns the decisions after a restore or a fail-over.
func OfRestore() []Decision {
	return []Decision{
		{What: say("show it", "mostrar"), Arguments: []string{"recover"}},
		{What: say("give the backup's time", "dar a hora do backup"), Arguments: []string{"recover"}, Flag: "--backup"},
		{What: say("nothing was lost", "nada se perdeu"), Arguments: []string{"recover", "--nothing-lost"}},
	}
}

// OfRepairFile returns the decisions about a repair file. Its command shows a plan, and asks before it sends anything.
// isUndoing says that an undo has begun, which then comes first.
func OfRepairFile(name string, isUndoing bool) []Decision {
	decision := func(what message.Message, flag string, arguments ...string) Decision {
		return Decision{What: what, Arguments: append([]string{"repair"}, arguments...), Flag: flag, Repair: name}
	}
	goOn := decision(say("go on", "seguir"), "")
	undo := decision(say("undo", "desfazer"), "", "--undo")
	if isUndoing {
		goOn, undo = undo, goOn
	}
	return []Decision{
		goOn, undo, decision(say("redo", "refazer"), "", "--redo"),
		decision(say("a row is right", "linha certa"), "--is-right"),
		decision(say("accept a doubt", "aceitar dúvida"), "--accept"),
	}
}
