package syscall

import (
	"runtime"
	"syscall/js"
	"unsafe"
)

// The other side is in adapters/programs/go.
var host = js.Global().Get("orrery")

//go:wasmimport orrery caller
func hostCaller(text unsafe.Pointer, size int32)

//go:wasmimport orrery stalled
func hostStalled()

func init() {
	runtime.OrreryStalls = func() {
		OrreryCaller()
		hostStalled()
	}
}

// The texts stay for ever, so the host can read one when it needs it.
var stacks = map[[24]uintptr]string{}

// OrreryCaller tells the host from which lines the next call comes. The host cannot ask, because a call into Go lets
// all goroutines run.
func OrreryCaller() {
	var pcs [24]uintptr
	count := runtime.Callers(2, pcs[:])
	text, isKnown := stacks[pcs]
	if !isKnown {
		frames := runtime.CallersFrames(append([]uintptr(nil), pcs[:count]...))
		for hasMore := true; hasMore; {
			var frame runtime.Frame
			frame, hasMore = frames.Next()
			text += "\t" + frame.File + ":" + decimal(frame.Line) + "\n"
		}
		runtime.OrreryAtomically(func() { stacks[pcs] = text })
	}
	hostCaller(unsafe.Pointer(unsafe.StringData(text)), int32(len(text)))
}

// The package that formats numbers for syscall differs between versions of Go.
func decimal(n int) string {
	if n < 10 {
		return string(rune('0' + n))
	}
	return decimal(n/10) + decimal(n%10)
}

// OrreryRefuse tells the host that the program has used something that is not simulated.
func OrreryRefuse(what string) Errno {
	OrreryCaller()
	host.Call("refuse", what)
	return ENOSYS
}

// beyondLimit fails the run, because the program needs more than the simulation has.
func beyondLimit(what string) Errno {
	OrreryCaller()
	host.Call("exceed", what)
	return ENOMEM
}

// The build copies linuxErrors and linuxSignals from Go's files for Linux.
//
//orrery:replace
func (e Errno) Error() string {
	if int(e) < len(linuxErrors) && linuxErrors[e] != "" {
		return linuxErrors[e]
	}
	return e.real_Error()
}

//orrery:replace
func (s Signal) String() string {
	if s > 0 && int(s) < len(linuxSignals) {
		return linuxSignals[s]
	}
	return s.real_String()
}
