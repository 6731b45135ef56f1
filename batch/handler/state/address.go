package state

// A batch reads a row, locks it and writes it. Three look-ups in the primary key would be a third of its time, so where
// the table allows it, only the first step uses the key, and the others use the row's address (ctid). A row that
// another transaction changes in between gets a new address. The statement is then not sure, and its caller rolls back.

// isAddressableSQL is true for the row "relation" of pg_class if an update by address does just what an upsert does.
const isAddressableSQL = `
	-- An address is unique only within one partition.
	relation.relkind = 'r' and not relation.relhassubclass
	-- Rights on single columns do not cover the address.
	and has_table_privilege(relation.oid, 'select')
	-- An upsert also fires the triggers on inserts (bit 4), and passes their rules and policies.
	and not exists (select from pg_trigger where tgrelid = relation.oid and not tgisinternal and tgtype & 4 <> 0)
	and not relation.relhasrules and not relation.relrowsecurity`

// ByAddress reports whether the statement locks and updates its rows by their addresses.
func (w writeTemplate) ByAddress() bool { return w.Given && w.isAddressable && len(w.Children) == 0 }

// addressSQL also compares the keys, because the table may have gained a child table since it was described. "is true"
// keeps the planner from using that comparison for a look-up.
const addressSQL = `
{{define "same address"}}locked.ctid = stored."reprise:ctid" and ({{.Match "locked" "wanted.chave"}}) is true{{end}}

{{define "update by address"}}
		{{- template "update" .}}
		where stored.ctid = seen.endereco
			and ({{.Match "stored" "seen.chave"}}) is true{{if .SetsUnique}} and not seen.firme{{end}}
{{- end}}`
