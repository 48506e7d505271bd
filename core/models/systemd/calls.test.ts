import { expect, test } from "vitest";
import { service, TestHost } from "./testing/host.js";

test("reset-failed makes a failed mount inactive", () => {
  const unit = "data.mount";
  const host = new TestHost({ [unit]: "[Mount]\nWhat=/dev/sdb\nWhere=/data\n" });
  host.start(unit);
  host.exit(unit, 32, "mount");
  expect(host.is(unit)).toBe("failed/failed");
  host.call({ call: "reset-failed", unit });
  expect(host.is(unit)).toBe("inactive/dead");
});

test("a target has no processes to kill", () => {
  const host = new TestHost({ "a.target": "[Unit]\n" });
  host.start("a.target");
  const reply = host.call({ call: "kill", unit: "a.target", who: "all", signal: "SIGHUP" });
  expect(reply).toMatchObject({ ok: false, error: "org.freedesktop.DBus.Error.NotSupported" });
});

test("isolate spares a unit with IgnoreOnIsolate=", () => {
  const host = new TestHost({
    "a.target": "[Unit]\nAllowIsolate=yes\n",
    "kept.service": `[Unit]\nIgnoreOnIsolate=yes\n${service("kept", "DefaultDependencies=no")}`,
    "other.service": service("other"),
  });
  const units = ["kept.service", "other.service"];
  for (const unit of units) host.start(unit);
  host.start("a.target", "isolate");
  expect(units.map((unit) => host.is(unit))).toEqual([
    "active/running",
    "deactivating/stop-sigterm",
  ]);
});

test("a restart by hand does not wait for RestartSec=", () => {
  const host = new TestHost({ "a.service": service("a", "Restart=always", "RestartSec=10") });
  host.start("a.service");
  host.restart("a.service");
  host.exit("a.service", null);
  expect([host.ran(), host.is("a.service")]).toEqual([["a", "a"], "active/running"]);
});

test("a target is reached only when the units that it wants have started", () => {
  const host = new TestHost({
    "a.target": "[Unit]\nWants=a.service\n",
    "a.service": service("a", "Type=notify"),
  });
  host.start("a.target");
  expect(host.jobs("a.target")).toEqual([]);
  host.ready("a.service");
  expect(host.jobs("a.target")).toEqual(["start done"]);
});

test("a unit that is enabled with --runtime does not start at the next boot", () => {
  const startsAtBoot = (runtime: boolean): boolean => {
    const host = new TestHost({
      "a.service": `${service("a")}[Install]\nWantedBy=multi-user.target\n`,
    });
    host.call({ call: "enable", unit: "a.service", runtime });
    host.reboot();
    return host.ran().includes("a");
  };
  expect([startsAtBoot(false), startsAtBoot(true)]).toEqual([true, false]);
});
