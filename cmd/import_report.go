package cmd

import (
	"maps"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/importer"
	"reprise.dev/reprise/batch/importer/number"
	"reprise.dev/reprise/tui/text"
)

// phases name the database's work while no file is read.
var phases = map[number.Phase]text.Text{
	number.Repeats:   {"sort %s events, 1 of 3: find repeated ones", "ordena %s eventos, 1 de 3: procura repetidos"},
	number.Order:     {"sort %s events, 2 of 3: sort them", "ordena %s eventos, 2 de 3: põe em ordem"},
	number.Numbers:   {"sort %s events, 3 of 3: give them numbers", "ordena %s eventos, 3 de 3: dá números"},
	importer.Turn:    {"%s events wait for another import or append", "%s eventos esperam outra importação ou acréscimo"},
	importer.Account: {"look for gaps among %s events", "procura lacunas entre %s eventos"},
}

// importLine describes the progress of an import, with the time left.
func (s sheet) importLine(p importer.Progress, elapsed time.Duration) string {
	if doing, waiting := phases[p.Phase]; waiting {
		return s.say(doing, p.Events) + s.say(text.Text{" in the database, %s so far", " no banco, há %s"},
			p.For.Round(time.Second))
	}
	const cells = 20
	doing := text.Text{"import %s", "importa %s"}
	if p.Sorting {
		doing = text.Text{"sort the events of %s", "ordena os eventos de %s"}
	}
	line := s.say(doing, p.File)
	if p.BytesTotal > 0 {
		share := min(1, float64(p.BytesRead)/float64(p.BytesTotal))
		full := int(share * cells)
		line += s.say(text.Text{" %s%s %s%% of %s", " %s%s %s%% de %s"}, strings.Repeat("█", full),
			strings.Repeat("░", cells-full), int(100*share), s.Bytes(int(p.BytesTotal)))
		if left := time.Duration(float64(elapsed) * (1 - share) / max(share, 0.01)); elapsed > 2*time.Second &&
			left > time.Second {
			line += s.say(text.Text{", %s left", ", faltam %s"}, left.Round(time.Second))
		}
	}
	if p.Rows > 0 {
		line += s.say(text.Text{", %s {event|events}", ", %s {evento|eventos}"}, p.Rows)
	}
	if p.Rejected > 0 {
		line += s.say(text.Text{", %s rejected", ", %s {rejeitado|rejeitados}"}, p.Rejected)
	}
	return line
}

// imported prints the result of an import.
func (s sheet) imported(r importer.Report, took time.Duration) {
	verb := text.Text{
		"%s {event|events} read in %s: %s imported, %s known already, %s rejected",
		"%s {evento lido|eventos lidos} em %s: %s {importado|importados}, %s já {conhecido|conhecidos}, %s {rejeitado|rejeitados}",
	}
	if r.DryRun {
		verb = text.Text{
			"%s {event|events} read in %s: %s would be imported (dry run: nothing was written), %s known already, %s rejected",
			"%s {evento lido|eventos lidos} em %s: %s {seria importado|seriam importados} (ensaio: nada foi gravado), %s já {conhecido|conhecidos}, %s {rejeitado|rejeitados}",
		}
	}
	s.line(verb, r.Read, took, r.Imported, r.Repeated, r.RejectedTotal())
	s.indent = "  "
	if len(r.Types) > 0 {
		s.contents(r)
	}
	for _, f := range r.Files {
		if f.Read == 0 && f.SHA256 != "" {
			s.fact(text.Text{"empty", "vazio"}, text.Text{"%s holds no events", "%s não tem eventos"}, f.Name)
		}
	}
	if r.Unexamined != "" {
		s.line(text.Text{"  not looked at: %s", "  não examinado: %s"}, r.Unexamined)
	}
	for _, what := range slices.Sorted(maps.Keys(r.Ignored)) {
		s.fact(text.Text{"ignored", "ignorados"}, text.Text{"%s: %s", "%s: %s"}, r.Ignored[what], r.Said[what])
	}
	for _, note := range slices.Sorted(maps.Keys(r.Notes)) {
		s.fact(text.Text{"note", "nota"}, text.Text{"%s: %s", "%s: %s"}, r.Notes[note], r.Said[note])
	}
	if r.CutTimes > 0 {
		s.fact(text.Text{"times", "horários"}, text.Text{
			"%s had digits below the microsecond, which were cut", "%s tinham dígitos abaixo do microssegundo, cortados",
		}, r.CutTimes)
	}
	s.derived(r.Derived, r.Said[r.Derived.Rule])
	if r.Read > 0 {
		s.feeds(r.Live)
	}
	if r.DryRun {
		for _, e := range r.Samples {
			s.fact(text.Text{"sample", "amostra"}, text.Text{"%s %s %s %s version %s %s %s", "%s %s %s %s versão %s %s %s"},
				digits(e.Position), e.ID, e.Type, e.OrderID, digits(e.Version), e.OccurredAt, string(e.Payload))
		}
	}
	s.rejected(r)
}

// contents describes the events.
func (s sheet) contents(r importer.Report) {
	positions := s.say(text.Text{"%s to %s, %s of them missing", "%s a %s, faltam %s delas"}, digits(r.First),
		digits(r.Last), r.Gaps)
	if r.Gaps > 0 {
		positions += ": " + gapText(r.FirstGaps, r.Gaps)
	}
	s.fact(text.LabelPositions, asIs, positions)
	s.fact(text.Text{"time", "horário"}, text.Text{"%s to %s", "%s a %s"}, r.From, r.To)
	s.fact(text.Text{"orders", "pedidos"}, text.Text{"%s, %s {version|versions} missing", "%s, faltam %s {versão|versões}"}, r.Orders,
		r.VersionGaps)
	if r.Headless > 0 {
		s.under(text.Text{
			"%s of them {begins|begin} after version 1: their first events are in no file so far",
			"%s deles {começa|começam} depois da versão 1: seus primeiros eventos não estão em nenhum arquivo até agora",
		}, r.Headless)
	}
	for _, t := range slices.Sorted(maps.Keys(r.Types)) {
		s.fact(text.Text{"type", "tipo"}, text.Text{"%s: %s", "%s: %s"}, t, r.Types[t])
	}
}

// derived describes the derived numbers.
func (s sheet) derived(d importer.Derived, rule error) {
	if d.Positions+d.Versions+d.Backwards == 0 && !d.Taken {
		return
	}
	s.fact(text.Text{"derived", "derivados"}, text.Text{"%s {position|positions}, %s {version|versions}: %s", "%s {posição|posições}, %s {versão|versões}: %s"},
		d.Positions, d.Versions, rule)
	if d.Taken {
		s.under(text.Text{
			"the source's positions belong to other events of the archive: new ones were derived, after its last",
			"as posições da origem são de outros eventos do arquivo: novas foram derivadas, depois da última",
		})
	}
	if d.Backwards > 0 {
		s.under(text.Text{
			"%s {event has|events have} an earlier time than one before them in their log: their place in the log decided",
			"%s {evento tem|eventos têm} horário anterior ao de um que vem antes no log: valeu a ordem do log",
		}, d.Backwards)
	}
}

// feeds describes how live consumers treat the new events.
func (s sheet) feeds(l importer.Live) {
	live := text.Text{"live", "ao vivo"}
	switch {
	case !l.Fed:
		s.fact(live, text.Text{
			"history: replays process it, and reprise live skips it (unless --feed-live is set)",
			"histórico: reprise live passa por cima, um replay o processa (--feed-live é para novidades)",
		})
	case l.Position == nil:
		s.fact(live, text.Text{
			"new for live consumers; none has run yet: the first starts at the archive's end, or after --from",
			"novidades; nenhum consumidor ao vivo rodou ainda: o primeiro começa no fim do arquivo, ou após --from",
		})
	case l.Ahead == 0:
		s.fact(live, text.Text{
			"late: \"reprise live\", at position %s, processes those in gaps that it passed; others need a replay",
			"atrasados: \"reprise live\", na posição %s, processa os de lacunas por que passou; os outros, um replay",
		}, digits(*l.Position))
	default:
		s.fact(live, text.Text{
			"new: the live consumer, at position %s, processes up to %s {event|events} and sends their effects; late ones too",
			"novidades: o consumidor ao vivo, na posição %s, processa até %s {evento|eventos} e envia seus efeitos; " +
				"os atrasados também",
		}, digits(*l.Position), l.Ahead)
	}
}

// rejected prints the rejected events with reason and place.
func (s sheet) rejected(r importer.Report) {
	for _, code := range slices.Sorted(maps.Keys(r.Rejected)) {
		s.fact(text.Text{"rejected", "rejeição"}, text.Text{"%s: %s", "%s: %s"}, r.Rejected[code], code)
	}
	for _, j := range r.Rejects {
		s.under(text.Text{"%s line %s: %s", "%s linha %s: %s"}, j.File, digits(j.Line), j.Why)
	}
	for _, v := range r.SameVersions {
		s.fact(text.Text{"twice", "repetido"}, text.Text{
			"order %s version %s: %s is in the archive, %s was refused",
			"pedido %s versão %s: %s está no arquivo, %s foi recusado",
		}, v.OrderID, digits(v.Version), v.Archived, v.Refused)
	}
	for _, f := range r.Files {
		if f.Resumed > 0 {
			s.line(text.Text{
				"  %s: an earlier import had loaded the lines before %s",
				"  %s: uma importação anterior já havia trazido o que vem antes da linha %s",
			}, f.Name, digits(f.Resumed))
		}
		if f.Rejects != "" {
			s.line(text.Text{"  rejects are in %s", "  as linhas rejeitadas estão em %s"}, f.Rejects)
		}
	}
}
