package sheet

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/events/formats"
	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/events/number"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/schema/bilingual"
)

// phases name the database's work while no file is read.
var phases = map[number.Phase]bilingual.Text{
	number.Repeats:   {"sort %s events, 1 of 3: find repeated ones", "ordena %s eventos, 1 de 3: procura repetidos"},
	number.Order:     {"sort %s events, 2 of 3: sort them", "ordena %s eventos, 2 de 3: põe em ordem"},
	number.Numbers:   {"sort %s events, 3 of 3: give them numbers", "ordena %s eventos, 3 de 3: dá números"},
	importer.Turn:    {"%s events wait for another import or append", "%s eventos esperam outra importação ou acréscimo"},
	importer.Account: {"look for gaps among %s events", "procura lacunas entre %s eventos"},
}

// ImportLine describes the progress of an import, with the time left.
func (s Sheet) ImportLine(p importer.Progress, elapsed time.Duration) string {
	if doing, waiting := phases[p.Phase]; waiting {
		return s.Say(doing, p.Events) + s.Say(bilingual.Text{" in the database, %s so far", " no banco, há %s"},
			p.For.Round(time.Second))
	}
	const cells = 20
	doing := bilingual.Text{"import %s", "importa %s"}
	if p.Sorting {
		doing = bilingual.Text{"sort the events of %s", "ordena os eventos de %s"}
	}
	line := s.Say(doing, p.File)
	if p.BytesTotal > 0 {
		share := min(1, float64(p.BytesRead)/float64(p.BytesTotal))
		full := int(share * cells)
		line += s.Say(bilingual.Text{" %s%s %s%% of %s", " %s%s %s%% de %s"}, strings.Repeat("█", full),
			strings.Repeat("░", cells-full), int(100*share), s.Bytes(int(p.BytesTotal)))
		if left := time.Duration(float64(elapsed) * (1 - share) / max(share, 0.01)); elapsed > 2*time.Second &&
			left > time.Second {
			line += s.Say(bilingual.Text{", %s left", ", faltam %s"}, left.Round(time.Second))
		}
	}
	if p.Rows > 0 {
		line += s.Say(bilingual.Text{", %s {event|events}", ", %s {evento|eventos}"}, p.Rows)
	}
	if p.Rejected > 0 {
		line += s.Say(bilingual.Text{", %s rejected", ", %s {rejeitado|rejeitados}"}, p.Rejected)
	}
	return line
}

// Imported prints the result of an import.
func (s Sheet) Imported(r importer.Report, took time.Duration) {
	verb := bilingual.Text{
		"%s {event|events} read in %s: %s imported", "%s {evento lido|eventos lidos} em %s: %s {importado|importados}",
	}
	if r.DryRun {
		verb = bilingual.Text{
			"%s {event|events} read in %s: %s would be imported (dry run: nothing was written)",
			"%s {evento lido|eventos lidos} em %s: %s {seria importado|seriam importados} (ensaio: nada foi gravado)",
		}
	}
	others := s.Counted(CountOf(r.Repeated, "%s known already", "%s já {conhecido|conhecidos}"),
		CountOf(r.RejectedTotal(), "%s rejected", "%s {rejeitado|rejeitados}"))
	s.Line(AsIs, strings.TrimSuffix(s.Say(verb, r.Read, took, r.Imported)+", "+others, ", "))
	s.Indent = "  "
	if len(r.Types) > 0 {
		s.contents(r)
	}
	for _, f := range r.Files {
		if f.Read == 0 && f.SHA256 != "" {
			s.Fact(bilingual.Text{"empty", "vazio"}, bilingual.Text{"%s holds no events", "%s não tem eventos"}, f.Name)
		}
	}
	if r.Unexamined != "" {
		s.Line(bilingual.Text{"  not looked at: %s", "  não examinado: %s"}, r.Unexamined)
	}
	for _, what := range slices.Sorted(maps.Keys(r.Ignored)) {
		s.Fact(bilingual.Text{"ignored", "ignorados"}, bilingual.Text{"%s: %s", "%s: %s"}, r.Ignored[what], r.Said[what])
	}
	for _, note := range slices.Sorted(maps.Keys(r.Notes)) {
		s.Fact(bilingual.Text{"note", "nota"}, bilingual.Text{"%s: %s", "%s: %s"}, r.Notes[note], r.Said[note])
	}
	if r.CutTimes > 0 {
		s.Fact(bilingual.Text{"times", "horários"}, bilingual.Text{
			"%s had digits below the microsecond, which were cut", "%s tinham dígitos abaixo do microssegundo, cortados",
		}, r.CutTimes)
	}
	s.derived(r.Derived, r.Said[r.Derived.Rule])
	if r.Read > 0 {
		s.feeds(r.Live)
	}
	if r.DryRun {
		for _, e := range r.Samples {
			s.Fact(bilingual.Text{"sample", "amostra"}, bilingual.Text{"%s %s %s %s version %s %s %s", "%s %s %s %s versão %s %s %s"},
				Digits(e.Position), e.ID, e.Type, e.OrderID, Digits(e.Version), e.OccurredAt, string(e.Payload))
		}
	}
	s.rejected(r)
}

// contents describes the events.
func (s Sheet) contents(r importer.Report) {
	positions := s.Say(bilingual.Text{"%s to %s, %s of them missing", "%s a %s, faltam %s delas"}, Digits(r.First),
		Digits(r.Last), r.Gaps)
	if r.Gaps > 0 {
		positions += ": " + gapText(r.FirstGaps, r.Gaps)
	}
	if s.Shows(r.Gaps) {
		s.Fact(text.LabelPositions, AsIs, positions)
	}
	s.Fact(bilingual.Text{"time", "horário"}, bilingual.Text{"%s to %s", "%s a %s"}, r.From, r.To)
	s.Fact(bilingual.Text{"orders", "pedidos"}, AsIs, s.Counted(CountOf(r.Orders, "%s", "%s"),
		CountOf(r.VersionGaps, "%s {version|versions} missing", "%s {versão faltando|versões faltando}")))
	if r.Headless > 0 {
		s.Under(bilingual.Text{
			"%s of them {begins|begin} after version 1: their first events are in no file so far",
			"%s deles {começa|começam} depois da versão 1: seus primeiros eventos não estão em nenhum arquivo até agora",
		}, r.Headless)
	}
	for _, t := range slices.Sorted(maps.Keys(r.Types)) {
		s.Fact(bilingual.Text{"type", "tipo"}, bilingual.Text{"%s: %s", "%s: %s"}, t, r.Types[t])
	}
}

// derived describes the derived numbers.
func (s Sheet) derived(d importer.Derived, rule error) {
	// The rule is also in the JSON, where it names the archive's columns.
	said := s.Error(rule)
	if s.Language == message.English {
		said = strings.NewReplacer("posicao", "position", "versao", "version", "per order", "per key").Replace(said)
	}
	if d.Positions+d.Versions+d.Backwards == 0 && !d.Taken {
		return
	}
	s.Fact(bilingual.Text{"derived", "derivados"}, bilingual.Text{"%s {position|positions}, %s {version|versions}: %s", "%s {posição|posições}, %s {versão|versões}: %s"},
		d.Positions, d.Versions, said)
	if d.Taken {
		s.Under(bilingual.Text{
			"the source's positions belong to other events of the archive: new ones were derived, after its last",
			"as posições da origem são de outros eventos do arquivo: novas foram derivadas, depois da última",
		})
	}
	if d.Backwards > 0 {
		s.Under(bilingual.Text{
			"%s {event has|events have} an earlier time than one before them in their log: their place in the log decided",
			"%s {evento tem|eventos têm} horário anterior ao de um que vem antes no log: valeu a ordem do log",
		}, d.Backwards)
	}
}

// feeds describes how live consumers treat the new events.
func (s Sheet) feeds(l importer.Live) {
	live := bilingual.Text{"live", "ao vivo"}
	switch {
	case !l.Fed:
		s.Fact(live, bilingual.Text{
			"history: replays process it, and reprise live skips it (unless --feed-live is set)",
			"histórico: reprise live passa por cima, um replay o processa (--feed-live é para novidades)",
		})
	case l.Position == nil:
		s.Fact(live, bilingual.Text{
			"new for live consumers; none has run yet: the first starts at the archive's end, or after --from",
			"novidades; nenhum consumidor ao vivo rodou ainda: o primeiro começa no fim do arquivo, ou após --from",
		})
	case l.Ahead == 0:
		s.Fact(live, bilingual.Text{
			"late: \"reprise live\", at position %s, processes those in gaps that it passed; others need a replay",
			"atrasados: \"reprise live\", na posição %s, processa os de lacunas por que passou; os outros, um replay",
		}, Digits(*l.Position))
	default:
		s.Fact(live, bilingual.Text{
			"new: the live consumer, at position %s, processes up to %s {event|events} and sends their effects; late ones too",
			"novidades: o consumidor ao vivo, na posição %s, processa até %s {evento|eventos} e envia seus efeitos; " +
				"os atrasados também",
		}, Digits(*l.Position), l.Ahead)
	}
}

// rejected prints the rejected events with reason and place.
func (s Sheet) rejected(r importer.Report) {
	for _, code := range slices.Sorted(maps.Keys(r.Rejected)) {
		s.Fact(bilingual.Text{"rejected", "rejeição"}, bilingual.Text{"%s: %s", "%s: %s"}, r.Rejected[code], code)
	}
	for _, j := range r.Rejects {
		s.Under(bilingual.Text{"%s line %s: %s", "%s linha %s: %s"}, j.File, Digits(j.Line), j.Why)
	}
	for _, v := range r.SameVersions {
		s.Fact(bilingual.Text{"twice", "repetido"}, bilingual.Text{
			"order %s version %s: %s is in the archive, %s was refused",
			"pedido %s versão %s: %s está no arquivo, %s foi recusado",
		}, v.OrderID, Digits(v.Version), v.Archived, v.Refused)
	}
	for _, f := range r.Files {
		if f.Resumed > 0 {
			s.Line(bilingual.Text{
				"  %s: an earlier import had loaded the lines before %s",
				"  %s: uma importação anterior já havia trazido o que vem antes da linha %s",
			}, f.Name, Digits(f.Resumed))
		}
		if f.Rejects != "" {
			s.Line(bilingual.Text{"  rejects are in %s", "  as linhas rejeitadas estão em %s"}, f.Rejects)
		}
	}
}

// ProposeMapping prints sample events of an unknown format and a probable mapping, which it also writes to a path, if
// given.
func (s Sheet) ProposeMapping(unknown *formats.UnknownError, path string, err error) error {
	p := mapping.Propose(unknown.Events)
	if p.Refusal != nil {
		return exit.AsUsage(fmt.Errorf("%s: %w", unknown.File, p.Refusal))
	}
	if len(p.Columns) == 0 {
		return err
	}
	if path == "" {
		s.Line(bilingual.Text{"the first event of %s:", "o primeiro evento de %s:"}, unknown.File)
		s.Line(bilingual.Text{"  %s", "  %s"}, p.First)
		s.Line(bilingual.Text{"a mapping that seems to fit:", "um mapeamento que parece servir:"})
		for line := range strings.Lines(strings.TrimSpace(p.TOML())) {
			s.Line(bilingual.Text{"  %s", "  %s"}, strings.TrimSuffix(line, "\n"))
		}
		s.Line(bilingual.Text{
			"\nreprise import %s --propose writes it to mapping.toml", "\nreprise import %s --propose o grava em mapping.toml",
		}, unknown.File)
		return err
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, os.ErrExist) {
		return exit.AsUsage(bilingual.Errorf(
			"%s is there already; name another file (--propose=FILE)",
			"%s já existe; indique outro arquivo (--propose=ARQUIVO)",
			path,
		))
	}
	if err != nil {
		return err
	}
	_, err = io.WriteString(file, p.TOML())
	if closing := file.Close(); err == nil {
		err = closing
	}
	if err != nil {
		return err
	}
	s.Line(bilingual.Text{"%s is written: look at each line", "%s foi gravado: confira cada linha"}, path)
	if missing := p.Missing(); len(missing) > 0 {
		s.Line(bilingual.Text{"complete %s", "complete %s"}, strings.Join(missing, ", "))
	}
	s.Line(bilingual.Text{
		"then: reprise import %s --mapping %s --dry-run", "depois: reprise import %s --mapping %s --dry-run",
	}, unknown.File, path)
	return nil
}

func gapText(gaps []record.Gap, all int64) string {
	var parts []string
	var listed int64
	for _, g := range gaps {
		listed += g.Last - g.First + 1
		if g.First == g.Last {
			parts = append(parts, fmt.Sprint(g.First))
		} else {
			parts = append(parts, fmt.Sprintf("%d-%d", g.First, g.Last))
		}
	}
	if listed < all {
		parts = append(parts, "…")
	}
	return strings.Join(parts, ", ")
}
