"""Runs each of CPython's tests in a process of its own, and prints a line with its result: each.py LIST

It works on Linux and in the simulation alike. On Linux, run it only in a network namespace of its own.
"""
import importlib
import os
import signal
import socket
import sys
import tempfile
import unittest

SECONDS_MAX = 40
SKIPPED = 7

# test_socket would try these families while it is imported. Only loopback and Unix sockets are meant.
for name in "PF_CAN PF_RDS AF_ALG AF_QIPCRTR AF_BLUETOOTH AF_TIPC IPPROTO_SCTP IPPROTO_UDPLITE IOCTL_VM_SOCKETS_GET_LOCAL_CID".split():
    vars(socket).pop(name, None)


def exit_code_of(name):
    os.chdir(tempfile.mkdtemp())
    result = unittest.TestResult()
    unittest.defaultTestLoader.loadTestsFromName(name).run(result)
    for _, text in (result.errors + result.failures + result.skipped)[:1]:
        print(text, flush=True)
    return 1 if not result.wasSuccessful() else SKIPPED if result.skipped else 0


def run(name):
    """Returns the result of a test, and its output."""
    path = os.path.join(tempfile.gettempdir(), f"printed-{os.getpid()}")
    pid = os.fork()
    if pid == 0:
        code = 1
        try:
            os.setpgid(0, 0)
            signal.signal(signal.SIGALRM, signal.SIG_DFL)
            fd = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC)
            os.dup2(fd, 1), os.dup2(fd, 2), os.close(fd)
            code = exit_code_of(name)
        finally:
            os._exit(code)
    signal.signal(signal.SIGALRM, lambda *_: os.killpg(pid, signal.SIGKILL))
    signal.alarm(SECONDS_MAX)
    code = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
    is_late = signal.alarm(0) == 0
    # A test may leave children behind.
    try:
        os.killpg(pid, signal.SIGKILL)
    except ProcessLookupError:
        pass
    if code == 0:
        return "passed", ""
    with open(path, errors="replace") as file:
        return "skipped" if code == SKIPPED else "late" if is_late else "failed", file.read()


importlib.import_module("test.support").use_resources = []
for name in open(sys.argv[1]).read().split():
    # The children share the import, which takes longer than most tests.
    importlib.import_module(name.rsplit(".", 2)[0])
    result, text = run(name)
    print("@@", name, result, " ".join(text.split())[-300:], flush=True)
