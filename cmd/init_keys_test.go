package cmd

import (
	"strings"
	"testing"
)

// Two organisations have invoices with the same numbers.
const twoTenantsSQL = `
	create table outbox (id bigserial primary key, organization_id text, aggregate_id text, event_type text,
		payload jsonb default '{}', created_at timestamptz default '2026-10-14 12:00Z');
	insert into outbox (organization_id, aggregate_id, event_type)
	select o, 'INV-' || g, 'InvoiceIssued' from generate_series(1, 5) g, unnest(array['north', 'south']) o order by g, o`

func TestInit_KeyOfSeveralColumns(t *testing.T) {
	t.Parallel()
	for _, command := range []string{"init", "init --repair"} {
		s := repairSite(t, twoTenantsSQL+`; insert into outbox (organization_id, aggregate_id, event_type)
			values ('a', 'b/c', 'InvoiceIssued'), ('a/b', 'c', 'InvoiceIssued'), ('', 'd', 'InvoiceIssued'),
				('e', null, 'InvoiceIssued')`)
		for flag, said := range map[string]string{
			"key=aggregate_id,": "two or more different paths", "key=aggregate_id,aggregate_id": "two or more different paths",
			"key=absent,aggregate_id": "its columns are id, organization_id",
		} {
			wantPhrases(t, s.want(exitUsage, append(strings.Fields(command), "--column", flag)...).errout, said)
		}
		shown := s.want(exitDone, append(strings.Fields(command), "--column", "key=organization_id,aggregate_id")...)
		wantPhrases(t, shown.out, "organization_id, aggregate_id, joined by /", `"key":"north/INV-1"`)
		s.want(exitDone, "migrate")
		s.want(exitPartial, "source", "pull")
		s.exec(`set search_path = public, reprise`)
		s.wantText(`select count(distinct pedido_id) || ' ' || min(pedido_id) from evento_arquivado`, "11 a/b/c")
		wantPhrases(t, s.run("source", "rejects", "outbox").out, "only the last part", "organization_id is missing or empty",
			"aggregate_id is missing or empty")
	}
}
