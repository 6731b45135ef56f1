package cmd

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/pgtest"
)

// releases is a [month] whose consumer in JavaScript and whose handler share a module, behind the link "current".
type releases struct {
	*month
	home    string
	n       int
	divisor int
	wording string
}

func newReleases(t *testing.T) *releases {
	t.Helper()
	client, err := filepath.Abs("../scripts/clients/node")
	if _, absent := os.Stat(filepath.Join(client, "node_modules/pg")); err != nil || absent != nil {
		t.Skip("left out: a month of deploys, which needs the Node client's packages")
	}
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("left out: a month of deploys, which needs Node")
	}
	r := &releases{month: newMonth(t), divisor: 100, wording: "Sua comissão"}
	r.home = filepath.Dir(r.config)
	r.env = append(r.env, "PATH="+os.Getenv("PATH"))
	r.put("consumer.mjs", textOfFile(t, "testdata/shop/consumer.mjs"))
	r.put("package.json", `{"type": "module"}`)
	r.put("ledger.js", textOfFile(t, filepath.Join(client, "ledger.js")))
	r.must(os.Symlink(filepath.Join(client, "node_modules"), filepath.Join(r.home, "node_modules")))
	r.configure(`provider = "p"`, `provider = "p"
correction = "corrigir"
[effects.corrigir]
mode = "aplicar"
provider = "p"
[handlers.shop]
events = ["pedido.pago"]
command = ["node", "handler.mjs"]
folder = "current"
state = { table = "comissao", key = "pedido_id", version = "versao_evento", columns = { valor_centavos = "" } }`)
	r.deploy()
	return r
}

func (r *releases) put(name, text string) {
	r.must(os.MkdirAll(filepath.Dir(filepath.Join(r.home, name)), 0o700))
	r.must(os.WriteFile(filepath.Join(r.home, name), []byte(text), 0o600))
}

// deploy writes a release, and moves the link to it. Its files always differ from those of the last one.
func (r *releases) deploy() {
	r.n++
	release := fmt.Sprint("releases/", r.n)
	r.put(release+"/handler.mjs", textOfFile(r.t, "testdata/shop/handler.mjs"))
	r.put(release+"/serve.mjs", textOfFile(r.t, "../scripts/handlers/serve.mjs"))
	r.put(release+"/regras.mjs", fmt.Sprintf(`// release %d
export const comissao = (p) => Math.round(p.valorCentavos * p.percentual / %d);
export const aviso = (pedido, valor) => ({ pedido, valor, texto: %q });`, r.n, r.divisor, r.wording))
	r.must(os.Symlink(release, filepath.Join(r.home, "next")))
	r.must(os.Rename(filepath.Join(r.home, "next"), filepath.Join(r.home, "current")))
}

// trade archives and consumes an order for every third hour of yesterday, from one hour up to another.
func (r *releases) trade(from, to int) (positions []int) {
	for hour := from; hour < to; hour += 3 {
		r.archived++
		positions = append(positions, r.archived)
		r.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
			values ($1::int, 'ev-' || $1, 'pedido.pago', 'P-' || $1, 1, '{"valorCentavos":10000,"percentual":5}', $2)`,
			r.archived, r.noon.Add(time.Duration(hour-12)*time.Hour))
	}
	consumer := pgtest.Command(r.t, "node", "consumer.mjs", fmt.Sprint(positions[0]), fmt.Sprint(r.archived))
	consumer.Dir = r.home
	consumer.Env = append(os.Environ(), "DATABASE_URL="+r.url, "PROVIDER_URL="+r.provider.URL+"/notify")
	if out, err := consumer.CombinedOutput(); err != nil {
		r.t.Fatalf("the consumer: %v\n%s", err, out)
	}
	return positions
}

// TestP21_ThirtyNightsOfDeploys: consumer and handler run the same code. The first pass after the bug's deploy reports
// it, the fix shows its 36 hours, one approval corrects exactly those sellers, and a new wording is accepted.
func TestP21_ThirtyNightsOfDeploys(t *testing.T) {
	pgtest.SkipIfSampled(t, "TestP21_Change_BugFixRepairRevert")
	t.Parallel()
	r := newReleases(t)
	harmless := []int{2, 3, 5, 8, 9, 11, 17, 20, 24, 28}
	var wrong []int
	for night := 1; night <= 30; night++ {
		t.Log("night", night)
		switch {
		case night == 13: // the bug, from three in the afternoon
			r.trade(0, 15)
			r.divisor = 1000
			r.deploy()
			wrong = r.trade(15, 24)
			r.pass(status.Change)
			c := r.change()
			if !c.Doubted || c.Backed() || c.Differences.Wrong != int64(wrong[0]-1) {
				t.Fatalf("the bug: %+v", c)
			}
			r.answers("replay approve "+c.Simulation, exitRefused, "--accept change")
		case night == 14:
			wrong = append(wrong, r.trade(0, 24)...)
			r.pass(status.Change)
		case night == 15: // its fix, 36 hours later
			wrong = append(wrong, r.trade(0, 3)...)
			r.divisor = 100
			r.deploy()
			r.trade(3, 24)
			r.pass(status.Change)
			c := r.change()
			d, n := c.Differences, int64(len(wrong))
			if c.Doubted || n != 12 || d.Wrong != n || d.OtherValue != n || d.Count() != 2*n ||
				!d.First.Equal(r.noon.Add(-45*time.Hour)) || !d.Last.Equal(r.noon.Add(-12*time.Hour)) {
				t.Fatalf("the fix: %+v", c)
			}
			t.Log(r.want(exitDone, "change", "show").out)
			r.want(exitDone, "replay", "approve", c.Simulation)
		case night == 22: // a new wording
			r.trade(0, 12)
			r.wording = "Parabéns pela venda"
			r.deploy()
			r.trade(12, 24)
			r.pass(status.Change)
			if d := r.change().Differences; len(d.Members) != 1 || d.Members[0].Name != "texto" || d.Wrong != 0 {
				t.Fatalf("the wording: %+v", d)
			}
			r.want(exitDone, "change", "accept", "--note", "friendlier")
			r.finds(nil, "status")
		case slices.Contains(harmless, night):
			r.trade(0, 12)
			r.deploy()
			r.trade(12, 24)
			r.pass()
			if c := r.change(); c.State != change.Harmless {
				t.Fatalf("a harmless deploy: %+v", c)
			}
		default:
			r.trade(0, 24)
			r.pass()
		}
		r.nextDay()
		r.configure(fmt.Sprintf(`"n%d-`, night-1), fmt.Sprintf(`"n%d-`, night))
	}
	r.want(exitDone, "replay", "queue", "--id", "all", "--positions", fmt.Sprint("1:", r.archived), "--apply")
	r.want(exitDone, "replay", "run", "all")
	r.want(exitDone, "verify", "--fail-on-difference")
	for i := 1; i <= r.archived; i++ {
		corrections := r.provider.Bodies(fmt.Sprintf("ev-%d:corrigir~1", i))
		if r.provider.Delivered(effectKey(i)) != 1 || slices.Contains(wrong, i) != (len(corrections) == 1) ||
			len(corrections) == 1 && !strings.Contains(string(corrections[0]), `"valor":500}}`) {
			t.Errorf("seller %d got %q and %q", i, r.provider.Bodies(effectKey(i)), corrections)
		}
	}
	if got := r.provider.Totals(); got.Deliveries != int64(r.archived+len(wrong)) || got.Twice != 0 {
		t.Errorf("the provider counted %+v", got)
	}
	if n := r.int(`select count(*) from comissao where valor_centavos = 500`); n != r.archived {
		t.Errorf("%d of %d commissions are right", n, r.archived)
	}
}
