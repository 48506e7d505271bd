// A Redlock of go-redsync on three copies of ../redis.
package main

import (
	. "example.com/others/claim"
	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/redigo"
	client "github.com/gomodule/redigo/redis"
)

func poolOf(host string) redis.Pool {
	return redigo.NewPool(&client.Pool{MaxIdle: 1, Dial: func() (client.Conn, error) { return client.Dial("tcp", host+":6379") }})
}

func main() {
	lock := redsync.New(poolOf("redis-1"), poolOf("redis-2"), poolOf("redis-3")).NewMutex("job")
	for ; ; Pause() {
		if lock.TryLock() == nil {
			Say("enter", "job")
			Pause()
			Say("leave", "job")
			lock.Unlock()
		}
	}
}
