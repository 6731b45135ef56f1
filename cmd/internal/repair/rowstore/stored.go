package rowstore

// storedMembers has what only a plan of release 0.8.0 has recorded.
type storedMembers struct {
	// OtherUnseenMembers has more members that no answer has had.
	OtherUnseenMembers []string
}
