import { InvalidArgumentError } from "commander";
import type { CapacityLimit } from "../../../core/operate/capacity/index.js";
import type { Limit } from "../../../core/operate/plan/index.js";
import { readCount, readDuration, readShare } from "../../../sim/scenario/index.js";

export const LIMITS_HELP = `
Limits (the first three must hold in 95 % of the runs):
  done=7d       all hosts run the release within this time
  exposed=5%    at most this many hosts run a bad release when it is found (a number or a share)
  down=3        at most this many hosts are down at the same time
  outages=0     at most this many workloads lose their last ready pod, in all runs together
  quorum        etcd never loses its quorum; open if the inventory names no members`;

/** Parses a limit such as `done=7d`, and adds it to those before. */
export function addLimit(text: string, before: readonly Limit[] = []): readonly Limit[] {
  return [...before, parseLimit(text)];
}

function parseLimit(text: string): Limit {
  const [kind, value = ""] = text.split(/=(.*)/s);
  switch (kind) {
    case "done": {
      const within = readDuration(value);
      if (within !== null && within > 0) return { kind, within };
      return invalid("done=TIME, such as done=7d");
    }
    case "exposed": {
      const hosts = readCount(value);
      if (hosts !== null) return { kind, hosts };
      const ppm = readShare(value);
      if (ppm !== null) return { kind, ppm };
      return invalid("exposed=NUMBER or a share, such as exposed=5%");
    }
    case "down": {
      const hosts = readCount(value);
      return hosts === null ? invalid("down=NUMBER, such as down=3") : { kind, hosts };
    }
    case "outages": {
      const workloads = readCount(value);
      return workloads === null
        ? invalid("outages=NUMBER, such as outages=0")
        : { kind, workloads };
    }
    case "quorum":
      return value === "" ? { kind } : invalid("quorum without a value");
    default:
      return invalid("done, exposed, down, outages or quorum");
  }
}

export const CAPACITY_LIMITS_HELP = `
Limits:
  outages=0     at most this many workloads lose their last ready pod at once, if only for a time
  stays-down=0  at most this many workloads stay down after a failure
  unplaced=0    at most this many pods cannot be scheduled again
  fit=10        at least this many pods of --fit have room, also after each loss
  fit           the same for the replicas of its manifest, or else for one pod
  update        an update can take the hosts of --down at once
  quorum        etcd keeps its quorum`;

/** A limit of `plan capacity` as it was typed. A bare `fit` gets its number from the manifest. */
export type TypedLimit = CapacityLimit | { readonly kind: "fit"; readonly pods: null };

/** Parses a limit such as `unplaced=0`, and adds it to those before. */
export function addCapacityLimit(
  text: string,
  before: readonly TypedLimit[] = [],
): readonly TypedLimit[] {
  const [kind, value] = text.split(/=(.*)/s);
  const count = (): number =>
    readCount(value ?? "") ?? invalid(`${kind}=NUMBER, such as ${kind}=1`);
  switch (kind) {
    case "outages":
    case "stays-down":
      return [...before, { kind, workloads: count() }];
    case "unplaced":
      return [...before, { kind, pods: count() }];
    case "fit":
      return [...before, value === undefined ? { kind, pods: null } : { kind, pods: count() }];
    case "quorum":
    case "update":
      return value === undefined ? [...before, { kind }] : invalid(`${kind} without a value`);
    default:
      return invalid("outages, stays-down, unplaced, fit, update or quorum");
  }
}

function invalid(expected: string): never {
  throw new InvalidArgumentError(`expected ${expected}.`);
}
