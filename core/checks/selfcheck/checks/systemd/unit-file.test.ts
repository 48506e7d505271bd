import { expect, test } from "vitest";
import { restarts, StartCounter } from "./services.js";
import { readSettings, timeSpan } from "./unit-file.js";

const settingsOf = (...texts: string[]) => readSettings("web@1.service", texts);

test("reads dependencies with specifiers, and adds those of drop-ins", () => {
  const { names, values, commands } = settingsOf(
    "[Unit]\nAfter=db@%i.service \\\n  net.target\n[Service]\nRestart=always\nExecStartPre=/a\nExecStartPre=/b\n",
    "[Unit]\nAfter=log.service\n[Service]\nRestart=no\n[X-Fleet]\nConflicts=web@*\n[Install]\nAlias=w.service",
  );
  expect(names.get("After")).toEqual(["db@1.service", "net.target", "log.service"]);
  expect(names.has("Conflicts")).toBe(false);
  expect(values.get("Restart")).toBe("no");
  expect(values.has("Alias")).toBe(false);
  expect(commands.get("ExecStartPre")).toBe(2);
});

test("reads time spans", () => {
  expect(["5", "500ms", "1min 30s", "infinity", "soon"].map(timeSpan)).toEqual([
    5_000_000,
    500_000,
    90_000_000,
    Number.POSITIVE_INFINITY,
    null,
  ]);
});

test("Restart= follows the table in systemd.service(5)", () => {
  const results = ["success", "exit-code", "signal", "timeout", "watchdog"];
  const table = (restart: string) =>
    results.filter((result) => restarts(settingsOf(`[Service]\nRestart=${restart}`), result));
  expect(table("no")).toEqual([]);
  expect(table("always")).toEqual(results);
  expect(table("on-success")).toEqual(["success"]);
  expect(table("on-failure")).toEqual(["exit-code", "signal", "timeout", "watchdog"]);
  expect(table("on-abnormal")).toEqual(["signal", "timeout", "watchdog"]);
  expect(table("on-abort")).toEqual(["signal"]);
  expect(table("on-watchdog")).toEqual(["watchdog"]);
});

test("a start limit allows its burst again after its interval", () => {
  const settings = settingsOf("[Unit]\nStartLimitIntervalSec=10\nStartLimitBurst=2");
  const starts = new StartCounter();
  const seconds = [0, 4, 8, 11, 12, 13];
  expect(seconds.map((at) => starts.start(settings, at * 1_000_000))).toEqual([
    true,
    true,
    false,
    true,
    true,
    false,
  ]);
});
