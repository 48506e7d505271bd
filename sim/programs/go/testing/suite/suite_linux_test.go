// One test for each result that --go-test can have.
package suite

import (
	"net"
	"os"
	"os/exec"
	"sync"
	"testing"
	"time"
)

func TestSleepsForDays(t *testing.T) { time.Sleep(72 * time.Hour) }

func TestPolls(t *testing.T) {
	for start := time.Now(); time.Since(start) < time.Second; {
	}
}

func TestSkips(t *testing.T) { t.Skip() }

func TestNeedsAChild(t *testing.T) {
	if err := exec.Command("true").Run(); err != nil {
		panic(err)
	}
}

func TestReadsItsFolder(t *testing.T) {
	t.Parallel()
	if _, err := os.Stat("suite_linux_test.go"); err != nil {
		t.Fatal(err)
	}
}

func TestBadHang(t *testing.T) {
	listener, _ := net.Listen("tcp", "localhost:0")
	listener.Accept()
}

func TestBadUpdate(t *testing.T) {
	var mutex sync.Mutex
	count := 0
	for range 4 {
		go func() {
			mutex.Lock()
			seen := count
			mutex.Unlock()
			mutex.Lock()
			count = seen + 1
			mutex.Unlock()
		}()
	}
	time.Sleep(time.Second)
	if count != 4 {
		t.Errorf("counted only %d", count)
	}
}
