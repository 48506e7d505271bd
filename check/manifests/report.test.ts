import { expect, test } from "vitest";
import {
  DEPLOY,
  type Scenario,
  scenarioFromJson,
  withAccepted,
  withTrial,
} from "../../sim/scenario/index.js";
import type { CheckReport } from "../report/check-report.js";
import { podLines } from "../report/pods.js";
import { reportLines } from "../report/report.js";
import { gapsIn, untestedIn } from "../report/untested.js";
import { Tally } from "../search/tally.js";
import { UNLISTED } from "./cluster-operators.js";
import { scenarioOfManifests } from "./scenario.js";
import { deployment, object, service } from "./testing/objects.js";
import { manifestReader } from "./testing/reader.js";

const { accepted, at } = manifestReader();

function scenarioWith(...objects: object[]): Scenario {
  const made = scenarioOfManifests(accepted([deployment(), service(), ...objects]), {
    name: "app",
    faults: "none",
    workload: { read: "GET /" },
    failures: 0,
  });
  if (!made.ok) throw new Error(JSON.stringify(made.diagnostics));
  return made.value;
}

const rowOf = (scenario: Scenario) => ({
  tally: new Tally({ scenario }),
  findings: [],
  doubts: null,
});

const POLICY = object("NetworkPolicy", "deny", {});

test("a kind that kubectl has not listed is open, and one that is not simulated is not", async () => {
  const reason = "kubectl may not list priorityclasses";
  const unlisted = { apiVersion: "orrery/v1", kind: UNLISTED, metadata: { name: "any" }, reason };
  const gapsOf = async (scenario: Scenario, allowed: string[] = []) =>
    untestedIn(
      await gapsIn(rowOf(withAccepted(scenario, allowed)), {
        extent: "complete",
        howToAccept: String,
      }),
    );
  const scenario = scenarioWith(unlisted);
  expect(await gapsOf(scenario)).toEqual([expect.stringContaining(reason)]);
  expect(await gapsOf(scenario, ["listings"])).toEqual([]);
  expect(await gapsOf(scenarioWith(POLICY))).toEqual([]);
  expect(scenarioFromJson(JSON.parse(JSON.stringify(scenario)), "log")).toMatchObject({ ok: true });
});

test("the report of an upgrade names what is not simulated, and no driver of drains", () => {
  const scenario = withTrial(scenarioWith(POLICY), DEPLOY.drills);
  const row = { ...rowOf(scenario), name: "app", failure: null };
  const rows = [{ ...row, stories: [], files: [], open: [], warnings: [] }];
  const report = { kind: "own", rows, failed: -1, seeds: 1, tookMs: 1, realTime: null };
  const text = reportLines(report as unknown as CheckReport).join("\n");
  expect(text).toContain("not simulated, and so untested: NetworkPolicy deny");
  expect(text).not.toContain("driver");
});

test("the report counts the harms that it does not list", () => {
  const harms = Array.from({ length: 8 }, (_, i) => `harm ${i}`);
  expect(podLines(scenarioWith(), { pods: { harms, fixes: [] } }).slice(5, 7)).toEqual([
    "during a rollout, harm 5",
    "and 2 more, which --json has",
  ]);
});

test("what a run could not simulate is named after what the manifests show", () => {
  const scenario = scenarioWith(object("NetworkPolicy", "deny", {}));
  const lines = podLines(scenario, { pods: { harms: [], fixes: [], untested: ["a gate"] } });
  expect(lines.at(-1)).toMatch(/^not simulated, and so untested: .*NetworkPolicy.*, a gate$/);
});

test("an image that only a part of some word names is a gap, unlike that of a workload that is left out", async () => {
  const objects = [deployment(), service(), deployment({}, {}, {}, "worker")];
  const gapsWith = (name: string) =>
    accepted(objects, { without: ["worker"], images: { "app:1": at("app.tar"), [name]: "x.tar" } })
      .pods.gaps;
  expect(gapsWith("worker")).toBeUndefined();
  const gaps = gapsWith("we");
  expect(gaps).toEqual([expect.stringContaining("--image we,")]);
  const plain = scenarioWith();
  const row = rowOf({ ...plain, pods: plain.pods && { ...plain.pods, gaps } });
  const open = untestedIn(await gapsIn(row, { extent: "complete", howToAccept: String }));
  expect(open).toEqual([expect.stringMatching(/--image we,.* manifests$/)]);
});
