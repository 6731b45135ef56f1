package sheet

import (
	"fmt"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
)

// SeedLine describes the progress of a seed.
func (s Sheet) SeedLine(p seed.Progress) string {
	switch {
	case p.Doubted > 0:
		return s.Say(bilingual.Text{"%s {effect is|effects are} in doubt so far", "%s {efeito|efeitos} em dúvida até agora"}, p.Doubted)
	case p.Compared > 0:
		return s.Say(bilingual.Text{"%s {key|keys} compared with the handlers'", "%s {chave comparada|chaves comparadas} com as dos manipuladores"}, p.Compared)
	case p.Written:
		return s.Say(bilingual.Text{"%s {effect|effects} compared with the ledger", "%s {efeito comparado|efeitos comparados} com o ledger"}, p.Effects)
	case p.BytesTotal > 0:
		return s.Say(bilingual.Text{"%s {effect|effects} read, %s of the files", "%s {efeito lido|efeitos lidos}, %s dos arquivos"}, p.Effects,
			s.Share(p.BytesRead, p.BytesTotal))
	}
	return s.Say(bilingual.Text{"%s {effect|effects} read", "%s {efeito lido|efeitos lidos}"}, p.Effects)
}

// PrintSeed prints the numbers of effects by result.
func (s Sheet) PrintSeed(r seed.Report) {
	count := func(n int64, what bilingual.Text, args ...any) {
		if n > 0 {
			fmt.Fprintf(s.Writer, "%12s  %s\n", s.Int(n), s.Say(what, args...))
		}
	}
	switch n := r.Effects(); {
	case r.Applied:
		s.Line(bilingual.Text{
			"%s sent {effect is|effects are} recorded in the ledger (decision %s)",
			"%s {efeito saiu|efeitos saíram}, e o ledger agora sabe disso (decisão %s)",
		}, n, Digits(r.Record))
	case n > 0:
		s.Line(bilingual.Text{"%s sent {effect was|effects were} counted; nothing is written yet", "%s {efeito saiu|efeitos saíram}; nada foi escrito ainda"}, n)
	}
	count(r.New, bilingual.Text{
		"new to the ledger, which a replay would have sent", "novos no ledger, que um replay teria enviado",
	})
	count(r.Settled, bilingual.Text{
		"were uncertain or given back, and are settled by this", "estavam incertos ou devolvidos, e ficam resolvidos",
	})
	count(r.Known, bilingual.Text{"were known already", "já eram conhecidos"})
	count(r.Amended, bilingual.Text{
		"of those get another content, because the handler or the log's settings have changed",
		"desses recebem outro conteúdo, porque o manipulador ou as definições do log mudaram",
	})
	count(r.Differ, bilingual.Text{
		"are known otherwise (refused, discarded, or sent with another content) and stay as they are",
		"são conhecidos de outra forma (recusados, descartados ou enviados com outro conteúdo) e ficam como estão",
	})
	count(r.Left, bilingual.Text{
		"may be on their way just now, are to be sent again by a decision, or need a reviewer, and stay as they are",
		"podem estar a caminho agora, serão reenviados por decisão ou precisam de um revisor, e ficam como estão",
	})
	for _, key := range r.Keys {
		fmt.Fprintf(s.Writer, "%12s  %s\n", "", text.CleanLine(key))
	}
	count(r.Receipts, bilingual.Text{"have a receipt in the files", "têm recibo nos arquivos"})
	count(r.Effects()-r.Archived-r.Unmatched[seed.Unarchived], bilingual.Text{
		"are of events that are not in the archive", "são de eventos que não estão no arquivo",
	})
	count(r.Doubted, bilingual.Text{
		"of the unknown window are in no source: uncertain, for a person to decide",
		"da janela desconhecida não estão em nenhuma fonte: incertos, para uma pessoa decidir",
	})
	for _, what := range slices.Sorted(maps.Keys(r.Ignored)) {
		count(r.Ignored[what], bilingual.Text{"lines were ignored: %s", "linhas foram ignoradas: %s"}, r.Said[what])
	}
	for _, code := range slices.Sorted(maps.Keys(r.Rejected)) {
		count(r.Rejected[code], bilingual.Text{"lines were rejected: %s", "linhas foram rejeitadas: %s"}, code)
	}
	for _, j := range r.Rejects {
		fmt.Fprintf(s.Writer, "%12s  %s\n", "", s.Say(bilingual.Text{"%s line %s: %s", "%s linha %s: %s"}, j.File, Digits(j.Line),
			j.Why))
	}
	s.SeedFindings(r)
	s.printLateFailures(r)
	if r.Doubted+r.Reviews() > r.FailedLater+r.MayHaveFailed && r.Applied {
		s.Line(bilingual.Text{
			`settle them with: reprise review list --reason "in no source"`,
			"decida-os com: reprise review list --reason sem-registro",
		})
	}
}

// SeedLogs prints how the lines of logs without event ids were matched.
func (s Sheet) SeedLogs(r seed.Report) {
	count := func(n int64, what bilingual.Text) {
		if n > 0 {
			s.seedRow(s.Int(n), what)
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(r.Logs)) {
		log := r.Logs[kind]
		if log.Account.First.IsZero() {
			continue
		}
		s.printAccount(kind, log.Account)
		count(log.Review, bilingual.Text{
			"effects may have been sent: uncertain, for a person to decide",
			"efeitos podem ter sido enviados: incertos, para uma pessoa decidir",
		})
		for _, review := range log.Reviews {
			s.seedRow("", bilingual.Text{`"%s": %s`, `"%s": %s`}, review.Key, review.Why)
		}
		count(log.Reserved, bilingual.Text{
			"effects may have been sent, but are reserved in the ledger and stay so: a runner may send them",
			"efeitos podem ter sido enviados, mas estão reservados no ledger e ficam assim: um executor pode enviá-los",
		})
	}
}
