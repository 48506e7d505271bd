/**
 * Judges a host against itself: what it ran before its update, it must run afterwards. That needs no policy. The note keeps the
 * baseline, so the next driver has it too.
 */
import { nameMatches } from "../../kernel/index.js";
import { listNames } from "../../text/words/index.js";
import { type Baseline, describeUnread, type HostStatus } from "../status/index.js";
import type { Subject } from "./change.js";
import type { DriverPolicy } from "./config.js";
import type { Note } from "./events.js";
import { isOfRollout } from "./progress.js";
import { isOpen } from "./state.js";
import type { Symptom } from "./tracked.js";

/** Whether the policy lets a service, a mount or a port disappear. */
export const isIgnored = ({ ignored = [] }: DriverPolicy, name: string): boolean =>
  ignored.some((pattern) => nameMatches(pattern, name));

/** The parts of a baseline that a host lacks. Empty if it doesn't say what it runs. */
export function lostFrom(
  before: Baseline | undefined,
  { baseline: now, failedUnits, restarted = [] }: HostStatus,
): string[] {
  if (before === undefined || now === undefined) return [];
  const present = new Set([...now.required, ...now.optional]);
  // A service whose restarts are slower than its start limit never counts as failed.
  const crashed = restarted.filter(({ hasCrashed }) => hasCrashed).map(({ name }) => name);
  const broken = new Set([...failedUnits, ...crashed]);
  return [
    ...before.required.filter((name) => !present.has(name)),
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
    (name) => !excused.includes(name) && !isIgnored(state.config.policy, name),
  );
  if (lost.length === 0) return null;
  const were = lost.length === 1 ? "was" : "were";
  return { detail: `${listNames(lost)} ${were} up before the update, but not now`, isOwn: true };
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
  return { baseline: { required: [...required], optional: [...optional.difference(required)] } };
}

/** Notes what the commands of `before` have stopped. It may stay down until those of `after` have run. */
export function withStopped(note: Note, status: HostStatus): Note {
  if (!note.isOut || note.baseline === undefined || note.stopped !== undefined) return note;
  return { ...note, stopped: lostFrom(note.baseline, status) };
}
