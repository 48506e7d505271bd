// Package claim has what the drivers share.
package claim

import (
	"encoding/json"
	"fmt"
	"log"
	"math/rand"
	"net"
	"os"
	"time"
)

var (
	Name  = os.Getenv("NAME")
	Hosts = []string{"app-1", "app-2", "app-3"}
)

func Say(word string, value any) { fmt.Printf("say %s %s\n", word, Must(json.Marshal(value))) }

func Must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func IP(host string) string { return Must(net.LookupHost(host))[0] }

// Pause takes up to a second.
func Pause() { time.Sleep(time.Duration(rand.Intn(1000)) * time.Millisecond) }
