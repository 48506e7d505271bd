package runtime

import "unsafe"

// A stack costs more than a lock, so a test gets only so many.
const stacksPerTest = 2_000

// The address is no pointer, so that it keeps no lock reachable.
type holder struct {
	lock     uintptr
	goid     uint64
	isReader bool
	pcs      [6]uintptr
}

// A fixed table, because nothing may allocate here. A full row only loses a hint.
var holders [509][4]holder

func holdersOf(lock uintptr) *[4]holder { return &holders[lock/4%uintptr(len(holders))] }

// OrreryWants is called before a goroutine may wait for a lock.
func OrreryWants(lock unsafe.Pointer) { *wantedBy(getg()) = uintptr(lock) }

func OrreryTook(lock unsafe.Pointer, isReader bool) {
	row := holdersOf(uintptr(lock))
	own := &row[0]
	for i := range row {
		// A lock that was freed while it was held has left its entry.
		if each := &row[i]; each.lock == 0 || each.lock == uintptr(lock) && !each.isReader && !isReader {
			own = each
			break
		}
	}
	*own = holder{lock: uintptr(lock), goid: getg().goid, isReader: isReader}
	if inTest.stacks++; inTest.stacks <= stacksPerTest {
		quietCallers(3, own.pcs[:])
	}
}

func OrreryReleases(lock unsafe.Pointer, isReader bool) {
	if found := holderOf(uintptr(lock), isReader, getg()); found != nil {
		found.lock = 0
	}
}

func holderOf(lock uintptr, isReader bool, preferred *g) (found *holder) {
	row := holdersOf(lock)
	for i := range row {
		if each := &row[i]; each.lock == lock && each.isReader == isReader && (found == nil || each.goid == preferred.goid) {
			found = each
		}
	}
	return found
}

// Who has the lock that a goroutine waits for; nil if that is not known.
func blockerOf(gp *g) *holder {
	if !gp.waitreason.isMutexWait() {
		return nil
	}
	return holderOf(*wantedBy(gp), gp.waitreason == waitReasonSyncRWMutexLock, gp)
}
