import type { Bound, EtcdCompare, EtcdKeyValue, EtcdRelation } from "./etcd-types.js";

/** Whether a condition holds, as far as the revisions are known. A missing key has no value to compare. */
export function compareHolds(
  compare: EtcdCompare,
  kv: EtcdKeyValue<Bound> | null,
): "yes" | "no" | "maybe" {
  if (compare.target === "value") {
    return kv !== null && holds(order(kv.value, compare.value), compare.result) ? "yes" : "no";
  }
  const bound = numberOf(compare.target, kv);
  if (bound.exact || compare.value < bound.at) {
    // Below the lower bound all numbers compare alike.
    return holds(order(bound.at, compare.value), compare.result) ? "yes" : "no";
  }
  // From the bound on every outcome is possible, except to be less than the bound itself.
  return compare.result === "<" && compare.value === bound.at ? "no" : "maybe";
}

function numberOf(target: "version" | "create" | "mod", kv: EtcdKeyValue<Bound> | null): Bound {
  if (kv === null) return { at: 0, exact: true };
  return target === "version" ? { at: kv.version, exact: true } : kv[target];
}

/** Texts compare by code unit: equal to etcd's bytes for ASCII. */
function order<T extends string | number>(left: T, right: T): number {
  return left < right ? -1 : left > right ? 1 : 0;
}

function holds(sign: number, relation: EtcdRelation): boolean {
  switch (relation) {
    case "=":
      return sign === 0;
    case "!=":
      return sign !== 0;
    case "<":
      return sign < 0;
    case ">":
      return sign > 0;
  }
}
