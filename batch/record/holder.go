package record

// RowHolder says what keeps an apply from writing a row of a simulation's diff. The zero value says that nothing does.
type RowHolder struct {
	// Repair is the name of the repair file that has written the row.
	Repair string
	// Override is the name of the override that keeps the row's values.
	Override string
	// IsPartial says that the override keeps only some of the columns that differ.
	IsPartial bool
}
