package main

import (
	. "example.com/stores/workload"
	"github.com/dgraph-io/badger/v4"
)

func main() {
	small := badger.DefaultOptions("data").WithValueLogFileSize(1 << 20).WithMemTableSize(1 << 20).WithValueThreshold(512).WithBlockCacheSize(1 << 20)
	db := Must(badger.Open(small.WithSyncWrites(true)))
	Run(Store{
		Get: func(n uint64) []byte {
			tx := db.NewTransaction(false)
			defer tx.Discard()
			item, err := tx.Get(Key(n))
			if err == badger.ErrKeyNotFound {
				return nil
			}
			return Must(Must(item, err).ValueCopy(nil))
		},
		Put: func(n uint64, value []byte) error {
			return db.Update(func(tx *badger.Txn) error { return tx.Set(Key(n), value) })
		},
	})
}
