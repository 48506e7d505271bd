package runtime

//orrery:prefix OrreryMaySwitch closechan
//orrery:prefix pollsChannel selectnbsend|selectnbrecv

// Returns 1 if this seed switches at all places, and 0 if only at locks and channels.
//
//go:wasmimport orrery switchesMore
func hostSwitchesMore() uint32

// A switch costs as much as many atomics, so a test of load gets the further ones only for so many operations.
const operationsWithMore = 20_000

var hasMoreSwitches bool

func switchesMore() bool { return hasMoreSwitches && operations-inTest.from < operationsWithMore }

func init() { hasMoreSwitches = hostSwitchesMore() != 0 }

//orrery:replace
func OrrerySwitch() {
	if takesTime() || switchOdds == 0 || cheaprandn(switchOdds) != 0 || !canSwitch() {
		return
	}
	if micros := hostStall(); micros > 0 && OrreryStalls != nil {
		OrreryStalls()
		timeSleep(int64(micros) * 1000)
		return
	}
	plain_Gosched()
	// Some orders need a goroutine to stay behind while others take many steps.
	if switchesMore() && cheaprandn(2) == 0 {
		for turns := 1 << cheaprandn(6); turns > 0 && !(runqempty(getg().m.p.ptr()) && sched.runq.empty()); turns-- {
			plain_Gosched()
		}
	}
}

// OrreryMaySwitch is a place at which only some seeds switch.
func OrreryMaySwitch() {
	if switchesMore() {
		OrrerySwitch()
	} else {
		takesTime()
	}
}

// These are the conditions of the plain OrrerySwitch, which has the reasons.
func canSwitch() bool {
	gp := getg()
	isInCallback := len(events) > 0 && events[len(events)-1].gp == gp
	return work.startSema != 0 && gp == gp.m.curg && canPreemptM(gp.m) && gp.lockedm == 0 && !isInCallback && !isSystemGoroutine(gp, false)
}

// A new goroutine may run before the next line of its parent.
//
//orrery:replace
func newproc(fn *funcval) {
	if gp := getg(); gp == gp.m.curg {
		var pcs [1]uintptr
		quietCallers(2, pcs[:])
		*goStatementOf(gp) = pcs[0]
	}
	plain_newproc(fn)
	OrreryMaySwitch()
}

// The cache of stack walks draws numbers, which would change the schedule.
func quietCallers(skip int, pcs []uintptr) {
	mp := getg().m
	state := mp.cheaprand
	callers(skip, pcs)
	mp.cheaprand = state
}
