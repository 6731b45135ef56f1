package exportfile

import (
	"cmp"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/exports/internal/outcome"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/schema/bilingual"
)

// export is what one file of sent effects has shown of its columns.
type export struct {
	*mapping.Mapping
	members map[string]bool     // the names in the file, and whether each is a status
	usual   map[string][]string // paths of the members with the usual names of a column, the best first
	read    map[string]bool     // paths that a line had

	outcomes   *Outcomes
	sayings    sayings
	root, made member              // hold the members of a line, and of what the program makes of it
	met        []*member           // all members
	absent     map[*saying]*member // stand for the named members in lines that lack them
	freeCells  []outcome.Token
	cells      []cell // of the present line
	isTooWide  bool   // some members are not remembered
	lines      int64
	unproven   int64  // lines that count as sent without a sign of success
	timeColumn string // the column with the time of sending, if a line had one
	untimed    int64  // lines without one, or any other sign of success

	hasFoundTime, hasAssumedZone bool // of a log that names no column for its times
	timeColumns                  map[string]*timeColumn
	timeParts                    []string // further columns with a part of the time

	log      *Log              // the one that the file is; nil if it has event ids or keys
	receipts map[string]string // by kind: the path of the receipt that its log names, in a file with event ids
}

// mostMembers limits what is remembered of a file.
const mostMembers = 1000

// meet learns the meaning of a member from its name, and reports whether it is a status.
func (x *export) meet(name string) bool {
	status, known := x.members[name]
	if known {
		return status
	}
	stem := heading.Stem(name)
	// A program that reads the status has decided what counts as sent.
	status = isStatus(stem) && !x.uses(name) && !x.programReads(name)
	if len(x.members) < mostMembers {
		x.members[name] = status
	}
	for column, names := range spellings {
		path := gjson.Escape(name)
		if !slices.Contains(x.usual[column], path) &&
			slices.ContainsFunc(names, func(n string) bool { return heading.Fold(n) == stem }) {
			x.usual[column] = append(x.usual[column], path)
			slices.SortStableFunc(x.usual[column], func(a, b string) int {
				return cmp.Compare(uint(slices.Index(names, a)), uint(slices.Index(names, b))) // other spellings last
			})
		}
	}
	return status
}

// uses reports whether a member is read as a column.
func (x *export) uses(name string) bool {
	return !x.HasProgram() && slices.ContainsFunc(x.Paths(), func(path string) bool {
		found, _ := mapping.ColumnsOf([]string{name}, path)
		return len(found) > 0
	})
}

// bind refuses a table in which no usual name identifies an effect.
func (x *export) bind(names []string) error {
	for _, name := range names {
		x.meet(name)
	}
	if len(x.Columns)+len(x.usual[mapping.EffectKey])+len(x.usual[mapping.EffectEvent]) > 0 {
		return nil
	}
	return bilingual.Errorf(
		"no effect found: there is neither key nor event_id among the columns %s; a mapping says where they are. "+
			"A log without them needs [effects.KIND.log] in the configuration, or log in the step of a repair file. "+
			"If that line is no header, give one (--columns event_id,kind,part)",
		"nenhum efeito encontrado: não há chave nem evento_id entre as colunas %s; um mapeamento diz onde estão. "+
			"Um log sem eles precisa de [effects.TIPO.log] na configuração, "+
			"ou de log no passo de um arquivo de reparo. "+
			"Se essa linha não é um cabeçalho, informe um (--columns evento_id,tipo_efeito,parte)", mapping.ListNames(names))
}

// end names the members that were not used, and refuses a mapped column that no line had.
func (x *export) end(d *decode.Decoder) error {
	if err := x.outcomes.add(d, x); err != nil {
		return err
	}
	if x.HasProgram() || len(x.read) == 0 {
		return nil
	}
	names := slices.Sorted(maps.Keys(x.members))
	unused := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return x.members[name] || x.read[gjson.Escape(name)] || x.uses(name) ||
			len(x.sayings.about(name, "")) > 0
	})
	if len(unused) > 0 {
		d.Count(bilingual.Errorf("columns that were not used: %s", "colunas que não foram usadas: %s", mapping.ListNames(unused)))
	}
	var absent []string
	for path, found := range x.read {
		if !found && len(x.Columns) > 0 {
			absent = append(absent, path)
		}
	}
	if slices.Sort(absent); x.log != nil && absent != nil {
		return bilingual.Errorf("effects.%s.log reads %s, which the file lacks; it has %s",
			"effects.%s.log lê %s, que o arquivo não tem; há %s", x.log.Kind, mapping.ListNames(absent), mapping.ListNames(names))
	}
	return mapping.LacksColumns(absent, names)
}
