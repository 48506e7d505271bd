package os

import "runtime"

//orrery:replace
func Exit(code int) {
	runtime.OrrerySettle(code)
	plain_Exit(code)
}
