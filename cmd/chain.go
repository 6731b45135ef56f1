package cmd

import (
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/ledger/chain"
	"reprise.dev/reprise/ledger/seal"
	"reprise.dev/reprise/schema/bilingual"
)

func newChain(a *app.App) *cobra.Command {
	c := &cobra.Command{
		Use: "chain", Short: "Seal the chain of decisions with a key outside the database; check a seal",
	}
	c.AddCommand(newChainSign(a), newChainCheck(a))
	return c
}

func newChainSign(a *app.App) *cobra.Command {
	var keyFile string
	c := &cobra.Command{
		Use: "sign", Short: "Verify the chain, and print its head with a signature",
		Long: "Reads the whole chain of decisions, and prints its length and head with an Ed25519 signature, as a seal to keep outside the database. " +
			"The key is a file that only its owner may read: openssl genpkey -algorithm ed25519 -out seal.pem",
		Example: "  reprise chain sign --key /etc/reprise/seal.pem > seal-$(date +%F).json",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			key, err := seal.PrivateKey(keyFile)
			if err != nil {
				return exit.AsUsage(err)
			}
			report, err := wholeChain(a, cmd, "")
			if err != nil {
				return err
			}
			return json.NewEncoder(cmd.OutOrStdout()).Encode(seal.New(report, key))
		},
	}
	c.Flags().StringVar(&keyFile, "key", "", "`file` with the private key, in PEM")
	_ = c.MarkFlagRequired("key")
	return c
}

func newChainCheck(a *app.App) *cobra.Command {
	var keyFile string
	c := &cobra.Command{
		Use: "check SEAL", Short: "Check a seal, and that the chain still contains its head",
		Long:    "Make the public key from the private key: openssl pkey -in seal.pem -pubout -out seal.pub",
		Example: "  reprise chain check seal-2026-10-15.json --key seal.pub",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			key, err := seal.PublicKey(keyFile)
			if err != nil {
				return exit.AsUsage(err)
			}
			s, err := seal.Read(args[0])
			if err != nil {
				return exit.AsUsage(err)
			}
			if err := s.Check(key); err != nil {
				return fmt.Errorf("%s: %w", args[0], err)
			}
			report, err := wholeChain(a, cmd, s.Head)
			if err != nil {
				return err
			}
			if report.NotedAt != s.Records {
				return bilingual.Errorf(
					"the sealed head was record %d of the chain, and is record %d now",
					"a ponta selada era o registro %d da cadeia, e agora é o registro %d",
					s.Records,
					report.NotedAt,
				)
			}
			out := a.Sheet()
			out.Line(bilingual.Text{"the seal is good; %s", "o selo confere; %s"}, out.Chain(report))
			return nil
		},
	}
	c.Flags().StringVar(&keyFile, "key", "", "`file` with the public key, in PEM")
	_ = c.MarkFlagRequired("key")
	return c
}

// wholeChain verifies the chain, and returns an error if it is invalid.
func wholeChain(a *app.App, cmd *cobra.Command, head string) (chain.Report, error) {
	l, err := a.Chain(cmd.Context())
	if err != nil {
		return chain.Report{}, err
	}
	report, err := l.VerifyChain(cmd.Context(), head)
	if err == nil && !report.OK() {
		out := a.Sheet()
		fmt.Fprintln(cmd.ErrOrStderr(), out.Say(bilingual.Text{"decisions: %s", "decisões: %s"}, out.Chain(report)))
		return report, exit.Silent(exit.Partial)
	}
	return report, err
}
