package demo

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"reprise.dev/reprise/batch/events/sample"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/sandbox"
	"reprise.dev/reprise/schema/bilingual"
)

const (
	demoEvents     = 1200
	demoDays       = 3
	demoBugFrom    = demoEvents * 5 / 6 // about noon of the last day
	demoCorrection = "corrigir-notificacao"
	demoKillAt     = 80 // corrections

	demoReachedSQL = `
		select exists (select from reprocessamento_checkpoint where execucao_id = 'ao-vivo' and ultima_posicao >= $1)`
)

const demoConfig = `
language = %[1]q
[commands]
lookup = ["sh", "-c", '"$0" "$@" || [ $? = 3 ]', %[2]q, "provider", "delivered", "%[3]s", "{id}"]
[commission]
divisor = %[4]d
[effects.notificar-vendedor]
mode = "aplicar"
provider = "messages"
correction = "corrigir-notificacao"
[effects.corrigir-notificacao]
mode = "aplicar"
provider = "messages"
[providers.messages]
url = "%[3]s/notify"
receipt = "recibo"
timeout = "1m"
concurrency = 4
rate = %[5]d
[[schedule]]
name = "nightly"
spec = %[6]q
task = "queue"
compare_days = 3
`

// configure deploys a divisor. A rate slows the calls down for a person to watch.
func (d *demo) configure(divisor, rate int) error {
	spec := fmt.Sprintf("0 %d * * *", (d.began.Hour()+12)%24) // no slot comes during the demo
	return d.Configure(fmt.Sprintf(demoConfig, d.languageCode(), d.Program, d.Provider.URL, divisor, rate, spec))
}

// history has the live consumer process some days with the right code, up to yesterday's noon.
func (d *demo) history(ctx context.Context) error {
	var archive bytes.Buffer
	first := d.began.AddDate(0, 0, -demoDays).Format(time.DateOnly)
	days := sample.Options{Seed: 14, Events: demoEvents, Day: first, Days: demoDays}
	if _, err := sample.Write(&archive, days); err != nil {
		return err
	}
	d.lines = bytes.SplitAfter(archive.Bytes(), []byte("\n"))
	// The consumer cannot tell these two apart, though only the first is delivered.
	d.Provider.SetRules(faultprovider.Rule{Fault: faultprovider.ActThenDrop, Every: 500},
		faultprovider.Rule{Fault: faultprovider.Drop, Every: 600})
	if err := d.consume(ctx, d.lines[:demoBugFrom], 100); err != nil {
		return err
	}
	d.Provider.SetRules()
	d.say(bilingual.Text{
		"A shop tells its sellers their commissions. Its live consumer and Reprise run the same code. The provider of " +
			"the messages does not deduplicate, and has dropped two calls.",
		"Uma loja avisa as comissões aos vendedores. O consumidor ao vivo e o Reprise rodam o mesmo código. O provedor " +
			"das mensagens não deduplica, e derrubou duas chamadas.",
	})
	if err := d.SkipQuarantine(ctx); err != nil {
		return err
	}
	return d.deploy(ctx, 100, 0, 1)
}

func (d *demo) bug(ctx context.Context) error {
	if err := d.deploy(ctx, 1000, 0, demoBugFrom); err != nil {
		return err
	}
	d.say(bilingual.Text{
		"Yesterday a deploy began to divide by 1,000, not by 100. The next pass said:",
		"Ontem uma implantação passou a dividir por 1.000, não por 100. A passada seguinte:",
	})
	d.tell(false)
	return d.consume(ctx, d.lines[:demoEvents], 1000)
}

func (d *demo) fix(ctx context.Context) error {
	rate := 0
	if d.attended {
		rate = 8
	}
	if err := d.deploy(ctx, 100, rate, 0); err != nil {
		return err
	}
	d.say(bilingual.Text{
		"The fix comes today. The finding shrinks to what the bug touched:",
		"A correção chega hoje. O achado encolhe para o que o bug atingiu:",
	})
	d.tell(true)
	return nil
}

// The story's deploys happened days ago. $1: the position of the event at whose time the newest one did.
const demoDateSQL = `
	update mudanca set vista_em = e.ocorrido_em, desde = desde - (vista_em - e.ocorrido_em)
	from evento_arquivado e where e.posicao = $1 and substituida_em is null`

// deploy gives the runner a divisor, and makes a pass. at is the position of the event at whose time; 0: now.
func (d *demo) deploy(ctx context.Context, divisor, rate, at int) error {
	if err := d.configure(divisor, rate); err != nil {
		return err
	}
	if err := d.work(ctx, "run", "--once"); err != nil {
		return err
	}
	if _, err := d.Pool.Exec(ctx, demoDateSQL, at); err != nil {
		return err
	}
	current, err := query.CurrentChanges(ctx, d.Pool)
	for _, c := range current {
		d.finding = c
	}
	return err
}

// tell prints the main lines of "reprise change show".
func (d *demo) tell(sums bool) {
	c, out := d.finding, d.out
	out.Line(bilingual.Text{"  %s", "  %s"}, c.Headline())
	if sums {
		out.Indent = "  "
		out.Printer = &text.Printer{Language: out.Language, Zone: out.Zone, IsVerbose: true} // It draws the timeline.
		out.Timeline(c.MarkedTimeline())
	}
	for _, m := range c.Differences.Members {
		if sums && m.Kind == "" {
			out.Line(bilingual.Text{"  %s", "  %s"}, m.Message())
		}
	}
	for _, stance := range c.Stances() {
		out.Line(bilingual.Text{"  %s", "  %s"}, stance)
	}
	if c.Doubted {
		out.Line(bilingual.Text{"  %s", "  %s"}, message.Unbacked())
	}
}

// consume archives the day so far, and runs the live consumer up to its end.
func (d *demo) consume(ctx context.Context, lines [][]byte, divisor int) error {
	file := filepath.Join(d.Dir, fmt.Sprintf("day-%d.ndjson", len(lines)))
	if err := os.WriteFile(file, bytes.Join(lines, nil), 0o600); err != nil {
		return err
	}
	if err := d.configure(divisor, 0); err != nil {
		return err
	}
	if _, err := d.Run(ctx, sandbox.Operator, "import", "--feed-live", file); err != nil {
		return err
	}
	return sandbox.Beside(ctx,
		func(ctx context.Context) error { return d.work(ctx, "live", "--from", "0") },
		func(ctx context.Context) error { return d.Await(ctx, demoReachedSQL, len(lines)) })
}
