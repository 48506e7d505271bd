package net

import (
	"context"
	"syscall"
)

// The simulated hosts have only IPv4.
//
//orrery:replace
func (p *ipStackCapabilities) probe() { p.ipv4Enabled = true }

func noSuchHost(name string) error {
	return &DNSError{Err: "no such host", Name: name, IsNotFound: true}
}

//orrery:replace
func (r *Resolver) lookupHost(_ context.Context, name string) ([]string, error) {
	syscall.OrreryCaller()
	if ip := orrery.Call("lookup", name).String(); ip != "" {
		return []string{ip}, nil
	}
	return nil, noSuchHost(name)
}

// Go's own asks in another goroutine, whose stack lacks the program's line.
//
//orrery:replace
func (r *Resolver) lookupIPAddr(ctx context.Context, _, name string) ([]IPAddr, error) {
	ips, err := r.LookupHost(ctx, name)
	if err != nil {
		return nil, err
	}
	return []IPAddr{{IP: ParseIP(ips[0])}}, nil
}

// Hosts have no records of these types. gRPC asks for them by default.

//orrery:replace
func (r *Resolver) lookupTXT(_ context.Context, name string) ([]string, error) {
	return nil, noSuchHost(name)
}

//orrery:replace
func (r *Resolver) lookupSRV(_ context.Context, _, _, name string) (string, []*SRV, error) {
	return "", nil, noSuchHost(name)
}

//orrery:replace
func (r *Resolver) lookupAddr(_ context.Context, ip string) ([]string, error) {
	return nil, noSuchHost(ip)
}

//orrery:replace
func interfaceTable(int) ([]Interface, error) {
	return []Interface{
		{Index: 1, MTU: 65536, Name: "lo", Flags: FlagUp | FlagRunning | FlagLoopback},
		{Index: 2, MTU: 1500, Name: "eth0", Flags: FlagUp | FlagRunning | FlagBroadcast},
	}, nil
}

//orrery:replace
func interfaceAddrTable(of *Interface) (addresses []Addr, _ error) {
	for i, ip := range []string{"127.0.0.1", orrery.Get("ip").String()} {
		if of == nil || of.Index == i+1 {
			addresses = append(addresses, &IPNet{IP: ParseIP(ip), Mask: CIDRMask(8, 32)})
		}
	}
	return addresses, nil
}
