// Package exportfile reads the lines of a provider's export: which effect each is about, when it was sent, and how its
// delivery has ended. A mapping says where those columns are; without one they have the usual names.
package exportfile
