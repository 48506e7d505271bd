package runtime

const (
	// So many operations take a millisecond. A goroutine that polls then lets timers fire.
	operationsPerTurn = 10_000
	// What a turn costs, in operations.
	operationsOfTurn = 20
	// After so many turns of polling the pauses grow, so that an endless poll ends as a hang.
	evenPausesMax = 500
	// Other work may be a computation, so it never gets longer pauses, but ends without a verdict.
	fullTurnsMax = 10_000
)

//go:wasmimport orrery overworked
func hostOverworked()

var (
	operations int
	inTurn     struct{ operations, polls int }
	// Since the latest test began.
	inTest struct {
		from, fullTurns, pollingTurns, stacks int
		extraNanos                            int64
	}
)

// Counts an operation, and sleeps if this turn has had enough of them.
func takesTime() bool {
	operations++
	inTurn.operations++
	if inTurn.operations <= operationsPerTurn || !canSwitch() {
		return false
	}
	timeSleep(1e6 + inTest.extraNanos)
	return true
}

func pollsChannel() {
	inTurn.polls++
	OrreryMaySwitch()
}

//orrery:replace
func selectgo(cases *scase, order *uint16, pcs *uintptr, sends, receives int, block bool) (int, bool) {
	if !block {
		inTurn.polls++
	}
	return plain_selectgo(cases, order, pcs, sends, receives, block)
}

// The runtime also yields where the compiler forbids a direct call of anything that may allocate.
var yieldTakesTime func() bool

func init() { yieldTakesTime = takesTime }

//orrery:replace
func Gosched() {
	inTurn.polls++
	if yieldTakesTime == nil || !yieldTakesTime() {
		plain_Gosched()
	}
}

// OrreryTurnBegins is called whenever the host enters Go.
func OrreryTurnBegins() {
	operations += operationsOfTurn
	if inTurn.operations > operationsPerTurn {
		if inTest.fullTurns++; inTest.fullTurns == fullTurnsMax {
			hostOverworked()
		}
		if inTurn.polls*8 < inTurn.operations {
			inTest.extraNanos = 0
		} else if inTest.pollingTurns++; inTest.pollingTurns > evenPausesMax {
			inTest.extraNanos += (1e6 + inTest.extraNanos) / 128
		}
	}
	inTurn.operations, inTurn.polls = 0, 0
}
