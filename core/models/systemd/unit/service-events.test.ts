import { expect, test } from "vitest";
import { service, TestHost } from "../testing/host.js";

const A = "a.service";
const PID_FILE = "/run/a.pid";
const CHILD = 9_001;

function started(...lines: string[]): TestHost {
  const host = new TestHost({ [A]: service("a", "TimeoutStopSec=10", ...lines) });
  host.start(A);
  return host;
}

function end(host: TestHost, pid: number, code = 0): void {
  host.send({ kind: "process-exited", pid, code, signal: null });
}

function write(host: TestHost, path: string, text: string | null): void {
  host.send({ kind: "file-changed", path, text });
}

/** A daemon that has forked, and whose ExecStartPost= runs. */
function forked(): TestHost {
  const host = started("Type=forking", `PIDFile=${PID_FILE}`, "ExecStartPost=/bin/post");
  const { pid } = host.process(A);
  host.send({ kind: "process-forked", pid, child: CHILD });
  end(host, pid);
  return host;
}

/** A service whose main process has ended, and whose ExecStopPost= runs. */
function inStopPost(...lines: string[]): TestHost {
  const host = started("ExecStopPost=/bin/clean", ...lines);
  host.exit(A, 0);
  expect(host.is(A)).toBe("deactivating/stop-post");
  return host;
}

test("a daemon that has written another pid to its file goes on after its main process", () => {
  const host = started(`PIDFile=${PID_FILE}`);
  host.fork(A, CHILD);
  write(host, PID_FILE, `${CHILD}\n`);
  host.exit(A, 0);
  expect(host.is(A)).toBe("active/running");
  end(host, CHILD, 1);
  expect(host.is(A)).toBe("failed/failed/exit-code");
});

test("a main process that fails during ExecStartPost= fails the service once that has ended", () => {
  const host = started("ExecStartPost=/bin/post");
  host.exit(A, 1);
  expect(host.is(A)).toBe("activating/start-post");
  host.exit(A, 0, "post");
  expect(host.is(A)).toBe("failed/failed/exit-code");
});

test("a daemon whose parent fails has failed", () => {
  const host = started("Type=forking");
  host.exit(A, 1);
  expect([host.is(A), host.jobs(A)]).toEqual(["failed/failed/exit-code", ["start failed"]]);
});

test("a daemon without a PID file after ExecStartPost= is active once it has written one", () => {
  const host = forked();
  host.exit(A, 0, "post");
  expect(host.is(A)).toBe("activating/start-post");
  write(host, PID_FILE, `${CHILD}\n`);
  expect(host.is(A)).toBe("active/running");
});

test("a daemon fails if no process is left to write its PID file", () => {
  const host = forked();
  end(host, CHILD);
  host.exit(A, 0, "post");
  expect(host.is(A)).toBe("failed/failed/protocol");
});

test("a stop ends with the last child of the main process", () => {
  const host = started();
  host.fork(A, CHILD);
  host.stop(A);
  host.exit(A, null);
  expect(host.is(A)).toMatch(/^deactivating/);
  end(host, CHILD);
  expect(host.is(A)).toBe("inactive/dead");
});

test("a stop of a daemon without a known main process ends with its last process", () => {
  const host = started("Type=forking", "GuessMainPID=no");
  const { pid } = host.process(A);
  host.send({ kind: "process-forked", pid, child: CHILD });
  end(host, pid);
  host.stop(A);
  expect(host.is(A)).toBe("deactivating/stop-sigterm");
  end(host, CHILD);
  expect(host.is(A)).toBe("inactive/dead");
});

test("an ExecCondition= that hangs fails the service", () => {
  const host = started("ExecCondition=/bin/ask", "TimeoutStartSec=5");
  host.wait(5);
  host.exit(A, null, "condition");
  expect([host.is(A), host.ran()]).toEqual(["failed/failed/timeout", ["ask"]]);
});

test("an ExecStopPost= that hangs is terminated", () => {
  const host = inStopPost();
  host.wait(10);
  expect([host.is(A), host.signals()]).toEqual(["deactivating/final-sigterm", ["SIGTERM"]]);
  host.exit(A, null, "stop-post");
  expect(host.is(A)).toBe("failed/failed/timeout");
});

test("with TimeoutStopFailureMode=abort it is aborted, and killed after TimeoutAbortSec=", () => {
  const host = inStopPost("TimeoutStopFailureMode=abort", "TimeoutAbortSec=3");
  host.wait(12);
  expect([host.is(A), host.signals()]).toEqual(["deactivating/final-watchdog", ["SIGABRT"]]);
  host.wait(1);
  expect(host.signals()).toEqual(["SIGABRT", "SIGKILL"]);
});

test.each(["ExecCondition", "ExecStartPre", "ExecStart"])(
  "a service fails if the EnvironmentFile= of its %s= is missing",
  (key) => {
    const host = started("EnvironmentFile=/etc/a.env", `${key}=/bin/first`);
    expect([host.is(A), host.ran()]).toEqual(["failed/failed/resources", []]);
  },
);

test("WATCHDOG_USEC= replaces the time of the watchdog", () => {
  const host = started("WatchdogSec=60");
  host.say(A, "WATCHDOG_USEC=2000000");
  host.wait(1);
  expect(host.signals()).toEqual([]);
  host.wait(1);
  expect(host.signals()).toEqual(["SIGABRT"]);
});
