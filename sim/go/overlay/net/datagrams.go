package net

import (
	"context"
	"syscall"
	"unsafe"
)

func (s *fakeNetFD) readFromInet4(bytes []byte, from *syscall.SockaddrInet4) (int, error) {
	return s.await(context.Background(), "recvfrom", &s.readBy, func() int {
		count := int(hostRead(s.id, unsafe.Pointer(unsafe.SliceData(bytes)), int32(len(bytes))))
		if count >= 0 {
			sender := s.address("remote").(*UDPAddr)
			from.Port = sender.Port
			copy(from.Addr[:], sender.IP)
		}
		return count
	})
}

func (s *fakeNetFD) writeToInet4(bytes []byte, to *syscall.SockaddrInet4) (int, error) {
	ip := IP(to.Addr[:]).String()
	return s.await(context.Background(), "sendto", &s.writeBy, func() int {
		syscall.OrreryCaller()
		orrery.Call("aim", s.id, ip, to.Port)
		return int(hostWrite(s.id, unsafe.Pointer(unsafe.SliceData(bytes)), int32(len(bytes))))
	})
}

// There are no control messages.

func (s *fakeNetFD) readMsgInet4(bytes, _ []byte, _ int, from *syscall.SockaddrInet4) (int, int, int, error) {
	count, err := s.readFromInet4(bytes, from)
	return count, 0, 0, err
}

func (s *fakeNetFD) writeMsgInet4(bytes, _ []byte, to *syscall.SockaddrInet4) (count, _ int, err error) {
	if s.owner.isConnected {
		count, err = s.Write(bytes)
	} else {
		count, err = s.writeToInet4(bytes, to)
	}
	return count, 0, err
}

func (s *fakeNetFD) writeMsg(bytes, control []byte, to syscall.Sockaddr) (int, int, error) {
	inet4, _ := to.(*syscall.SockaddrInet4)
	return s.writeMsgInet4(bytes, control, inet4)
}

// Only sockets of other families would call the rest, and none can be opened.

const otherFamily = syscall.EAFNOSUPPORT

type inet6 = *syscall.SockaddrInet6

func (s *fakeNetFD) readFrom([]byte) (int, syscall.Sockaddr, error)       { return 0, nil, otherFamily }
func (s *fakeNetFD) readFromInet6([]byte, inet6) (int, error)             { return 0, otherFamily }
func (s *fakeNetFD) writeTo([]byte, syscall.Sockaddr) (int, error)        { return 0, otherFamily }
func (s *fakeNetFD) writeToInet6([]byte, inet6) (int, error)              { return 0, otherFamily }
func (s *fakeNetFD) writeMsgInet6(_, _ []byte, _ inet6) (int, int, error) { return 0, 0, otherFamily }

func (s *fakeNetFD) readMsg(_, _ []byte, _ int) (int, int, int, syscall.Sockaddr, error) {
	return 0, 0, 0, nil, otherFamily
}

func (s *fakeNetFD) readMsgInet6(_, _ []byte, _ int, _ inet6) (int, int, int, error) {
	return 0, 0, 0, otherFamily
}
