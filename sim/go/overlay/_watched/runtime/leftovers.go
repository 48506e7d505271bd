package runtime

import "unsafe"

// WebAssembly has no signals and no race detector, so these fields are free.
func testOf(gp *g) *uintptr        { return &gp.racectx }
func wantedBy(gp *g) *uintptr      { return &gp.sigcode0 }
func goStatementOf(gp *g) *uintptr { return &gp.sigcode1 }

//go:wasmimport orrery testBegins
func hostTestBegins(name unsafe.Pointer, size int32)

//go:wasmimport orrery settles
func hostSettles(code int32)

//go:wasmimport orrery leftovers
func hostLeftovers(text unsafe.Pointer, size int32)

// How long the goroutines that the tests have left may go on.
const (
	settlingOperations = 30_000
	settlingNanos      = 40e9
)

var (
	tests uintptr
	// Whether no timer is left that could wake anybody.
	isQuiet bool
)

// OrreryBegins is called by the goroutine of a test. Tests are numbered from 1.
func OrreryBegins(name string) {
	tests++
	*testOf(getg()) = tests
	inTest.fullTurns, inTest.pollingTurns, inTest.stacks, inTest.extraNanos = 0, 0, 0, 0
	inTest.from = operations
	hostTestBegins(unsafe.Pointer(unsafe.StringData(name)), int32(len(name)))
}

//orrery:replace
func newproc1(fn *funcval, parent *g, pc uintptr, parked bool, reason waitReason) *g {
	if !parked && *goStatementOf(parent) != 0 {
		pc = *goStatementOf(parent)
	}
	gp := plain_newproc1(fn, parent, pc, parked, reason)
	*testOf(gp) = *testOf(parent)
	return gp
}

// OrrerySettle is called before an exit. After TestMain, it lets the tests' goroutines run on, and reports those that nothing can wake.
func OrrerySettle(code int) {
	if getg().goid != 1 || !hasLeftovers() {
		return
	}
	hostSettles(int32(code))
	limit := operations + settlingOperations
	for pause := int64(1e6); hasLeftovers() && pause < settlingNanos && operations < limit; pause *= 2 {
		before := operations
		timeSleep(pause)
		isQuiet = operations-before <= 2*operationsOfTurn && getg().m.p.ptr().timers.wakeTime() == 0
	}
	if hasLeftovers() && (marksLeaks() || isQuiet) {
		text := OrreryStacks()
		hostLeftovers(unsafe.Pointer(&text[0]), int32(len(text)))
	}
}

func hasLeftovers() (found bool) {
	forEachGRace(func(gp *g) {
		found = found || readgstatus(gp) != _Gdead && *testOf(gp) != 0 && !isSystemGoroutine(gp, false)
	})
	return found
}

// OrreryStacks is runtime.Stack, and then a paragraph for each goroutine: "notes ID TEST IS_QUIET HOLDER", and where the holder took the lock.
func OrreryStacks() []byte {
	text := make([]byte, 2<<20)
	text = text[:Stack(text, true)]
	add := func(before string, number uint64) {
		var digits [20]byte
		text = append(append(text, before...), itoa(digits[:], number)...)
	}
	forEachGRace(func(gp *g) {
		if readgstatus(gp) == _Gdead {
			return
		}
		add("\n\nnotes ", gp.goid)
		add(" ", uint64(*testOf(gp)))
		add(" ", uint64(bool2int(isQuiet)))
		if blocker := blockerOf(gp); blocker != nil {
			add(" ", blocker.goid)
			for frames, hasMore := CallersFrames(blocker.pcs[:]), true; hasMore; {
				var frame Frame
				frame, hasMore = frames.Next()
				add("\n\t"+frame.File+":", uint64(frame.Line))
			}
		}
	})
	return text
}
