package runtime

import "unsafe"

// OrreryReserve returns zeroed memory outside the heap, or nil. Its pages cost nothing until they are used, and the
// garbage collector does not count them.
func OrreryReserve(size uintptr) unsafe.Pointer {
	lock(&memlock)
	start := sbrk(size)
	unlock(&memlock)
	return start
}
