import {
  type Misfit,
  PLAIN_SPEC,
  type PodSpec,
  type Quantities,
  runsDaemon,
  type Snapshot,
} from "../../models/kubernetes/index.js";
import { CARD, parts } from "./cards.js";
import { countCopies } from "./copies.js";
import type { CapacityQuestion, Fit, FitLimit } from "./forecast.js";
import type { Amounts, Inventory, PlacementRules, Resource } from "./inventory.js";
import type { Space } from "./space.js";
import { countEach } from "./typical.js";

export const NO_RULES: PlacementRules = { labels: [], tolerates: [], apart: [] };

interface Fits {
  readonly fit: Fit;
  readonly perHost: readonly number[];
  /** Why each host takes no more. Only Kubernetes says so. */
  readonly misfits?: readonly (Misfit | null)[];
}

/**
 * Answers how many more pods of a size or a manifest fit; null if neither is asked.
 *
 * @throws RangeError if the size names a resource that the inventory doesn't have
 */
export function fitsOf(
  { kubernetes, resources }: Inventory,
  space: Space,
  { fit, manifest, seed }: CapacityQuestion,
): Fits | null {
  if (manifest === undefined) {
    if (fit === null) return null;
    const size = sizeOf(resources, fit);
    if (kubernetes === undefined) return countFits(space, size);
    return scheduledFits(space, size, kubernetes, specOf(resources, size), seed);
  }
  const { admitted, name, replicas, spec } = manifest;
  const size = amountsOf(resources, spec.requests);
  let fits =
    kubernetes === undefined
      ? countFits(space, size)
      : scheduledFits(space, size, kubernetes, spec, seed);
  if (kubernetes !== undefined && admitted !== undefined && admitted.pods <= fits.fit.pods) {
    const admission = { refusal: admitted.refusal, otherwise: fits.fit.pods };
    const limited = scheduledFits(space, size, kubernetes, spec, seed, admitted.pods);
    fits = { ...limited, fit: { ...limited.fit, admission } };
  }
  if (manifest.isDaemonSet) fits = oneOnEachHost(space, fits, spec, kubernetes);
  const doubts = [...spec.doubts, ...(kubernetes === undefined ? lostIn(resources, spec) : [])];
  return {
    ...fits,
    fit: { ...fits.fit, manifest: name, doubts, ...(replicas !== undefined && { replicas }) },
  };
}

function oneOnEachHost(space: Space, fits: Fits, spec: PodSpec, snapshot?: Snapshot): Fits {
  const perHost = fits.perHost.map((pods) => Math.min(pods, 1));
  const isWanted = space.hosts.map((_, host) => {
    const node = snapshot?.nodes[host];
    return (
      isSized(space, host) && (node ? runsDaemon(node, spec) : space.hosts[host]?.isOpen === true)
    );
  });
  const full = space.hosts.filter((_, host) => isWanted[host] && perHost[host] === 0);
  const fit = summary(space, fits.fit.size, perHost, [], isWanted);
  return { perHost, fit: { ...fit, full: full.map(({ name }) => name) } };
}

/** The name of a resource in Kubernetes, and how many of the inventory's units make one of its own. */
export const nameOf = ({ alias, name }: Resource): string => alias ?? name;
export const unitsOf = ({ name }: Resource): number => (name === "gpu" ? CARD : 1);

/** Quantities of Kubernetes in the order and the units of the inventory. */
export const amountsOf = (resources: readonly Resource[], quantities: Quantities): Amounts =>
  resources.map((each) => (quantities[nameOf(each)] ?? 0) * unitsOf(each));

/** The pod that a question asks about, if any. */
export const askedSpec = (
  { resources }: Inventory,
  { fit, manifest }: CapacityQuestion,
): PodSpec | null =>
  manifest?.spec ?? (fit === null ? null : specOf(resources, sizeOf(resources, fit)));

/** How many pods of one size fit on the hosts that aren't away. */
export function roomIn(space: Space, size: Amounts): number {
  return space.accepting(NO_RULES).reduce((pods, isOpen, host) => {
    const room = isOpen && !space.isAway(host) ? least(roomsOf(space, host, size)) : 0;
    return Number.isFinite(room) ? pods + room : pods;
  }, 0);
}

/** The size of a pod in the order of the inventory's resources. Each pod counts as one of those that a host may have. */
function sizeOf(resources: readonly Resource[], fit: Readonly<Record<string, number>>): Amounts {
  const unknown = Object.keys(fit).find((each) => resources.every(({ name }) => name !== each));
  if (unknown !== undefined) throw new RangeError(`no host has the resource ${unknown}`);
  const sizes = new Map(Object.entries({ pods: 1, ...fit }));
  return resources.map(({ name }) => sizes.get(name) ?? 0);
}

/** A pod of this size that no rule of another pod selects by its namespace. */
function specOf(resources: readonly Resource[], size: Amounts): PodSpec {
  const sizes = resources.map((each, i) => [
    nameOf(each),
    Math.ceil((size[i] ?? 0) / unitsOf(each)),
  ]);
  const requests = { pods: 1, ...Object.fromEntries(sizes) };
  return { ...PLAIN_SPEC, namespace: "", requests, mayPreempt: false };
}

/** What a manifest asks for, and an inventory without the objects of Kubernetes cannot say. */
function lostIn(resources: readonly Resource[], spec: PodSpec): string[] {
  const known = new Set(["pods", ...resources.map(nameOf)]);
  const unknown = Object.keys(spec.requests).filter((name) => !known.has(name));
  const rules = [spec.nodeAffinity, spec.affinity, spec.antiAffinity, spec.spread, spec.ports];
  return [
    ...(Object.keys(spec.requests).length === 1 ? ["it requests nothing"] : []),
    ...unknown.map((name) => `it requests ${name}, and no host says how much it has`),
    ...(rules.some(({ length }) => length > 0) ? ["its rules need the nodes of Kubernetes"] : []),
  ];
}

const isSized = (space: Space, host: number): boolean => space.hosts[host]?.capacity != null;

/** How many pods of one size fit on each host, and what limits that. No packing matters, because all pods are equal. */
function countFits(space: Space, size: Amounts): Fits {
  const open = [...space.accepting(NO_RULES)].map((each) => each === 1);
  const rooms = space.hosts.map((_, host) => {
    return open[host] && isSized(space, host) ? roomsOf(space, host, size) : [];
  });
  const perHost = rooms.map(least).map((pods) => (Number.isFinite(pods) ? pods : 0));
  return { perHost, fit: summary(space, size, perHost, rooms, open) };
}

function scheduledFits(
  space: Space,
  size: Amounts,
  snapshot: Snapshot,
  spec: PodSpec,
  seed: number,
  limit?: number,
): Fits {
  const { counts, first, misfits, rooms, victims } = countCopies(snapshot, spec, seed, limit);
  const perHost = counts.map((count, host) => (isSized(space, host) ? count : 0));
  const open = misfits.map((each) => each?.filter !== "cordon" && each?.filter !== "taint");
  const byResource = (rooms ?? []).map((room, host) =>
    room === null || !isSized(space, host)
      ? []
      : space.resources.map((each) => room[nameOf(each)] ?? Number.POSITIVE_INFINITY),
  );
  const fit: Fit = {
    ...summary(space, size, perHost, byResource, open),
    first: first.flatMap((host) => (isSized(space, host) ? (space.hosts[host]?.name ?? []) : [])),
    preempts: victims,
    ...(misfits.includes(null) && sum(counts) !== limit && { isAtLeast: true }),
  };
  return { fit, perHost, misfits };
}

/** @param rooms - for each host, how many pods each resource is enough for; empty if something else keeps them away */
function summary(
  space: Space,
  size: Amounts,
  perHost: readonly number[],
  rooms: readonly (readonly number[])[],
  open: readonly boolean[],
): Fit {
  const limits = space.resources.flatMap(({ name }, i): FitLimit[] => {
    const hosts = rooms.filter((room, host) => room[i] === perHost[host] && room.length > 0).length;
    if (hosts === 0) return [];
    // The resource becomes unlimited. Without its entry, a host that states no other would look closed.
    const others = rooms.map((room) =>
      least(room.map((pods, other) => (other === i ? Number.POSITIVE_INFINITY : pods))),
    );
    const otherwise = sum(others);
    return [{ resource: name, hosts, otherwise: Number.isFinite(otherwise) ? otherwise : null }];
  });
  const gain = ({ otherwise }: FitLimit): number => otherwise ?? Number.POSITIVE_INFINITY;
  return {
    size,
    pods: sum(perHost),
    spread: [...countEach(perHost.filter((_, host) => isSized(space, host)))]
      .map(([each, hosts]) => ({ pods: each, hosts }))
      .sort((a, b) => b.pods - a.pods),
    limits: limits.sort((a, b) => compare(gain(b), gain(a)) || b.hosts - a.hosts),
    closed: open.filter((isOpen, host) => !isOpen && isSized(space, host)).length,
  };
}

/** How many pods each resource of a host is enough for. */
function roomsOf(space: Space, host: number, size: Amounts): number[] {
  return size.map((request, i) => {
    if (request <= 0) return Number.POSITIVE_INFINITY;
    const free = Math.max(0, space.freeOf(host, i));
    if (i !== space.gpu) return Math.floor(free / request);
    const [part, count] = parts(request);
    const cards = space.cards(host);
    // Without shared GPUs, a part takes a whole one.
    if (cards === null) return Math.floor(free / CARD / count);
    const fitting = cards.reduce((pods, left) => pods + Math.max(0, Math.floor(left / part)), 0);
    return Math.floor(fitting / count);
  });
}

const sum = (values: readonly number[]): number => values.reduce((total, each) => total + each, 0);

/** The smallest of some numbers; 0 without any. */
const least = (values: readonly number[]): number =>
  values.length === 0 ? 0 : Math.min(...values);

/** Compares numbers that may be infinite. */
const compare = (a: number, b: number): number => (a === b ? 0 : a - b);
