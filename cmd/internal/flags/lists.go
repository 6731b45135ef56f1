package flags

import (
	"context"
	"encoding/csv"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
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
	types := slices.Clone(scope.Types)
	for _, handler := range handlers {
		types = slices.DeleteFunc(types, func(name string) bool { return slices.Contains(handler.Types(), name) })
	}
	if err := refuseUnarchivedLists(ctx, q, "--type", "tipo", types); err != nil {
		return err
	}
	return refuseUnarchivedLists(ctx, q, "--order", "pedido_id", scope.Orders)
}

func refuseUnarchivedLists(ctx context.Context, q db.Querier, flag, column string, values []string) error {
	isArchivedSQL := `select exists (select from` + logrange.View + ` where ` + column + ` = $1)`
	for _, value := range values {
		if !strings.Contains(value, ",") {
			continue
		}
		var isArchived bool
		if err := q.QueryRow(ctx, isArchivedSQL, value).Scan(&isArchived); err != nil {
			return err
		}
		if !isArchived {
			return bilingual.Errorf("%s %q names nothing: for several values, repeat the flag",
				"%s %q não nomeia nada: para vários valores, repita a opção", flag, value).Because(record.ErrUsage)
		}
	}
	return nil
}
