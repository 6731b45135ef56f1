// Package batchtest provides the common fixtures for tests of replays: a database, a counting provider, stores, engines
// and runners.
package batchtest
