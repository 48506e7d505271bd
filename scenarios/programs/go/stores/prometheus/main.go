package main

import (
	"bytes"
	. "example.com/stores/workload"
	"github.com/prometheus/prometheus/tsdb/wlog"
)

func main() {
	log := Must(wlog.NewSize(nil, nil, "data", 32<<10, "none"))
	records, size := map[string][]byte{}, len(Key(0))
	reader := wlog.NewReader(Must(wlog.NewSegmentsReader("data")))
	for reader.Next() {
		record := bytes.Clone(reader.Record())
		records[string(record[:size])] = record[size:]
	}
	// As the database of Prometheus does at its start.
	if err := reader.Err(); err != nil {
		Must(0, log.Repair(err))
	}
	Run(Store{
		Get: func(n uint64) []byte { return records[string(Key(n))] },
		Put: func(n uint64, value []byte) error {
			if err := log.Log(append(Key(n), value...)); err != nil {
				return err
			}
			// A second sync would succeed without the pages that the first has dropped.
			return Must[error](nil, log.Sync())
		},
	})
}
