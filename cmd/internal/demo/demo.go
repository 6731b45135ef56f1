package demo

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/sandbox"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// demo tells its story with the program's own commands.
type demo struct {
	sandbox.Sandbox
	out      sheet.Sheet
	attended bool
	began    time.Time
	lines    [][]byte      // of the archive
	finding  change.Change // the newest
}

func newDemo(a *app.App) *demo {
	console.OutliveReaders() // "| head" must not leave a server behind
	a.Tell = func(error) {}  // of the user's configuration only the language counts
	d := &demo{out: a.Sheet(), attended: a.Attended(), began: time.Now().UTC()}
	d.out.Key = bilingual.Text{} // The story is about orders, whatever the user's tables hold.
	if a.JSON {
		d.out.Writer = console.Stderr()
	}
	return d
}

// Run plays the story on a temporary database, and removes that afterwards.
func Run(ctx context.Context, a *app.App) (err error) {
	d := newDemo(a)
	defer func() { err = errors.Join(err, d.Close(ctx)) }()
	if err := d.play(ctx); err != nil || !a.JSON {
		return err
	}
	return console.PrintJSON(a.Stdout, d.Provider.Totals())
}

func (d *demo) play(ctx context.Context) error {
	if d.attended {
		return d.playScenes(ctx, d.history, d.bug, d.fix, d.handOver, d.count)
	}
	return d.playScenes(ctx, d.history, d.bug, d.fix, d.repair, d.review, d.count)
}

// playScenes opens the sandbox first.
func (d *demo) playScenes(ctx context.Context, scenes ...func(context.Context) error) error {
	d.out.Line(bilingual.Text{
		"Starting a temporary PostgreSQL. No database of yours is touched.",
		"Iniciando um PostgreSQL temporário. Nenhum banco seu é tocado.",
	})
	for _, scene := range slices.Insert(scenes, 0, d.Open) {
		if err := scene(ctx); ctx.Err() != nil {
			return ctx.Err()
		} else if err != nil {
			return err
		}
	}
	return nil
}

func (d *demo) repair(ctx context.Context) error {
	d.say(bilingual.Text{
		"The operator approves the repair: one correction for each wrong message.",
		"O operador aprova o reparo: uma correção para cada mensagem errada.",
	})
	approve := []string{"replay", "approve", d.finding.Simulation, "--id", "fix"}
	d.echo(approve...)
	if _, err := d.Run(ctx, sandbox.Operator, approve...); err != nil {
		return err
	}
	before := d.Provider.Totals().Deliveries
	if err := d.crash(ctx, "run", "--once"); err != nil {
		return err
	}
	d.say(bilingual.Text{
		"The runner is killed (kill -9) after %s corrections, with calls in flight. The demo skips the minutes in " +
			"which those may still arrive. The next runner sends the rest, and repeats no call whose outcome is unknown.",
		"O executor é morto (kill -9) após %s correções, com chamadas em curso. A demonstração pula os minutos em " +
			"que elas ainda podem chegar. O próximo executor envia o resto, e não repete chamada de resultado desconhecido.",
	}, d.Provider.Totals().Deliveries-before)
	if err := d.takeOver(ctx); err != nil {
		return err
	}
	return d.show(ctx, "review", "list", "--counts")
}

// crash runs a runner until it is killed amid the corrections.
func (d *demo) crash(ctx context.Context, args ...string) error {
	if killed, err := d.Kill(ctx, demoKillAt, demoCorrection, args...); err != nil {
		return err
	} else if !killed {
		return bilingual.New("the demo's runner ended early", "o executor da demonstração terminou antes da hora")
	}
	return d.SkipQuarantine(ctx)
}

const demoRunningSQL = `
	select coalesce(min(id), '') from reprocessamento where modo = 'aplicar' and estado = 'executando' and id <> 'ao-vivo'`

// takeOver sweeps, and continues in the foreground: any other runner would wait a minute for the dead one's leases.
func (d *demo) takeOver(ctx context.Context) error {
	if err := d.work(ctx, "sweep"); err != nil {
		return err
	}
	var id string
	if err := d.Pool.QueryRow(ctx, demoRunningSQL).Scan(&id); err != nil || id == "" {
		return err
	}
	err := d.work(ctx, "replay", "run", "--", id)
	if ended := (*exec.ExitError)(nil); d.attended && errors.As(err, &ended) && ended.ExitCode() == exit.Refused {
		return nil // the user has paused or cancelled it
	}
	return err
}

func (d *demo) review(ctx context.Context) error {
	effects := ledger.New(d.Pool, ledger.Options{})
	defer effects.Close()
	queue, err := effects.Uncertain(ctx, ledger.UncertainQuery{Limit: demoEvents})
	if err != nil {
		return err
	}
	d.say(bilingual.Text{
		"A reviewer looks each one up in the provider's records, and decides.",
		"Um revisor procura cada um nos registros do provedor, e decide.",
	})
	decided := map[string]int{}
	for _, e := range queue {
		verdict, note := "resend", bilingual.Text{"absent", "ausente"}
		if d.Provider.Delivered(e.Key) > 0 {
			verdict, note = "confirm", bilingual.Text{"delivered", "entregue"}
		}
		args := []string{"review", "decide", e.Key, verdict, "--note", d.out.S(note)}
		if decided[verdict]++; decided[verdict] == 1 {
			d.echo(args...)
		}
		if _, err := d.Run(ctx, sandbox.Reviewer, args...); err != nil {
			return err
		}
	}
	d.out.Line(bilingual.Text{"  in all: %s confirmed, %s to send again", "  ao todo: %s confirmados, %s a reenviar"},
		decided["confirm"], decided["resend"])
	return nil
}

// handOver opens the dashboard, with runners behind it.
func (d *demo) handOver(ctx context.Context) error {
	d.out.Line(bilingual.Text{
		`
Your turn, in the dashboard:
  j  moves down to the finding; there the key a approves the repair
  2  shows the replay. Its runner is killed on the way, and another takes over
  4  lists the calls of unknown outcome. Type :lookup to ask the provider,
     then c to confirm a delivery, or r to send again
  q  ends the demo with the provider's counts; ? shows all keys
`, `
Sua vez, no painel:
  j  desce até o achado; nele a tecla a aprova o reparo
  2  mostra o replay. O executor é morto no caminho, e outro assume
  4  lista as chamadas de resultado desconhecido. Digite :lookup para
     consultar o provedor, e c para confirmar a entrega, ou r para reenviar
  q  encerra a demonstração com as contagens do provedor; ? mostra as teclas
`,
	})
	return sandbox.Beside(ctx, d.runners, func(ctx context.Context) error {
		if _, err := d.out.Ask(ctx, bilingual.Text{"Press enter", "Tecle enter"}, ""); err != nil {
			return err
		}
		c := d.Command(ctx, sandbox.Operator, "tui")
		c.Stdin, c.Stdout, c.Stderr = os.Stdin, os.Stdout, os.Stderr
		err := c.Run()
		if c.ProcessState.ExitCode() == exit.Interrupted {
			return exit.Silent(exit.Interrupted)
		}
		return err
	})
}

func (d *demo) runners(ctx context.Context) error {
	if err := d.crash(ctx, "run"); err != nil {
		return err
	}
	if err := d.takeOver(ctx); err != nil {
		return err
	}
	return d.work(ctx, "run")
}

func (d *demo) count(ctx context.Context) error {
	d.say(bilingual.Text{
		"A last pass sends what is due, and compares again.",
		"Uma última passada envia o que falta, e compara de novo.",
	})
	if err := d.configure(100, 0); err != nil {
		return err
	}
	if err := d.work(ctx, "run", "--once"); err != nil {
		return err
	}
	if err := d.show(ctx, "change", "list", "--limit", "1"); err != nil {
		return err
	}
	totals := d.Provider.Totals()
	if totals.Twice > 0 && d.attended {
		d.say(bilingual.Text{
			"If a reviewer sends again what was delivered, it arrives twice: ask the provider first.",
			"Se um revisor reenvia o que foi entregue, chega duas vezes: consulte o provedor antes.",
		})
	}
	d.say(bilingual.Text{
		`"reprise init" sets this up for your events. The provider's own counts:`,
		`"reprise init" prepara isto para os seus eventos. As contagens do provedor:`,
	})
	totals.Faults = nil
	d.out.Totals(totals)
	if totals.Twice > 0 && !d.attended {
		return exit.Silent(exit.Error)
	}
	return nil
}

// say prints a paragraph of the story.
func (d *demo) say(format bilingual.Text, args ...any) {
	fmt.Fprintf(d.out.Writer, "\n%s\n", strings.Join(text.WrapWords(d.out.Say(format, args...), 80), "\n"))
}

func (d *demo) echo(args ...string) {
	fmt.Fprintln(d.out.Writer, "  $ reprise", strings.Join(args, " "))
}

// show prints a command with its output.
func (d *demo) show(ctx context.Context, args ...string) error {
	d.echo(args...)
	out, err := d.Run(ctx, sandbox.Operator, args...)
	d.printIndented(out)
	return err
}

func (d *demo) printIndented(lines string) {
	for line := range strings.Lines(lines) {
		fmt.Fprint(d.out.Writer, "  "+line)
	}
}

// languageCode is the reader's language, as a configuration names it.
func (d *demo) languageCode() string {
	if d.out.Language == message.Portuguese {
		return "pt"
	}
	return "en"
}

// work runs a runner in silence.
func (d *demo) work(ctx context.Context, args ...string) error {
	_, err := d.Run(ctx, sandbox.Runner, args...)
	return err
}
