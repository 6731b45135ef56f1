package flags

import (
	"context"
	"encoding/csv"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/schema/bilingual"
)

// commaList reads the value of a flag as a line of CSV; a value that is none is its only item.
func commaList(value string) []string {
	lines, err := csv.NewReader(strings.NewReader(value)).ReadAll()
	if err != nil || len(lines) != 1 {
		return []string{value}
	}
	return lines[0]
}

// ParseTypeMap reads the values of --type-map. Names of types may hold commas, so a value is a list only if each of
// its items is a translation.
func ParseTypeMap(values []string) (map[string]string, error) {
	types := map[string]string{}
	for _, value := range values {
		items := commaList(value)
		if slices.ContainsFunc(items, func(item string) bool { return !strings.Contains(item, "=") }) {
			items = []string{value}
		}
		for _, item := range items {
			from, to, _ := strings.Cut(item, "=")
			if len(items) > 1 {
				from, to = strings.TrimSpace(from), strings.TrimSpace(to)
			}
			if from == "" || to == "" || strings.Contains(to, "=") {
				return nil, bilingual.Errorf(
					"--type-map %q: write FROM=TO with one =, and repeat the flag for more; * in FROM is any text",
					"--type-map %q: escreva DE=PARA com um só =, e repita a opção para mais; * no DE é qualquer texto",
					value)
			}
			types[from] = to
		}
	}
	return types, nil
}

// SplitScope reads the lists among the values of --type and --order. A value with a comma stays whole if a handler
// takes that type or none of its items, or if the archive has that order.
func SplitScope(ctx context.Context, a *app.App, s *replay.Scope, handlers replay.Handlers) (err error) {
	s.Types, err = splitUnknown(a, "--type", s.Types, func(name string) (bool, error) {
		var taken []string
		for _, h := range handlers {
			taken = append(taken, h.Types()...)
		}
		takes := func(t string) bool { return slices.Contains(taken, t) }
		return takes(name) || !slices.ContainsFunc(commaList(name), takes), nil
	})
	if err != nil {
		return err
	}
	s.Orders, err = splitUnknown(a, "--order", s.Orders, func(name string) (known bool, err error) {
		const orderSQL = `select exists (select from evento_arquivado where pedido_id = $1)`
		err = a.Pool.QueryRow(ctx, orderSQL, name).Scan(&known)
		return known, err
	})
	return err
}

func splitUnknown(a *app.App, flag string, values []string, known func(string) (bool, error)) ([]string, error) {
	var names []string
	for _, value := range values {
		items := []string{value}
		if strings.Contains(value, ",") {
			whole, err := known(value)
			if err != nil {
				return nil, err
			}
			if !whole {
				items = commaList(value)
			}
		}
		if len(items) > 1 {
			a.Tell(bilingual.Errorf("%s %q is read as a list: %q", "%s %q é lido como uma lista: %q", flag, value, items))
		}
		names = append(names, items...)
	}
	return names, nil
}
