// Takes the place of Go's network in memory. The host offers sockets that never block, and wakes those that changed.
// A negative result of the host is an errno.
//
//orrery:remove net_fake.go
package net

import (
	"context"
	"io"
	"os"
	"runtime"
	"sync"
	"syscall"
	"syscall/js"
	"time"
	"unsafe"
)

var (
	orrery      = js.Global().Get("orrery")
	openSockets = map[int32]*fakeNetFD{}
)

func init() {
	orrery.Call("onChange", js.FuncOf(func(_ js.Value, args []js.Value) any {
		if s := openSockets[int32(args[0].Int())]; s != nil {
			s.wake()
		}
		return nil
	}))
}

//go:wasmimport orrery read
//go:noescape
func hostRead(id int32, bytes unsafe.Pointer, size int32) int32

//go:wasmimport orrery write
//go:noescape
func hostWrite(id int32, bytes unsafe.Pointer, size int32) int32

// Go's netFD embeds a type of this name, and expects its methods.
type fakeNetFD struct {
	id    int32
	owner *netFD
	// Is closed at the next change; nil while nobody waits.
	changed         chan struct{}
	isClosed        bool
	readBy, writeBy time.Time
	writing         sync.Mutex
}

func adopt(id, sotype int, net string) *netFD {
	fd := &netFD{family: syscall.AF_INET, sotype: sotype, net: net}
	fd.fakeNetFD = &fakeNetFD{id: int32(id), owner: fd}
	runtime.OrreryAtomically(func() { openSockets[fd.id] = fd.fakeNetFD })
	return fd
}

func (s *fakeNetFD) wake() {
	if changed := s.changed; changed != nil {
		s.changed = nil
		close(changed)
	}
}

// Repeats a call of the host until it no longer answers EAGAIN.
func (s *fakeNetFD) await(ctx context.Context, name string, by *time.Time, call func() int) (int, error) {
	for {
		if s.changed == nil {
			s.changed = make(chan struct{})
		}
		changed := s.changed
		switch {
		case ctx.Err() != nil:
			return 0, mapErr(ctx.Err())
		case s.isClosed:
			return 0, ErrClosed
		case !by.IsZero() && time.Until(*by) <= 0:
			return 0, os.ErrDeadlineExceeded
		}
		if result := call(); result >= 0 {
			return result, nil
		} else if errno := syscall.Errno(-result); errno != syscall.EAGAIN {
			return 0, os.NewSyscallError(name, errno)
		}
		var timer *time.Timer
		if !by.IsZero() {
			timer = time.AfterFunc(time.Until(*by), s.wake)
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
		if timer != nil {
			timer.Stop()
		}
	}
}

func (s *fakeNetFD) address(side string) Addr {
	address := orrery.Call("address", s.id, side)
	ip, port := ParseIP(address.Get("ip").String()).To4(), address.Get("port").Int()
	if s.owner.sotype == syscall.SOCK_DGRAM {
		return &UDPAddr{IP: ip, Port: port}
	}
	return &TCPAddr{IP: ip, Port: port}
}

func ipAndPort(address sockaddr) any {
	if address == nil {
		return nil
	}
	ip, port, err := SplitHostPort(address.String())
	if err != nil {
		// A nil pointer within the interface.
		return nil
	}
	number, _, _ := dtoi(port)
	return map[string]any{"ip": ip, "port": number}
}

func socket(ctx context.Context, net string, family, sotype, _ int, _ bool, laddr, raddr sockaddr, _ func(context.Context, string, string, syscall.RawConn) error) (*netFD, error) {
	name, at := "bind", laddr
	if raddr != nil {
		name, at = "connect", raddr
	}
	if family == syscall.AF_UNIX || sotype == syscall.SOCK_RAW {
		return nil, os.NewSyscallError("socket", syscall.OrreryRefuse("the "+net+" socket "+at.String()))
	}
	local, remote := ipAndPort(laddr), ipAndPort(raddr)
	syscall.OrreryCaller()
	id := orrery.Call("socket", sotype == syscall.SOCK_DGRAM, local, remote).Int()
	if id < 0 {
		return nil, os.NewSyscallError(name, syscall.Errno(-id))
	}
	fd := adopt(id, sotype, net)
	if _, err := fd.await(ctx, name, &fd.writeBy, func() int { return orrery.Call("ready", id).Int() }); err != nil {
		fd.Close()
		return nil, err
	}
	fd.laddr = fd.address("local")
	if raddr != nil {
		fd.raddr, fd.isConnected = fd.address("remote"), true
	}
	return fd, nil
}

func (s *fakeNetFD) accept(Addr) (*netFD, error) {
	id, err := s.await(context.Background(), "accept", &s.readBy, func() int { return orrery.Call("accept", s.id).Int() })
	if err != nil {
		return nil, err
	}
	fd := adopt(id, s.owner.sotype, s.owner.net)
	fd.laddr, fd.raddr = fd.address("local"), fd.address("remote")
	return fd, nil
}

func (s *fakeNetFD) Read(bytes []byte) (int, error) {
	if len(bytes) == 0 && !s.isClosed {
		return 0, nil
	}
	count, err := s.await(context.Background(), "read", &s.readBy, func() int {
		return int(hostRead(s.id, unsafe.Pointer(&bytes[0]), int32(len(bytes))))
	})
	if count == 0 && err == nil && s.owner.sotype == syscall.SOCK_STREAM {
		err = io.EOF
	}
	return count, err
}

func (s *fakeNetFD) Write(bytes []byte) (int, error) {
	s.writing.Lock()
	defer s.writing.Unlock()
	for done := 0; ; {
		count, err := s.await(context.Background(), "write", &s.writeBy, func() int {
			syscall.OrreryCaller()
			return int(hostWrite(s.id, unsafe.Pointer(unsafe.SliceData(bytes[done:])), int32(len(bytes)-done)))
		})
		if done += count; err != nil || done == len(bytes) {
			return done, err
		}
	}
}

func (s *fakeNetFD) Close() error {
	if s.isClosed {
		return ErrClosed
	}
	s.isClosed = true
	runtime.OrreryAtomically(func() { delete(openSockets, s.id) })
	orrery.Call("close", s.id)
	s.wake()
	return nil
}

// A deadline counts from the moment at which it is set, whatever the wall clock does later.
func (s *fakeNetFD) setDeadline(by *time.Time, t time.Time) error {
	if s.isClosed {
		return ErrClosed
	}
	if !t.IsZero() {
		t = time.Now().Add(time.Until(t))
	}
	*by = t
	s.wake()
	return nil
}

func (s *fakeNetFD) SetReadDeadline(t time.Time) error  { return s.setDeadline(&s.readBy, t) }
func (s *fakeNetFD) SetWriteDeadline(t time.Time) error { return s.setDeadline(&s.writeBy, t) }
func (s *fakeNetFD) SetDeadline(t time.Time) error {
	s.SetReadDeadline(t)
	return s.SetWriteDeadline(t)
}
