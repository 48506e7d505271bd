package testing

import "runtime"

//orrery:replace
func tRunner(t *T, fn func(t *T)) {
	if t.level == 1 {
		runtime.OrreryBegins(t.name)
	}
	plain_tRunner(t, fn)
}
