package sync

import "runtime"

// RWMutex.Lock begins with this one.
//
//orrery:replace
func (m *Mutex) Lock() {
	runtime.OrrerySwitch()
	m.real_Lock()
}

//orrery:replace
func (rw *RWMutex) RLock() {
	runtime.OrrerySwitch()
	rw.real_RLock()
}
