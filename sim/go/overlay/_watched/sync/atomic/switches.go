package atomic

import "runtime"

//orrery:prefix maySwitch \w+\.(Load|Store|Swap|CompareAndSwap|Add|And|Or)
func maySwitch() { runtime.OrreryMaySwitch() }
