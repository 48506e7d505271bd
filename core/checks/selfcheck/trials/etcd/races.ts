import { createGenerator, type Generator, SECOND } from "../../../../kernel/index.js";
import type { EtcdConfig } from "../../../../models/etcd/index.js";
import { inconsistencyOf } from "../../checks/index.js";
import { Difference, differenceIn } from "../difference.js";
import {
  askForStatus,
  changePeerUrl,
  compactByRevision,
  downgrade,
  RETAINED_REVISIONS,
  recoverAlone,
  restoreBackup,
} from "./drills.js";
import {
  expireInFailedHandover,
  expireInHandovers,
  expireMany,
  renewBeforeRestart,
  renewInHandover,
  renewLate,
} from "./lease-races.js";
import { crashAfterWrite, crashInAlarm, crashInSnapshot, removeLeader } from "./member-races.js";
import { type Mistakes, Stage } from "./stage.js";
import {
  notifyWhileBehind,
  readSlowly,
  waitAcrossSnapshot,
  waitAtEndOfHistory,
  watchAcrossSnapshot,
} from "./watch-races.js";

/** Number of trials. All of them hold with an etcd without mistakes. */
export const RACE_TRIALS = 230;

type Race = readonly [run: (stage: Stage, g: Generator) => void, settings: Partial<EtcdConfig>];

/** Only etcd 3.4 has the v2 API, but it has known bugs in watches, leases and alarms. */
const OLD = { version: "3.4.23" } as const;
const NEW = { version: "3.6.16" } as const;

/** Snapshots after every few entries would make thousands of requests slow. */
const BUSY = { ...NEW, snapshotCount: 10_000 } as const;

const CHECKPOINTS = { ...NEW, leaseCheckpoint: true, leaseCheckpointInterval: 2 * SECOND } as const;

const RACES: readonly [Race, ...Race[]] = [
  [crashAfterWrite, OLD],
  [crashAfterWrite, NEW],
  [crashInAlarm, NEW],
  [removeLeader, NEW],
  [renewInHandover, NEW],
  [renewLate, NEW],
  [expireInHandovers, CHECKPOINTS],
  [watchAcrossSnapshot, NEW],
  [waitAcrossSnapshot, OLD],
  [notifyWhileBehind, { ...NEW, watchProgressInterval: SECOND }],
  [readSlowly, BUSY],
  [readSlowly, BUSY],
  [expireMany, BUSY],
  [recoverAlone, NEW],
  [restoreBackup, NEW],
  [changePeerUrl, NEW],
  [askForStatus, NEW],
  [downgrade, NEW],
  [waitAtEndOfHistory, { ...BUSY, ...OLD }],
  [crashInSnapshot, NEW],
  [expireInFailedHandover, NEW],
  [renewBeforeRestart, CHECKPOINTS],
  [
    compactByRevision,
    {
      ...NEW,
      tick: SECOND / 2,
      autoCompaction: { mode: "revision", retention: RETAINED_REVISIONS },
    },
  ],
];

/**
 * Runs trial `seed`, from 0 to `RACE_TRIALS - 1`: aims a failure or a request at a short moment, which random ones rarely
 * hit, or does what operators rarely do, such as a restore. Returns the first difference from what etcd promises; null if there is none.
 *
 * @param mistakes - deliberate bugs of the members, as in `EtcdConfig`
 */
export function tryRace(seed: number, mistakes: Mistakes = {}): string | null {
  const g = createGenerator(seed, "etcd-race");
  const [race, settings] = RACES[seed % RACES.length] ?? RACES[0];
  return differenceIn(() => {
    const stage = new Stage(g, { ...settings, ...mistakes });
    race(stage, g);
    for (const { name, state } of stage.members) {
      const detail = state.run === null ? null : inconsistencyOf(state, state.run);
      if (detail !== null) throw new Difference(`${name}: ${detail}`);
    }
  });
}
