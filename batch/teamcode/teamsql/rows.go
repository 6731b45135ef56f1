package teamsql

import (
	"encoding/json"

	"github.com/jackc/pgx/v5/pgconn"
)

// RowsWithIDsSQL asks the query of a repair file for some of its rows. Its parameter is a [ListOfIDs], which the server
// reads as an array of the id's own type, so that an index can serve.
func RowsWithIDsSQL(query string) string {
	return "select reprise_row.id::text, to_jsonb(reprise_row.*) from (" + Trim(query) +
		"\n) reprise_row where reprise_row.id = any($1)"
}

// PreferIDsSQL is a column that prepares a transaction for [RowsWithIDsSQL]. The plan has read those rows, so they are
// in memory. With the costs of a disk, the server would rather read the query's whole range for each few of them.
const PreferIDsSQL = `set_config('random_page_cost', least(current_setting('seq_page_cost')::float8, 1)::text, true)`

// ListOfIDs returns the parameters of [RowsWithIDsSQL].
func ListOfIDs(ids []string) [][]byte {
	list := []byte{'{'}
	for i, id := range ids {
		if i > 0 {
			list = append(list, ',')
		}
		list = append(append(append(list, '"'), arrayEscapes.Replace(id)...), '"')
	}
	return [][]byte{append(list, '}')}
}

// RowsByID reads the reply to [RowsWithIDsSQL]. An id that is found twice has no values.
func RowsByID(reply *pgconn.Result) map[string]json.RawMessage {
	found := make(map[string]json.RawMessage, len(reply.Rows))
	for _, cells := range reply.Rows {
		id := string(cells[0])
		if _, isRepeated := found[id]; isRepeated {
			cells[1] = nil
		}
		found[id] = cells[1]
	}
	return found
}
