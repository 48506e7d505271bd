// Each copy runs a member of the real etcd, and keeps a lease alive at it. A renewal that etcd confirms promises five more
// seconds. Until 3.5.12, a leader whose disk had stalled went on confirming them after another member had taken over.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
)

const settings = `
name: $NAME
data-dir: /var/lib/etcd
log-level: error
enable-grpc-gateway: false
listen-peer-urls: http://0.0.0.0:2380
listen-client-urls: http://0.0.0.0:2379
initial-advertise-peer-urls: http://$NAME:2380
advertise-client-urls: http://$NAME:2379
initial-cluster: app-1=http://app-1:2380,app-2=http://app-2:2380,app-3=http://app-3:2380
`

const ttlSeconds = 5

func main() {
	must(os.WriteFile("/run/etcd.yaml", []byte(os.ExpandEnv(settings)), 0o600))
	config, err := embed.ConfigFromFile("/run/etcd.yaml")
	must(err)
	member, err := embed.StartEtcd(config)
	must(err)
	<-member.Server.ReadyNotify()
	etcd, err := clientv3.New(clientv3.Config{Endpoints: []string{"localhost:2379"}})
	must(err)
	// A renewal writes nothing, so without these writes no member would meet its slow disk.
	go func() {
		for range time.Tick(3 * time.Second) {
			etcd.Put(context.Background(), config.Name, "busy")
		}
	}()
	for range time.Tick(time.Second) {
		if lease, err := etcd.Grant(context.Background(), ttlSeconds); err == nil {
			keep(etcd, lease.ID)
		}
	}
}

// Renews a lease until it is lost. The time counts from the request, because etcd cannot have renewed it earlier.
func keep(etcd *clientv3.Client, lease clientv3.LeaseID) {
	for renewed := (time.Time{}); ; time.Sleep(time.Second) {
		sent := time.Now()
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		_, err := etcd.KeepAliveOnce(ctx, lease)
		cancel()
		if err == nil {
			renewed = sent
			fmt.Println("say renewed")
		} else if errors.Is(err, rpctypes.ErrLeaseNotFound) {
			fmt.Printf("say lost-after %.1f\n", time.Since(renewed).Seconds())
			return
		}
	}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
