"""Makes a call that Orrery refuses, in a second thread. The warning must name the line."""
import _thread
import os
import time


def refused():
    try:
        os.chroot("/")
    except OSError:
        print("hash", hash("text"), "at", time.time(), flush=True)


_thread.start_new_thread(refused, ())
time.sleep(1)
