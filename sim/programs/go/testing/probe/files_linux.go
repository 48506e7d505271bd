package main

import (
	"io"
	"os"
	"runtime"
	"syscall"
	"time"
	"unsafe"
)

func init() {
	// Only in the simulation, which restarts it. The first page is synced, and the others are not.
	cases["mapped-pages"] = func() {
		file := must(os.OpenFile("pages", os.O_CREATE|os.O_RDWR, 0o600))
		file.Truncate(3 * 4096)
		bytes := must(writable(file, 3*4096, syscall.MAP_SHARED))
		show("found", bytes[0], bytes[4096], bytes[8192])
		bytes[0], bytes[4096], bytes[8192] = 1, 1, 1
		msync(bytes[:4096])
		time.Sleep(time.Hour)
	}
	cases["files"] = func() {
		folder := must(os.MkdirTemp("", "probe"))
		show("chdir", os.Chdir(folder))
		syscall.Umask(0o022)
		names()
		contents()
		locks()
		mappings()
		writableMappings()
		show("remove all", os.RemoveAll(folder), os.IsNotExist(failure(os.Stat(folder))))
	}
}

func names() {
	show("missing", failure(os.Open("none")), failure(os.Open("")), os.Remove("none"), os.Chdir("none"))
	show("mkdir", os.MkdirAll("a/b", 0o777), os.Mkdir("a", 0o777), os.Mkdir("x/y", 0o777), must(os.Stat("a")).Mode())
	show("write", os.WriteFile("a/f", []byte("text"), 0o666), must(os.Stat("a/f")).Mode())
	show("exclusive", failure(os.OpenFile("a/f", os.O_CREATE|os.O_EXCL, 0o600)))
	show("not empty", os.Remove("a"))
	show("directory", failure(os.ReadFile("a")), os.WriteFile("a", nil, 0o666), must(os.Open("a")).Sync())
	show("below a file", failure(os.Stat("a/f/g")), failure(os.ReadDir("a/f")))
	show("links", os.Symlink("f", "a/l"), os.Link("a/f", "a/h"), both(os.Readlink("a/l")), both(os.ReadFile("a/l")))
	show("same", os.SameFile(must(os.Stat("a/f")), must(os.Stat("a/h"))))
	show("rename", os.Rename("a/h", "a/i"), os.Rename("a/h", "a/i"), both(os.ReadDir("a")))
	then := time.Unix(1e9, 0)
	show("times", os.Chtimes("a/f", then, then), must(os.Stat("a/f")).ModTime().Unix())
	show("input", both(io.ReadAll(os.Stdin)), os.Getpagesize())
}

func contents() {
	file := must(os.OpenFile("log", os.O_CREATE|os.O_RDWR|os.O_SYNC, 0o600))
	show("write at", both(file.WriteString("ab")), both(file.WriteAt([]byte("z"), 5)), both(file.WriteString("c")))
	show("read at", both(file.ReadAt(make([]byte, 9), 2)), both(os.ReadFile("log")))
	show("seek", both(file.Seek(-1, io.SeekEnd)), both(io.ReadAll(file)), both(file.Seek(-1, io.SeekStart)))
	show("size", file.Truncate(2), syscall.Fallocate(int(file.Fd()), 0, 0, 4), both(os.ReadFile("log")))
	appender := must(os.OpenFile("log", os.O_WRONLY|os.O_APPEND, 0))
	show("append", both(appender.WriteString("d")), both(os.ReadFile("log")))
	show("append after seek", both(appender.Seek(0, 0)), both(appender.WriteString("e")), both(os.ReadFile("log")))
	show("wrong mode", both(appender.Read(make([]byte, 1))), both(must(os.Open("log")).WriteString("x")))
	show("removed", os.Remove("log"), both(file.ReadAt(make([]byte, 1), 0)))
	show("closed", file.Close(), file.Close(), file.Sync())
}

func locks() {
	one, other := must(os.Create("lock")), must(os.Create("lock"))
	lock := func(file *os.File, how int) error { return syscall.Flock(int(file.Fd()), how) }
	show("shared", lock(one, syscall.LOCK_SH), lock(other, syscall.LOCK_SH))
	show("taken", lock(other, syscall.LOCK_EX|syscall.LOCK_NB))
	time.AfterFunc(20*time.Millisecond, func() { one.Close() })
	show("awaited", lock(other, syscall.LOCK_EX))
	show("fcntl", syscall.FcntlFlock(other.Fd(), syscall.F_SETLK, &syscall.Flock_t{Type: syscall.F_WRLCK}))
}

func mapped(file *os.File, offset int64) []byte {
	return must(syscall.Mmap(int(file.Fd()), offset, 10<<30, syscall.PROT_READ, syscall.MAP_SHARED))
}

func mappings() {
	file := must(os.Create("db"))
	file.WriteString("old")
	whole, later := mapped(file, 0), mapped(file, 20<<20)
	file.WriteString("new")
	file.WriteAt([]byte("far"), 20<<20)
	show("mapped", whole[:8], whole[9<<20:][:4], later[:4])
	show("truncated", file.Truncate(2), whole[:4])
	show("unmapped", syscall.Munmap(whole))
	empty := must(os.Create("empty"))
	show("mapped again", empty.Truncate(8), mapped(empty, 0)[:8])
}

func writable(file *os.File, size, flags int) ([]byte, error) {
	return syscall.Mmap(int(file.Fd()), 0, size, syscall.PROT_READ|syscall.PROT_WRITE, flags)
}

func msync(bytes []byte) syscall.Errno {
	_, _, errno := syscall.Syscall(syscall.SYS_MSYNC, uintptr(unsafe.Pointer(&bytes[0])), uintptr(len(bytes)), syscall.MS_SYNC)
	return errno
}

func writableMappings() {
	file := must(os.Create("table"))
	file.WriteString("abcdef")
	content := func() string { return string(must(os.ReadFile("table"))) }
	show("read only", failure(writable(must(os.Open("table")), 6, syscall.MAP_SHARED)))
	shared, private := must(writable(file, 100<<20, syscall.MAP_SHARED)), must(writable(file, 6, syscall.MAP_PRIVATE))
	private[1], shared[0] = 'P', 'S'
	file.WriteAt([]byte("W"), 2)
	show("stored", content(), string(shared[:6]), string(private))
	shared[3], shared[5] = 'T', 'X'
	show("cut", file.Truncate(4), file.Truncate(100<<20), shared[:6], file.Close())
	show("msync", msync(shared), msync(shared[1:]))
	page := must(writable(must(os.OpenFile("table", os.O_RDWR, 0)), 4096, syscall.MAP_SHARED))
	moved, size, errno := syscall.Syscall6(syscall.SYS_MREMAP, uintptr(unsafe.Pointer(&page[0])), 4096, 8192, 1, 0, 0)
	show("mremap", *(*byte)(unsafe.Pointer(moved)), size == 8192 || runtime.GOARCH == "arm64", errno)
	shared[90<<20] = 'F'
	far := make([]byte, 1)
	show("far", syscall.Munmap(shared), both(must(os.Open("table")).ReadAt(far, 90<<20)), far)
}
