import { expect, test } from "vitest";
import { after, type Fact } from "../testing/facts.js";
import { FailedRequests } from "./failed-requests.js";
import { failureCauses } from "./failure-causes.js";

const judged = (...facts: Fact[]) => after(new FailedRequests(1, failureCauses()), facts);
const failed = (seconds: number, fields = {}): Fact => [
  seconds,
  "client",
  "program.unserved",
  { turn: seconds, got: "502", ...fields },
];
const reboots = (seconds: number, host: string): Fact => [
  seconds,
  host,
  "rollout.step",
  { step: "reboot" },
];
const groupAfter = (...facts: Fact[]) => judged(...facts).tested.worst.groups[0];

test.each([
  [0, "no request fails"],
  [1, "at most 1 request fails"],
  [2, "at most 2 requests fail"],
])("a limit of %i is violated by one failure more", (limit, name) => {
  const allowed: Fact[] = Array(limit).fill(failed(1));
  expect(judged(...allowed).brokenAt(0, limit)).toBeNull();
  expect(judged(...allowed, failed(2)).brokenAt(0, limit)?.name).toBe(name);
});

test("a request counts once, and only if the client has numbered it", () => {
  const confirmed = [1, 2, undefined].map(
    (turn): Fact => [1, "client", "program.confirmed", { turn }],
  );
  expect(judged(failed(1), ...confirmed, failed(3)).tested).toMatchObject({ sent: 3, failed: 2 });
});

test.each([
  ["rollout.node", { step: "cordoned" }, "draining"],
  ["rollout.node", { step: "drained" }, null],
  ["rollout.hook", { when: "before" }, "rebooting"],
  ["rollout.hook", { when: "after" }, null],
  ["rollout.step", { step: "reboot" }, "rebooting"],
  ["rollout.step", { step: "install" }, null],
])("%s with %j begins the step %s", (kind, data, step) => {
  expect(groupAfter([1, "a", kind, data], failed(1))?.step).toBe(step);
});

test.each([
  ["rollout.updated", {}, ["b"]],
  ["rollout.failed", {}, ["b"]],
  ["rollout.returned", {}, ["b"]],
  ["rollout.node", { step: "timed-out" }, ["b"]],
  ["rollout.node", { step: "drained" }, ["a", "b"]],
])("after %s with %j of a, a failure belongs to %j", (kind, data, hosts) => {
  expect(
    groupAfter(reboots(1, "a"), reboots(1, "b"), [2, "a", kind, data], failed(2))?.hosts,
  ).toEqual(hosts);
});

test("a failure after all steps belongs to the last", () => {
  expect(
    groupAfter(
      reboots(1, "a"),
      [2, "a", "rollout.updated"],
      reboots(3, "b"),
      [4, "b", "rollout.updated"],
      failed(5),
    )?.hosts,
  ).toEqual(["b"]);
});

test("a fault explains the failures from its begin to its end, unless they have their own cause", () => {
  const fault: Fact[] = [
    [2, "", "fault.begin", { id: 1, fault: { kind: "crash" } }],
    [3, "", "fault.end", { id: 1 }],
  ];
  expect([1, 2, 3, 4].map((time) => groupAfter(...fault, failed(time))?.cause !== null)).toEqual([
    false,
    true,
    true,
    false,
  ]);
  expect(groupAfter(...fault, failed(2, { cause: "own" }))?.cause).toBe("own");
});

test("the violation shows the largest group with its most common reply", () => {
  const failures = ["500 at n1", "502 at n1", "502 at n2"].map((got) => failed(3, { got }));
  expect(
    judged(failed(0), reboots(1, "a"), [2, "a", "host.rebooting"], ...failures).brokenAt(0, 0),
  ).toMatchObject({
    detail:
      "rebooting a failed 3 requests, of which 2 got 502 at n1; 4 failed in the whole rollout",
    claims: [2, 4],
  });
});
