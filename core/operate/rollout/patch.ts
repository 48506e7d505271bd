/**
 * The steps of a host that is patched in place. The installation restarts services, so the host leaves service before it. It
 * cannot be withdrawn, so the host is judged in any case, with or without a reboot.
 */
import { DAY, type Micros } from "../../kernel/index.js";
import { withStopped } from "./baseline.js";
import { change, type Subject } from "./change.js";
import type { Note } from "./events.js";
import { patchKeyOf } from "./progress.js";
import { isTakenOut, mayGo, reboot } from "./reboot.js";
import type { DriverState } from "./state.js";

/** After a longer break, a patch begins again on all hosts, because there may be new packages. */
const BREAK_MAX: Micros = DAY;

/** Takes a host out of service, and runs the command. One that has had no result is run again, so that no package stays half installed. */
export function installPatch(subject: Subject, note: Note, command: string): void {
  if (note.phase === "prepared" && !(isTakenOut(subject, note) && mayGo(subject, note))) return;
  const installed = subject.status.packages?.installed;
  if (note.phase === "prepared" && installed !== undefined)
    subject.host.update.packagesBefore = installed;
  const out = withStopped(note, subject.status);
  const step = { kind: "install", version: "", slot: "", command } as const;
  change(subject, step, { ...out, phase: "installing" }, { ...out, phase: "installed" });
}

/**
 * Reboots a patched host if it needs that or may, and otherwise has it judged as it runs.
 *
 * @param mayReboot - false if the rollout is ending or paused, or its window has closed
 */
export function finishPatch(subject: Subject, note: Note, mayReboot: boolean): void {
  const { host, status } = subject;
  const needsReboot = status.needsReboot || status.rebootDoubt !== undefined;
  if (needsReboot && mayReboot) {
    reboot(subject, note);
    return;
  }
  host.update.isCleared = false;
  // Without a boot ID, the running boot counts as the new one.
  const judged: Note = { ...note, phase: "rebooting", bootId: "" };
  change(subject, { kind: "note" }, note, needsReboot ? { ...judged, owesReboot: true } : judged);
}

/**
 * So the same command goes on where a driver was killed. After any other end it patches all hosts again, because a note does not
 * show which packages have been published since.
 */
export function joinUnfinishedPatch(state: DriverState): void {
  if (state.config.patch === undefined || state.patchBeganAt !== undefined) return;
  const beganAt = state.hosts.some(({ isChanged }) => isChanged)
    ? undefined
    : unfinishedPatch(state);
  if (beganAt !== undefined) state.patchBeganAt = beganAt;
}

/** When the patch began whose driver was killed; undefined if there is none. */
function unfinishedPatch({ config, hosts, startedAt }: DriverState): Micros | undefined {
  const key = patchKeyOf(config);
  const notes = hosts.flatMap(({ note }) =>
    note !== null && note.patch === key && note.version === "" ? note : [],
  );
  const beganAt = Math.max(...notes.map(({ rolloutAt }) => rolloutAt));
  const latest = notes.filter(({ rolloutAt }) => rolloutAt === beganAt);
  if (latest.every(({ hostAt }) => startedAt - hostAt >= BREAK_MAX)) return undefined;
  // A driver holds the claim of each host that still needs work, and releases all at its end.
  const isUnfinished = hosts.some(
    ({ claim }) => claim?.rolloutAt === beganAt && claim.driver !== config.driver,
  );
  return isUnfinished ? beganAt : undefined;
}
