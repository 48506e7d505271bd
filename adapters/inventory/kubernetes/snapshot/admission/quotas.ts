import {
  type Labels,
  readQuantity,
  type Selector,
  selects,
} from "../../../../../core/models/kubernetes/index.js";
import type { Manifest } from "../../../../../core/operate/capacity/index.js";
import type { Field } from "../../../field.js";
import { containersOf, listOf, mapOf, type PodJson } from "../replacement.js";
import { nameOf, readTexts, readWord } from "../values.js";
import { type Amounts, resourcesOf, totalsOf } from "./resources.js";

/** A ResourceQuota. Its amounts have names such as `pods`, `requests.cpu` and `limits.memory`. */
export interface Quota {
  readonly name: string;
  /** Selects among the results of `scopesOf`. */
  readonly scopes: Selector;
  readonly hard: Amounts;
  /** Empty in a manifest. */
  readonly used: Amounts;
}

export function readQuota(object: Field): Quota {
  const spec = object.get("spec");
  const selected = spec
    .get("scopeSelector", "matchExpressions")
    .items()
    .map((each) => ({
      key: each.get("scopeName").text(),
      operator: readWord(each.get("operator"), ["In", "NotIn", "Exists", "DoesNotExist"]),
      values: readTexts(each.get("values")),
    }));
  const named = readTexts(spec.get("scopes")).map((key) => ({
    key,
    operator: "Exists" as const,
    values: [],
  }));
  return {
    name: nameOf(object),
    scopes: [...named, ...selected],
    hard: readCounts(spec.get("hard")),
    used: readCounts(object.get("status", "used")),
  };
}

/** Of two names for the same thing, such as `cpu` and `requests.cpu`, the lower amount counts. */
function readCounts(counts: Field): Amounts {
  const amounts = new Map<string, number>();
  for (const [key, field] of counts.entries()) {
    const isRequest = /^(?:cpu|memory|ephemeral-storage|hugepages-.*)$/.test(key);
    const name = isRequest ? `requests.${key}` : key.replace(/^count\/pods$/, "pods");
    const amount = readQuantity(field.text(), name.endsWith(".cpu") ? "milli" : "whole");
    if (amount !== null) amounts.set(name, Math.min(amount, amounts.get(name) ?? amount));
    // A quota may be too large for a number, which only means that it is never reached.
    else if (!/^\d/.test(field.text()))
      field.refuse("a quantity of Kubernetes, such as 250m or 16Gi", "Correct it.");
  }
  return amounts;
}

/** What quotas see of a pod. */
export interface Charge {
  readonly scopes: Labels;
  readonly amounts: Amounts;
  /** What some container leaves out, although a quota that limits it demands it of each. */
  readonly unset: readonly string[];
}

const COMPUTE = ["cpu", "memory"];
const SIDES = ["requests", "limits"] as const;

export function chargeOf(pod: PodJson): Charge {
  const totals = totalsOf(pod.spec);
  const amounts = SIDES.flatMap((side) =>
    [...totals[side]].map(([name, amount]) => [`${side}.${name}`, amount] as const),
  );
  const whole = resourcesOf(pod.spec);
  const parts = containersOf(pod).map(resourcesOf);
  const unset = SIDES.flatMap((side) =>
    COMPUTE.flatMap((name) =>
      parts.every((each) => each[side].has(name)) ? [] : `${side}.${name}`,
    ),
  );
  const isBestEffort = [whole, ...parts].every((each) =>
    SIDES.every((side) => COMPUTE.every((name) => !each[side].get(name))),
  );
  return {
    scopes: scopesOf(pod, isBestEffort),
    amounts: new Map([...amounts, ["pods", 1]]),
    unset: whole.requests.size > 0 ? [] : unset,
  };
}

/** The scopes that a pod is in, as labels. */
function scopesOf({ spec }: PodJson, isBestEffort: boolean): Labels {
  const { podAffinity, podAntiAffinity } = mapOf(spec.affinity);
  const terms = [podAffinity, podAntiAffinity]
    .flatMap((rules) => Object.values(mapOf(rules)).flatMap(listOf))
    .map((term) => mapOf(term.podAffinityTerm ?? term));
  const crosses = terms.some(
    (term) => term.namespaceSelector || listOf(term.namespaces).length > 0,
  );
  return {
    [isBestEffort ? "BestEffort" : "NotBestEffort"]: "",
    [typeof spec.activeDeadlineSeconds === "number" ? "Terminating" : "NotTerminating"]: "",
    ...(Boolean(spec.priorityClassName) && { PriorityClass: String(spec.priorityClassName) }),
    ...(crosses && { CrossNamespacePodAffinity: "" }),
  };
}

/** Equal pods, with the charge of each and of its replacement. */
export interface Exchange {
  readonly count: number;
  readonly before: Charge;
  readonly after: Charge;
}

/** A predicate of a pod, such as "exceeds pods of the quota team". */
export interface Objection {
  readonly text: string;
  readonly isSure: boolean;
}

/** A budget keeps so many of these pods running through any drain. */
export interface Kept<Pods> {
  readonly count: number;
  readonly among: readonly Pods[];
}

const costOf = (quota: Quota, name: string, { amounts, scopes }: Charge): number =>
  selects(quota.scopes, scopes) ? (amounts.get(name) ?? 0) : 0;

/** Why a quota refuses such a pod however little is used, as predicates. */
export const unmetDemands = (quota: Quota, { scopes, unset }: Charge): string[] =>
  unset
    .filter((name) => quota.hard.has(name) && selects(quota.scopes, scopes))
    .map((name) => `sets no ${name}, which the quota ${quota.name} demands`);

/**
 * The replacements that exceed a quota, among the exchanges, which are all that its namespace has.
 *
 * A quota that is only full refuses a replacement until the old pod is gone, and the controller retries. So what counts is the use
 * after the exchange: at worst with every other pod replaced that grows, and at best with every pod gone that no budget keeps.
 */
export function excessesOf(
  quota: Quota,
  exchanges: readonly Exchange[],
  kept: readonly Kept<Exchange>[],
): Map<Exchange, Objection> {
  const excesses = new Map<Exchange, Objection>();
  for (const [name, hard] of quota.hard) {
    const cost = (charge: Charge): number => costOf(quota, name, charge);
    const change = ({ after, before }: Exchange): number => cost(after) - cost(before);
    const sum = (of: (each: Exchange) => number): number =>
      exchanges.reduce((total, each) => total + each.count * of(each), 0);
    const listed = sum(({ before }) => cost(before));
    const used = quota.used.get(name) ?? listed;
    const peak = used + sum((each) => Math.max(0, change(each)));
    let least = Math.max(0, used - listed);
    for (const { among, count } of kept) {
      least +=
        count * Math.min(...among.flatMap(({ after, before }) => [cost(before), cost(after)]));
    }
    for (const each of exchanges) {
      const mayExceed = cost(each.after) > 0 && peak + Math.min(0, change(each)) > hard;
      if (!mayExceed || excesses.get(each)?.isSure) continue;
      const isSure = least + cost(each.after) > hard;
      const text = `${isSure ? "exceeds" : "may exceed"} ${name} of the quota ${quota.name}`;
      excesses.set(each, { text, isSure });
    }
  }
  return excesses;
}

/** How many more such pods each amount of a quota allows. @param present - counts if the quota has no status */
export function allowancesOf(
  quota: Quota,
  charge: Charge,
  present: readonly Charge[],
): Allowance[] {
  return [...quota.hard].flatMap(([name, hard]) => {
    const cost = costOf(quota, name, charge);
    if (cost === 0) return [];
    const used =
      quota.used.get(name) ?? present.reduce((sum, each) => sum + costOf(quota, name, each), 0);
    const pods = Math.max(0, Math.floor((hard - used) / cost));
    return { pods, refusal: `exceeds ${name} of the quota ${quota.name}` };
  });
}

export type Allowance = NonNullable<Manifest["admitted"]>;

/** A claim that is made for each new pod. */
export interface NewClaim {
  /** "" if it isn't known. */
  readonly storageClass: string;
  readonly sizeBytes: number;
}

export function chargeOfClaims(claims: readonly NewClaim[]): Charge {
  const amounts = new Map<string, number>();
  const add = (name: string, amount: number): void => {
    amounts.set(name, (amounts.get(name) ?? 0) + amount);
  };
  for (const { sizeBytes, storageClass } of claims) {
    add("count/persistentvolumeclaims", 1);
    for (const prefix of ["", `${storageClass}.storageclass.storage.k8s.io/`]) {
      add(`${prefix}persistentvolumeclaims`, 1);
      add(`${prefix}requests.storage`, sizeBytes);
    }
  }
  return { scopes: {}, amounts, unset: [] };
}
