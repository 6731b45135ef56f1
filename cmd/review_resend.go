package cmd

import (
	"context"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/ledger"
)

// resending is the JSON of "review resend".
type resending struct {
	Released int64 // in a dry run: selected
	bulkResult
}

// discarding is the JSON of "review discard".
type discarding struct {
	Discarded int64 // in a dry run: selected
	bulkResult
}

func newReviewResend(a *app.App) *cobra.Command {
	b := newBulk(a, ledger.Resend)
	c := b.command(&cobra.Command{
		Use: "resend [EFFECT…]", Short: "Send refused effects again, after the cause is fixed",
		Long: "Resends effects that their provider refused: the named ones, or with --all those that " +
			"\"reprise effects\" lists under the same filters. Each gets a recorded decision. A runner sends them " +
			"with the content that its handler computes now. Only one with this command's configuration does, so " +
			"deploy the fix first. Until then " +
			"\"review undo\" takes a decision back. --all leaves out those that are no longer owed.\n\n" +
			"It also takes the effects that an export has shown as \"failed later\". Those that \"may have failed\" " +
			"need that --reason, or their keys.\n\n" +
			"A step of a repair file is sent by the next run of that file. After a row's first step it has the row's " +
			"planned values; --set gives another to that step and the later ones, and the next plan shows it.\n\n" +
			"With --owed it sends approved effects that the handler no longer returns, as they were approved. " +
			"For uncertain effects use \"review decide\".",
		Example: "  reprise review resend ev-17:notificar-vendedor --note \"address corrected\"\n" +
			"  reprise review resend --all --reason resposta-422 --since 8h --dry-run\n" +
			"  reprise review resend coupon/7:coupon.refund --set cents=80 --note \"amount corrected\"",
	})
	c.Flags().StringArrayVar(&b.settings, "set", nil,
		"give a refused step of a repair file this `COLUMN=VALUE` in place of the planned one; may be repeated")
	c.Flags().StringVar(&b.settingsRow, "order", "", "with --set, the `id` of the row in the step's group that gets the value")
	return c
}

func newReviewDiscard(a *app.App) *cobra.Command {
	b := newBulk(a, ledger.Discard)
	c := b.command(&cobra.Command{
		Use: "discard [EFFECT…]", Short: "Give up refused or waiting effects, with a note",
		Long: "Closes effects that their provider refused as discarded: the named ones, or with --all those that " +
			"\"reprise effects\" lists under the same filters. Each gets a recorded decision, and is never sent; the " +
			"effects that waited for it go on. --all leaves out those that are no longer owed.\n\n" +
			"With --waiting it gives up effects that wait in a queue; one that was given back can be named by its " +
			"key. With --owed it gives up approved effects that were never sent. For uncertain effects use \"review decide\".",
		Example: "  reprise review discard ev-17:notificar-vendedor --note \"the seller has left\"\n" +
			"  reprise review discard --all --waiting --kind notificar-vendedor --dry-run",
	})
	c.Flags().BoolVar(&b.waiting, "waiting", false, "waiting effects, instead of refused ones")
	return c
}

// refusedEntry reads an effect that its provider refused.
func refusedEntry(ctx context.Context, l *ledger.Ledger, key string) (e ledger.Entry, refused bool, err error) {
	event, kind, _ := ledger.SplitKey(key)
	entries, err := l.Entries(ctx, []string{event}, []string{kind})
	for _, e := range entries {
		if e.Key == key && e.Result == ledger.Refused {
			return e, true, nil
		}
	}
	return e, false, err
}
