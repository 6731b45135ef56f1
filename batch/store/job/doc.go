// Package job inserts the jobs that River, the job engine, hands out to runners.
//
// A job is inserted in the transaction that makes it necessary, and is unique by its arguments while it is unfinished.
// For example, if two hosts both hand out the finish of the same pass of a replay, there is one job.
package job
