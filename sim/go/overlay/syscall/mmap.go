package syscall

import (
	"runtime"
	"unsafe"
)

var (
	mapped = map[*byte]int{}
	// By their size. The host has zeroed them.
	unmapped = map[int][]*byte{}
)

// Mmap gives a copy of the file, which the host updates at each write. WebAssembly has 4 GB, and etcd asks for 10. So
// the slice may be shorter than was asked for, and the host fails the run before the file outgrows it.
func Mmap(fd int, offset int64, length, prot, flags int) ([]byte, error) {
	switch {
	case length <= 0 || offset < 0 || offset%4096 != 0:
		return nil, EINVAL
	case flags&MAP_ANON != 0:
		return make([]byte, length), nil
	case prot&PROT_WRITE != 0:
		return nil, beyondLimit("a writable mmap of a file")
	}
	size := min(length, host.Get("mappedBytesMax").Int())
	var start *byte
	if free := unmapped[size]; len(free) > 0 {
		start, unmapped[size] = free[0], free[1:]
	} else if start = (*byte)(runtime.OrreryReserve(uintptr(size))); start == nil {
		return nil, beyondLimit("more than 4 GB of memory")
	}
	if _, err := fsCall("mmap", fd, uintptr(unsafe.Pointer(start)), offset, length); err != nil {
		unmapped[size] = append(unmapped[size], start)
		return nil, err
	}
	mapped[start] = size
	return unsafe.Slice(start, size), nil
}

func Munmap(bytes []byte) error {
	if len(bytes) == 0 {
		return EINVAL
	}
	start := &bytes[0]
	if size, isFile := mapped[start]; isFile {
		delete(mapped, start)
		host.Call("munmap", uintptr(unsafe.Pointer(start)))
		unmapped[size] = append(unmapped[size], start)
	}
	return nil
}

func Madvise([]byte, int) error { return nil }
func Mlock([]byte) error        { return nil }
func Munlock([]byte) error      { return nil }
func Mlockall(int) error        { return nil }
