package main

import (
	. "example.com/stores/workload"
	"github.com/tidwall/wal"
)

func main() {
	log := Must(wal.Open("data", &wal.Options{SegmentSize: 8 << 10}))
	Run(Store{
		Dropped: max(Must(log.FirstIndex()), 1) - 1,
		Get: func(n uint64) []byte {
			value, _ := log.Read(n)
			return value
		},
		Put:     log.Write,
		Compact: func() error { return log.TruncateFront(Must(log.LastIndex()) - 5) },
	})
}
