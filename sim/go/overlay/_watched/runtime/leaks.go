//go:build go1.26

package runtime

// Marks each goroutine that waits on something which no running one can reach, and returns whether there is any.
func marksLeaks() bool {
	goroutineLeakGC()
	return work.goroutineLeak.count > 0
}
