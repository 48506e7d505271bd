package stuck

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

var forgotten, slow sync.Mutex

func TestBadTwice(t *testing.T) {
	var lock sync.RWMutex
	lock.RLock()
	lock.Lock()
}

func TestBadUnlock(t *testing.T) {
	forgotten.Lock()
	go func() { forgotten.Lock() }()
}

func TestBadAtomics(t *testing.T) {
	var count atomic.Int32
	for i := 0; i < 20; i++ {
		go func() { count.Store(count.Load() + 1) }()
	}
	time.Sleep(time.Second)
	if count.Load() != 20 {
		t.Fail()
	}
}

func TestGoodLeak(t *testing.T) {
	go func() { make(chan int) <- 1 }()
}

func TestGoodPoll(t *testing.T) {
	for timer := time.After(20 * time.Millisecond); ; {
		select {
		case <-timer:
			return
		default:
		}
	}
}

func TestGoodSlowHolder(t *testing.T) {
	slow.Lock()
	time.AfterFunc(time.Hour, slow.Unlock)
	go func() { slow.Lock() }()
}

func TestLatePanic(t *testing.T) {
	go func() {
		time.Sleep(5 * time.Second)
		panic("late")
	}()
}
