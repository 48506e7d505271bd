// A counter on hashicorp/raft and bbolt, with frequent snapshots. The leader issues its values.
package main

import (
	"fmt"
	"io"
	"net"
	"time"

	. "example.com/others/claim"
	"github.com/hashicorp/raft"
	boltstore "github.com/hashicorp/raft-boltdb/v2"
)

type counter int

func (c *counter) Apply(*raft.Log) any                 { *c++; return *c }
func (c *counter) Snapshot() (raft.FSMSnapshot, error) { return *c, nil }
func (c counter) Release()                             {}

func (c *counter) Restore(from io.ReadCloser) error {
	_, err := fmt.Fscan(from, c)
	return err
}

func (c counter) Persist(to raft.SnapshotSink) error {
	Must(fmt.Fprintln(to, c))
	return to.Close()
}

func main() {
	config := raft.DefaultConfig()
	config.LocalID, config.LogLevel = raft.ServerID(Name), "error"
	config.SnapshotInterval, config.SnapshotThreshold, config.TrailingLogs = 3*time.Second, 5, 3
	snapshots := Must(raft.NewFileSnapshotStore("/var/lib/counter", 2, io.Discard))
	store := Must(boltstore.NewBoltStore("/var/lib/counter/raft.db"))
	address := Must(net.ResolveTCPAddr("tcp", Name+":7000"))
	transport := Must(raft.NewTCPTransport(":7000", address, 2, 2*time.Second, io.Discard))
	observed := observedTransport{transport, make(chan raft.RPC)}
	node := Must(raft.NewRaft(config, new(counter), store, store, snapshots, observed))
	go observed.forwardTo(node)
	var all raft.Configuration
	for _, host := range Hosts {
		all.Servers = append(all.Servers, raft.Server{ID: raft.ServerID(host), Address: raft.ServerAddress(IP(host) + ":7000")})
	}
	// This fails harmlessly after the first start.
	node.BootstrapCluster(all)
	for ; ; Pause() {
		if applied := node.Apply(nil, time.Second); applied.Error() == nil {
			Say("issued", applied.Response())
		}
	}
}
