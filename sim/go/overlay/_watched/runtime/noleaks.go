//go:build !go1.26

package runtime

// The collector of these versions cannot find leaks.
func marksLeaks() bool { return false }
