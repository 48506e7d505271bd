import { expect, test } from "vitest";
import { differences, timelinesOf } from "./timeline.js";

const timelines = (...events: [at: number, event: string][]) =>
  timelinesOf(events.map(([at, event]) => ({ at, event, pod: "web", container: "main" })));
const differ = (...[real, simulated]: Parameters<typeof differences>): boolean =>
  differences(real, simulated).length > 0;

test("timelines differ by their order, by a missing container, and by more than 2 s", () => {
  const real = timelines([0, "start"], [5, "preStop begins"], [6, "SIGTERM"]);
  const others = [
    timelines([50, "start"], [55, "preStop begins"], [58, "SIGTERM"]),
    timelines([0, "start"], [5, "preStop begins"], [8.1, "SIGTERM"]),
    timelines([0, "start"], [5, "SIGTERM"], [6, "preStop begins"]),
    {},
  ];
  expect(others.map((simulated) => differ(real, simulated))).toEqual([false, true, true, true]);
});

test("two restarts are equal only if they fit the same back-off", () => {
  const after = (wait: number) => timelines([0, "start"], [1, "exit 1"], [1 + wait, "start"]);
  expect([10, 18, 1, 19, 20].map((wait) => differ(after(13), after(wait)))).toEqual([
    false,
    false,
    true,
    true,
    true,
  ]);
});
