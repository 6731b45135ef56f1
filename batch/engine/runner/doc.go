// Package runner is the process that works replays: one loop for the daemon, for one pass and for a foreground replay.
// It takes jobs from the queue, calls the engine, sends heartbeats, takes over the work of dead processes, and fires
// schedules.
package runner
