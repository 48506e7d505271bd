/**
 * Judges a host against itself: what it ran before its update, it must run afterwards. That needs no policy. The note keeps the
 * baseline, so the next driver has it too.
 */
import { nameMatches } from "../../kernel/index.js";
import { listNames } from "../../text/words/index.js";
import {
  type Baseline,
  describeUnlisted,
  describeUnread,
  type HostStatus,
  listenerName,
  parseListener,
} from "../status/index.js";
import type { Subject } from "./change.js";
import type { DriverPolicy } from "./config.js";
import type { Note } from "./events.js";
import { isOfRollout } from "./progress.js";
import { isOpen } from "./state.js";
import type { Symptom } from "./tracked.js";

/** The service of a name such as `program worker in shop.service`. */
const serviceOf = (name: string): string | undefined => /^program .* in (\S+)$/.exec(name)?.[1];

/** Whether the policy lets a part of a baseline disappear. A number names a port on all addresses, and a service its programs too. */
export function isIgnored({ ignored = [] }: DriverPolicy, name: string): boolean {
  const wider = [name, serviceOf(name) ?? name];
  const listener = parseListener(name);
  if (listener !== null)
    wider.push(`port ${listener.port}`, listenerName({ ...listener, address: undefined }));
  return ignored.some((pattern) => wider.some((each) => nameMatches(pattern, each)));
}

/** All names that a host answers to. Notes of earlier releases name a port of TCP only by its number. */
function presentNames(now: Baseline, varying: readonly string[]): Set<string> {
  const present = new Set([...now.required, ...now.optional, ...varying]);
  for (const listener of [...present].map(parseListener).filter((each) => each !== null)) {
    present.add(listenerName({ ...listener, address: undefined }));
    if (listener.protocol === "tcp") present.add(`port ${listener.port}`);
  }
  return present;
}

/**
 * Leaves out the ports that Linux may have chosen, and has chosen anew. Where the range of such ports is wide, a server's own
 * port may be in it too. So each lost port needs a new one on its address.
 */
function withoutRenumbered(lost: readonly string[], before: Baseline, now: Baseline): string[] {
  const { ephemeralFrom = Infinity } = before;
  const randomPortAddress = (name: string): string | null => {
    const listener = parseListener(name);
    const mayBeRandom = listener?.protocol === "tcp" && listener.port >= ephemeralFrom;
    return mayBeRandom ? (listener.address ?? "any") : null;
  };
  const known = new Set([...before.required, ...before.optional]);
  const added = [...now.required, ...now.optional].filter((name) => !known.has(name));
  const unmatched = added.map(randomPortAddress).filter((address) => address !== null);
  const present = new Set([...now.required, ...now.optional]);
  const gone = before.optional.filter((name) => !present.has(name));
  const unexplained: string[] = [];
  // Ports that are known to be random take their successors first, so that those cannot stand in for a server's port.
  for (const name of [...gone, ...lost]) {
    const index = unmatched.indexOf(randomPortAddress(name) ?? "");
    if (index >= 0) unmatched.splice(index, 1);
    else if (!gone.includes(name)) unexplained.push(name);
  }
  return unexplained;
}

/** The parts of a baseline that a host lacks. Empty if it doesn't say what it runs. */
export function lostFrom(
  before: Baseline | undefined,
  { baseline: now, failedUnits, restarted = [], varying = [] }: HostStatus,
): string[] {
  if (before === undefined || now === undefined) return [];
  const present = presentNames(now, varying);
  const missing = before.required.filter((name) => !present.has(name));
  // A service that is missing stands for its programs.
  const lost = missing.filter((name) => !missing.includes(serviceOf(name) ?? ""));
  // A service whose restarts are slower than its start limit never counts as failed.
  const crashed = restarted.filter(({ hasCrashed }) => hasCrashed).map(({ name }) => name);
  const broken = new Set([...failedUnits, ...crashed]);
  return [
    ...withoutRenumbered(lost, before, now),
    ...before.optional.filter((name) => broken.has(name)),
  ];
}

/** What a host has lost by its update; null if nothing. */
export function baselineSymptom(
  { state, host, status }: Subject,
  note: Note | null = host.note,
): Symptom | null {
  if (note?.baseline === undefined || !(isOpen(note) || isOfRollout(state, note))) return null;
  const [unread] = describeUnread(status, ["baseline"]);
  if (unread !== undefined) return { detail: unread, isOwn: false, isUnknown: true };
  const excused = note.isOut ? (note.stopped ?? []) : [];
  const lost = lostFrom(note.baseline, status).filter(
    (name) =>
      !excused.includes(name) &&
      !excused.includes(serviceOf(name) ?? name) &&
      !isIgnored(state.config.policy, name),
  );
  if (lost.length === 0) return null;
  const [unlisted] = describeUnlisted(status.unlisted, lost);
  if (unlisted !== undefined) return { detail: unlisted, isOwn: false, isUnknown: true };
  const were = lost.length === 1 ? "was" : "were";
  const detail = `${listNames(lost)} ${were} up before the update, but not now`;
  const isFinal = lost.some((name) => status.failedUnits.includes(name));
  return { detail, isOwn: true, ...(isFinal && { isFinal }) };
}

/** The baseline for the note of a new update. After trouble it includes the earlier one, which has what the host has lost. */
export function baselineFor(
  version: string,
  old: Note | null,
  { baseline: now, restarted = [] }: HostStatus,
): Pick<Note, "baseline"> {
  const hadTrouble =
    old?.version === version &&
    (old.failure !== null || (old.verdict?.state ?? "recovered") !== "recovered");
  const known = [hadTrouble ? old.baseline : undefined, now].filter((each) => each !== undefined);
  if (known.length === 0) return {};
  const workers = restarted.filter(({ hasCrashed }) => !hasCrashed).map(({ name }) => name);
  const required = new Set(known.flatMap((each) => each.required));
  const optional = new Set([...known.flatMap((each) => each.optional), ...workers]);
  const ephemeralFrom = Math.min(...known.map((each) => each.ephemeralFrom ?? Infinity));
  return {
    baseline: {
      required: [...required],
      optional: [...optional.difference(required)],
      ...(ephemeralFrom < Infinity && { ephemeralFrom }),
    },
  };
}

/** Notes what the commands of `before` have stopped. It may stay down until those of `after` have run. */
export function withStopped(note: Note, status: HostStatus): Note {
  if (!note.isOut || note.baseline === undefined || note.stopped !== undefined) return note;
  return { ...note, stopped: lostFrom(note.baseline, status) };
}

/** Fills in the list of packages, which a look leaves out while it stays the same, because each look is in the log. */
export function withKnownPackages(status: HostStatus, last: HostStatus | null): HostStatus {
  const [packages, known] = [status.packages, last?.packages];
  const isSame = packages?.installed === undefined && packages?.stamp === known?.stamp;
  return isSame && known !== undefined ? { ...status, packages: known } : status;
}
