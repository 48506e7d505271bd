package net

import (
	"os"
	"syscall"
	"time"
)

func (s *fakeNetFD) set(option string, value int) error {
	if s.isClosed {
		return ErrClosed
	}
	orrery.Call("set", s.id, option, value)
	s.wake()
	return nil
}

func (s *fakeNetFD) closeRead() error            { return s.set("closeRead", 1) }
func (s *fakeNetFD) closeWrite() error           { return s.set("closeWrite", 1) }
func (s *fakeNetFD) setLinger(seconds int) error { return s.set("linger", seconds) }
func (s *fakeNetFD) setReadBuffer(int) error     { return nil }
func (s *fakeNetFD) setWriteBuffer(int) error    { return nil }

func (s *fakeNetFD) dup() (*os.File, error) {
	return nil, syscall.OrreryRefuse("the file of a socket")
}

func sysSocket(family, sotype, proto int) (int, error) { return syscall.Socket(family, sotype, proto) }

//orrery:replace
func setNoDelay(*netFD, bool) error { return nil }

//orrery:replace
func setKeepAlive(fd *netFD, isOn bool) error {
	if isOn {
		return fd.set("keepAlive", 1)
	}
	return fd.set("keepAlive", 0)
}

// As on Linux, zero stands for Go's default, and a negative value changes nothing.
func setProbes[T int | time.Duration](fd *netFD, option string, value, usual, unit T) error {
	if value < 0 {
		return nil
	}
	if value == 0 {
		value = usual
	}
	return fd.set(option, int((value+unit-1)/unit))
}

//orrery:replace
func setKeepAliveIdle(fd *netFD, idle time.Duration) error {
	return setProbes(fd, "idleSeconds", idle, defaultTCPKeepAliveIdle, time.Second)
}

//orrery:replace
func setKeepAliveInterval(fd *netFD, interval time.Duration) error {
	return setProbes(fd, "intervalSeconds", interval, defaultTCPKeepAliveInterval, time.Second)
}

//orrery:replace
func setKeepAliveCount(fd *netFD, count int) error {
	return setProbes(fd, "probes", count, defaultTCPKeepAliveCount, 1)
}

//orrery:replace
func listenIPv4MulticastUDP(*UDPConn, *Interface, IP) error {
	return syscall.OrreryRefuse("net.ListenMulticastUDP")
}
