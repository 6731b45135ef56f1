package demo

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/schema/bilingual"
)

// couponFile is the repair file of the README.
//
//go:embed coupon.toml
var couponFile string

const (
	couponFileName = "coupon.toml"
	mailListName   = "mails.csv"
)

const (
	// shopSQL has 40 overcharged orders of 30 customers among 100.
	shopSQL = `
		create table orders (id int primary key, charge text, discount int, email text, coupon text, refund_id text);
		insert into orders select id, 'ch_' || id, 600 + 10 * id, 'customer' || 1 + id % 30 || '@example.com',
			case when id <= 40 then 'WINTER' end from generate_series(1, 100) id`
	endQuarantineSQL = `update efeito_aplicado set quarentena_ate = clock_timestamp() where estado = 'incerto'`
)

// repairDemo tells the story of a repair file.
type repairDemo struct {
	demo         *demo
	providers    *shopProviders
	providersURL string
}

// RunRepair plays the README's repair file on a temporary database, and removes that afterwards.
func RunRepair(ctx context.Context, a *app.App) (err error) {
	story := &repairDemo{demo: newDemo(a), providers: newShopProviders()}
	defer func() { err = errors.Join(err, story.demo.Close(ctx)) }()
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	story.providersURL = "http://" + listener.Addr().String()
	server := &http.Server{Handler: story.providers.routes(), ReadHeaderTimeout: time.Minute}
	go func() { _ = server.Serve(listener) }() // It ends with an error when it is closed.
	defer server.Close()
	err = story.demo.playScenes(ctx, story.openShop, story.showSlip, story.send, story.settleByList, story.prove)
	if err != nil || !a.JSON {
		return err
	}
	return console.PrintJSON(a.Stdout, story.providers.counts())
}

func (r *repairDemo) openShop(ctx context.Context) error {
	if err := r.demo.Configure(fmt.Sprintf("language = %q", r.demo.languageCode())); err != nil {
		return err
	}
	_, err := r.demo.Pool.Exec(ctx, shopSQL)
	return err
}

func (r *repairDemo) writeFile(name, content string) error {
	return os.WriteFile(filepath.Join(r.demo.Dir, name), []byte(content), 0o600)
}

// withMockProviders also takes the secret out, so that the demo reads no real key from the environment.
func (r *repairDemo) withMockProviders(file string) string {
	return strings.NewReplacer("https://payments.example.com", r.providersURL, "https://mail.example.com", r.providersURL,
		"secret = \"env:STRIPE_KEY\"\n", "").Replace(file)
}

func (r *repairDemo) showRepair(ctx context.Context, flags ...string) error {
	return r.demo.show(ctx, append([]string{"repair", couponFileName, "--nothing-sent"}, flags...)...)
}

func (r *repairDemo) showSlip(ctx context.Context) error {
	r.demo.say(bilingual.Text{
		"A bug has overcharged 40 orders of 30 customers. This file refunds each order, stores the refund's id, and " +
			"mails each customer. It was written in a hurry: it says .cents for .content.cents. Both providers are mocks.",
		"Um bug cobrou a mais 40 pedidos de 30 clientes. Este arquivo estorna cada pedido, guarda o id do estorno, e " +
			"escreve a cada cliente. Foi escrito com pressa: diz .cents em vez de .content.cents. Os dois provedores são simulados.",
	})
	hurriedFile := r.withMockProviders(strings.Replace(couponFile, ".content.cents", ".cents", 1))
	r.demo.printIndented(hurriedFile)
	if err := r.writeFile(couponFileName, hurriedFile); err != nil {
		return err
	}
	r.demo.say(bilingual.Text{
		"A refund without an amount would give back the whole charge. The plan catches that, and nothing is sent:",
		"Um estorno sem valor devolveria a cobrança inteira. O plano percebe isso, e nada é enviado:",
	})
	return r.showRepair(ctx)
}

func (r *repairDemo) send(ctx context.Context) error {
	r.demo.say(bilingual.Text{
		"The author writes amount: .content.cents, and reads the plan again:",
		"O autor escreve amount: .content.cents, e lê o plano de novo:",
	})
	if err := r.writeFile(couponFileName, r.withMockProviders(couponFile)); err != nil {
		return err
	}
	if err := r.showRepair(ctx); err != nil {
		return err
	}
	r.demo.say(bilingual.Text{
		"The plan is right. Three orders go first, and then the rest. The mail service leaves two requests without an answer:",
		"O plano está certo. Três pedidos vão primeiro, e depois o resto. O serviço de e-mail deixa duas requisições sem resposta:",
	})
	return r.showRepair(ctx, "--yes")
}

func (r *repairDemo) settleByList(ctx context.Context) error {
	r.demo.say(bilingual.Text{
		"Reprise does not guess whether those two mails have arrived. An hour later, which the demo skips, a reviewer " +
			"exports the mail service's list:",
		"O Reprise não adivinha se esses dois e-mails chegaram. Uma hora depois, que a demonstração pula, um revisor " +
			"exporta a lista do serviço de e-mail:",
	})
	if _, err := r.demo.Pool.Exec(ctx, endQuarantineSQL); err != nil {
		return err
	}
	if err := r.writeFile(mailListName, r.providers.mailList()); err != nil {
		return err
	}
	note := r.demo.out.S(bilingual.Text{"export", "exportado"})
	return r.demo.show(ctx, "review", "match", mailListName, "--apply", "--note", note)
}

func (r *repairDemo) prove(ctx context.Context) error {
	r.demo.say(bilingual.Text{
		"The same command sends only the absent mail, and proves that nothing is left:",
		"O mesmo comando envia só o e-mail ausente, e prova que nada falta:",
	})
	if err := r.showRepair(ctx, "--yes"); err != nil {
		return err
	}
	counted := r.providers.counts()
	r.demo.say(bilingual.Text{
		`The providers have counted %s refunds, %s mails, and %s repeats. "reprise repair --new NAME" starts a file of your own.`,
		`Os provedores contaram %s estornos, %s e-mails, e %s repetições. "reprise repair --new NOME" começa um arquivo seu.`,
	}, counted.Refunds, counted.Mails, counted.Repeats)
	if counted.Repeats > 0 {
		return exit.Silent(exit.Error)
	}
	return nil
}
