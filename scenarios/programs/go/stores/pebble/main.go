package main

import (
	"bytes"
	. "example.com/stores/workload"
	"github.com/cockroachdb/pebble/v2"
)

func main() {
	db := Must(pebble.Open("data", &pebble.Options{}))
	Run(Store{
		Get: func(n uint64) []byte {
			value, closer, err := db.Get(Key(n))
			if err == pebble.ErrNotFound {
				return nil
			}
			defer Must(closer, err).Close()
			return bytes.Clone(value)
		},
		Put:     func(n uint64, value []byte) error { return db.Set(Key(n), value, pebble.Sync) },
		Compact: db.Flush,
	})
}
