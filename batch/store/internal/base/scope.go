package base

import "reprise.dev/reprise/batch/query"

// FromScope is the "from" of a statement that asks for the first or last event of a scope. Without the offset, the
// planner answers min and max by walking an index from the archive's end until it meets the scope.
const FromScope = ` from (select posicao, ocorrido_em from evento_arquivado e where` + query.InScope + ` offset 0) e`
