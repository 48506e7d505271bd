import { lastValueFrom, NEVER } from "rxjs";
import { expect, test, vi } from "vitest";
import { DEFAULT_DRIVER_POLICY, rolloutDriver } from "../../../core/operate/rollout/index.js";
import { Recorder, type RecordSink, realClock } from "../../live/index.js";
import { DrivenHost } from "../steps/host.js";
import { runRollout } from "./run.js";

/** A rollout to one host that never answers. */
function rolloutWith(sink: RecordSink, onScript: () => void) {
  const run = () => new Promise<never>(onScript);
  const options = { image: null, stateDir: null, stepTimeoutMs: 1_000 };
  const hosts = [new DrivenHost("h1", { run, async close() {} }, options)];
  const policy = DEFAULT_DRIVER_POLICY;
  const config = {
    driver: "d",
    hosts: ["h1"],
    version: "2",
    epoch: 0,
    retry: false,
    rehearsed: [],
    policy,
  };
  const recorder = new Recorder(sink);
  return runRollout({
    hosts,
    nodes: null,
    machine: rolloutDriver,
    config,
    recorder,
    clock: realClock(),
    requests: NEVER,
  });
}

test("an effect is flushed to the log before it is carried out", async () => {
  const order: string[] = [];
  const sink: RecordSink = {
    write: ({ kind }) => order.push(kind),
    flush: () => order.push("flush"),
    close() {},
  };
  const running = rolloutWith(sink, () => order.push("script")).subscribe();
  await expect.poll(() => order).toContain("script");
  running.unsubscribe();
  const fromEffect = order.slice(order.indexOf("rollout.look"));
  expect(fromEffect.filter((step) => /look|flush|script/.test(step))).toEqual([
    "rollout.look",
    "flush",
    "script",
  ]);
});

test("if an effect can't be logged, the rollout fails without carrying it out", async () => {
  const script = vi.fn();
  const sink: RecordSink = {
    write({ type }) {
      if (type === "effect") throw new Error("disk full");
    },
    flush() {},
    close() {},
  };
  await expect(lastValueFrom(rolloutWith(sink, script))).rejects.toThrow("disk full");
  expect(script).not.toHaveBeenCalled();
});
