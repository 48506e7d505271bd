// Prints a number that depends on Go's sysmon. The argument names the case.
package main

/*
#include <semaphore.h>
#include <time.h>
static void block(void) {
	sem_t never;
	struct timespec end;
	sem_init(&never, 0, 0);
	clock_gettime(CLOCK_REALTIME, &end);
	end.tv_sec++;
	sem_timedwait(&never, &end);
}
*/
import "C"

import (
	"os"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"
)

// An idle sysmon parks. A call wakes it, and then it begins to doze.
func settle() {
	for i := 0; i < 3; i++ {
		syscall.Close(-1)
		time.Sleep(20 * time.Millisecond)
	}
}

// How many µs a goroutine needs for `wait`, while another one holds the only processor.
func delay(wait, hold func()) int64 {
	start, took := time.Now(), make(chan int64, 1)
	go func() {
		wait()
		took <- time.Since(start).Microseconds()
	}()
	hold()
	return <-took
}

func compute() {
	for start := time.Now(); time.Since(start) < 100*time.Millisecond; {
	}
}

func ownEpoll() {
	fd, _ := syscall.EpollCreate1(0)
	var event syscall.EpollEvent
	syscall.Syscall6(syscall.SYS_EPOLL_PWAIT, uintptr(fd), uintptr(unsafe.Pointer(&event)), 1, 200, 0, 0)
}

// By how many µs the latest of 100 timers is late. Each is followed by a call.
func timers() (latest int64) {
	const length = 5500 * time.Microsecond
	for i := 0; i < 100; i++ {
		start := time.Now()
		time.Sleep(length)
		if late := (time.Since(start) - length).Microseconds(); late > latest {
			latest = late
		}
		syscall.Close(-1)
	}
	return
}

// How many of 600 calls another goroutine overtakes.
func overtaken() int64 {
	var inCall, count int64
	time.Sleep(time.Second)
	for i := 0; i < 600; i++ {
		atomic.StoreInt64(&inCall, 1)
		go func() { atomic.AddInt64(&count, atomic.LoadInt64(&inCall)) }()
		syscall.Close(-1)
		atomic.StoreInt64(&inCall, 0)
		time.Sleep(5 * time.Millisecond)
	}
	return atomic.LoadInt64(&count)
}

func measure(name string) int64 {
	nothing := func() {}
	switch name {
	case "sleep":
		return delay(nothing, func() { syscall.Nanosleep(&syscall.Timespec{Sec: 1}, nil) })
	case "cgo":
		return delay(nothing, func() { C.block() })
	case "epoll":
		return delay(nothing, ownEpoll)
	case "compute":
		return delay(nothing, compute)
	case "netpoll":
		reader, writer, _ := os.Pipe()
		read := make(chan int)
		go func() { reader.Read(make([]byte, 1)); close(read) }()
		settle()
		return delay(func() { <-read }, func() { writer.Write([]byte{0}); compute() })
	case "epoll-timeout":
		start := time.Now()
		ownEpoll()
		return time.Since(start).Microseconds()
	case "timers-beside-read":
		var pipe [2]int
		syscall.Pipe(pipe[:])
		go syscall.Read(pipe[0], make([]byte, 1))
		return timers()
	case "timers":
		return timers()
	case "stalls":
		return overtaken()
	}
	panic("no such case")
}

func main() {
	settle()
	println(measure(os.Args[1]))
}
