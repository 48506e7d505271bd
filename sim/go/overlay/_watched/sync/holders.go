package sync

import (
	"runtime"
	"unsafe"
)

// A WaitGroup switches at its atomics.
//
//orrery:prefix maySwitch Cond\.(Wait|Signal|Broadcast)
func maySwitch() { runtime.OrreryMaySwitch() }

//orrery:replace
func (m *Mutex) Lock() {
	runtime.OrreryWants(unsafe.Pointer(m))
	m.plain_Lock()
	runtime.OrreryTook(unsafe.Pointer(m), false)
}

//orrery:replace
func (m *Mutex) Unlock() {
	runtime.OrreryReleases(unsafe.Pointer(m), false)
	m.plain_Unlock()
	maySwitch()
}

//orrery:replace
func (rw *RWMutex) RLock() {
	runtime.OrreryWants(unsafe.Pointer(rw))
	rw.plain_RLock()
	runtime.OrreryTook(unsafe.Pointer(rw), true)
}

//orrery:replace
func (rw *RWMutex) RUnlock() {
	runtime.OrreryReleases(unsafe.Pointer(rw), true)
	rw.plain_RUnlock()
}
