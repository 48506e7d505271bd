package main

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"time"
)

const moment = 100 * time.Millisecond

var buffer = make([]byte, 16)

func listen() *net.TCPListener { return must(net.Listen("tcp", "127.0.0.1:0")).(*net.TCPListener) }

func pair() (*net.TCPConn, *net.TCPConn) {
	listener := listen()
	defer listener.Close()
	return must(net.Dial("tcp", listener.Addr().String())).(*net.TCPConn), must(listener.AcceptTCP())
}

func init() {
	cases["sockets"] = func() {
		listener := listen()
		address := listener.Addr().String()
		show("bind", failure(net.Listen("tcp", address)), failure(net.Listen("tcp", "192.0.2.1:0")))
		time.AfterFunc(moment, func() { listener.Close() })
		show("closed", failure(listener.Accept()), listener.Close())
		time.Sleep(moment)
		show("refused", failure(net.Dial("tcp", address)))

		client, server := pair()
		show("half closed", both(client.Write([]byte("ask"))), client.CloseWrite(), both(io.ReadAll(server)))
		show("answered", both(server.Write([]byte("ok"))), server.Close(), both(io.ReadAll(client)), both(client.Write(buffer)))

		client, server = pair()
		show("linger", server.SetLinger(0), server.Close(), both(client.Read(buffer)), both(client.Read(buffer)), both(client.Write(buffer)))

		client, server = pair()
		client.Write(buffer)
		time.Sleep(moment)
		show("unread", server.Close(), both(client.Read(buffer)))

		client, server = pair()
		show("gone", server.Close(), both(client.Read(buffer)), both(client.Write(buffer)))
		time.Sleep(moment)
		show("still gone", both(client.Write(buffer)))

		receiver := must(net.ListenPacket("udp", "127.0.0.1:0"))
		sender := must(net.Dial("udp", receiver.LocalAddr().String()))
		show("send", both(sender.Write(make([]byte, 20))), both(sender.Write(make([]byte, 70000))))
		count, from, err := receiver.ReadFrom(buffer)
		show("datagram", count, from.String() == sender.LocalAddr().String(), err)
		show("reply", both(receiver.WriteTo(nil, from)), both(sender.Read(buffer)))
	}
	cases["deadlines"] = func() {
		listener := listen()
		show("accept", listener.SetDeadline(time.Now().Add(moment)), failure(listener.Accept()))
		client, server := pair()
		began := time.Now()
		show("read", client.SetReadDeadline(began.Add(moment)), both(client.Read(buffer)), time.Since(began) >= moment)
		client.SetReadDeadline(time.Time{})
		time.AfterFunc(moment, func() { client.SetReadDeadline(began) })
		show("moved", both(client.Read(buffer)))
		show("write", client.SetWriteDeadline(time.Now().Add(moment)), failure(client.Write(make([]byte, 64<<20))))
		show("closed", server.Close(), server.SetDeadline(began), both(server.Read(buffer)))
		ctx, cancel := context.WithCancel(context.Background())
		cancel()
		show("cancelled", failure(new(net.Dialer).DialContext(ctx, "tcp", listener.Addr().String())))
	}
	cases["https"] = func() {
		server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Write(make([]byte, 2<<20))
		}))
		server.EnableHTTP2 = true
		server.StartTLS()
		reply := must(server.Client().Get(server.URL))
		show("get", reply.Proto, reply.Status, both(io.Copy(io.Discard, reply.Body)))
	}
}
