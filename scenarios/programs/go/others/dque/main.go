// The queue joncrlsn/dque in its safe mode, which syncs each change.
package main

import (
	"fmt"
	"math/rand"

	. "example.com/others/claim"
	"github.com/joncrlsn/dque"
)

type job struct{ ID string }

func main() {
	queue := Must(dque.NewOrOpen("jobs", "/var/lib", 10, func() any { return new(job) }))
	for ; ; Pause() {
		if next := (&job{fmt.Sprint(rand.Int63())}); queue.Enqueue(next) == nil {
			Say("put", next.ID)
		}
		for queue.Size() > 3 {
			Say("got", Must(queue.Peek()).(*job).ID)
			Must(queue.Dequeue())
		}
	}
}
