/** What a report says about the pods of manifests. */
import { selects } from "../../core/models/kubernetes/index.js";
import { formatDuration, listNames, printable } from "../../core/view/index.js";
import type { Tested } from "../../sim/runs/index.js";
import { ENDPOINTS_DELAY, hasTrials, type Scenario } from "../../sim/scenario/index.js";
import type { Zero } from "./zeros.js";

const HARMS_MAX = 6;

const firstOf = (lines: readonly string[]): readonly string[] =>
  lines.length <= HARMS_MAX
    ? lines
    : [...lines.slice(0, HARMS_MAX), `and ${lines.length - HARMS_MAX} more, which --json has`];

/** Unlike a key that is not simulated, nobody can judge what is missing here: it may be the very object that breaks a drain. */
export const unlistedZeros = ({ pods }: Scenario): Zero[] =>
  (pods?.unlisted ?? []).map((reason) => ({
    name: "listings",
    text: `${reason}, so the runs lack whatever the cluster has of that kind`,
    isOpen: true,
  }));

/** A pass may be about another Service or image than the user has meant. */
export const manifestZeros = ({ pods }: Scenario): Zero[] =>
  (pods?.gaps ?? []).map((text) => ({ name: "manifests", text, isOpen: true }));

/** What went wrong with containers, what the runs assume, and what they lack. */
export function podLines(scenario: Scenario, tested: Pick<Tested, "pods">): string[] {
  const { pods } = scenario;
  if (pods === undefined) return [];
  const { harms = [], refusals = [], usesHeadless } = tested.pods ?? {};
  const { low, high } = pods.endpointsDelay ?? ENDPOINTS_DELAY;
  const delay = `${formatDuration(low)} to ${formatDuration(high)}`;
  const untested = [...new Set([...pods.untested, ...(tested.pods?.untested ?? [])])];
  const hasDrains = scenario.rehearsal?.hosts.length !== 0 && !hasTrials(scenario);
  return [
    ...firstOf(harms.map((harm) => `during a rollout, ${harm}`)),
    ...firstOf(refusals),
    ...(pods.services.length > 1 ? [serviceLine(pods)] : []),
    ...(pods.endpointsDelay
      ? []
      : [
          `nodes learnt of changed endpoints after ${delay}; an ingress can take 30 s, so add your own times.endpoints to the policy`,
        ]),
    ...(usesHeadless
      ? [
          "DNS had no cache, so pods found the members of a headless Service sooner than with CoreDNS's 30 s",
        ]
      : []),
    ...(hasDrains ? rebooterLines(scenario) : []),
    ...(untested.length === 0 ? [] : [`not simulated, and so untested: ${untested.join(", ")}`]),
  ].map(printable);
}

/** A pass says nothing about the other Services. */
function serviceLine({ servers }: NonNullable<Scenario["pods"]>): string {
  const used = new Set(servers.map(({ host, port }) => `${host.replace(/^.*\./, "")}:${port}`));
  return `the client used only the Service ${listNames([...used])}; --service chooses another`;
}

/** What the result owes to the way in which the nodes were rebooted. */
function rebooterLines(scenario: Scenario): string[] {
  const { kubernetes, rehearsal, pods } = scenario;
  if (pods?.api?.controller !== undefined)
    return [
      `Orrery's driver stood for ${pods.api.controller}, with its limit of nodes and the options of its drain, and waited for no moved pod; its window, polls and other delays were left out`,
    ];
  if (kubernetes?.settings === undefined) return [driverLine(scenario)];
  const { name, period } = kubernetes.settings;
  const assumed: Readonly<Record<string, string>> = {
    polls: `${name} polled every ${formatDuration(period)}, because a real node's turn can come that soon`,
    delays: `the delays of ${name} were cut to 3 minutes`,
    window: `the reboot window of ${name} was taken to be open`,
  };
  return rehearsal?.shortened.flatMap((what) => assumed[what] ?? []) ?? [];
}

/** Orrery's driver is more careful than the controllers of clusters, and so hides a missing budget. */
function driverLine({ pods, kubernetes }: Scenario): string {
  const budgets = kubernetes?.cluster.budgets ?? [];
  const exposed = (pods?.workloads ?? []).filter(
    ({ kind, namespace, labels, pods: own }) =>
      (kind === "Deployment" || kind === "StatefulSet") &&
      own.length > 1 &&
      !budgets.some((each) => each.namespace === namespace && selects(each.selector, labels)),
  );
  const lack = `, and ${listNames(exposed.map(({ name }) => name))} ${exposed.length === 1 ? "has" : "have"} no disruption budget`;
  return `Orrery's driver waited until moved pods were ready. Other controllers do not${exposed.length > 0 ? lack : ""}; name yours in the policy's reboot.controller`;
}
