package main

import (
	. "example.com/stores/workload"
	"github.com/hashicorp/raft"
	"github.com/hashicorp/raft-wal"
	"os"
)

func main() {
	os.Mkdir("data", 0o700)
	log := Must(wal.Open("data", wal.WithSegmentSize(8<<10)))
	Run(Store{
		Get: func(n uint64) []byte {
			var entry raft.Log
			log.GetLog(n, &entry)
			return entry.Data
		},
		Put: func(n uint64, value []byte) error { return log.StoreLog(&raft.Log{Index: n, Data: value}) },
	})
}
