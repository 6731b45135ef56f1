// Package flags has the groups of flags that several commands share, with their parsing and their checks.
package flags
