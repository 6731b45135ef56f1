package cmd

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/purge"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

// erase is "reprise purge" for some keys and events.
func (a *app) erase(cmd *cobra.Command, e purge.Erasure, apply bool) error {
	if cmd.Flags().Changed("older-than") || cmd.Flags().Changed("every-event") {
		return usageError{bilingual.New("--key and --event erase at any age: leave out --older-than and --every-event",
			"--key e --event apagam em qualquer idade: tire --older-than e --every-event")}
	}
	if slices.Contains(e.Keys, "") || slices.Contains(e.Events, "") {
		return usageError{bilingual.New("--key or --event is empty", "--key ou --event está vazio")}
	}
	ctx, out, line := cmd.Context(), a.sheet(), newStatusLine()
	pool, err := a.migrated(ctx)
	if err != nil {
		return err
	}
	e.Folded, e.Origin = purge.Folded(a.config.Handlers()), origin(a.version)
	if e.Began, err = a.catchUpToErase(cmd); err != nil {
		return err
	}
	line.show(out.say(text.Text{"counting, in the whole ledger", "contando, no ledger inteiro"}))
	r, err := e.Count(ctx, pool)
	if err == nil && apply {
		line.show(out.say(text.Text{"erasing %s {row|rows}", "apagando %s {linha|linhas}"}, r.Rows.Sum()))
		err = a.noted(ctx, func() (err error) {
			r, err = e.Apply(ctx, pool, r.Rows)
			return err
		})
	}
	if line.done(); err != nil {
		return err
	}
	a.warnOfUnreachableEffects(ctx)
	if len(e.Keys) > 0 && r.Unarchived == 0 {
		a.warnOfGapsInArchive(ctx, r.UnarchivedSince)
	}
	if a.json {
		err = printJSON(out.w, struct {
			purge.Erased
			Applied bool     `json:"applied"`
			Tables  []string `json:"tables"`
		}{r, apply, a.teamTables()})
	} else {
		out.erased(r, apply, a.teamTables())
	}
	if err == nil && !r.Whole() {
		return silent(exitPartial)
	}
	return err
}

// teamTables returns the tables of states, and the tables and topics of sources.
func (a *app) teamTables() []string {
	names := []string{}
	for _, h := range a.config.Handlers() {
		if t := h.State(); t != nil {
			names = append(names, t.Name)
			for _, child := range t.Children {
				names = append(names, child.Table)
			}
			if t.Snapshot != nil {
				names = append(names, t.Snapshot.Table)
			}
		}
	}
	for _, s := range a.config.Sources {
		names = append(names, s.Table+s.Topic)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func (s sheet) erased(r purge.Erased, applied bool, tables []string) {
	for _, table := range slices.Sorted(maps.Keys(r.Rows)) {
		if n := r.Rows[table]; n > 0 {
			fmt.Fprintf(s.w, "%12s  %s\n", s.Int(n), table)
		}
	}
	if applied {
		s.line(text.Text{
			"rows erased: %s. Keys and ids stay, so that nothing is sent twice",
			"linhas apagadas: %s. Chaves e ids ficam, para que nada seja enviado duas vezes",
		}, r.Rows.Sum())
	} else {
		s.line(text.Text{"rows to erase: %s. --apply erases them for good", "linhas a apagar: %s. --apply as apaga de vez"},
			r.Rows.Sum())
	}
	list := func(what text.Text, names []string) {
		if len(names) > 0 {
			s.line(what, strings.Join(names, ", "))
		}
	}
	list(text.Text{
		"unknown, and so not erased; pull the sources first, or check the spelling: %s",
		"desconhecidos, e por isso não apagados; leia antes as fontes, ou confira a grafia: %s",
	}, r.Unknown)
	if applied && r.Rows["fonte_mensagem"] > 0 {
		s.line(text.Text{
			"if others wait behind its rejected messages, this archives those: %s",
			"se as mensagens rejeitadas retinham outras, isto as arquiva: %s",
		}, "reprise source retry SOURCE")
	}
	if r.Rows["reprocessamento_diff"] > 0 {
		list(text.Text{
			"no revert of an earlier apply restores the state of: %s",
			"nenhuma reversão de uma aplicação anterior restaura o estado de: %s",
		}, r.Keys)
	}
	list(text.Text{
		"a fold needs all events, so no replay or check can compute these keys again; a live consumer goes on from their rows: %s",
		"um fold precisa de todos os eventos, então nenhum replay ou verificação recalcula estas chaves; o consumidor ao vivo segue das linhas delas: %s",
	}, r.Folded)
	list(text.Text{"yours to mask, with backups and exports: %s", "cabe a você mascarar, com backups e exportações: %s"}, tables)
	s.leftByErasure(r)
}

func (s sheet) leftByErasure(r purge.Erased) {
	const most = 20
	if r.UnarchivedSince > 0 {
		s.line(text.Text{
			"%s newer {effect has|effects have} no archived event. If any may be of these keys, " +
				"erase again once its event is archived",
			"%s {efeito mais novo não tem|efeitos mais novos não têm} evento arquivado. Se algum pode ser destas chaves, " +
				"apague de novo quando o evento dele estiver arquivado",
		}, r.UnarchivedSince)
	}
	if len(r.Left)+len(r.Unread) > 0 || r.Unarchived > 0 {
		s.line(text.Text{"left for now; settle these, and erase again:", "fica por ora; resolva isto, e apague de novo:"})
	}
	if r.Unarchived > 0 {
		s.line(text.Text{
			"  %s {effect has|effects have} no archived event, and may be of these keys: pull or import the events up to now",
			"  %s {efeito não tem|efeitos não têm} evento arquivado, e {pode|podem} ser destas chaves: leia ou importe os eventos até agora",
		}, r.Unarchived)
	}
	for _, l := range r.Left[:min(len(r.Left), most)] {
		switch by := status.ShellWord(l.By); l.Need {
		case purge.ByEffect:
			s.line(text.Text{"  event %s: an effect is still owed: %s", "  evento %s: um efeito ainda é devido: %s"},
				l.Event, "reprise review show "+by)
		case purge.ByReplay:
			s.line(text.Text{
				"  event %s: finish or cancel a replay that needs it: %s",
				"  evento %s: termine ou cancele um replay que precisa dele: %s",
			}, l.Event, "reprise replay show "+by)
		case purge.ByLive:
			s.line(text.Text{
				"  event %s: the live consumer %s has not come to it", "  evento %s: o consumidor ao vivo %s não chegou a ele",
			}, l.Event, l.By)
		}
	}
	for _, m := range r.Unread[:min(len(r.Unread), most)] {
		s.line(text.Text{
			"  a rejected message has no legible key; retry it, or: %s",
			"  uma mensagem rejeitada não tem chave legível; tente-a de novo, ou: %s",
		}, "reprise source dismiss "+status.ShellWord(m.Source)+" "+status.ShellWord(m.Offset)+" --note erased")
	}
	if max(len(r.Left), len(r.Unread)) > most {
		s.line(text.Text{"  there are more; --json lists all", "  há mais; --json lista tudo"})
	}
}
