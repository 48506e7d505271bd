package main

import (
	. "example.com/stores/workload"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"log"
	"time"
)

func main() {
	node := Must(server.NewServer(&server.Options{JetStream: true, StoreDir: "data", SyncAlways: true, DontListen: true, NoSigs: true}))
	node.ConfigureLogger()
	node.Start()
	if !node.ReadyForConnections(20 * time.Second) {
		log.Fatal("the server is not ready")
	}
	streams := Must(Must(nats.Connect("", nats.InProcessServer(node))).JetStream())
	bucket := Must(streams.CreateKeyValue(&nats.KeyValueConfig{Bucket: "records"}))
	Run(Store{
		Get: func(n uint64) []byte {
			entry, err := bucket.Get(string(Key(n)))
			if err == nats.ErrKeyNotFound {
				return nil
			}
			return Must(entry, err).Value()
		},
		Put: func(n uint64, value []byte) error {
			_, err := bucket.Put(string(Key(n)), value)
			return err
		},
	})
}
