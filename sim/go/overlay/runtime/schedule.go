package runtime

import "unsafe"

// A goroutine that becomes ready changes places with a waiting one, by the seed. Go's own order would be the same in
// every run, because there is only one thread.
//
//orrery:replace
func runqput(pp *p, gp *g, next bool) {
	real_runqput(pp, gp, next)
	if waiting := pp.runqtail - pp.runqhead; waiting > 1 {
		size := uint32(len(pp.runq))
		last, other := (pp.runqtail-1)%size, (pp.runqhead+cheaprandn(waiting))%size
		pp.runq[last], pp.runq[other] = pp.runq[other], pp.runq[last]
	}
}

// Returns the odds of a switch in this run, as one in so many; 0 for never.
//
//go:wasmimport orrery switchOdds
func hostSwitchOdds() uint32

// Returns for how many microseconds a goroutine that gives way is kept from running; mostly 0.
//
//go:wasmimport orrery stall
func hostStall() int32

var switchOdds uint32

func init() { switchOdds = hostSwitchOdds() }

// OrreryStalls is called before a goroutine is kept from running.
var OrreryStalls func()

// OrrerySwitch may let other goroutines run, as a second core or preemption would.
func OrrerySwitch() {
	if switchOdds == 0 || cheaprandn(switchOdds) != 0 {
		return
	}
	// The first garbage collection waits on a channel while it holds this lock, and a stall allocates, which needs it too.
	if work.startSema == 0 {
		return
	}
	gp := getg()
	// A call from the host must return before any time can pass.
	isInCallback := len(events) > 0 && events[len(events)-1].gp == gp
	if gp != gp.m.curg || !canPreemptM(gp.m) || gp.lockedm != 0 || isInCallback || isSystemGoroutine(gp, false) {
		return
	}
	if micros := hostStall(); micros > 0 && OrreryStalls != nil {
		OrreryStalls()
		timeSleep(int64(micros) * 1000)
	} else {
		Gosched()
	}
}

//orrery:replace
func chansend1(c *hchan, elem unsafe.Pointer) {
	OrrerySwitch()
	real_chansend1(c, elem)
}

//orrery:replace
func chanrecv1(c *hchan, elem unsafe.Pointer) {
	OrrerySwitch()
	real_chanrecv1(c, elem)
}

//orrery:replace
func chanrecv2(c *hchan, elem unsafe.Pointer) bool {
	OrrerySwitch()
	return real_chanrecv2(c, elem)
}

//orrery:replace
func selectgo(cases *scase, order *uint16, pcs *uintptr, sends, receives int, block bool) (int, bool) {
	OrrerySwitch()
	return real_selectgo(cases, order, pcs, sends, receives, block)
}

// OrreryAtomically guards a change of one of the overlay's maps. There is only one thread, but a map that grows may
// wait for the collector, and another goroutine would then find it half changed. A mutex would add switches.
//
//go:noinline
func OrreryAtomically(change func()) {
	mp := acquirem()
	change()
	releasem(mp)
}
