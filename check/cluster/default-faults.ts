import type { Micros } from "../../core/kernel/index.js";
import { fieldsOf } from "../../core/view/index.js";
import { writeDuration } from "../../sim/scenario/index.js";
import type { Settings } from "./options.js";

/** How long a host is cut off, and how long it is without power. */
interface Outages {
  readonly partition: string;
  readonly crash: string;
}

/** Up to twice fleet's `agent_ttl`, so that units move in some runs and stay in others. */
const LONG_OUTAGES: Outages = { partition: "5s..1m", crash: "1s..1m" };

/** For the time of an OS update, whose reboots take hosts away already. */
export const BRIEF_OUTAGES: Outages = { partition: "5s..30s", crash: "1s..10s" };

/** The default faults of a cluster without programs, as a scenario file has them. */
export function defaultFaults(
  from: Micros,
  until: Micros,
  units: readonly string[],
  outages: Outages = LONG_OUTAGES,
): Settings {
  // Templates have no processes.
  const own = units.filter((name) => !name.includes("@."));
  const killed = ["etcd2.service", "fleet.service", ...own];
  // A unit cannot start while its fault lasts. With the default RestartSec= of 100 ms, a longer one would use up its start limit.
  const killedFor = own.length === 0 ? "1ms..2s" : "1ms..90ms";
  return {
    budget: {
      from: writeDuration(from),
      until: writeDuration(until),
      optional: true,
      partition: { count: "1..2", for: outages.partition, one_way: "20%" },
      link: { count: "0..2", for: "1s..20s", loss: "0%..50%", delay: "0..500ms" },
      crash: { count: "0..1", for: outages.crash },
      "kill-process": { count: "0..2", for: killedFor, units: killed },
      // A host that is paused for longer than fleet's TTL returns with units that run elsewhere by then.
      pause: { count: "0..1", for: "100ms..1s" },
      "slow-disk": { count: "0..1", for: "1s..20s", delay: "10ms..300ms" },
      nemesis: { count: 1, for: writeDuration(until - from) },
    },
  };
}

/** Adds the option `except` to the `faults` of a scenario. @throws TypeError if they have no budget */
export function withoutKinds(faults: unknown, except: unknown): unknown {
  if (except === undefined) return faults;
  const { budget } = fieldsOf(faults);
  if (budget === undefined)
    throw new TypeError("faults: except needs random faults, and this cluster has none; remove it");
  return { budget: { ...fieldsOf(budget), except } };
}
