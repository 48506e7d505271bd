import { type Labels, type Selector, selects } from "../../../../../core/kubernetes/index.js";
import type { Field } from "../../../field.js";
import { readQuantity } from "../../../quantity.js";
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

/**
 * Why a quota may refuse the replacements of each of the exchanges, which are all that its namespace has.
 *
 * A quota that is only full refuses a replacement until the old pod is gone, and the controller retries. So what counts is the use
 * after the exchange, at worst with every other pod replaced that grows.
 */
export function quotaDoubts(quota: Quota, exchanges: readonly Exchange[]): Map<Exchange, string> {
  const doubts = new Map<Exchange, string>();
  const covers = ({ scopes }: Charge): boolean => selects(quota.scopes, scopes);
  for (const [name, hard] of quota.hard) {
    const cost = (charge: Charge): number => (covers(charge) ? (charge.amounts.get(name) ?? 0) : 0);
    const change = ({ after, before }: Exchange): number => cost(after) - cost(before);
    const sum = (of: (each: Exchange) => number): number =>
      exchanges.reduce((total, each) => total + each.count * of(each), 0);
    const used = quota.used.get(name) ?? sum(({ before }) => cost(before));
    const peak = used + sum((each) => Math.max(0, change(each)));
    for (const each of exchanges) {
      if (covers(each.after) && each.after.unset.includes(name)) {
        doubts.set(each, `its replacement sets no ${name}, which the quota ${quota.name} demands`);
      } else if (cost(each.after) > 0 && peak + Math.min(0, change(each)) > hard) {
        doubts.set(each, `its replacement may exceed ${name} of the quota ${quota.name}`);
      }
    }
  }
  return doubts;
}
