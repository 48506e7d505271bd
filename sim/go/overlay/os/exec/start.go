package exec

import "syscall"

// Go's own would only say that the program is not on the PATH.
//
//orrery:replace
func (c *Cmd) Start() error { return syscall.OrreryRefuse("os/exec (" + c.Path + ")") }
