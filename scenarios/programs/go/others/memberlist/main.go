// A member of hashicorp/memberlist. It joins again while it misses somebody, which that library leaves to its users.
package main

import (
	"time"

	. "example.com/others/claim"
	"github.com/hashicorp/memberlist"
)

func main() {
	config := memberlist.DefaultLANConfig()
	config.AdvertiseAddr, config.TCPTimeout = IP(Name), 2*time.Second
	list := Must(memberlist.Create(config))
	for ; ; Pause() {
		for _, host := range Hosts {
			if list.NumMembers() < len(Hosts) {
				list.Join([]string{IP(host)})
			}
		}
		Say("members", list.NumMembers())
	}
}
