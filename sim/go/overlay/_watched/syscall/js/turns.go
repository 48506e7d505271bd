package js

import (
	"runtime"
	"unsafe"
)

//orrery:replace
func handleEvent() bool {
	if hostWantsStacks() != 0 {
		text := runtime.OrreryStacks()
		hostStacks(unsafe.Pointer(&text[0]), int32(len(text)))
	}
	runtime.OrreryTurnBegins()
	return real_handleEvent()
}
