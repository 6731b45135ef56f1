//go:build !linux

package child

func keepPrivate() error { return nil }
