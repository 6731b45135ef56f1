package schema

import (
	"context"
	"strings"

	"github.com/jackc/pgx/v5/pgxpool"
)

// DifferingSettings names the settings in which the pool's role departs from Reprise's own connections, as far as they
// change how a value is read or written as text. Release 0.5.0 ran a team's queries under Reprise's own.
func DifferingSettings(ctx context.Context, pool *pgxpool.Pool) (names []string, err error) {
	ofRole, err := ApplicationSettings(ctx, pool)
	for _, own := range settings {
		value, isRestored := ofRole[own.name]
		if isRestored && own.name != defaultIsolation && !strings.EqualFold(value, own.value) {
			names = append(names, own.name)
		}
	}
	return names, err
}
