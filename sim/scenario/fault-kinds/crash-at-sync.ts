import * as z from "zod";
import { MILLISECOND, type Micros } from "../../../core/kernel/index.js";
import { countSpan } from "../schema/fields.js";
import { defineFault } from "./define.js";
import { amount } from "./parameters.js";
import { HOST } from "./targets.js";

/** The sync hangs so long, so that whatever does not wait for it has time to go on. */
const HANG: Micros = 50 * MILLISECOND;

const SYNC = "Number of the sync, counted from the beginning of the fault";

/**
 * A power loss between a write and the end of its sync. That gap lasts milliseconds, so a crash at a random time hardly ever falls into
 * it. The host boots again at once, because the bugs that this finds need it back while its peers still remember its reply.
 */
export const crashAtSync = defineFault({
  kind: "crash-at-sync",
  about: "Power loss during a disk sync of a daemon or of etcd; the host boots again at once",
  on: HOST,
  parameters: {
    sync: amount(
      "sync",
      z.int().min(1).default(1).describe(SYNC),
      countSpan.prefault(1).describe(SYNC),
      String,
    ),
  },
  downUntil: ({ host }, { hosts }, end) => end + (hosts[host]?.boot.high ?? 0),
  isEffect: ({ id }, { kind, fields }) => kind === "fault.struck" && fields.id === id,
  beginWithoutOs({ id, host, sync }, world) {
    let left = Math.max(1, sync);
    return world.disks.slow(host, () => {
      if (--left !== 0) return 0;
      world.whileAlive(host, HANG, () => {
        world.record(world.name(host), "fault.struck", { id }, null);
        world.beginOutage(host, undefined, false);
        world.endOutage(host);
      });
      return 2 * HANG;
    });
  },
});
