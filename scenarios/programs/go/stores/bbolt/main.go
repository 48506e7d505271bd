package main

import (
	"bytes"
	. "example.com/stores/workload"
	"go.etcd.io/bbolt"
)

func main() {
	db := Must(bbolt.Open("data", 0o600, nil))
	name := []byte("records")
	Run(Store{
		Get: func(n uint64) []byte {
			tx := Must(db.Begin(false))
			defer tx.Rollback()
			if bucket := tx.Bucket(name); bucket != nil {
				return bytes.Clone(bucket.Get(Key(n)))
			}
			return nil
		},
		Put: func(n uint64, value []byte) error {
			return db.Update(func(tx *bbolt.Tx) error { return Must(tx.CreateBucketIfNotExists(name)).Put(Key(n), value) })
		},
	})
}
