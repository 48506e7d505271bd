/** Compares the residents of a watched node with those before its reboot, and with those of other nodes. */
import type { Micros } from "../../../kernel/index.js";
import {
  lostResidents,
  lostResidentsText,
  type Resident,
  readyResidents,
} from "../../rollout/index.js";
import type { KnownNode, NodeWatch } from "../state.js";

/** One look may show the pods of the last boot, or a pod between two crashes. */
const LOOKS_IN_A_ROW = 2;

interface Look {
  readonly at: Micros;
  readonly bootId: string;
  readonly seen: readonly Resident[];
}

/** Takes a look before the reboot. One bad look drops no resident, because it may show the shutdown. */
export function expectResidents(watch: NodeWatch, { at, bootId, seen }: Look): void {
  const ready = readyResidents(seen);
  const expected = [...new Set([...(watch.residents?.ready ?? []), ...ready])];
  watch.residents = {
    isUncompared: false,
    expected,
    lookedAt: at,
    bootId,
    ready,
    goodLooks: 0,
    excused: [],
    loss: null,
  };
}

/**
 * Takes a look after the reboot.
 *
 * @param witnessed - gives the residents of all witnesses, which costs a walk over the hosts
 */
export function compareResidents(
  watch: NodeWatch,
  { at, bootId, seen }: Look,
  witnessed: () => readonly Resident[],
): void {
  const before = watch.residents;
  const expected = before?.expected ?? [];
  const unready = lostResidents(expected, seen);
  const others = unready.length > 0 ? witnessed() : [];
  const excused = unready.map(({ name }) => name).filter((name) => isExcused(watch, name, others));
  const pods = unready.filter(({ name }) => !excused.includes(name));
  const earlierLooks = before?.bootId === bootId ? before.goodLooks : 0;
  const goodLooks = pods.length > 0 ? 0 : earlierLooks + 1;
  let loss = goodLooks < LOOKS_IN_A_ROW ? (before?.loss ?? null) : null;
  if (pods.length > 0) {
    // Pods start only once their node is ready, so they have their own time.
    if (loss === null && watch.phase === "away") watch.since = at;
    loss = { pods, since: loss?.since ?? at };
  }
  watch.residents = {
    isUncompared: before?.isUncompared ?? true,
    expected,
    lookedAt: at,
    bootId,
    ready: readyResidents(seen),
    goodLooks,
    excused,
    loss,
  };
}

/** It takes most of the witnesses, because any cluster has some broken pods. */
function isExcused(
  { phase, residents }: NodeWatch,
  name: string,
  witnessed: readonly Resident[],
): boolean {
  // It has failed here long before it failed elsewhere.
  if (phase === "lost" && residents?.loss?.pods.some((pod) => pod.name === name)) return false;
  const peers = witnessed.filter((pod) => pod.name === name);
  if (peers.length === 0) return residents?.excused.includes(name) ?? false;
  return 2 * peers.filter(({ isReady }) => !isReady).length > peers.length;
}

/** Whether the looks have shown all that a node needs in its present boot. */
export function areResidentsBack({ residents }: NodeWatch, { bootId }: KnownNode): boolean {
  if (residents === undefined || residents.expected.length === 0) return true;
  return residents.bootId === bootId && residents.goodLooks >= LOOKS_IN_A_ROW;
}

/** Whether the listing of this moment has missed a resident. */
export const missesResident = ({ residents }: NodeWatch, now: Micros): boolean =>
  residents?.lookedAt === now && residents.loss !== null && residents.goodLooks === 0;

/** Names the pods that count against a release, in a clause; null if there are none. */
export function lostPodsText(watches: readonly NodeWatch[]): string | null {
  const pods = watches.flatMap(({ residents }) => residents?.loss?.pods ?? []);
  return pods.length === 0 ? null : lostResidentsText(pods, "this release");
}
