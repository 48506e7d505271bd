import { expect, onTestFinished, test, vi } from "vitest";
import { Interruption, type OutputLoss } from "./interruption.js";

type Cause = OutputLoss | "SIGINT" | "SIGTERM" | "SIGHUP";

/** Delivers the causes, a minute apart. */
function interrupt(causes: readonly Cause[], outlivesTerminal = true) {
  const exit = vi.spyOn(process, "exit").mockReturnValue(undefined as never);
  const now = vi.spyOn(Date, "now");
  const interruption = new Interruption({ outlivesTerminal });
  onTestFinished(() => {
    interruption.close();
    vi.restoreAllMocks();
    process.exitCode = undefined;
  });
  for (const [index, cause] of causes.entries()) {
    now.mockReturnValue(index * 60_000);
    if (cause === "SIGINT" || cause === "SIGTERM" || cause === "SIGHUP")
      process.listeners(cause).at(-1)?.(cause);
    else Interruption.loseOutput(cause);
  }
  interruption.finish("passed");
  const endsAtOnce = exit.mock.calls.length > 0;
  return { stops: interruption.signal.aborted, endsAtOnce, code: process.exitCode };
}

test.each<[Cause[], number]>([
  [["SIGINT", "closed-pipe", "closed-pipe"], 130],
  [["closed-pipe", "SIGINT"], 143],
  [["SIGHUP", "closed-terminal", "SIGHUP", "SIGTERM"], 129],
  [["unwritable", "unwritable"], 2],
])("%j lets a driver finish, and exits with %i", (causes, code) => {
  expect(interrupt(causes)).toEqual({ stops: true, endsAtOnce: false, code });
});

test("a second ^C ends at once", () => {
  expect(interrupt(["SIGINT", "SIGINT"]).endsAtOnce).toBe(true);
});

test("a simulation leaves output that cannot be written to the caller", () => {
  expect(interrupt(["unwritable"], false).stops).toBe(false);
});
