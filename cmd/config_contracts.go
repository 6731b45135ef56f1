package cmd

import (
	"cmp"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

// providersAndReads returns the configured providers, and those of a repair file's reads once it has checked them.
func providersAndReads(a *app.App) (map[string]provider.Config, error) {
	all := maps.Clone(a.Config.Providers)
	handler := a.RepairHandler()
	if handler == nil {
		return all, nil
	}
	for _, read := range handler.File.Reads {
		all[read.Name] = read.Provider
	}
	return all, handler.Asker.Check()
}

func contractsOf(providers map[string]provider.Config) map[string]provider.Contract {
	contracts := map[string]provider.Contract{}
	for name, configured := range providers {
		if configured.Like != "" {
			contracts[name] = configured.Contract()
		}
	}
	return contracts
}

// showContracts prints what "like" means for each provider, under the documents that say so.
func showContracts(out sheet.Sheet, providers map[string]provider.Config) {
	for _, name := range slices.Sorted(maps.Keys(providers)) {
		configured := providers[name]
		if advice := configured.AdviceOnContract(); advice != nil {
			out.Line(bilingual.Text{"provider %s: %s", "provedor %s: %s"}, name, advice)
		}
		if configured.Like == "" {
			continue
		}
		contract := configured.Contract()
		out.Line(bilingual.Text{"provider %s is like %s, for %s:", "provedor %s é como %s, para %s:"}, name, configured.Like,
			cmp.Or(contract.Route, out.S(bilingual.Text{"any path", "qualquer caminho"})))
		for i, term := range contract.Terms {
			if i == 0 || contract.Terms[i-1].Source != term.Source {
				out.Line(bilingual.Text{"  # %s", "  # %s"}, term.Source)
			}
			line := bilingual.Text{"  %s = %s", "  %s = %s"}
			if term.IsOverruled {
				line = bilingual.Text{"  %s = %s, but your own key wins", "  %s = %s, mas vale a sua própria chave"}
			}
			out.Line(line, term.Key, term.Value)
		}
	}
}
