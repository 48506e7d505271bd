package syscall

import "runtime"

//orrery:replace
func Sysctl(key string) (string, error) {
	if key != "kern.hostname" {
		return real_Sysctl(key)
	}
	return host.Get("hostname").String(), nil
}

//orrery:replace
func Kill(pid int, signal Signal) error {
	OrreryCaller()
	return errnoErr(Errno(host.Call("kill", pid, int(signal)).Int()))
}

//orrery:replace
func StartProcess(name string, _ []string, _ *ProcAttr) (int, uintptr, error) {
	return 0, 0, OrreryRefuse("a child process (" + name + ")")
}

//orrery:replace
func Socket(_, _, _ int) (int, error) { return -1, OrreryRefuse("syscall.Socket") }

//orrery:replace
func Gettimeofday(into *Timeval) error {
	seconds, nanos := now()
	*into = Timeval{Sec: seconds, Usec: int64(nanos / 1000)}
	return nil
}

// Limits are kept, but nothing enforces them.
var limits = map[int]Rlimit{RLIMIT_NOFILE: {Cur: 524288, Max: 524288}}

func Getrlimit(resource int, into *Rlimit) error {
	limit, isSet := limits[resource]
	if !isSet {
		limit = Rlimit{Cur: ^uint64(0), Max: ^uint64(0)}
	}
	*into = limit
	return nil
}

func Setrlimit(resource int, limit *Rlimit) error {
	runtime.OrreryAtomically(func() { limits[resource] = *limit })
	return nil
}

// Computing takes no simulated time.
func Getrusage(_ int, into *Rusage) error {
	*into = Rusage{}
	return nil
}

// Only calls without pointers can be served by their numbers, because a stack may move while its address is an integer.
//
//orrery:replace
func Syscall6(trap, a1, a2, a3, a4, a5, a6 uintptr) (uintptr, uintptr, Errno) {
	var result uintptr
	var err error
	switch fd := int(a1); trap {
	case SYS_GETPID, SYS_GETTID:
		return uintptr(Getpid()), 0, 0
	case SYS_GETPPID:
		return uintptr(Getppid()), 0, 0
	case SYS_UMASK:
		return uintptr(Umask(int(a1))), 0, 0
	case SYS_GETUID, SYS_GETEUID, SYS_GETGID, SYS_GETEGID:
		// Every program runs as root.
	case SYS_MADVISE, SYS_FADVISE64, SYS_READAHEAD, SYS_SYNC_FILE_RANGE, SYS_SETSOCKOPT,
		SYS_MLOCK, SYS_MUNLOCK, SYS_MLOCKALL, SYS_MUNLOCKALL:
		// These tune speed, and make no data durable.
	case SYS_MMAP, SYS_MREMAP, SYS_MSYNC, SYS_MUNMAP:
		result, err = mappingCall(trap, a1, a2, a3, a4, a5, a6)
	case SYS_IOCTL:
		err = ENOTTY
	case SYS_KILL:
		err = Kill(int(a1), Signal(a2))
	case SYS_CLOSE:
		err = Close(fd)
	case SYS_FLOCK:
		err = Flock(fd, int(a2))
	case SYS_FSYNC:
		err = Fsync(fd)
	case SYS_FDATASYNC:
		err = Fdatasync(fd)
	case SYS_FTRUNCATE:
		err = Ftruncate(fd, int64(a2))
	case SYS_FALLOCATE:
		err = Fallocate(fd, uint32(a2), int64(a3), int64(a4))
	default:
		name := "number " + decimal(int(trap))
		if int(trap) < len(linuxCalls) {
			name = linuxCalls[trap]
		}
		err = OrreryRefuse("the system call " + name)
	}
	if errno, hasFailed := err.(Errno); hasFailed {
		return ^uintptr(0), 0, errno
	}
	// On amd64 the second result is the register of the third argument, and callers of mremap rely on that.
	return result, a3, 0
}

//orrery:replace
func Syscall(trap, a1, a2, a3 uintptr) (uintptr, uintptr, Errno) {
	return Syscall6(trap, a1, a2, a3, 0, 0, 0)
}

//orrery:replace
func RawSyscall(trap, a1, a2, a3 uintptr) (uintptr, uintptr, Errno) {
	return Syscall6(trap, a1, a2, a3, 0, 0, 0)
}

//orrery:replace
func RawSyscall6(trap, a1, a2, a3, a4, a5, a6 uintptr) (uintptr, uintptr, Errno) {
	return Syscall6(trap, a1, a2, a3, a4, a5, a6)
}
