package main

import (
	. "example.com/stores/workload"
	"github.com/tidwall/buntdb"
)

func main() {
	db := Must(buntdb.Open("data"))
	db.SetConfig(buntdb.Config{SyncPolicy: buntdb.Always, AutoShrinkDisabled: true})
	Run(Store{
		Get: func(n uint64) []byte {
			tx := Must(db.Begin(false))
			defer tx.Rollback()
			value, _ := tx.Get(string(Key(n)))
			return []byte(value)
		},
		Put: func(n uint64, value []byte) error {
			return db.Update(func(tx *buntdb.Tx) error {
				_, _, err := tx.Set(string(Key(n)), string(value), nil)
				return err
			})
		},
		Compact: db.Shrink,
	})
}
