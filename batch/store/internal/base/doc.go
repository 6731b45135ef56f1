// Package base has what several packages of the store share: the database and the configuration ([Env]), the record of
// refused approvals, and the standing of this process's code. It executes no command itself. Code that only one of
// those packages needs belongs there.
package base
