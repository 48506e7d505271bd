/**
 * Each container of Compose has a host of its own, and so its own copy of a volume or a bind mount that several have. That is true
 * to Docker until one of them could see what another has changed. The run then ends without a verdict.
 */
import { posix } from "node:path";
import { ANONYMOUS_VOLUME, CONTAINER_FOLDERS } from "../../../runs/index.js";
import { Disks, type Overlay } from "../../files/index.js";
import type { ProgramRun } from "../../runtime/index.js";
import { fail } from "../abi/index.js";
import { attached, type Kernel } from "../kernel/index.js";

/**
 * By paths on the disk, which are the same on all hosts, the hosts that have changed each. A last slash stands for a folder's names,
 * and what follows two slashes for a file's locks.
 */
type Writers = Map<string, Set<string>>;

/** A warm start begins with the disks of another run, whose changes still count. */
const writersOfDisk = new WeakMap<Overlay, Writers>();

const writersIn = attached((_: ProgramRun): Writers => {
  const earlier = Disks.earlierOverlays().flatMap((each) => writersOfDisk.get(each) ?? []);
  return new Map([...(earlier[0] ?? [])].map(([key, hosts]) => [key, new Set(hosts)]));
});

/** Those who would see a change without looking again, because they have a file open, mapped or watched. */
const holdersIn = attached((_: ProgramRun) => new Map<string, Set<{ readonly kernel: Kernel }>>());

const ANONYMOUS = `${CONTAINER_FOLDERS.volumes}/${ANONYMOUS_VOLUME}`;
const ADVICE =
  "Each container has its own copy there, so give each its own volume, or leave one out with --without";

function followsChanges({ owner }: Kernel): boolean {
  const { scenario } = owner.run.simulation;
  return scenario.procfile?.services !== undefined;
}

/** Undefined if no other container can have the path. */
function keyOf(kernel: Kernel, path: string): string | undefined {
  const { container } = kernel;
  if (container === null || !followsChanges(kernel)) return undefined;
  const { type, source, target } = container.mountOf(path);
  const isNamed = type === "bind" || (type === "volume" && !source.path.startsWith(ANONYMOUS));
  return isNamed ? source.path + path.slice(target.length) : undefined;
}

function checkUnchanged(kernel: Kernel, key: string, action: string, done = "changed"): void {
  for (const writer of writersIn(kernel.owner.run).get(key) ?? []) {
    if (writer === kernel.owner.host) continue;
    kernel.giveUp(`${action}, which ${writer} has ${done} in a volume that they share. ${ADVICE}`);
    fail("EIO");
  }
}

/** Call it for each part of a path, because another container may have made or moved a folder on the way. */
export function checkSharedLookup(kernel: Kernel, path: string): void {
  const key = keyOf(kernel, path);
  // Docker has made a folder that is mounted, so it was there before any container could.
  if (key !== undefined && !kernel.container?.mountedAt(path)?.isDirectory)
    checkUnchanged(kernel, key, `looked for ${path}`);
}

export function checkSharedListing(kernel: Kernel, folder: string): void {
  const key = keyOf(kernel, folder);
  if (key !== undefined) checkUnchanged(kernel, `${key}/`, `listed ${folder}`);
}

/** Notes that a line sees later changes of a file, or of those in a folder. That ends with the line, or with the returned function. */
export function holdShared(kernel: Kernel, path: string): (() => void) | undefined {
  const key = keyOf(kernel, path);
  if (key === undefined) return undefined;
  const holders = holdersIn(kernel.owner.run).getOrInsert(key, new Set());
  const holder = { kernel };
  holders.add(holder);
  return () => void holders.delete(holder);
}

/** @param isOfName - whether the name is added or removed */
export function noteSharedChange(kernel: Kernel, path: string, isOfName: boolean): void {
  const key = keyOf(kernel, path);
  if (key === undefined) {
    refuseAnyChange(kernel, path);
    return;
  }
  const { run, host } = kernel.owner;
  const folder = posix.dirname(key);
  for (const held of [key, folder])
    for (const { kernel: other } of holdersIn(run).get(held) ?? []) {
      if (other.owner.host === host || !other.owner.isAlive) continue;
      kernel.giveUp(
        `changed ${path}, which ${other.owner.host} has open or watches in a volume that they share. ${ADVICE}`,
      );
      fail("EIO");
    }
  const writers = writersIn(run);
  writersOfDisk.set(kernel.disk.overlay, writers);
  for (const changed of isOfName ? [key, `${folder}/`] : [key])
    writers.getOrInsert(changed, new Set()).add(host);
}

/** A lock excludes nobody on another host. Containers that only write a file would not meet otherwise. */
export function noteSharedLock(kernel: Kernel, path: string, isExclusive: boolean): void {
  const key = keyOf(kernel, path);
  if (key === undefined) return;
  const [exclusive, shared] = [`${key}//exclusive`, `${key}//shared`];
  for (const conflicting of isExclusive ? [exclusive, shared] : [exclusive])
    checkUnchanged(kernel, conflicting, `locked ${path}`, "locked");
  const lockers = writersIn(kernel.owner.run);
  lockers.getOrInsert(isExclusive ? exclusive : shared, new Set()).add(kernel.owner.host);
}

/** For the claims of pods, the first write ends the run. */
function refuseAnyChange(kernel: Kernel, path: string): void {
  const shared = kernel.container?.mountOf(path).shared;
  if (shared === undefined || followsChanges(kernel)) return;
  kernel.giveUp(
    `wrote ${path} in the volume ${shared.volume}, which it shares with ${shared.others}. Each container has a host of its own, so no other would see that. Give each a volume, or leave one out with --without`,
  );
  fail("EROFS");
}
