// miniredis as a server for other programs. It keeps nothing on disk.
package main

import (
	"log"
	"time"

	"github.com/alicebob/miniredis/v2"
)

func main() {
	server := miniredis.NewMiniRedis()
	if err := server.StartAddr(":6379"); err != nil {
		log.Fatal(err)
	}
	// Its keys expire only when it is told that time has passed.
	for last := time.Now(); ; last = time.Now() {
		time.Sleep(100 * time.Millisecond)
		server.FastForward(time.Since(last))
	}
}
