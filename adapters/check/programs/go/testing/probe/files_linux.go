package main

import (
	"io"
	"os"
	"syscall"
	"time"
)

func init() {
	cases["files"] = func() {
		folder := must(os.MkdirTemp("", "probe"))
		show("chdir", os.Chdir(folder))
		syscall.Umask(0o022)
		names()
		contents()
		locks()
		mappings()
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
