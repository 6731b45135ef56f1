package archive

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
)

// UnreadSource is a source that may have events which the archive lacks.
type UnreadSource struct {
	Name       string
	IsFollowed bool // some process pulls it now
	HasFailed  bool // its last pull ended with an error, or it waits for a person
}

// The partitions of an apply are last changed when its events are projected, which is just before it writes.
const unreadSourcesSQL = `
	select nome as name, (ocupada_ate > clock_timestamp()) is true as is_followed,
		erro is not null or perda is not null as has_failed
	from fonte
	where (em_dia_em >= coalesce($1, (
		select max(atualizado_em) from reprocessamento_particao where execucao_id = $2))) is not true
	order by nome`

// UnreadSince returns the sources that nobody has read to their end since an instant of the database's clock.
func UnreadSince(ctx context.Context, q db.Querier, since time.Time) ([]UnreadSource, error) {
	return unreadSources(ctx, q, &since, "")
}

// UnreadBeforeWrite returns the sources that nobody has read to their end since an apply became ready to write.
func UnreadBeforeWrite(ctx context.Context, q db.Querier, apply string) ([]UnreadSource, error) {
	return unreadSources(ctx, q, nil, apply)
}

func unreadSources(ctx context.Context, q db.Querier, since *time.Time, apply string) ([]UnreadSource, error) {
	unread, err := db.Collect(ctx, q, pgx.RowToStructByName[UnreadSource], unreadSourcesSQL, since, apply)
	if err != nil {
		return nil, fmt.Errorf("sources that are not read: %w", err)
	}
	return unread, nil
}
