import { counted, formatDuration, printable } from "../../core/view/index.js";
import { groupSentence, type TestedRequests } from "../../sim/runs/index.js";
import type { Remedy } from "../programs/index.js";
import type { Tally } from "../search/index.js";
import { podLines } from "./pods.js";
import type { Zero } from "./zeros.js";

/** The default. Without faults, seeds differ only in the order of the hosts and in times. */
export const ROLLOUT_SEEDS = 20;

/** What a rehearsal has measured and assumed. */
export function rehearsalLines({
  subject,
  firstFailed,
  tested: { rollouts, untestedGates = [], ...tested },
}: Tally): string[] {
  const { rehearsal } = subject.scenario;
  if (rollouts === undefined || rehearsal === undefined) return [];
  const { done, halted, outage, leastOutage, stop, killed, requests } = rollouts;
  const { boot, policy, shortened } = rehearsal;
  const controller = subject.scenario.kubernetes?.settings?.name;
  const assumed: Partial<Record<(typeof shortened)[number], string>> = {
    boots: `boots took only ${formatDuration(boot.low)} to ${formatDuration(boot.high)}; for your own times, add times.reboot to the policy`,
    wait: `the wait after each boot was cut to ${formatDuration(policy.healthyFor)}`,
  };
  return [
    done === 0 && halted > 0
      ? `${counted(halted, "rollout")} halted`
      : `${counted(done, "rollout")}${controller ? ` by ${controller}` : ""} updated ${counted(rehearsal.hosts.length, "host")}${halted > 0 ? `, and ${halted} halted` : ""}`,
    ...(outage && leastOutage
      ? [
          `longest outage of a rollout: ${[...new Set([leastOutage, outage].map(({ time }) => formatDuration(time)))].join(" to ")}${outage.isOpen ? ", and it had not ended when the run did" : ""}`,
        ]
      : []),
    ...(requests ? requestLines(requests) : []),
    ...(requests?.failed && rehearsal.failuresMax === undefined
      ? ["failed requests fail a check only with --require failures=N"]
      : []),
    ...(stop?.time
      ? [`longest stop: ${formatDuration(stop.time)}, of ${stop.hosts} (seed ${stop.seed})`]
      : []),
    ...killed.map(
      ({ hosts, time, seed }) =>
        `${hosts} got SIGKILL ${formatDuration(time)} after it was told to stop, first in seed ${seed}`,
    ),
    ...podLines(subject.scenario, tested),
    ...shortened.flatMap((what) => assumed[what] ?? []),
    // A pass has them among its warnings.
    ...(firstFailed === null ? [] : untestedGates.map(untestedText)),
  ];
}

/** A rollout over many hosts has as many groups, and JSON has them all. */
const GROUPS_MAX = 6;

/** `5 of 900 requests failed` */
export const failedShare = ({ sent, failed }: Pick<TestedRequests, "sent" | "failed">): string =>
  `${failed} of ${counted(sent, "request")} failed`;

/** The count, and a line for each step that failed requests in the worst run. */
export function requestLines(requests: TestedRequests): string[] {
  const { worst } = requests;
  const isOneRun = worst.sent === requests.sent;
  const most = isOneRun ? "" : `, and ${worst.failed} of them in seed ${worst.seed}`;
  const rest = worst.groups.slice(GROUPS_MAX).reduce((sum, { failed }) => sum + failed, 0);
  return [
    `${failedShare(requests)}${requests.failed === 0 ? "" : `${most}:`}`,
    ...worst.groups.slice(0, GROUPS_MAX).map((group) => printable(`  ${groupSentence(group)}`)),
    ...(rest === 0 ? [] : [`  and ${rest} more, in other steps or for other reasons`]),
  ];
}

const untestedText = (what: string): string => `untested, and taken to pass: ${what}`;

export function remedyLines(remedies: readonly Remedy[] = []): string[] {
  if (remedies.length === 0) return [];
  const lines = remedies.map(({ changes, seeds, failure, failedRequests: failed }) => {
    const requests =
      failed === undefined
        ? ""
        : `, and ${failed === 0 ? "no request" : counted(failed, "request")} failed`;
    return `  with ${changes.join(" and ")}: ${failure ?? `${counted(seeds, "seed")} passed${requests}`}`;
  });
  const change =
    remedies[0]?.failedRequests === undefined
      ? "A more careful policy"
      : "A change of the manifests";
  return [
    `${change} ${remedies.at(-1)?.failure === null ? "passes" : "does not help"}:`,
    ...lines.map(printable),
  ];
}

export function rolloutZeros({ tested: { runs, rollouts, untestedGates = [] } }: Tally): Zero[] {
  const gates = untestedGates.map((what) => ({
    name: "gates",
    text: untestedText(what),
    isOpen: true,
  }));
  if (rollouts === undefined || rollouts.done === runs) return gates;
  const why =
    rollouts.halted > 0
      ? "it halted after a fault"
      : "it did not end within the run; shorten the policy's times";
  const text = `in ${runs - rollouts.done} of ${counted(runs, "run")} the rollout did not update all hosts, because ${why}`;
  return [...gates, { name: "rollout", text, isOpen: rollouts.done === 0 }];
}
