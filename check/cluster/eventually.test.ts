import { expect, onTestFinished, test, vi } from "vitest";
import { defineDaemon } from "../../core/host/index.js";
import { SECOND } from "../../core/kernel/index.js";
import type { Predicate } from "../../sim/runs/index.js";
import { cluster, type PropertyViolation } from "./index.js";

/** Each second, a copy sends the next job to the other one, which finishes all but the third. */
const worker = defineDaemon<{ to: string; sent: number; open: number[] }, object>({
  program: "job",
  create: ({ host, peers }) => ({
    to: host === peers[0] ? (peers[1] ?? "") : "",
    sent: 0,
    open: [],
  }),
  step(state, stimulus, _now, { effects }) {
    if (stimulus.kind === "message") {
      if ("slot" in stimulus.message && stimulus.message.slot === 3) state.open.push(3);
    } else if (state.to !== "" && state.sent < 30) {
      const slot = ++state.sent;
      const message = { kind: "run", slot, name: `job/${slot}`, is: "open" };
      effects.push({ kind: "send", to: state.to, message });
      effects.push({ kind: "arm-timer", timer: "next", delay: SECOND });
    }
  },
});

/** The message of a check with one run of 20 s, or its warnings if it passes. */
async function outcomeOf(holds: Predicate, options = {}): Promise<string> {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  return cluster({ etcd: false, duration: "20s", faults: "none" })
    .daemon(worker, { copies: 2 })
    .eventually("done", (now) => now.states(worker).length === 2 && holds(now), options)
    .check({ seeds: 1 })
    .then(
      () => `passed ${warn.mock.calls.join()}`,
      ({ message }: PropertyViolation) => message,
    );
}

test("a property that is true at the end passes without a word", async () => {
  expect(await outcomeOf(({ seconds }) => seconds <= 20)).toBe("passed ");
});

test("a slow property passes, and the warning says how slow", async () => {
  expect(await outcomeOf(({ seconds }) => seconds >= 200)).toMatch(
    /^passed .*"done" was slow: in 1 run .* by up to 3 min 0 s/,
  );
});

test("a property that stays false fails after five minutes, or after its within", async () => {
  expect(await outcomeOf(() => false)).toMatch(/^"done" was false .* still 5 min 0 s later/);
  const slow: Predicate = ({ seconds }) => seconds >= 200;
  expect(await outcomeOf(slow, { within: "1m" })).toMatch(/still 1 min 0 s later, at 0:01:20/);
  expect(await outcomeOf(slow, { within: "0s" })).toMatch(/at the end of the run, 0:00:20/);
});

test("a property that is true only now and then fails", async () => {
  expect(await outcomeOf(({ seconds }) => seconds % 50 > 21)).toMatch(/^"done" was false/);
});

test("a property with a within that no run waits for has no verdict", async () => {
  expect(await outcomeOf(() => false, { within: "1h" })).toMatch(/^Could not tell.*cannot fail/);
});

test.each([
  ["job/3 is open", true],
  ["slot 3 is open", true],
  ["3 are stuck", false],
])("the story of the error %j is about the third job: %s", async (error, isAboutIt) => {
  const message = await outcomeOf(() => {
    throw new Error(error);
  });
  expect([message.includes('"job/3"'), message.includes('"job/30"')]).toEqual([
    isAboutIt,
    !isAboutIt,
  ]);
});
