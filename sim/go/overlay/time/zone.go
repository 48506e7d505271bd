package time

// Every simulated host is set to UTC, wherever the simulation runs.
//
//orrery:replace
func initLocal() { localLoc.name = "UTC" }
