package sheet

import (
	"cmp"

	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/schema/bilingual"
)

func (s Sheet) ShowReading(line *console.StatusLine, name string, read, left int64) {
	if left > 0 {
		line.Show(s.Say(bilingual.Text{
			"source %s: %s%%, %s {message|messages} read, about %s left", "fonte %s: %s%%, %s {mensagem lida|mensagens lidas}, faltam cerca de %s",
		}, name, 100*read/(read+left), read, left))
	}
}

func (s Sheet) Pulled(r source.Report) {
	counts := s.Counted(CountOf(r.Read, "%s read", "%s {lida|lidas}"),
		CountOf(r.Imported, "%s imported", "%s {importada|importadas}"),
		CountOf(r.Known, "%s known already", "%s já {conhecida|conhecidas}"),
		CountOf(r.Ignored, "%s ignored", "%s {ignorada|ignoradas}"),
		CountOf(r.Rejected, "%s rejected", "%s {rejeitada|rejeitadas}"))
	s.Line(bilingual.Text{"source %s: %s", "fonte %s: %s"}, r.Source, cmp.Or(counts, s.S(bilingual.Text{"nothing new", "nada de novo"})))
	if r.Held > 0 {
		s.Line(bilingual.Text{
			"  of the rejected, %s only {waits|wait} for an earlier message of the same key",
			"  das rejeitadas, %s só {espera|esperam} por uma mensagem anterior da mesma chave",
		}, r.Held)
	}
	if r.RejectedBefore > 0 {
		s.Line(bilingual.Text{
			"  %s {was|were} rejected before, and still cannot be archived",
			"  %s já {foi rejeitada|foram rejeitadas}, e ainda não {pode ser arquivada|podem ser arquivadas}",
		}, r.RejectedBefore)
	}
	if r.Rejected+r.RejectedBefore > 0 {
		s.Line(bilingual.Text{"  see why: %s", "  veja por quê: %s"}, "reprise source rejects "+r.Source)
	}
	if r.Muted > 0 {
		s.Line(bilingual.Text{
			"  archived as history, which live consumers skip: %s; replay them: %s",
			"  arquivadas como histórico, que o consumidor ao vivo pula: %s; faça um replay: %s",
		}, r.Muted, r.Replay())
	}
	if !r.Missed.IsZero() {
		s.Line(bilingual.Text{"  %s", "  %s"}, r.Missed)
	}
	if !r.Waiting.IsZero() {
		s.Line(bilingual.Text{"  %s", "  %s"}, r.Waiting)
	}
}

func (s Sheet) VerifiedSource(v source.Verification) {
	counts := s.Counted(CountOf(v.Missing, "%s missing", "%s faltando"),
		CountOf(v.Different, "%s archived with another content", "%s {arquivada|arquivadas} com outro conteúdo"),
		CountOf(v.Rejected, "%s rejected before", "%s {rejeitada|rejeitadas} antes"))
	s.Line(bilingual.Text{"source %s: %s read, %s", "fonte %s: %s {lida|lidas}, %s"}, v.Source, v.Read,
		cmp.Or(counts, s.S(bilingual.Text{"and the archive agrees", "e o arquivo confere"})))
	for _, e := range v.Examples {
		s.Line(bilingual.Text{"  at %s: %s", "  em %s: %s"}, e.Offset, e.Reason)
	}
	if v.Missing > 0 {
		s.Line(bilingual.Text{"  archive them: %s", "  para arquivá-las: %s"}, "reprise source pull --again "+v.Source)
	}
}
