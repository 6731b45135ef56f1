package sheet

import (
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/shellword"
	"reprise.dev/reprise/batch/store/purge"
	"reprise.dev/reprise/schema/bilingual"
)

func (s Sheet) Erased(r purge.Erased, applied bool, tables []string) {
	s.PurgedRows(r.Rows)
	if applied {
		s.Line(bilingual.Text{
			"rows erased: %s. Keys and ids stay, so that nothing is sent twice",
			"linhas apagadas: %s. Chaves e ids ficam, para que nada seja enviado duas vezes",
		}, r.Rows.Sum())
	} else {
		s.Line(bilingual.Text{"rows to erase: %s. --apply erases them for good", "linhas a apagar: %s. --apply as apaga de vez"},
			r.Rows.Sum())
	}
	list := func(what bilingual.Text, names []string) {
		if len(names) > 0 {
			s.Line(what, strings.Join(names, ", "))
		}
	}
	list(bilingual.Text{
		"unknown, and so not erased; pull the sources first, or check the spelling: %s",
		"desconhecidos, e por isso não apagados; leia antes as fontes, ou confira a grafia: %s",
	}, r.Unknown)
	if applied && r.Rows["fonte_mensagem"] > 0 {
		s.Line(bilingual.Text{
			"if others wait behind its rejected messages, this archives those: %s",
			"se as mensagens rejeitadas retinham outras, isto as arquiva: %s",
		}, "reprise source retry SOURCE")
	}
	if r.Rows["reprocessamento_diff"] > 0 {
		list(bilingual.Text{
			"no revert of an earlier apply restores the state of: %s",
			"nenhuma reversão de uma aplicação anterior restaura o estado de: %s",
		}, r.Keys)
	}
	list(bilingual.Text{
		"a fold needs all events, so no replay or check can compute these keys again; a live consumer goes on from their rows: %s",
		"um fold precisa de todos os eventos, então nenhum replay ou verificação recalcula estas chaves; o consumidor ao vivo segue das linhas delas: %s",
	}, r.Folded)
	list(bilingual.Text{"yours to mask, with backups and exports: %s", "cabe a você mascarar, com backups e exportações: %s"}, tables)
	s.leftByErasure(r)
}

func (s Sheet) leftByErasure(r purge.Erased) {
	const most = 20
	if r.UnarchivedSince > 0 {
		s.Line(bilingual.Text{
			"%s newer {effect has|effects have} no archived event. If any may be of these keys, " +
				"erase again once its event is archived",
			"%s {efeito mais novo não tem|efeitos mais novos não têm} evento arquivado. Se algum pode ser destas chaves, " +
				"apague de novo quando o evento dele estiver arquivado",
		}, r.UnarchivedSince)
	}
	if len(r.Left)+len(r.Unread) > 0 || r.Unarchived > 0 {
		s.Line(bilingual.Text{"left for now; settle these, and erase again:", "fica por ora; resolva isto, e apague de novo:"})
	}
	if r.Unarchived > 0 {
		s.Line(bilingual.Text{
			"  %s {effect has|effects have} no archived event, and may be of these keys: pull or import the events up to now",
			"  %s {efeito não tem|efeitos não têm} evento arquivado, e {pode|podem} ser destas chaves: leia ou importe os eventos até agora",
		}, r.Unarchived)
	}
	for _, l := range r.Left[:min(len(r.Left), most)] {
		switch by := shellword.Quote(l.By); l.Need {
		case purge.ByEffect:
			s.Line(bilingual.Text{"  event %s: an effect is still owed: %s", "  evento %s: um efeito ainda é devido: %s"},
				l.Event, "reprise review show "+by)
		case purge.ByReplay:
			s.Line(bilingual.Text{
				"  event %s: finish or cancel a replay that needs it: %s",
				"  evento %s: termine ou cancele um replay que precisa dele: %s",
			}, l.Event, "reprise replay show "+by)
		case purge.ByLive:
			s.Line(bilingual.Text{
				"  event %s: the live consumer %s has not come to it", "  evento %s: o consumidor ao vivo %s não chegou a ele",
			}, l.Event, l.By)
		}
	}
	for _, m := range r.Unread[:min(len(r.Unread), most)] {
		s.Line(bilingual.Text{
			"  a rejected message has no legible key; retry it, or: %s",
			"  uma mensagem rejeitada não tem chave legível; tente-a de novo, ou: %s",
		}, "reprise source dismiss "+shellword.Quote(m.Source)+" "+shellword.Quote(m.Offset)+" --note erased")
	}
	if max(len(r.Left), len(r.Unread)) > most {
		s.Line(bilingual.Text{"  there are more; --json lists all", "  há mais; --json lista tudo"})
	}
}

// contentsOfTables says what each table with personal data holds.
var contentsOfTables = map[string]bilingual.Text{
	"agenda_disparo":              {"results of schedules", "resultados de agendamentos"},
	"ao_vivo":                     {"notes of live consumers", "notas de consumidores ao vivo"},
	"efeito_aplicado":             {"contents and answers of effects", "conteúdos e respostas de efeitos"},
	"efeito_ocorrencia":           {"log entries of effects", "ocorrências de efeitos"},
	"estado_herdado":              {"inherited states", "estados herdados"},
	"evento_arquivado":            {"payloads of events", "payloads de eventos"},
	"excecao_valor":               {"values that a person has kept", "valores que uma pessoa manteve"},
	"fonte_mensagem":              {"messages kept from sources", "mensagens guardadas de fontes"},
	"mudanca":                     {"examples in findings of deploys", "exemplos em achados de implantações"},
	"mudanca_dia":                 {"examples in compared days", "exemplos em dias comparados"},
	"reprocessamento_diff":        {"rows of diffs", "linhas de diferenças"},
	"reprocessamento_divergencia": {"effects that were sent with another value", "efeitos enviados com outro valor"},
	"reprocessamento_efeito":      {"lists of effects in replays", "listas de efeitos em replays"},
	"reprocessamento_falha":       {"reasons of failed events", "motivos de eventos com falha"},
}

// PurgedRows counts the rows of a purge by what they hold. Under --verbose it names their tables.
func (s Sheet) PurgedRows(rows purge.Rows) {
	for _, table := range slices.Sorted(maps.Keys(rows)) {
		contents := s.S(contentsOfTables[table])
		if contents == "" || s.IsVerbose {
			contents = strings.TrimSpace(table + " " + contents)
		}
		if s.Shows(rows[table]) {
			s.seedRow(s.Int(rows[table]), AsIs, contents)
		}
	}
}
