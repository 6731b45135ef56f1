// Package daemon keeps a runner at work across deploys. It watches the files of the handlers, and starts a new runner
// once new code can take over. Code that does not start leaves a finding, and the old runner goes on sending.
package daemon
