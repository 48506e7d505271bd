import type { Preview } from "../../../core/operate/rollout/index.js";
import { groupBy } from "../../../core/view/index.js";
import {
  agents,
  agentsOnWayBack,
  baseline,
  etcd,
  gates,
  groups,
  hosts,
  nextBoot,
  order,
  policy,
  wayBack,
} from "./checks.js";
import { drains } from "./drains.js";
import { type Evidence, type Finding, RESULTS } from "./evidence.js";
import { image, space } from "./image-checks.js";

/** What `--accept` can name. */
export const RISKS = ["gates", "drain", "next-boot", "unknown"] as const;
export type Risk = (typeof RISKS)[number];

interface Check {
  readonly name: string;
  find(evidence: Evidence): Finding[];
  /** What a failure does to `--apply`: it is refused, for good or unless the risk is accepted, or the controller deals with it. */
  readonly failure: "refuses" | Risk | "controller";
  /** Whether a host in the middle of its update can make it fail, also on other hosts. */
  readonly isOfCluster?: true;
}

const WAY_BACK: Check = { name: "way back", find: wayBack, failure: "controller" };

const BACK_CHECKS: readonly Check[] = [
  { name: "agents", find: agentsOnWayBack, failure: "controller" },
  WAY_BACK,
];

const CHECKS: readonly Check[] = [
  { name: "hosts", find: hosts, failure: "refuses" },
  { name: "image", find: image, failure: "refuses" },
  { name: "space", find: space, failure: "refuses" },
  { name: "gates", find: gates, failure: "gates", isOfCluster: true },
  { name: "baseline", find: baseline, failure: "gates" },
  { name: "next boot", find: nextBoot, failure: "next-boot" },
  { name: "etcd", find: etcd, failure: "controller", isOfCluster: true },
  { name: "groups", find: groups, failure: "controller", isOfCluster: true },
  { name: "order", find: order, failure: "controller", isOfCluster: true },
  { name: "drains", find: drains, failure: "drain", isOfCluster: true },
  { name: "agents", find: agents, failure: "controller" },
  WAY_BACK,
  { name: "policy", find: policy, failure: "controller" },
];

/** A result of one check, and the hosts that share it. */
export interface Line {
  readonly check: string;
  readonly result: Finding["result"];
  readonly text: string;
  /** Empty if it is about no single hosts. */
  readonly hosts: readonly string[];
  /** The word for `--accept`, if `--apply` needs one to go on. */
  readonly accept?: Risk;
}

export interface Checklist {
  readonly lines: readonly Line[];
  /** All that `--accept` must name, and whether it does. */
  readonly risks: readonly Risk[];
  readonly isAccepted: boolean;
  /** A failure that no flag accepts. */
  readonly refusal: Line | null;
}

export function checklistOf(evidence: Evidence, accepted: readonly Risk[]): Checklist {
  const checks = evidence.config.back ? BACK_CHECKS : CHECKS;
  const lines = checks.flatMap((check) => linesOf(check, evidence));
  const risks = RISKS.filter((risk) => lines.some(({ accept }) => accept === risk));
  const refusing = checks.filter(({ failure }) => failure === "refuses").map(({ name }) => name);
  const refusal =
    lines.find(({ check, result }) => result === "fails" && refusing.includes(check)) ?? null;
  return { lines, risks, isAccepted: risks.every((risk) => accepted.includes(risk)), refusal };
}

function linesOf({ name, find, failure, isOfCluster }: Check, evidence: Evidence): Line[] {
  // The controller finishes the hosts in hand, and asks the cluster again before it begins another.
  const isExcused = isOfCluster && evidence.isResuming;
  return [...groupBy(find(evidence), ({ result, text }) => `${result} ${text}`)]
    .flatMap(([, same]): Line[] => {
      const [first] = same;
      if (first === undefined) return [];
      const result = isExcused && first.result !== "ok" ? "remark" : first.result;
      const risk = result === "fails" ? failure : result;
      const accept = RISKS.find((each) => each === risk);
      const text = first.detail === undefined ? first.text : `${first.text}: ${first.detail}`;
      const hosts = same.flatMap(({ host }) => host ?? []);
      return [{ check: name, result, text, hosts, ...(accept && { accept }) }];
    })
    .sort((left, right) => RESULTS.indexOf(left.result) - RESULTS.indexOf(right.result));
}

/** Whether the rollout would not get to its end as things are, for a reason that was not accepted. */
export const isInTheWay = ({ lines, isAccepted }: Checklist): boolean =>
  !isAccepted || lines.some(({ result, accept }) => result === "fails" && accept === undefined);

/** The controller compares only versions. This withdraws its "nothing to do" where the image says otherwise. */
export function correctSteps(steps: Preview, { lines }: Checklist): Preview {
  const refuted = new Set(
    lines.flatMap(({ check, result, hosts }) =>
      check === "image" && result === "fails" ? hosts : [],
    ),
  );
  return {
    ...steps,
    hosts: steps.hosts.map((each) =>
      each.standing === "done" && refuted.has(each.host)
        ? { ...each, standing: "todo", steps: "has this version, but not this image" }
        : each,
    ),
  };
}
