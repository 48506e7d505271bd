// Each copy runs a member of the real etcd, and a client of all members. go.mod chooses the version, from 3.5.0 on.
// docs/guides/go.md says how to check it.
package main

import (
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"runtime/debug"
	"strings"
	"syscall"

	"go.etcd.io/etcd/server/v3/embed"
)

// The keys of this file are the same in all versions, unlike the fields of embed.Config.
const settings = `
name: $NAME
data-dir: /var/lib/etcd
log-level: error
heartbeat-interval: 200
enable-grpc-gateway: false
listen-peer-urls: http://0.0.0.0:2380
listen-client-urls: http://0.0.0.0:2379
initial-advertise-peer-urls: http://$NAME:2380
advertise-client-urls: http://$NAME:2379
initial-cluster: `

func main() {
	count := flag.Int("members", 3, "the number of copies")
	flag.Parse()
	// Fewer collections make a run cheaper.
	debug.SetGCPercent(300)
	name := os.Getenv("NAME")
	var names, peers []string
	for i := 1; i <= *count; i++ {
		peer := fmt.Sprint(strings.TrimRight(name, "0123456789"), i)
		names, peers = append(names, peer), append(peers, peer+"=http://"+peer+":2380")
	}
	must(os.WriteFile("/run/etcd.yaml", []byte(os.ExpandEnv(settings)+strings.Join(peers, ",")), 0o600))
	config, err := embed.ConfigFromFile("/run/etcd.yaml")
	must(err)
	// A member that is away for some seconds then needs a snapshot.
	config.SnapshotCount, config.SnapshotCatchUpEntries = 20, 5
	etcd, err := embed.StartEtcd(config)
	must(err)
	startTraffic(names)

	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	select {
	case <-stop:
		etcd.Close()
	case err := <-etcd.Err():
		log.Fatal(err)
	case <-etcd.Server.StopNotify():
		log.Fatal("the member has stopped")
	}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
