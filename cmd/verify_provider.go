package cmd

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/verify"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

// verifyProvider compares the ledger with a provider's answers; without a scope, for the last day.
func (a *app) verifyProvider(cmd *cobra.Command, name string, q verify.Sample) error {
	store, err := a.store(cmd.Context())
	if err != nil {
		return err
	}
	name = a.config.StoredName("providers", name)
	contract, known := a.config.Providers[name]
	if !known {
		return usageError{bilingual.Errorf(
			"--provider %q: the configuration has %s",
			"--provider %q: a configuração tem %s",
			name,
			strings.Join(slices.Sorted(maps.Keys(a.config.Providers)), ", "),
		)}
	}
	if contract.LookUpURL == "" {
		return usageError{bilingual.Errorf(
			"providers.%s.look_up_url is missing: the provider cannot be asked what it did",
			"falta providers.%s.look_up_url: não há como perguntar ao provedor o que ele fez",
			name,
		)}
	}
	providers, err := a.config.OpenProviders(a.log, &a.clock)
	if err != nil {
		return usageError{err}
	}
	q.Corrections = replay.Corrections(a.config.Rules())
	for kind, rule := range a.config.Rules() {
		if rule.Provider == name {
			q.Kinds = append(q.Kinds, kind)
		}
	}
	out, line := a.sheet(), newStatusLine()
	if q.Scope.From == nil && q.Scope.FirstPos == nil {
		now, err := store.Now(cmd.Context())
		if err != nil {
			return err
		}
		before := now.Add(-24 * time.Hour)
		q.Scope.From, q.Scope.To = &before, &now
		if !a.json {
			out.line(text.Text{
				"events of the last 24 hours; for others: --from and --to", "eventos das últimas 24 horas; para outros: --from e --to",
			})
		}
	}
	r, err := verify.Ask(cmd.Context(), a.pool, a.config.Handlers(), providers[name], q, func(n int64) {
		line.show(out.say(text.Text{"%s {effect|effects} asked about", "%s {efeito consultado|efeitos consultados}"}, n))
	})
	line.done()
	if err != nil {
		return err
	}
	if a.json {
		err = printJSON(cmd.OutOrStdout(), r)
	} else {
		out.answered(name, r)
	}
	if err == nil && !r.OK() {
		return silent(exitPartial)
	}
	return err
}

func (s sheet) answered(provider string, r verify.ProviderReport) {
	s.line(text.Text{
		"%s was asked about %s of %s {effect|effects}: %s {is|are} as the ledger says, %s without a conclusive answer",
		"%s foi consultado sobre %s de %s {efeito|efeitos}: %s {está|estão} como diz o ledger, %s sem resposta conclusiva",
	}, provider, r.Asked, r.Effects, r.Agreed, r.Unanswered)
	for _, list := range []struct {
		what    text.Text
		effects []verify.Compared
	}{
		{text.Text{
			"%s {is|are} done in the ledger, and unknown to the provider:", "%s {está feito|estão feitos} no ledger, e o provedor não {o|os} conhece:",
		}, r.OnlyLedger},
		{text.Text{
			"%s {was|were} done by the provider, and {is|are} unknown to the ledger: a replay would send {it|them} again",
			"%s {foi feito|foram feitos} pelo provedor, e o ledger não {o|os} conhece: um replay {o|os} enviaria de novo",
		}, r.OnlyProvider},
		{text.Text{
			"%s {was|were} done by the provider, and {is|are} something else in the ledger:",
			"%s {foi feito|foram feitos} pelo provedor, e {é|são} outra coisa no ledger:",
		}, r.Differ},
	} {
		if len(list.effects) == 0 {
			continue
		}
		s.line(list.what, len(list.effects))
		for _, e := range list.effects {
			s.line(text.Text{"  %s  %s", "  %s  %s"}, e.Key, s.Word(string(e.State))+" "+s.Word(string(e.Result)))
		}
	}
	if len(r.OnlyProvider)+len(r.Differ) > 0 {
		s.line(text.Text{
			"record what the provider did with: reprise ledger seed (a line with the key of each)",
			"registre o que o provedor fez com: reprise ledger seed (uma linha com a chave de cada um)",
		})
	}
}
