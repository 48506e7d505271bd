package syscall

import (
	"runtime"
	"syscall/js"
	"unsafe"
)

//orrery:replace
func fsCall(name string, args ...any) (js.Value, error) {
	switch name {
	case "read", "stat", "lstat", "fstat":
		// No message names their lines, and they are frequent.
	default:
		OrreryCaller()
	}
	return real_fsCall(name, args...)
}

//orrery:replace
func checkPath(path string) error {
	if path == "" {
		return ENOENT
	}
	return real_checkPath(path)
}

// Go's own drops most flags, and refuses O_SYNC.
//
//orrery:replace
func Open(path string, flags int, perm uint32) (int, error) {
	if err := checkPath(path); err != nil {
		return -1, err
	}
	opened, err := fsCall("open", path, flags, perm)
	if err != nil {
		return -1, err
	}
	fd, file := opened.Get("fd").Int(), &jsFile{path: opened.Get("path").String()}
	if entries := opened.Get("entries"); !entries.IsNull() {
		file.entries = make([]string, entries.Length())
		for i := range file.entries {
			file.entries[i] = entries.Index(i).String()
		}
	}
	runtime.OrreryAtomically(func() { files[fd] = file })
	return fd, nil
}

//go:wasmimport orrery print
//go:noescape
func hostPrint(fd int32, bytes unsafe.Pointer, size int32)

// Output takes no time and lets no other goroutine run, so a claim stays beside its action.
//
//orrery:replace
func Write(fd int, bytes []byte) (int, error) {
	if fd != Stdout && fd != Stderr {
		return real_Write(fd, bytes)
	}
	hostPrint(int32(fd), unsafe.Pointer(unsafe.SliceData(bytes)), int32(len(bytes)))
	return len(bytes), nil
}

// The longest path on Linux. Go's own stops at 256 bytes.
const pathBytesMax = 4096

//orrery:replace
func Getwd() (string, error) {
	var path [pathBytesMax]byte
	size, err := Getcwd(path[:])
	return string(path[:size]), err
}

//orrery:replace
func Dup(int) (int, error) { return -1, OrreryRefuse("syscall.Dup") }

//orrery:replace
func Dup2(_, _ int) error { return OrreryRefuse("syscall.Dup2") }

//orrery:replace
func Pipe([]int) error { return OrreryRefuse("syscall.Pipe") }

func Fdatasync(fd int) error {
	_, err := fsCall("fdatasync", fd)
	return err
}

func Fallocate(fd int, mode uint32, offset, size int64) error {
	const keepSize = 1
	if mode&^keepSize != 0 {
		return EOPNOTSUPP
	}
	var stat Stat_t
	if err := Fstat(fd, &stat); err != nil || mode == keepSize || stat.Size >= offset+size {
		return err
	}
	return Ftruncate(fd, offset+size)
}

// Every disk looks like an ext4 of 64 GiB that is half full.
func Fstatfs(_ int, into *Statfs_t) error {
	*into = Statfs_t{Type: 0xef53, Bsize: 4096, Frsize: 4096, Namelen: 255, Blocks: 1 << 24, Bfree: 1 << 23, Bavail: 1 << 23}
	return nil
}

func Statfs(path string, into *Statfs_t) error {
	if err := Stat(path, new(Stat_t)); err != nil {
		return err
	}
	return Fstatfs(0, into)
}

func Flock(fd, how int) error {
	_, err := fsCall("lock", fd, how, "flock")
	return err
}

func FcntlFlock(fd uintptr, command int, lock *Flock_t) error {
	const getOFD, setOFD, setOFDWait = 36, 37, 38
	how := map[int16]int{F_RDLCK: LOCK_SH, F_WRLCK: LOCK_EX, F_UNLCK: LOCK_UN}[lock.Type]
	kind := map[int]string{F_SETLK: "posix", F_SETLKW: "posix", setOFD: "ofd", setOFDWait: "ofd"}[command]
	switch {
	case command == getOFD:
		// Programs probe with it, and use flock on a kernel that lacks it.
		return EINVAL
	case kind == "" || lock.Start != 0 || lock.Len != 0:
		return OrreryRefuse("fcntl for anything but a lock on a whole file")
	case command == F_SETLK || command == setOFD:
		how |= LOCK_NB
	}
	_, err := fsCall("lock", int(fd), how, kind)
	return err
}
