/** The mounts of a container that a unit has created. Its `-v` names paths of the simulated host, and never leads to a real file. */
import fs from "node:fs";
import { posix } from "node:path";
import { FOLDER_MARK, type HostState } from "../../../core/host/index.js";
import type { RealContainer } from "../../../core/models/container/index.js";
import { ANONYMOUS_VOLUME, CONTAINER_FOLDERS } from "../../runs/index.js";
import type { ContainerSpec } from "../../scenario/index.js";
import type { SimulatedProcess } from "../runtime/index.js";
import { FileData } from "./file-data.js";
import type { FileNode } from "./file-node.js";
import type { Overlay } from "./overlay.js";

const { S_IFDIR, S_IFREG } = fs.constants;

/** Folders with a second name, most of them in Fedora CoreOS. */
const LINKED: Readonly<Record<string, string>> = {
  "/var/run": "/run",
  "/var/home": "/home",
  "/var/mnt": "/mnt",
  "/var/opt": "/opt",
  "/var/srv": "/srv",
  "/var/roothome": "/root",
  "/var/usrlocal": "/usr/local",
};

/** By path, the texts that a disk has got from its host. A container's change stays until the host writes another text. */
const copied = new WeakMap<Overlay, Map<string, string>>();

/** It differs for each container that a host ever has. */
export const labelOf = ({ launch, id }: RealContainer): string => `${launch.engine}-${id}`;

function hostOf({ run, node }: SimulatedProcess): HostState {
  const host = run.simulation.hosts[node];
  if (host === undefined) throw new Error(`node ${node} is no host`);
  return host;
}

/** The folders that are in memory get a new place at each boot. */
function placeOf({ boots }: HostState, path: string): string {
  const whole = posix
    .resolve("/", path)
    .replace(/^\/var\/[^/]+/, (folder) => LINKED[folder] ?? folder);
  return posix.resolve(
    CONTAINER_FOLDERS.host + whole.replace(/^\/(?:run|tmp)(?=\/|$)/, `$&-${boots}`),
  );
}

/** What the flags of a process's container add to its image. Empty unless an engine has started it. */
export function launchSettingsOf(process: SimulatedProcess): Partial<ContainerSpec> {
  const { container } = process;
  if (container === undefined) return {};
  const { engine, settings, mounts } = container.launch;
  const volumes = mounts.map(({ type, source, target, isReadOnly }, i) => {
    const place = { target, read_only: isReadOnly };
    if (type === "tmpfs") return { type, ...place };
    if (type === "bind") return { type, source: placeOf(hostOf(process), source), ...place };
    return {
      type,
      source: source ? `${engine}-${source}` : `${ANONYMOUS_VOLUME}${labelOf(container)}-${i}`,
      ...place,
    };
  });
  return { ...settings, volumes };
}

/**
 * Puts the sources of a container's bind mounts on the disk, with the files that the host has there. The model of a host has no
 * owners or modes, so these are milder than any real ones.
 *
 * @returns the new nodes, which the container's user should own
 */
export function provideHostFiles(process: SimulatedProcess, overlay: Overlay): FileNode[] {
  const host = hostOf(process);
  const texts = copied.getOrInsert(overlay, new Map<string, string>());
  const made: FileNode[] = [];
  const add = (path: string, mode: number): FileNode => {
    const node = overlay.create(mode);
    overlay.attach(provide(posix.dirname(path)), posix.basename(path), node);
    made.push(node);
    return node;
  };
  const provide = (path: string): FileNode =>
    path === "/"
      ? overlay.root
      : (overlay.child(provide(posix.dirname(path)), posix.basename(path)) ??
        add(path, S_IFDIR | 0o777));
  for (const { type, source } of process.container?.launch.mounts ?? []) {
    if (type !== "bind") continue;
    const mounted = placeOf(host, source);
    for (const [name, text] of new Map([...host.systemd.files, ...host.files])) {
      const path = placeOf(host, name);
      if (!`${path}/`.startsWith(`${mounted}/`) || texts.get(path) === text) continue;
      texts.set(path, text);
      if (posix.basename(path) === FOLDER_MARK) provide(posix.dirname(path));
      else add(path, S_IFREG | 0o755).data = new FileData(Buffer.from(text));
    }
    provide(mounted);
  }
  return made;
}
