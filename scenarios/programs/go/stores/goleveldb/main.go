package main

import (
	. "example.com/stores/workload"
	"github.com/syndtr/goleveldb/leveldb"
	"github.com/syndtr/goleveldb/leveldb/opt"
)

func main() {
	db := Must(leveldb.OpenFile("data", &opt.Options{WriteBuffer: 8 << 10}))
	Run(Store{
		Get: func(n uint64) []byte {
			value, _ := db.Get(Key(n), nil)
			return value
		},
		Put: func(n uint64, value []byte) error { return db.Put(Key(n), value, &opt.WriteOptions{Sync: true}) },
	})
}
