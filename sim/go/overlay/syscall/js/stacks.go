package js

import (
	"runtime"
	"unsafe"
)

//go:wasmimport orrery wantsStacks
func hostWantsStacks() int32

// It does not return, so no goroutine runs any more.
//
//go:wasmimport orrery stacks
func hostStacks(text unsafe.Pointer, size int32)

// When a run has failed, the host enters Go once more to learn where each goroutine waits.
//
//orrery:replace
func handleEvent() bool {
	if hostWantsStacks() != 0 {
		text := make([]byte, 4<<20)
		hostStacks(unsafe.Pointer(&text[0]), int32(runtime.Stack(text, true)))
	}
	return real_handleEvent()
}
