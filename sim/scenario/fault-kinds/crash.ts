import { defineFault } from "./define.js";
import { flag, lateOption, share } from "./parameters.js";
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
      ...share("lose_unsynced", "100%", "Probability that each write that was not synced is lost"),
      field: "loseUnsyncedPpm",
      simpler: (ppm: number) => (ppm === 0 ? [] : ppm < ALL_PPM ? [0, ALL_PPM] : [0]),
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
    loseAll: lateOption(
      "lose_all",
      "Whether the files of programs lose all that is not durable, and not a part that chance decides",
    ),
  },
  shrinks: ["loseDisk", "loseUnsyncedPpm"],
  aims: true,
  halts: true,
  mayLast: true,
  downUntil: ({ host, loseDisk }, { hosts, duration }, end) =>
    loseDisk ? Math.max(duration, end) : end + (hosts[host]?.boot.high ?? 0),
  begin({ host, loseUnsyncedPpm, loseDisk }, world) {
    world.beginOutage(host, loseUnsyncedPpm, loseDisk);
    return () => world.endOutage(host);
  },
});
