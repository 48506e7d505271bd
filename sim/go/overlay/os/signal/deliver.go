package signal

import (
	"syscall"
	"syscall/js"
)

var (
	host    = js.Global().Get("orrery")
	ignored [numSig]bool
	deliver = js.FuncOf(func(_ js.Value, args []js.Value) any {
		go process(syscall.Signal(args[0].Int()))
		return nil
	})
)

//orrery:replace
func enableSignal(signal int) {
	ignored[signal] = false
	host.Call("handleSignal", signal, deliver)
}

//orrery:replace
func disableSignal(signal int) {
	if !ignored[signal] {
		host.Call("handleSignal", signal, nil)
	}
}

//orrery:replace
func ignoreSignal(signal int) {
	enableSignal(signal)
	ignored[signal] = true
}

//orrery:replace
func signalIgnored(signal int) bool { return ignored[signal] }
