import { LOSE_UNSYNCED } from "../schema/fields.js";
import { defineFault } from "./define.js";
import { flag, lateOption, optionalShare } from "./parameters.js";
import { HOST } from "./targets.js";

/** A share of 100 %. */
export const ALL_PPM = 1_000_000;

/** Power loss. The host boots when the fault ends. */
export const crash = defineFault({
  kind: "crash",
  about: "Power loss; the host boots when the fault ends",
  aboutBudget: "Power loss",
  on: HOST,
  parameters: {
    /** Probability that each write that was not synced is lost. */
    loseUnsyncedPpm: {
      ...optionalShare("lose_unsynced", LOSE_UNSYNCED),
      field: "loseUnsyncedPpm",
      simpler: (ppm: number = ALL_PPM) => (ppm === 0 ? [] : ppm < ALL_PPM ? [0, ALL_PPM] : [0]),
    },
    /** Whether the host returns with an empty data partition. */
    loseDisk: {
      ...flag(
        "lose_disk",
        "Whether the host returns with an empty data partition",
        "Probability that the data partition is lost",
      ),
      field: "loseDiskPpm",
      simpler: (lost: boolean) => (lost ? [false] : []),
    },
    loseAll: lateOption("lose_all", "Whether it loses all, as with lose_unsynced: 100%"),
  },
  shrinks: ["loseDisk", "loseUnsyncedPpm"],
  aims: true,
  halts: true,
  mayLast: true,
  downUntil: ({ host, loseDisk }, { hosts, duration }, end) =>
    loseDisk ? Math.max(duration, end) : end + (hosts[host]?.boot.high ?? 0),
  beginWithoutOs({ host, loseUnsyncedPpm, loseAll, loseDisk }, world) {
    world.beginOutage(host, loseAll ? ALL_PPM : loseUnsyncedPpm, loseDisk);
    return () => world.endOutage(host);
  },
});
