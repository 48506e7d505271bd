//go:build ignore

// Serves its own requests over TCP, and then makes a call that Orrery refuses. The warning must name the line.
package main

import (
	"fmt"
	"io"
	"math/rand"
	"net"
	"net/http"
	"runtime"
	"syscall"
	"time"
)

func main() {
	listener, _ := net.Listen("tcp", "127.0.0.1:8080")
	go http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		runtime.GC()
		fmt.Fprintln(w, "drew", rand.Int(), "at", time.Now().UnixNano())
	}))
	for i := 0; i < 3; i++ {
		reply, _ := http.Get("http://127.0.0.1:8080/")
		body, _ := io.ReadAll(reply.Body)
		fmt.Print(string(body))
	}
	syscall.Chroot("/")
}
