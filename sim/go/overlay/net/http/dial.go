package http

import (
	"context"
	"net"
)

// The default client keeps its time limit for dialling, as on Linux.
//
//orrery:replace
func defaultTransportDialContext(d *net.Dialer) func(context.Context, string, string) (net.Conn, error) {
	return d.DialContext
}
