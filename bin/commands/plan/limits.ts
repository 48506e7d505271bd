import { InvalidArgumentError } from "commander";
import type { Limit } from "../../../core/plan/index.js";
import { readCount, readDuration, readShare } from "../../../sim/scenario/index.js";

export const LIMITS_HELP = `
Limits (each must hold in 95 % of the runs):
  done=7d       all hosts run the release within this time
  exposed=5%    at most so many hosts run a bad release when it is found (a number or a share)
  down=3        at most so many hosts are down at the same time
  outages=0     at most so many workloads lose their last ready pod, in all runs together
  quorum        etcd never loses its quorum`;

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

function invalid(expected: string): never {
  throw new InvalidArgumentError(`expected ${expected}.`);
}
