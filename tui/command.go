package tui

import (
	"cmp"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/screen/action"
	"reprise.dev/reprise/tui/internal/screen/compare"
	"reprise.dev/reprise/tui/internal/screen/replays"
	"reprise.dev/reprise/tui/internal/screen/review"
)

// command is a command of the prompt.
type command struct {
	names []string
	usage string
	help  bilingual.Text
}

var commands = []command{
	{
		[]string{"overview", "replays", "review", "schedule", "resumo", "revisao", "agenda"},
		"overview replays review schedule",
		text.CommandScreen,
	},
	{
		[]string{"progress", "diff", "failures", "andamento", "diferencas", "falhas"},
		"progress diff failures [ID]",
		text.CommandOf,
	},
	{[]string{"effects", "efeitos"}, "effects", text.CommandEffects},
	{[]string{"new", "novo"}, "new", text.CommandNew},
	{
		[]string{"pause", "resume", "cancel", "pausar", "retomar", "cancelar"},
		"pause resume cancel [ID]",
		text.CommandControl,
	},
	{[]string{"approve", "aprovar"}, "approve [ID [NAME]]", text.CommandApprove},
	{[]string{"revert", "reverter"}, "revert [ID]", text.CommandRevert},
	{[]string{"throttle", "limitar"}, "throttle", bilingual.Text{"slow the apply's rows and calls", "limitar linhas e chamadas da aplicação"}},
	{[]string{"now", "agora"}, "now [TASK]", text.CommandRunNow},
	{[]string{"export", "exportar"}, "export csv|json FILE", text.CommandExport},
	{[]string{"explain", "explicar"}, "explain [ORDER]", text.CommandExplain},
	{[]string{"compare", "comparar"}, "compare [ID] ID", text.CommandCompare},
	{[]string{"kind", "reason", "run", "tipo", "motivo", "execucao"}, "kind reason run [VALUE]", text.CommandNarrow},
	{
		[]string{"confirm", "resend", "discard", "confirmar", "reenviar", "descartar"},
		"confirm resend discard",
		text.CommandDecide,
	},
	{[]string{"match", "conferir"}, "match FILE", bilingual.Text{"settle the queue by a provider's list", "resolver a fila pela lista do provedor"}},
	{[]string{"hide", "ocultar"}, "hide [COLUMN]", text.CommandHide},
	{
		[]string{"save", "filter", "forget", "salvar", "filtro", "esquecer"},
		"save filter forget NAME",
		text.CommandSaved,
	},
	{[]string{"undo", "desfazer"}, "undo", text.CommandUndo},
	{[]string{"ask", "consultar"}, "ask", text.CommandAsk},
	{[]string{"language", "idioma"}, "language en|pt", text.CommandLanguage},
	{[]string{"help", "ajuda"}, "help", text.KeyHelp},
	{[]string{"quit", "q", "sair"}, "quit", text.CommandQuit},
}

// canonical maps the Portuguese names to the English ones.
var canonical = map[string]string{
	"resumo": "overview", "revisao": "review", "agenda": "schedule", "andamento": "progress", "diferencas": "diff", "falhas": "failures", "efeitos": "effects",
	"novo": "new", "pausar": "pause", "retomar": "resume", "cancelar": "cancel", "aprovar": "approve",
	"reverter": "revert", "agora": "now", "exportar": "export", "explicar": "explain", "comparar": "compare",
	"tipo": "kind", "motivo": "reason", "execucao": "run", "confirmar": "confirm",
	"reenviar": "resend", "descartar": "discard", "desfazer": "undo", "consultar": "ask",
	"ocultar": "hide", "salvar": "save", "filtro": "filter", "esquecer": "forget",
	"limitar": "throttle", "conferir": "match",
	"parar": "stop", "suspender": "lift",
	"idioma": "language", "ajuda": "help", "sair": "quit", "q": "quit",
}

var screenNames = map[string]screen.ID{
	"overview": screen.Overview, "replays": screen.Replays, "progress": screen.Progress, "diff": screen.Diff,
	"review": screen.Review, "schedule": screen.Schedule, "failures": screen.Failures, "effects": screen.Effects,
}

// run executes a command line.
func (a *app) run(line string) tea.Cmd {
	name, arg, _ := strings.Cut(strings.TrimSpace(line), " ")
	arg = strings.TrimSpace(arg)
	if name == "" {
		return nil
	}
	a.typed = append(a.typed, line)
	if len(a.typed) > 50 {
		a.typed = a.typed[1:]
	}
	if c, ok := canonical[name]; ok {
		name = c
	}
	if id, ok := screenNames[name]; ok {
		a.show(id, arg)
		return a.newest()
	}
	if a.opts.Commands[name] != nil {
		return a.runOwn(name)
	}
	switch name {
	case "quit":
		a.quitted = true
		return nil
	case "help":
		a.modals = append(a.modals, a.newHelp())
		return nil
	case "language":
		a.setLanguage(a.env.Ctx, text.ParseLanguage(arg), a.env.Theme)
		return nil
	case "hide":
		if t := a.table(); t == nil || !t.Hide(arg) {
			return a.env.Tell(toast.Info, text.NoSuchColumn)
		}
		return nil
	case "save", "filter", "forget":
		return a.savedCommand(name, arg)
	case "stop", "lift":
		return a.switchSending(name, arg)
	case "explain":
		return a.explain(arg)
	case "compare":
		return a.compare(strings.Fields(arg))
	case "export": // a command of the diff, from any screen
		a.show(screen.Diff, "")
	case "match":
		a.show(screen.Review, "")
	}
	if c, ok := a.screen().(screen.Commander); ok {
		if cmd, known := c.Command(name, arg); known {
			return cmd
		}
	}
	return a.control(name, arg)
}

// explain opens the explanation of an order. name may be an order, an event or an effect; "" uses the selected one.
func (a *app) explain(name string) tea.Cmd {
	if c, ok := a.screen().(screen.Copier); ok && name == "" &&
		slices.Contains([]screen.ID{screen.Diff, screen.Review, screen.Failures, screen.Effects}, a.current) {
		name = c.Copy()
	}
	if name == "" {
		return a.env.Tell(toast.Info, text.NoOrderChosen)
	}
	return a.follow(screen.Go{Screen: screen.Order, Order: name})
}

// compare compares two replays; a single id is compared with the selected replay.
func (a *app) compare(ids []string) tea.Cmd {
	if len(ids) == 1 {
		ids = []string{a.named("").ID, ids[0]}
	}
	if len(ids) != 2 || ids[0] == "" {
		return a.env.Tell(toast.Info, text.CompareNeedsTwo)
	}
	return compare.Open(a.env, a.opts.Data, ids[0], ids[1])
}

// control executes an action on the named replay, or else on the selected one.
func (a *app) control(name, arg string) tea.Cmd {
	id, rest, _ := strings.Cut(arg, " ")
	switch name {
	case "new":
		return action.Queue(a.env, a.opts.Data)
	case "now":
		return action.RunNow(a.env, a.opts.Data, arg)
	case "pause", "resume", "cancel", "approve", "revert", "throttle":
	default:
		return a.env.Tell(toast.Warn, text.UnknownCommand, text.Clean(name))
	}
	r := a.named(id)
	switch {
	case r.ID == "":
		return a.env.Tell(toast.Warn, text.NoReplayChosen)
	case name == "pause":
		return action.Pause(a.env, a.opts.Data, r)
	case name == "resume":
		return action.Resume(a.env, a.opts.Data, r)
	case name == "cancel":
		return action.Cancel(a.env, a.opts.Data, r)
	case name == "throttle":
		return action.Throttle(a.env, a.opts.Data, r)
	case name == "revert":
		return action.Revert(a.env, a.opts.Data, r)
	}
	return action.Approve(a.env, a.opts.Data, r, strings.TrimSpace(rest))
}

// named returns the replay with this id, or the selected one.
func (a *app) named(id string) record.Replay {
	list, ok := a.screens[screen.Replays].(*replays.Model)
	if id == "" && ok && a.current == screen.Replays {
		r, _ := list.Selected()
		return r
	}
	id = cmp.Or(id, a.replay)
	if !ok {
		return record.Replay{ID: id}
	}
	return list.Find(id)
}

// arguments lists the possible arguments of a command.
func (a *app) arguments(name string) []string {
	if c, ok := canonical[name]; ok {
		name = c
	}
	switch name {
	case "progress", "diff", "failures", "pause", "resume", "cancel", "approve", "revert", "run", "compare":
		list, ok := a.screens[screen.Replays].(*replays.Model)
		if !ok {
			return nil
		}
		return list.IDs()
	case "kind", "reason":
		if queue, ok := a.screens[screen.Review].(*review.Model); ok {
			return queue.Named(name)
		}
	case "now":
		var tasks []string
		for _, n := range a.opts.Data.NextFirings() {
			tasks = append(tasks, n.Task)
		}
		return tasks
	case "hide":
		if t := a.table(); t != nil {
			return t.Titles()
		}
	case "save", "filter", "forget":
		return a.savedNames()
	case "stop":
		if a.canStop() {
			return a.opts.Data.Kinds()
		}
	case "lift":
		return a.stoppedKinds()
	case "export":
		return []string{"csv ", "json "}
	case "language":
		return []string{"en", "pt"}
	}
	return nil
}
