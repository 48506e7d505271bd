import { createHash } from "node:crypto";
import { type Micros, SECOND } from "../../../core/kernel/index.js";
import { CONTROLLERS, ONE_POOL, type Pool } from "../../../core/models/drain-controller/index.js";
import { KUBECTL_DRAIN, NODE_NAME, type Selector } from "../../../core/models/kubernetes/index.js";
import type { Field } from "../field.js";
import { readSelector } from "../kubernetes/index.js";
import { type FoundController, type NodeNotes, nameOf, sourceOf, targetOf } from "./found.js";
import { readCount, readDuration, readSwitch, readWindow, settingOf } from "./values.js";

const NO_NODE: Selector = [{ key: NODE_NAME, operator: "In", values: [] }];

const before = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/** Reads OpenShift's MachineConfigPools. A node belongs to `master`, else to a custom pool, else to `worker`. */
export function readMachinePools(
  objects: readonly Field[],
  nodes: readonly NodeNotes[],
): FoundController {
  const rank = ({ name }: Pool): number => (name === "master" ? 0 : name === "worker" ? 2 : 1);
  const pools = objects.map((object): Pool => {
    const field = object.get("spec", "maxUnavailable");
    const [, digits, percent] = /^(\d{1,9})(%?)$/.exec(field.text() || "1") ?? [];
    if (digits === undefined) field.refuse("a number or a percentage", "Correct it.");
    const selector = readSelector(object.get("spec", "nodeSelector"));
    return {
      ...ONE_POOL,
      name: nameOf(object),
      selector: selector === null || selector.length === 0 ? NO_NODE : selector,
      max: { value: Number(digits ?? 1) || 1, isPercent: percent === "%" },
      isPaused: object.get("spec", "paused").flag(),
    };
  });
  const isBusy = ({ marks }: NodeNotes): boolean =>
    /^(Working|Degraded)$/.test(marks.get("machineconfiguration.openshift.io/state") ?? "");
  return {
    source: `MachineConfigPool ${pools.map(({ name }) => name).join(", ")}`,
    settings: {
      ...CONTROLLERS.mco,
      pools: pools.sort((a, b) => rank(a) - rank(b)),
      listed: nodes.toSorted((a, b) => before(a.created, b.created)).map(({ name }) => name),
      holders: nodes.filter(isBusy).map(({ name }) => name),
    },
    timeZones: {},
    doubts: [],
  };
}

const imageOf = (plan: Field): string => plan.get("spec", "upgrade", "image").text();

/** Whether a Plan replaces the program of k3s or RKE2, and restarts it. The containers of pods keep running. */
export const upgradesKubernetes = (plan: Field): boolean =>
  /\b(k3s|rke2)-upgrade($|[:@])/.test(imageOf(plan));

/** A `channel` has a version once the controller has resolved it. The status has a "-" for the "+", as tags of images do. */
function versionOf(plan: Field): string {
  const versions = [plan.get("spec", "version"), plan.get("status", "latestVersion")];
  const version = versions.map((each) => targetOf([each.text()])).find(Boolean) ?? "";
  return version.replace(/-(?=k3s|rke2)/, "+");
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
  return {
    source: plans.map((plan) => sourceOf(plan, "Plan")).join(", "),
    settings: {
      ...preset,
      ...(isKnown && { order: "listed" }),
      listed: turns.sort(([a], [b]) => before(a, b)).map(([, name]) => name),
      holders: applying.map((each) => each.text()),
      pools: plans.map((plan) => poolOf(plan, names, deadline)),
    },
    timeZones: Object.fromEntries(
      plans.map((plan) => [nameOf(plan), plan.get("spec", "window", "timeZone").text() || "UTC"]),
    ),
    doubts: plans
      .filter((plan) => /\/(talosctl|tnu)($|[:@])/.test(imageOf(plan)))
      .map((plan) => `what Plan ${nameOf(plan)} asks Talos to drain or restart isn't read`),
    ...(plans.every(upgradesKubernetes) && {
      restarts: "server",
      target: targetOf(plans.map(versionOf)),
    }),
  };
}

function poolOf(plan: Field, plans: readonly string[], deadline: Micros | null): Pool {
  const spec = plan.get("spec");
  const name = nameOf(plan);
  const at = (...keys: string[]) => settingOf(spec.get(...keys));
  const disabled = { key: `plan.upgrade.cattle.io/${name}`, values: ["disabled"] };
  const selector = readSelector(spec.get("nodeSelector"));
  const timeout = spec.get("drain", "timeout").value;
  const ownDeadline = readCount(at("jobActiveDeadlineSecs"));
  const days = spec.get("window", "days").items();
  const drain = {
    ...KUBECTL_DRAIN,
    force: readSwitch(at("drain", "force")) ?? false,
    deleteEmptyDirData: readSwitch(at("drain", "deleteEmptydirData")) ?? true,
    disableEviction: readSwitch(at("drain", "disableEviction")) ?? false,
    skipsStuckPods: (readCount(at("drain", "skipWaitForDeleteTimeout")) ?? 0) > 0,
    podSelector: readSelector(spec.get("drain", "podSelector")) ?? [],
  };
  const drains = !spec.get("drain").isMissing;
  return {
    name,
    selector: selector === null ? NO_NODE : [...selector, { ...disabled, operator: "NotIn" }],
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
