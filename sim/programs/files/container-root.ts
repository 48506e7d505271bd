/**
 * The files of a container, as a view of its host's disk. Its layer and its volumes are folders there, so they share the journal
 * and the faults of the host, and any number of containers fit on one.
 */
import fs from "node:fs";
import { posix } from "node:path";
import type { UnpackedImage } from "../../images/index.js";
import { ANONYMOUS_VOLUME, CONTAINER_FOLDERS } from "../../runs/index.js";
import type { ContainerSpec } from "../../scenario/index.js";
import { outside } from "../runtime/index.js";
import type { Content } from "./content.js";
import { Errno } from "./errors.js";
import { FileData } from "./file-data.js";
import type { FileNode } from "./file-node.js";
import { LINKS_MAX, type Overlay } from "./overlay.js";

const { S_IFDIR, S_IFREG } = fs.constants;

type MountSpec = NonNullable<ContainerSpec["volumes"]>[number];

/** A node with its path, which has no links. */
interface Placed {
  readonly node: FileNode;
  readonly path: string;
}

interface ContainerMount {
  /** In the container, and without links; "" for the root. */
  readonly target: string;
  readonly source: Placed;
  readonly type: MountSpec["type"] | "layer";
  readonly isReadOnly: boolean;
  /** Whether it is a mount of /dev/null. Its source then only holds the place. */
  readonly isNull?: boolean;
  /** Of a volume that containers on other hosts have too. */
  readonly shared?: { readonly volume: string; readonly others: string };
}

/** The engine makes these up, but a listing must show them. */
const MADE_UP = { folders: ["/dev", "/proc", "/sys"], inEtc: ["hosts", "hostname", "resolv.conf"] };

const SHARED_MEMORY = "/dev/shm";

/** It lasts for one start. What an earlier start has left on the disk is used again. */
export class ContainerRoot {
  /** A later one hides an earlier one. */
  readonly mounts: [layer: ContainerMount, ...others: ContainerMount[]];
  readonly directory: string;
  /** By their real paths, the names of the files that were mapped into memory. */
  readonly mappedNames = new Map<string, string>();

  /** @param name - of its layer, among those of the host @throws Errno if a mount has no place */
  constructor(
    private readonly overlay: Overlay,
    private readonly name: string,
    readonly image: UnpackedImage,
    readonly spec: ContainerSpec,
  ) {
    const layer = `${CONTAINER_FOLDERS.layers}/${name}`;
    const source = this.#provide("disk", layer, () =>
      overlay.ofImage({ image, entry: image.root, path: layer }),
    );
    this.mounts = [{ target: "", source, type: "layer", isReadOnly: spec.read_only === true }];
    for (const path of [...MADE_UP.folders, ...Object.keys(image.settings.Volumes ?? {})])
      this.#provide("container", path);
    const etc = this.#provide("container", "/etc").node;
    for (const file of MADE_UP.inEtc)
      if (overlay.child(etc, file) === null)
        overlay.attach(etc, file, this.#create(S_IFREG | 0o644));
    const mounts: MountSpec[] = [{ type: "tmpfs", target: SHARED_MEMORY }, ...(spec.volumes ?? [])];
    // The volumes that an image declares can be written, even if its other files cannot.
    for (const [i, target] of Object.keys(
      (spec.read_only && image.settings.Volumes) || {},
    ).entries()) {
      const source = `${ANONYMOUS_VOLUME}${name.replaceAll("/", "-")}-${i}`;
      if (mounts.every((each) => posix.resolve(each.target) !== posix.resolve(target)))
        mounts.push({ type: "volume", source, target });
    }
    const depthOf = ({ target }: MountSpec): number => posix.resolve(target).split("/").length;
    for (const mount of mounts.sort((a, b) => depthOf(a) - depthOf(b))) this.#mount(mount);
    for (const { target, content, mode = 0o444, uid = 0, gid = 0 } of spec.files ?? []) {
      const data = new FileData(Buffer.from(content));
      const file = Object.assign(this.#create(S_IFREG | mode), { data, uid, gid });
      this.#attach({ target, source: this.#inMemory(file), type: "tmpfs", isReadOnly: true });
    }
    this.directory =
      this.#provide("container", spec.working_dir ?? image.settings.WorkingDir ?? "/").path || "/";
  }

  get node(): FileNode {
    return this.mounts[0].source.node;
  }

  /** @param path - in the container, and without links */
  mountOf(path: string): ContainerMount {
    return (
      this.mounts.findLast(({ target }) => `${path}/`.startsWith(`${target}/`)) ?? this.mounts[0]
    );
  }

  /** What is mounted at exactly this path. */
  mountedAt(path: string): FileNode | undefined {
    return this.mounts.findLast(({ target }) => target === path)?.source.node;
  }

  pathOnDisk(path: string): string {
    const { source, target } = this.mountOf(path);
    return source.path + path.slice(target.length);
  }

  /** Gives it the /dev/shm of an IPC namespace, which other containers may have too. A mount of the user still hides that. */
  joinSharedMemory(namespace: string, isNew: boolean): void {
    const above = this.#provide("disk", `${CONTAINER_FOLDERS.memory}/ipc`);
    const name = encodeURIComponent(namespace);
    if (isNew) this.overlay.attach(above.node, name, this.#create(S_IFDIR | 0o1777));
    const source = this.#provide("disk", `${above.path}/${name}`);
    const index = this.mounts.findIndex(({ target }) => target === SHARED_MEMORY);
    // An image can have a link there.
    if (index < 0) return;
    this.mounts[index] = { target: SHARED_MEMORY, source, type: "tmpfs", isReadOnly: false };
  }

  /** Its layer and its anonymous volumes. `docker compose up` hands those volumes to the next container. */
  #ownMounts(by?: "up"): ContainerMount[] {
    const anonymous = `${CONTAINER_FOLDERS.volumes}/${ANONYMOUS_VOLUME}`;
    return this.mounts.filter(
      ({ type, source }) => type === "layer" || (by !== "up" && source.path.startsWith(anonymous)),
    );
  }

  /** The data of the files that it has written and that go with it, by folder. */
  writtenFiles(by?: "up"): Map<string, Content[]> {
    const volumes = Object.keys(this.image.settings.Volumes ?? {});
    const written = new Map<string, Content[]>();
    for (const { source, target } of this.#ownMounts(by)) {
      for (const [path, { data }] of this.overlay.tree(target || "/", source.node)) {
        if (!data?.size) continue;
        const volume = target || volumes.find((each) => path.startsWith(posix.join(each, "/")));
        written.getOrInsert(volume ?? posix.dirname(path), []).push(data.latest);
      }
    }
    return written;
  }

  /** Removes its layer and its anonymous volumes. Returns how many written files they had, and the folder with the most data. */
  remove(by?: "up"): { readonly files: number; readonly folder: string } {
    const { overlay } = this;
    const written = [...this.writtenFiles(by)];
    if (by === "up")
      overlay.attach(this.#provide("disk", CONTAINER_FOLDERS.prepared).node, this.spec.name, null);
    for (const { source } of this.#ownMounts(by)) {
      const { parent, name } = overlay.locate(source.path);
      overlay.attach(parent, name, null);
    }
    const sizeOf = (files: readonly Content[]): number =>
      files.reduce((sum, { size }) => sum + size, 0);
    return {
      files: written.reduce((sum, [, files]) => sum + files.length, 0),
      folder: written.sort(([, a], [, b]) => sizeOf(b) - sizeOf(a))[0]?.[0] ?? "",
    };
  }

  /** Whether the command `prepare` has succeeded. The mark is outside the layer, so that it outlives the container. */
  get isPrepared(): boolean {
    const marks = this.#provide("disk", CONTAINER_FOLDERS.prepared);
    return this.overlay.child(marks.node, this.spec.name) !== null;
  }

  markPrepared(): void {
    this.#provide("disk", `${CONTAINER_FOLDERS.prepared}/${this.spec.name}`);
  }

  #mount(mount: MountSpec): void {
    const { type, target } = mount;
    if (type === "bind" && outside(() => posix.resolve(mount.source)) === "/dev/null") {
      // A device can be written on a read-only mount too.
      const source = this.#inMemory(this.#create(S_IFREG | 0o666));
      this.#attach({ target, source, type, isReadOnly: false, isNull: true });
      return;
    }
    this.#attach({
      target,
      source: this.#sourceOf(mount),
      type,
      isReadOnly: mount.read_only === true,
      ...(type === "volume" &&
        mount.shared_with && { shared: { volume: mount.source, others: mount.shared_with } }),
    });
  }

  /** @param mount - its target may have links */
  #attach(mount: ContainerMount): void {
    const { isDirectory } = mount.source.node;
    const point = this.#provide("container", mount.target, () =>
      this.#create((isDirectory ? S_IFDIR : S_IFREG) | 0o755),
    );
    if (point.node.isDirectory !== isDirectory) throw new Errno("ENOTDIR");
    this.mounts.push({ ...mount, target: point.path });
  }

  #sourceOf(mount: MountSpec): Placed {
    if (mount.type === "bind")
      return this.#provide(
        "disk",
        outside(() => posix.resolve(mount.source)),
      );
    if (mount.type === "volume") {
      const path = `${CONTAINER_FOLDERS.volumes}/${mount.source}`;
      // A new volume gets the files and the owner that the image has there.
      const origin = this.#provide("container", mount.target).node.real?.origin;
      return this.#provide(
        "disk",
        path,
        origin && !mount.nocopy ? () => this.overlay.ofImage({ ...origin, path }) : undefined,
      );
    }
    return this.#inMemory(this.#create(S_IFDIR | 0o1777));
  }

  /** Gives the source of the next mount a place that each start replaces, and that `--out` does not keep. */
  #inMemory(node: FileNode): Placed {
    const above = this.#provide("disk", `${CONTAINER_FOLDERS.memory}/${this.name}`);
    const name = `${this.mounts.length}`;
    this.overlay.attach(above.node, name, node);
    return { node, path: `${above.path}/${name}` };
  }

  #create(mode: number): FileNode {
    return Object.assign(this.overlay.create(mode), { uid: 0, gid: 0 });
  }

  /** Follows a path, and makes the folders that are missing. @param make - makes its last part instead */
  #provide(where: "disk" | "container", whole: string, make?: () => FileNode): Placed {
    const { overlay } = this;
    const top = { node: where === "disk" ? overlay.root : this.node, path: "" };
    const parts = whole.split("/").filter(Boolean);
    const trail: Placed[] = [];
    let links = 0;
    for (let name = parts.shift(); name !== undefined; name = parts.shift()) {
      if (name === "..") trail.pop();
      if (name === "." || name === "..") continue;
      const above = trail.at(-1) ?? top;
      if (!above.node.isDirectory) throw new Errno("ENOTDIR");
      const path = `${above.path}/${name}`;
      let node = (where === "container" && this.mountedAt(path)) || overlay.child(above.node, name);
      if (node === null) {
        node = make && parts.length === 0 ? make() : this.#create(S_IFDIR | 0o755);
        overlay.attach(above.node, name, node);
      }
      if (node.isLink) {
        if (++links > LINKS_MAX) throw new Errno("ELOOP");
        if (node.target.startsWith("/")) trail.length = 0;
        parts.unshift(...node.target.split("/").filter(Boolean));
      } else trail.push({ node, path });
    }
    return trail.at(-1) ?? top;
  }
}
