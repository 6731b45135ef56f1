package flags

import (
	"context"
	"encoding/csv"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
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

// RefuseLists refuses a value of --type or --order that has a comma and names nothing. Such a value is meant as a list,
// and the replay would silently lack its items.
func RefuseLists(ctx context.Context, q db.Querier, scope record.Scope, handlers record.Handlers) error {
	refusal := func(flag, value string) error {
		return bilingual.Errorf("%s %q names nothing: for several values, repeat the flag",
			"%s %q não nomeia nada: para vários valores, repita a opção", flag, value).Because(record.ErrUsage)
	}
	var taken []string
	for _, handler := range handlers {
		taken = append(taken, handler.Types()...)
	}
	for _, name := range scope.Types {
		if strings.Contains(name, ",") && !slices.Contains(taken, name) {
			return refusal("--type", name)
		}
	}
	for _, key := range scope.Orders {
		if !strings.Contains(key, ",") {
			continue
		}
		const isArchivedSQL = `select exists (select from evento_arquivado where pedido_id = $1)`
		var isArchived bool
		if err := q.QueryRow(ctx, isArchivedSQL, key).Scan(&isArchived); err != nil {
			return err
		}
		if !isArchived {
			return refusal("--order", key)
		}
	}
	return nil
}
