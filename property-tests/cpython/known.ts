const XATTRS = "Extended attributes are refused";
const PIDFDS = "Descriptors of processes are absent, so programs use ids";
const CPU_TIMERS = "Timers of CPU time are refused, because computing takes no time";

/** The tests of `tests.txt` that pass on Linux but not in the simulation, with the reason. */
export const KNOWN_DIFFERENCES: Readonly<Record<string, string>> = {
  "test.test_os.ExtendedAttributeTests.test_fds": XATTRS,
  "test.test_os.ExtendedAttributeTests.test_lpath": XATTRS,
  "test.test_os.ExtendedAttributeTests.test_simple": XATTRS,
  "test.test_signal.ItimerTest.test_itimer_prof": CPU_TIMERS,
  "test.test_signal.ItimerTest.test_itimer_virtual": CPU_TIMERS,
  "test.test_os.FDInheritanceTests.test_openpty": "Terminals are refused",
  "test.test_posix.PosixTester.test_pidfd_open": PIDFDS,
  "test.test_signal.PidfdSignalTest.test_pidfd_send_signal": PIDFDS,
  "test.test_fcntl.TestFcntl.test_fcntl_64_bit": "F_NOTIFY is refused",
};
