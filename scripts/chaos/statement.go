package main

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/ledger"
)

// In a run with a statement, a table without a key counts the deliveries in place of the provider.
const (
	booksSQL      = `create table chaos_livro (evento text not null)`
	bookStatement = `insert into chaos_livro values (@event_id)`

	// booksAuditSQL lists the events that do not have one row and one effect that is applied.
	booksAuditSQL = `
		select coalesce(evento, evento_id), coalesce(n, 0), concat_ws(' ', estado, desfecho, motivo)
		from (select evento, count(*) as n from chaos_livro group by 1) livro
			full join efeito_aplicado on evento_id = evento
		where n is distinct from 1 or desfecho is distinct from 'aplicado'`

	// booksCountSQL leaves out the chain's records of approvals and stops, whose keys are not those of effects.
	booksCountSQL = `
		select (select count(*) from chaos_livro), count(*) from efeito_revisao join efeito_aplicado using (chave)`
)

// transport returns the keys of the provider that depend on its transport.
func (s *site) transport() string {
	if s.Statement {
		return fmt.Sprintf("statement = %q", bookStatement)
	}
	return fmt.Sprintf(`url = %q
acts_within = "1s"
deduplicates = %v
receipt = "recibo"
refused_statuses = [422]
not_sent_statuses = [503]`, s.gateway.url+"/notify", s.deduplicates())
}

// auditBooks: each effect of a statement happened exactly once, and none has ever needed a person.
func (s *site) auditBooks(ctx context.Context, a *audit) error {
	rows, err := s.pool.Query(ctx, booksAuditSQL)
	if err != nil {
		return err
	}
	var event, standing string
	var n, booked, decided int64
	if _, err := pgx.ForEachRow(rows, []any{&event, &n, &standing}, func() error {
		a.duplicates += max(n-1, 0)
		a.broken("P1", ledger.Key(event, notify), "has %d rows, and is %q in the ledger", n, standing)
		return nil
	}); err != nil {
		return err
	}
	err = s.pool.QueryRow(ctx, booksCountSQL).Scan(&booked, &decided)
	if s.tally.add(deliveries, booked); decided > 0 {
		a.broken("P1", "", "%d effects of a statement went to a reviewer", decided)
	}
	return err
}

// concurrencyLine leaves the key out for a statement on most hosts, because only then do its transactions grow.
func (s *site) concurrencyLine(h host) string {
	const largestSetConcurrency = 6
	if s.Statement && h.concurrency > largestSetConcurrency {
		return ""
	}
	return fmt.Sprintf("concurrency = %d", h.concurrency)
}
