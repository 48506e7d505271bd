package os

import "syscall"

//orrery:replace
func Pipe() (*File, *File, error) {
	return nil, nil, NewSyscallError("pipe", syscall.OrreryRefuse("os.Pipe"))
}

//orrery:replace
func executable() (string, error) { return runtime_args()[0], nil }

// Stores size their pages by it, and WebAssembly's has 64 kB.
//
//orrery:replace
func Getpagesize() int { return 4096 }
