import { createHash } from "node:crypto";
import { ascending, type Micros, SECOND } from "../../../core/kernel/index.js";
import { CONTROLLERS, type Pool } from "../../../core/models/drain-controller/index.js";
import {
  CORDON,
  type DrainOptions,
  KUBECTL_DRAIN,
  type Selector,
} from "../../../core/models/kubernetes/index.js";
import { namesText } from "../../../core/view/index.js";
import type { Field } from "../field.js";
import { compares, readSelector, readToleration } from "../kubernetes/index.js";
import {
  type FoundController,
  NO_NODE,
  type NodeNotes,
  nameOf,
  PLAN_LABEL,
  sourceOf,
  type UpgradeJob,
  versionIn,
} from "./found.js";
import { unreadKeys } from "./keys.js";
import { readCount, readDuration, readSwitch, readWindow, settingOf } from "./values.js";

const UPGRADE_IMAGE = /\b(k3s|rke2)-upgrade($|[:@])/;

const imageOf = (plan: Field): string => plan.get("spec", "upgrade", "image").text();

/** Whether a Plan replaces the program of k3s or RKE2, and restarts it. The containers of pods keep running. */
export const upgradesKubernetes = (plan: Field): boolean => UPGRADE_IMAGE.test(imageOf(plan));

/** The status has a "-" for the "+", as tags of images do. */
const releaseIn = (text: string): string | undefined =>
  versionIn(text)?.replace(/-(?=k3s|rke2)/, "+");

/** The Plan that the image of k3s or RKE2 waits for; undefined if `prepare` is missing or runs something else. */
function awaitedBy(plan: Field): string | undefined {
  const prepare = plan.get("spec", "prepare");
  const words = prepare
    .get("args")
    .items()
    .map((each) => each.text());
  const isOwnImage = UPGRADE_IMAGE.test(prepare.get("image").text() || imageOf(plan));
  return isOwnImage && words[0] === "prepare" ? (words[1] ?? "") : undefined;
}

function selectorOf(plan: Field): Selector {
  const selector = readSelector(plan.get("spec", "nodeSelector"));
  const key = PLAN_LABEL + nameOf(plan);
  return selector === null
    ? NO_NODE
    : [...selector, { key, operator: "NotIn", values: ["disabled"] }];
}

/** As `New` in pkg/upgrade/job/job.go makes it, after `Validate` in pkg/upgrade/plan/plan.go. */
function jobOf(plan: Field): UpgradeJob {
  const spec = plan.get("spec");
  const name = nameOf(plan);
  const written = spec.get("version").text();
  // A `channel` has a version once the controller has resolved it.
  const latest = releaseIn(plan.get("status", "latestVersion").text());
  const version = releaseIn(written) ?? latest;
  const [, tag = ""] = /-upgrade:([^@]+)/.exec(imageOf(plan)) ?? [];
  const waitsFor = awaitedBy(plan);
  const hasBothNames = ["deleteLocalData", "deleteEmptydirData"].every(
    (key) => !spec.get("drain", key).isMissing,
  );
  return {
    name,
    namespace: plan.get("metadata", "namespace").text(),
    selector: selectorOf(plan),
    version,
    hash: latest === version ? plan.get("status", "latestHash").text() : undefined,
    versionSource: written || spec.get("channel").text(),
    tolerations: [
      { ...CORDON, value: null },
      ...spec.get("tolerations").items().map(readToleration),
    ],
    ...(upgradesKubernetes(plan) && { upgrader: "k3s", installs: releaseIn(tag) ?? version }),
    ...(waitsFor !== undefined && { waitsFor }),
    ...(hasBothNames && {
      invalid: `the controller rejects Plan ${name}, which has both deleteLocalData and deleteEmptydirData`,
    }),
  };
}

function doubtsOf(plan: Field, jobs: readonly UpgradeJob[]): string[] {
  const name = nameOf(plan);
  const doubts: string[] = [];
  if (/\/(talosctl|tnu)($|[:@])/.test(imageOf(plan)))
    doubts.push(`what Plan ${name} asks Talos to drain or restart isn't read`);
  if (plan.get("spec", "tolerations").items().some(compares))
    doubts.push(`Plan ${name} has a toleration with Gt or Lt`);
  for (const [label] of plan.get("spec", "postCompleteLabels").entries()) {
    const next = jobs.find(
      (job) => job.name !== name && job.selector.some(({ key }) => key === label),
    );
    if (next)
      doubts.push(`Plan ${name} sets the label ${label}, by which Plan ${next.name} selects nodes`);
  }
  return doubts;
}

/** Reads the Plans of system-upgrade-controller. @param environment - the data of its ConfigMap, if that is there */
export function readPlans(
  plans: readonly Field[],
  environment: Field | undefined,
  nodes: readonly NodeNotes[],
): FoundController {
  const preset = CONTROLLERS["system-upgrade-controller"];
  const given = environment?.get("SYSTEM_UPGRADE_JOB_ACTIVE_DEADLINE_SECONDS");
  const seconds = given && readCount(settingOf(given));
  const deadline = seconds == null ? preset.deadline : seconds * SECOND || null;
  const names = plans.map(nameOf);
  const [first] = plans;
  const hash = first?.get("status", "latestHash").text() ?? "";
  // The order is new for each version, so that of the last one holds only while it is being applied.
  const applying = plans.flatMap((plan) => plan.get("status", "applying").items());
  const isKnown = plans.length === 1 && applying.length > 0;
  const turnOf = ({ uid }: NodeNotes): string =>
    createHash("sha256")
      .update(`${uid}${first?.get("metadata", "uid").text()}${hash}`)
      .digest("hex");
  const turns = isKnown ? nodes.map((node) => [turnOf(node), node.name] as const) : [];
  const jobs = plans.map(jobOf);
  const unread = unreadKeys(plans, "Plan");
  const preparing = plans
    .filter((plan) => !plan.get("spec", "prepare").isMissing && awaitedBy(plan) === undefined)
    .map(nameOf);
  return {
    source: plans.map((plan) => sourceOf(plan, "Plan")).join(", "),
    settings: {
      ...preset,
      ...(isKnown && { order: "listed" }),
      listed: turns.sort(([a], [b]) => ascending(a, b)).map(([, name]) => name),
      holders: applying.map((each) => each.text()),
      pools: plans.map((plan) => poolOf(plan, names, deadline)),
    },
    timeZones: Object.fromEntries(
      plans.map((plan) => [nameOf(plan), plan.get("spec", "window", "timeZone").text() || "UTC"]),
    ),
    doubts: [...unread, ...plans.flatMap((plan) => doubtsOf(plan, jobs))],
    unread,
    jobs,
    ...(preparing.length > 0 && { waits: [`prepare steps of ${namesText(preparing)}`] }),
    ...(plans.every(upgradesKubernetes) && { restarts: "server" }),
  };
}

function poolOf(plan: Field, plans: readonly string[], deadline: Micros | null): Pool {
  const spec = plan.get("spec");
  const name = nameOf(plan);
  const at = (...keys: string[]) => settingOf(spec.get(...keys));
  const timeout = spec.get("drain", "timeout").value;
  const ownDeadline = readCount(at("jobActiveDeadlineSecs"));
  const days = spec.get("window", "days").items();
  const drain: DrainOptions = {
    ...KUBECTL_DRAIN,
    force: readSwitch(at("drain", "force")) ?? false,
    deleteEmptyDirData: ["deleteEmptydirData", "deleteLocalData"].every(
      (key) => readSwitch(at("drain", key)) ?? true,
    ),
    disableEviction: readSwitch(at("drain", "disableEviction")) ?? false,
    skipsStuckPods: (readCount(at("drain", "skipWaitForDeleteTimeout")) ?? 0) > 0,
    podSelector: readSelector(spec.get("drain", "podSelector")) ?? [],
    ...(readSwitch(at("drain", "ignoreDaemonSets")) === false && { daemonSets: "refused" }),
    ...(at("drain", "gracePeriod")?.text === "0" && { removesAtOnce: true }),
  };
  const drains = !spec.get("drain").isMissing;
  return {
    name,
    selector: selectorOf(plan),
    max: { value: readCount(at("concurrency")) ?? 0, isPercent: false },
    // The images of k3s and RKE2 wait with `prepare PLAN` until that Plan is done.
    after: spec
      .get("prepare", "args")
      .items()
      .map((each) => each.text())
      .filter((each) => each !== name && plans.includes(each)),
    isPaused: false,
    procedure: {
      window: readWindow(
        days.flatMap((day) => settingOf(day) ?? []),
        at("window", "startTime"),
        at("window", "endTime"),
      ),
      cordons: drains || spec.get("cordon").flag(),
      drain: drains ? drain : null,
      // A number means nanoseconds.
      drainTimeout:
        typeof timeout === "number"
          ? Math.ceil(timeout / 1_000) || null
          : readDuration(at("drain", "timeout")) || null,
      releaseDelay: readDuration(at("postCompleteDelay")) ?? 0,
      deadline: ownDeadline === null ? deadline : ownDeadline * SECOND || null,
    },
  };
}
