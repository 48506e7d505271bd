import { isDeepStrictEqual } from "node:util";
import type { Labels } from "../../../../../core/models/kubernetes/index.js";
import type { Field } from "../../../field.js";
import { isResized, type PodJson } from "../replacement.js";
import type { Replacement } from "../templates.js";
import { nameOf, namespaceIn, readInteger } from "../values.js";
import { type Limit, limitBreaches, readLimits, withDefaults } from "./limit-ranges.js";
import { type Control, type Standard, standardOf, violationsOf } from "./pod-security.js";
import {
  type Allowance,
  allowancesOf,
  chargeOf,
  chargeOfClaims,
  type Exchange,
  excessesOf,
  type Kept,
  type NewClaim,
  type Objection,
  type Quota,
  readQuota,
  unmetDemands,
} from "./quotas.js";

interface Priority {
  readonly value: number;
  readonly mayPreempt: boolean;
}

const BUILT_IN_PRIORITIES: ReadonlyMap<string, Priority> = new Map([
  ["system-cluster-critical", { value: 2_000_000_000, mayPreempt: true }],
  ["system-node-critical", { value: 2_000_001_000, mayPreempt: true }],
]);

/** Equal pods, and what their controller makes in their place. */
export interface Candidate {
  readonly count: number;
  /** Their heritage. */
  readonly pod: PodJson;
  readonly replacement: Replacement;
}

/** A replacement after the API's own plugins, with their defaults and doubts. */
export interface Review extends Replacement {
  /** See `PodSpec.refusal`. */
  readonly refusal?: string;
}

/** The admission plugins of the API server that can refuse a replacement. A check whose objects aren't in the input passes. */
export class Admission {
  /** By name; the default class also under "". */
  readonly #priorities = new Map(BUILT_IN_PRIORITIES);
  #hasAllPriorities = false;
  /** These two are by namespace, then by name. */
  readonly #quotas = new Map<string, Map<string, Quota>>();
  readonly #limits = new Map<string, Map<string, Limit[]>>();
  /** The newest kubelet's minor version, which stands in for that of the API server. */
  #minor: number | null = null;

  addNode(object: Field): void {
    const version = object.get("status", "nodeInfo", "kubeletVersion").text();
    const [, minor] = /^v?1\.(\d+)/.exec(version) ?? [];
    if (minor !== undefined) this.#minor = Math.max(this.#minor ?? 0, Number(minor));
  }

  /** @param isAlone - whether it is in no list. A chart's class says nothing about the other classes of a cluster. */
  addPriority(object: Field, isAlone: boolean): void {
    const priority = {
      value: readInteger(object.get("value")) ?? 0,
      mayPreempt: object.get("preemptionPolicy").text() !== "Never",
    };
    this.#priorities.set(nameOf(object), priority);
    if (object.get("globalDefault").flag()) this.#priorities.set("", priority);
    this.#hasAllPriorities ||= !isAlone || BUILT_IN_PRIORITIES.has(nameOf(object));
  }

  addQuota(object: Field): void {
    put(this.#quotas, object, readQuota(object));
  }

  hasQuota(namespace: string): boolean {
    return this.#quotas.has(namespace);
  }

  addLimitRange(object: Field): void {
    put(this.#limits, object, readLimits(object));
  }

  /** @param name - of a class; "" for the default one */
  priorityOf(name: string): Priority | undefined {
    return this.#priorities.get(name);
  }

  /** Reviews the replacements of all pods of a namespace at once, because they share its quotas. `kept` has numbers of candidates. */
  review(
    namespace: string,
    labels: Labels,
    candidates: readonly Candidate[],
    kept: readonly Kept<number>[] = [],
  ): Review[] {
    const standard = standardOf(labels, this.#minor ?? Number.POSITIVE_INFINITY);
    const limits = [...(this.#limits.get(namespace)?.values() ?? [])].flat();
    const quotas = [...(this.#quotas.get(namespace)?.values() ?? [])];
    const completed = candidates.map((candidate) => {
      const { count, pod, replacement } = candidate;
      const source = isResized(pod) ? null : replacement.submitted;
      const admitted = withDefaults(replacement.admitted, source ?? replacement.admitted, limits);
      const exchange: Exchange | null =
        quotas.length === 0 ? null : { count, before: chargeOf(pod), after: chargeOf(admitted) };
      return { candidate, admitted, exchange };
    });
    const exchanges = completed.flatMap(({ exchange }) => exchange ?? []);
    const staying = kept.map(({ among, count }) => ({
      count,
      among: among.flatMap((i) => exchanges[i] ?? []),
    }));
    const excesses = quotas.map((quota) => excessesOf(quota, exchanges, staying));
    return completed.map(({ admitted, candidate, exchange }): Review => {
      const { replacement } = candidate;
      const security = standard === null ? null : podSecurity(candidate, standard);
      const breaches = [
        ...limitBreaches(admitted, limits),
        ...quotas.flatMap((quota) => (exchange ? unmetDemands(quota, exchange.after) : [])),
      ];
      const ofSize: Objection[] = [
        ...breaches.map((text) => ({ text, isSure: true })),
        ...excesses.flatMap((each) => (exchange && each.get(exchange)) ?? []),
      ];
      const objections: Objection[] = [
        ...this.#missingClass(admitted).map((text) => ({
          text,
          isSure: replacement.submitted !== null,
        })),
        ...ofSize.map(({ isSure, text }) => ({
          text,
          isSure: isSure && isSizeKnown(candidate, admitted, limits),
        })),
      ];
      const refusal = security?.refusal ?? objections.find(({ isSure }) => isSure)?.text;
      const doubts = new Set([
        ...replacement.doubts,
        ...(security?.doubts ?? []),
        ...objections.flatMap(({ isSure, text }) => (isSure ? [] : `its replacement ${text}`)),
      ]);
      return {
        ...replacement,
        admitted,
        doubts: [...doubts],
        ...(refusal !== undefined && { refusal }),
      };
    });
  }

  /** Reviews a pod that replaces none. Without an allowance, the API creates any number of them. */
  reviewNew(
    namespace: string,
    labels: Labels,
    pod: PodJson,
    claims: readonly NewClaim[],
    present: readonly PodJson[],
  ): { readonly review: Review; readonly allowance: Allowance | undefined } {
    const replacement = { submitted: pod, admitted: pod, isCurrent: true, doubts: [] };
    const reviewed = this.review(namespace, labels, [{ count: 0, pod, replacement }])[0] as Review;
    // Its only possible doubts are about quotas, which are counted here.
    const review = { ...reviewed, doubts: [] };
    const { admitted, refusal } = review;
    if (refusal !== undefined) return { review, allowance: { pods: 0, refusal } };
    const charges = present.map(chargeOf);
    const allowances = [...(this.#quotas.get(namespace)?.values() ?? [])].flatMap((quota) => [
      ...allowancesOf(quota, chargeOf(admitted), charges),
      ...allowancesOf(quota, chargeOfClaims(claims), []),
    ]);
    return { review, allowance: allowances.sort((a, b) => a.pods - b.pods)[0] };
  }

  #missingClass({ spec: { priorityClassName: name } }: PodJson): string[] {
    if (!this.#hasAllPriorities || !name || this.#priorities.has(String(name))) return [];
    return [`needs the priority class ${name}, which doesn't exist`];
  }
}

/** Whether the requests and limits of a replacement follow from the input, without a guess at its template or at a webhook. */
function isSizeKnown(
  { pod, replacement }: Candidate,
  admitted: PodJson,
  limits: readonly Limit[],
): boolean {
  const { isCurrent, submitted } = replacement;
  if (submitted === null || isResized(pod)) return false;
  return (
    isCurrent ||
    isDeepStrictEqual(chargeOf(admitted), chargeOf(withDefaults(submitted, submitted, limits)))
  );
}

function put<Value>(map: Map<string, Map<string, Value>>, object: Field, value: Value): void {
  const namespace = namespaceIn(object);
  map.set(namespace, (map.get(namespace) ?? new Map<string, Value>()).set(nameOf(object), value));
}

/**
 * Where a pod and its template differ, either a webhook or a change of the template is the cause. A violation that depends on which
 * one it is gives only a doubt.
 */
function podSecurity(
  { pod, replacement }: Candidate,
  standard: Standard,
): Pick<Review, "doubts" | "refusal"> {
  const { admitted, isCurrent, submitted } = replacement;
  const likely = violationsOf(admitted, standard);
  const earlier = violationsOf(pod, standard);
  const written = violationsOf(submitted ?? admitted, standard);
  const sure = likely.filter(
    (each) => isCurrent || (written.includes(each) && (!each.isDemand || earlier.includes(each))),
  );
  const text = (controls: readonly Control[]): string =>
    `Pod Security "${standard.level}" (${[...new Set(controls.map(({ name }) => name))].join(", ")})`;
  if (sure.length > 0) return { doubts: [], refusal: `violates ${text(sure)}` };
  const open = [...likely, ...written.filter(({ isDemand }) => !isDemand)];
  return { doubts: open.length === 0 ? [] : [`its replacement may violate ${text(open)}`] };
}
