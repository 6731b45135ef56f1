package record

// Identity is the database and the role that commands are recorded under.
type Identity struct {
	Database, Environment, Server, Role string
	Interrupted                         bool // the database was restored: nothing is sent
}
