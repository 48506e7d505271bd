package syscall

import (
	"runtime"
	"unsafe"
)

type mapping struct {
	size   int
	access string
}

var (
	mapped = map[*byte]mapping{}
	// By their size. The host has zeroed them.
	unmapped = map[int][]*byte{}
)

// Mmap gives a copy of the file, which the host updates at each write, and compares with the file if it is writable.
func Mmap(fd int, offset int64, length, prot, flags int) ([]byte, error) {
	access := "shared"
	switch {
	case length <= 0 || offset < 0 || offset%4096 != 0:
		return nil, EINVAL
	case flags&MAP_ANON != 0:
		return make([]byte, length), nil
	case prot&PROT_WRITE == 0:
		access = "read"
	case flags&MAP_SHARED == 0:
		access = "private"
	}
	return place(length, access, func(at uintptr) error {
		_, err := fsCall("mmap", fd, at, offset, length, access)
		return err
	})
}

// place finds memory for a mapping, and lets the host fill it. WebAssembly has 4 GB, and etcd asks for 10. So a mapping
// that is only read may be shorter than was asked for, and the host fails the run before the file outgrows it.
func place(length int, access string, fill func(at uintptr) error) ([]byte, error) {
	size := length
	if access == "read" {
		size = min(length, host.Get("mappedBytesMax").Int())
	}
	var start *byte
	if free := unmapped[size]; len(free) > 0 {
		runtime.OrreryAtomically(func() { start, unmapped[size] = free[0], free[1:] })
	} else if size < 1<<32 {
		start = (*byte)(runtime.OrreryReserve(uintptr(size)))
	}
	if start == nil {
		return nil, beyondLimit("more than 4 GB of memory, with an mmap of " + decimal(length>>20) + " MB")
	}
	if err := fill(uintptr(unsafe.Pointer(start))); err != nil {
		runtime.OrreryAtomically(func() { unmapped[size] = append(unmapped[size], start) })
		return nil, err
	}
	runtime.OrreryAtomically(func() { mapped[start] = mapping{size, access} })
	return unsafe.Slice(start, size), nil
}

func Munmap(bytes []byte) error {
	if len(bytes) == 0 {
		return EINVAL
	}
	unmap(&bytes[0])
	return nil
}

func unmap(start *byte) {
	if old, isFile := mapped[start]; isFile {
		runtime.OrreryAtomically(func() { delete(mapped, start) })
		host.Call("munmap", uintptr(unsafe.Pointer(start)))
		runtime.OrreryAtomically(func() { unmapped[old.size] = append(unmapped[old.size], start) })
	}
}

// mappingCall serves the calls by their numbers. That is safe for files, whose memory never moves and is never collected.
func mappingCall(trap, at, length, a3, a4, a5, a6 uintptr) (uintptr, error) {
	const mayMove = 1
	start := (*byte)(unsafe.Pointer(at))
	old, isFile := mapped[start]
	var bytes []byte
	var err error
	switch {
	case trap == SYS_MUNMAP:
		unmap(start)
	case trap == SYS_MSYNC:
		if at%4096 != 0 {
			err = EINVAL
		} else if a3&MS_SYNC != 0 && old.access != "read" {
			_, err = fsCall("msync", at, length)
		}
	case trap == SYS_MMAP && a4&(MAP_ANON|MAP_FIXED) == 0:
		bytes, err = Mmap(int(a5), int64(a6), int(length), int(a3), int(a4))
	case trap == SYS_MREMAP && isFile && a4 == mayMove:
		bytes, err = place(int(a3), old.access, func(to uintptr) error {
			_, err := fsCall("mremap", at, to, a3)
			return err
		})
		if err == nil {
			unmap(start)
		}
	default:
		err = OrreryRefuse("the system call " + linuxCalls[trap] + " without a file, or at a fixed address")
	}
	return uintptr(unsafe.Pointer(unsafe.SliceData(bytes))), err
}

func Madvise([]byte, int) error { return nil }
func Mlock([]byte) error        { return nil }
func Munlock([]byte) error      { return nil }
func Mlockall(int) error        { return nil }
