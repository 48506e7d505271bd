package testing

import "time"

// Each test begins in a turn of its own. Otherwise many short computations would look like one endless loop.
//
//orrery:replace
func tRunner(t *T, fn func(t *T)) {
	if t.level == 1 {
		time.Sleep(time.Millisecond)
	}
	real_tRunner(t, fn)
}
