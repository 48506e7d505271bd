// Package workload stores numbered records. It writes the first one that is missing, so a lost record
// is claimed twice.
package workload

import (
	"bytes"
	"fmt"
	"log"
	"time"
)

// Store is an open store. Records are numbered from 1.
type Store struct {
	// Dropped is the number of old records that Compact has removed.
	Dropped uint64
	// Get returns nil for a missing record.
	Get func(n uint64) []byte
	// Put returns when the record is durable.
	Put func(n uint64, value []byte) error
	// Compact is optional.
	Compact func() error
}

func Key(n uint64) []byte { return fmt.Appendf(nil, "key-%06d", n) }

func value(n uint64) []byte { return bytes.Repeat(fmt.Appendf(nil, "%06d,", n), int(5+n*37%100)) }

// Must ends the process at an error, which is a correct answer to it.
func Must[T any](result T, err error) T {
	if err != nil {
		log.Fatal("open: ", err)
	}
	return result
}

func Run(store Store) {
	n, failures := store.Dropped+1, 0
	for range time.Tick(500 * time.Millisecond) {
		// A record that was never confirmed may be found at one start and be gone at the next, which leaves a gap.
		for failures == 0 && bytes.Equal(store.Get(n), value(n)) {
			n++
		}
		if err := store.Put(n, value(n)); err != nil {
			if failures++; failures == 5 {
				log.Fatal("put: ", err)
			}
			continue
		}
		fmt.Println("say stored", n)
		if n%20 == 0 && store.Compact != nil {
			log.Print("compact: ", store.Compact())
		}
		n, failures = n+1, 0
	}
}
