package main

import (
	"crypto/rand"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"sync"
	"syscall"
	"time"
)

func init() {
	raise := func(each syscall.Signal) error { return syscall.Kill(os.Getpid(), each) }
	cases["signals"] = func() {
		got := make(chan os.Signal, 1)
		signal.Notify(got, syscall.SIGTERM, syscall.SIGHUP)
		show("handled", raise(syscall.SIGHUP), <-got, raise(syscall.SIGTERM), int((<-got).(syscall.Signal)))
		signal.Ignore(os.Interrupt)
		show("ignored", raise(syscall.SIGINT), raise(syscall.SIGUSR2), signal.Ignored(os.Interrupt))
		show("alive", raise(0), syscall.Kill(1<<30, 0))
		signal.Stop(got)
		raise(syscall.SIGTERM)
		time.Sleep(time.Minute)
	}
	cases["exit"] = func() {
		defer show("deferred")
		show("exits")
		os.Exit(259)
	}
	cases["panic"] = func() {
		defer show("deferred")
		(map[int]int)(nil)[1] = 1
	}
	cases["deadlock"] = func() {
		show("waits")
		<-make(chan int)
	}
	// Only a map of the overlay allocates, so the first collection begins while that grows.
	cases["crowd"] = func() {
		go func() {
			for ; ; runtime.Gosched() {
				syscall.Getrlimit(syscall.RLIMIT_NOFILE, new(syscall.Rlimit))
			}
		}()
		for resource := range 300_000 {
			syscall.Setrlimit(resource, new(syscall.Rlimit))
		}
	}
	cases["hang"] = func() {
		var held sync.Mutex
		held.Lock()
		go time.Sleep(time.Hour)
		held.Lock() // It waits here.
	}
	cases["chance"] = func() {
		for key := range map[int]int{1: 1, 2: 2, 3: 3, 4: 4} {
			go show("goroutine", key, must(rand.Prime(rand.Reader, 32)), time.Now().UnixNano())
		}
		time.Sleep(time.Second)
	}
	cases["lost-update"] = func() {
		var mutex sync.Mutex
		count := 0
		for range 4 {
			go func() {
				mutex.Lock()
				seen := count
				mutex.Unlock()
				mutex.Lock()
				count = seen + 1
				mutex.Unlock()
			}()
		}
		time.Sleep(time.Second)
		show("count", count)
	}

	// These are refused, and never run natively.
	cases["exec"] = func() { exec.Command("true").Run() }
	cases["unix"] = func() { net.Listen("unix", "probe.sock") }
	cases["name"] = func() { net.Dial("tcp", "db.invalid:5432") }
	cases["address"] = func() { net.Dial("tcp", "192.0.2.1:80") }
	cases["datagram"] = func() { net.Dial("udp", "192.0.2.2:53") }
	cases["function"] = func() { syscall.Setsid() }
	cases["number"] = func() { syscall.Syscall(syscall.SYS_EPOLL_CREATE1, 0, 0, 0) }
	cases["writable"] = func() {
		syscall.Mmap(int(must(os.Create("db")).Fd()), 0, 5<<30, syscall.PROT_WRITE, syscall.MAP_SHARED)
	}
	cases["outgrown"] = func() {
		file := must(os.Create("db"))
		mapped(file, 0)
		file.Truncate(65 << 20)
	}
}
