// A member of hashicorp/serf with a snapshot on disk. It joins once, and Serf itself mends partitions.
package main

import (
	"time"

	. "example.com/others/claim"
	"github.com/hashicorp/serf/serf"
)

func main() {
	config := serf.DefaultConfig()
	config.SnapshotPath, config.ReconnectInterval = "/var/lib/serf.snapshot", 2*time.Second
	config.MemberlistConfig.AdvertiseAddr, config.MemberlistConfig.TCPTimeout = IP(Name), 2*time.Second
	member := Must(serf.Create(config))
	for joined := 0; joined < len(Hosts); Pause() {
		joined, _ = member.Join([]string{IP(Hosts[0]), IP(Hosts[1]), IP(Hosts[2])}, false)
	}
	for ; ; Pause() {
		alive := 0
		for _, other := range member.Members() {
			if other.Status == serf.StatusAlive {
				alive++
			}
		}
		Say("members", alive)
	}
}
