/** The volumes of pods, as folders on the disks of their nodes. So they share the journal and the faults of the node. */
import fs from "node:fs";
import { posix } from "node:path";
import { CONTAINER_FOLDERS } from "../../runs/index.js";
import {
  type ContainerSpec,
  type PodContainer,
  type PodVolume,
  secretsOf,
} from "../../scenario/index.js";
import {
  type Content,
  type Disk,
  Disks,
  FileData,
  type FileNode,
  type Overlay,
} from "../files/index.js";
import { outside, type ProgramRun } from "../runtime/index.js";
import { textOfValue } from "./environment.js";
import { create, provide, remove } from "./node-files.js";
import type { Sandbox } from "./sandbox.js";

const { S_IFDIR, S_IFREG } = fs.constants;
const SET_GROUP_ID = 0o2000;

/** A new disk belongs to root, so another user needs `fsGroup`. Some provisioners are milder. */
const MODES = { emptyDir: 0o777, files: 0o1777, claim: 0o755, hostPath: 0o755 } as const;

type Mount = NonNullable<ContainerSpec["volumes"]>[number];
type Claim = Extract<PodVolume, { kind: "claim" }>;
type Files = Extract<PodVolume, { kind: "files" }>;

/** Scripts write their last words there. */
const TERMINATION_LOG: Mount = {
  type: "bind",
  source: "/dev/null",
  target: "/dev/termination-log",
};

const claimOf = ({ name, namespace }: Sandbox, { claim, isPerPod, volume }: Claim): string =>
  `claim.${namespace}.${volume ?? (isPerPod ? `${claim}-${name}` : claim)}`;
const folderOfPod = ({ id }: Sandbox): string => `${CONTAINER_FOLDERS.volumes}/pod.${id}`;

function folderOf(sandbox: Sandbox, volume: PodVolume): string {
  if (volume.kind === "claim") return `${CONTAINER_FOLDERS.volumes}/${claimOf(sandbox, volume)}`;
  if (volume.kind === "hostPath")
    return posix.resolve(CONTAINER_FOLDERS.host + posix.resolve("/", volume.path));
  return `${folderOfPod(sandbox)}/${volume.name}`;
}

/** The data of the files below a folder. */
export const contentsBelow = (overlay: Overlay, folder: FileNode): Content[] =>
  [...overlay.tree("/", folder)].flatMap(([, { data }]) => (data?.size ? [data.latest] : []));

export class Volumes {
  /** By claim, the pods that have attached it since it last moved. They are all on one node. */
  readonly #holders = new Map<string, Sandbox[]>();

  constructor(private readonly run: ProgramRun) {}

  #diskOf({ node }: Sandbox): Disk {
    return Disks.of(this.run.daemon(node));
  }

  #claimsOf(sandbox: Sandbox): Claim[] {
    return sandbox.workload.volumes.flatMap((each) =>
      each.kind === "claim" && !each.isShared ? each : [],
    );
  }

  /**
   * Says which pod on another node still has one of its claims; null if none has.
   *
   * @param isPresent - whether the API still has a pod. That of a node without power keeps its claims
   */
  obstacleOf(sandbox: Sandbox, isPresent: (holder: Sandbox) => boolean): string | null {
    for (const claim of this.#claimsOf(sandbox)) {
      const holder = this.#holders.get(claimOf(sandbox, claim))?.find(isPresent);
      if (holder === undefined || holder.node === sandbox.node) continue;
      const node = this.run.simulation.name(holder.node);
      return `it waits for the claim ${claim.claim} (${claim.place}), which only one node can attach, and ${holder.name} has it on ${node}`;
    }
    return null;
  }

  /** Removes the emptyDirs that were in memory during an earlier boot, and returns their data. Call it before `mount`. */
  emptyMemory(sandbox: Sandbox): Map<PodVolume, Content[]> {
    const volumes = sandbox.workload.volumes.filter(
      (each) => each.kind === "emptyDir" && each.isInMemory,
    );
    const contents = this.#contentsOf(sandbox, volumes);
    for (const volume of volumes) remove(this.#diskOf(sandbox).overlay, folderOf(sandbox, volume));
    return contents;
  }

  #contentsOf(sandbox: Sandbox, volumes: readonly PodVolume[]): Map<PodVolume, Content[]> {
    const { overlay } = this.#diskOf(sandbox);
    return new Map(
      volumes.map((volume) => [
        volume,
        contentsBelow(overlay, provide(overlay, folderOf(sandbox, volume))),
      ]),
    );
  }

  /** Call it within a turn, for the times of new files. */
  mount(sandbox: Sandbox): void {
    for (const claim of this.#claimsOf(sandbox)) {
      const holders = this.#holders.get(claimOf(sandbox, claim)) ?? [];
      const moves = holders[0] !== undefined && holders[0].node !== sandbox.node;
      if (moves) this.#move(holders[0] as Sandbox, sandbox, folderOf(sandbox, claim));
      this.#holders.set(claimOf(sandbox, claim), moves ? [sandbox] : [...holders, sandbox]);
    }
    const { overlay } = this.#diskOf(sandbox);
    for (const volume of sandbox.workload.volumes) {
      const folder = folderOf(sandbox, volume);
      // A Secret or a ConfigMap may have changed while the node was down.
      if (volume.kind === "files" && sandbox.issued) remove(overlay, folder);
      let isNew = false;
      const top = provide(overlay, folder, () => {
        isNew = true;
        return create(overlay, S_IFDIR | MODES[volume.kind]);
      });
      if (volume.kind === "files") this.#fill(sandbox, volume, folder);
      // `SetUpAt` in empty_dir.go leaves one alone that an earlier boot has made.
      const staysAsIs = volume.kind === "emptyDir" && !isNew;
      if (!staysAsIs) this.#giveToGroup(sandbox, volume, top);
    }
  }

  /** `changeFilePermission` in pkg/volume/volume_linux.go. */
  #giveToGroup(sandbox: Sandbox, volume: PodVolume, top: FileNode): void {
    const { fsGroup } = sandbox.workload;
    if (fsGroup === undefined || volume.kind === "hostPath") return;
    if (volume.kind === "claim" && this.#keepsModes(sandbox, top)) return;
    for (const [, node] of this.#diskOf(sandbox).overlay.tree(folderOf(sandbox, volume), top)) {
      if (node.isLink) continue;
      node.gid = fsGroup;
      node.mode |=
        (volume.kind === "files" ? 0o440 : 0o660) | (node.isDirectory ? SET_GROUP_ID | 0o110 : 0);
    }
  }

  /** `requiresPermissionChange` in pkg/volume/volume_linux.go looks only at the top folder. */
  #keepsModes({ workload: { fsGroup, keepsModes } }: Sandbox, { gid, mode }: FileNode): boolean {
    const wanted = SET_GROUP_ID | 0o770;
    return keepsModes === true && gid === fsGroup && (mode & wanted) === wanted;
  }

  /** Replaces the files of a volume, after a change of a ConfigMap or a Secret. Call it within a turn. */
  refresh(sandbox: Sandbox, former: Files, volume: Files): void {
    const { overlay } = this.#diskOf(sandbox);
    const folder = folderOf(sandbox, volume);
    for (const { path } of former.files) remove(overlay, posix.join(folder, path));
    this.#fill(sandbox, volume, folder);
    this.#giveToGroup(sandbox, volume, provide(overlay, folder));
  }

  #fill(sandbox: Sandbox, { files }: Files, folder: string): void {
    const { overlay } = this.#diskOf(sandbox);
    const secrets = secretsOf(this.run.simulation.scenario);
    for (const { path, mode, value } of files) {
      const text = secrets.reveal(textOfValue(this.run, sandbox, value));
      const data = new FileData(Buffer.from(text, value.kind === "base64" ? "base64" : "utf8"));
      provide(overlay, posix.join(folder, path), () =>
        Object.assign(create(overlay, S_IFREG | mode), { data }),
      );
    }
  }

  /** Names that were hard links become files of their own. */
  #move(holder: Sandbox, next: Sandbox, folder: string): void {
    const [from, to] = [this.#diskOf(holder).overlay, this.#diskOf(next).overlay];
    for (const [path, { mode, uid, gid, target, times, data }] of from.tree(
      folder,
      provide(from, folder),
    )) {
      const copy = {
        uid,
        gid,
        target,
        times: { ...times },
        data: data && new FileData(data.latest),
      };
      provide(to, path, () => Object.assign(to.create(mode), copy));
    }
    remove(from, folder);
  }

  mountsOf(sandbox: Sandbox, { mounts }: PodContainer, variables: Record<string, string>): Mount[] {
    const { overlay } = this.#diskOf(sandbox);
    const own = mounts.map(({ volume: name, target, subPath, isReadOnly }): Mount => {
      const volume = sandbox.workload.volumes.find((each) => each.name === name);
      if (volume === undefined) throw new Error(`${sandbox.name} has no volume ${name}`);
      const place = { target, read_only: isReadOnly === true || volume.kind === "files" };
      if (volume.kind === "claim" && volume.isShared) {
        const source = claimOf(sandbox, volume);
        return {
          type: "volume",
          source,
          nocopy: true,
          shared_with: "pods on other nodes",
          ...place,
        };
      }
      const folder = folderOf(sandbox, volume);
      const below = subPath ? textOfValue(this.run, sandbox, subPath, variables) : "";
      const source = posix.resolve(folder + posix.resolve("/", below));
      // The kubelet makes a missing subPath like the volume's own folder.
      const { mode, gid } = provide(overlay, folder);
      provide(overlay, source, () => Object.assign(create(overlay, mode), { gid }));
      return { type: "bind", source, ...place };
    });
    return [TERMINATION_LOG, ...own];
  }

  /** Removes what lasts only as long as the pod. Returns the data of each volume that does not follow it. */
  unmount(sandbox: Sandbox): Map<PodVolume, Content[]> {
    const disk = this.#diskOf(sandbox);
    const { overlay } = disk;
    // The unmount of a claim syncs it.
    if (this.#claimsOf(sandbox).length > 0) outside(() => disk.writeBack());
    const removed = this.#contentsOf(
      sandbox,
      sandbox.workload.volumes.filter(({ kind }) => kind === "emptyDir" || kind === "hostPath"),
    );
    remove(overlay, folderOfPod(sandbox));
    disk.removedContainer();
    return removed;
  }
}
