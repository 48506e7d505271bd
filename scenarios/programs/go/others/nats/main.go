// Three servers of NATS with a replicated stream of JetStream. A publication's number must never be given twice.
package main

import (
	"flag"
	"time"

	. "example.com/others/claim"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
)

func main() {
	syncs := flag.Bool("sync", false, "sync each write, which is not the default of NATS")
	flag.Parse()
	member := Must(server.NewServer(&server.Options{
		ServerName: Name, JetStream: true, StoreDir: "/var/lib/nats", SyncAlways: *syncs, NoSigs: true,
		Cluster: server.ClusterOpts{Name: "all", Port: 6222, PoolSize: -1},
		Routes:  server.RoutesFromStr("nats://app-1:6222,nats://app-2:6222,nats://app-3:6222"),
	}))
	member.ConfigureLogger()
	member.Start()
	client := Must(nats.Connect("localhost", nats.RetryOnFailedConnect(true), nats.MaxReconnects(-1)))
	streams := Must(client.JetStream(nats.MaxWait(2 * time.Second)))
	for ; ; Pause() {
		if stored, err := streams.Publish("jobs", []byte(Name)); err == nil {
			Say("issued", stored.Sequence)
		} else {
			streams.AddStream(&nats.StreamConfig{Name: "jobs", Replicas: 3})
		}
	}
}
