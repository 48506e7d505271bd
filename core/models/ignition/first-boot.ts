import { globMatches } from "../../kernel/index.js";
import type { File, IgnitionConfig, Link, Node, Unit } from "./config.js";
import { Fetcher, type Network, Stop } from "./fetch.js";
import type { Image } from "./image.js";
import { cleanPath } from "./url.js";
import { UNITS } from "./validate.js";

/** What Ignition leaves on a new host. */
export interface FirstBoot {
  /** Texts by path. Units and drop-ins are files too. */
  readonly files: Readonly<Record<string, string>>;
  /** Absolute targets by path. A mask is a link to /dev/null. */
  readonly links: Readonly<Record<string, string>>;
  /** Whether systemd enables or disables a unit at the first boot, by its name. */
  readonly presets: Readonly<Record<string, boolean>>;
  /** Stand-ins for units that the config uses and the real host may have, such as those of a system extension. */
  readonly assumedUnits?: readonly {
    readonly name: string;
    readonly text: string;
    /** Whether the config enables, wants or starts it. */
    readonly isStarted: boolean;
  }[];
  /** The config seems not to fit the image, so a real host may not boot. The simulated one does. */
  readonly isDoubtful?: true;
  /** Why the host doesn't finish booting. Nothing is left then. */
  readonly stop?: { readonly result: "failed" | "waiting"; readonly detail: string };
}

/** The result of `provision`, with what it had to assume. */
export interface Provisioned {
  readonly firstBoot: FirstBoot;
  /** The config with all that it merges; null if that is unknown, or if Ignition failed. */
  readonly whole: IgnitionConfig | null;
  /** Path of the file, directory, link or mount point at which Ignition failed; "" if none. */
  readonly failedAt: string;
  /** Remote sources without known contents. Such a file holds a comment, and such a config is left out. */
  readonly unknown: Fetcher["unknown"];
  /** Devices that the config sets up. They are assumed to exist. */
  readonly devices: readonly string[];
}

/** Stands for contents that are unknown. It isn't empty, because an empty unit file is a mask. */
export const UNKNOWN_CONTENTS = "# contents unknown\n";

/**
 * Runs Ignition on a new host (internal/exec): fetches and merges configs, then creates directories, files and links, then
 * units. Users, groups, owners, modes and kernel arguments have no effect on anything that is modelled.
 *
 * @param additions - merged last, in order
 */
export function provision(
  config: IgnitionConfig,
  image: Image,
  network: Network,
  additions: readonly IgnitionConfig[] = [],
): Provisioned {
  const fetcher = new Fetcher(network);
  const { unknown } = fetcher;
  try {
    const rendered = fetcher.render(config, additions);
    const { storage = {}, systemd } = rendered;
    const root = new Root(image, fetcher);
    for (const { path, format } of storage.filesystems ?? []) {
      if (path && format !== "swap" && format !== "none") root.mount(path);
    }
    const { directories = [], files = [], links = [] } = storage;
    const shallowFirst = [
      ...directories.map((node) => [node, () => root.directory(node)] as const),
      ...files.map((node) => [node, () => root.file(node)] as const),
      ...links.map((node) => [node, () => root.link(node)] as const),
    ].sort(([left], [right]) => rank(left) - rank(right));
    for (const [node, create] of shallowFirst) root.create(node, create);
    for (const unit of systemd?.units ?? []) root.unit(unit);
    const used = [storage.disks, storage.luks, storage.filesystems].flatMap(
      (list) => list?.flatMap(({ device }) => device ?? []) ?? [],
    );
    const devices = [
      ...new Set([...used, ...(storage.raid ?? []).flatMap((r) => r.devices ?? [])]),
    ];
    const whole = unknown.some(({ isConfig }) => isConfig) ? null : rendered;
    return { firstBoot: root.left(systemd?.units ?? []), whole, failedAt: "", unknown, devices };
  } catch (error) {
    if (!(error instanceof Stop)) throw error;
    const stop = { result: error.result, detail: error.message };
    const firstBoot = { files: {}, links: {}, presets: {}, stop };
    return { firstBoot, whole: null, failedAt: error.path, unknown, devices: [] };
  }
}

/** Hard links come last, because they need their targets. */
const rank = ({ path, hard }: Link): number =>
  hard ? Number.MAX_SAFE_INTEGER : path.split("/").length;

/** Whether what Ignition writes to a path is gone when the host has booted. */
export const isVolatile = (path: string): boolean => /^\/(?:run|tmp|var\/run)\//.test(path);

const FIXED_ROOT = "the root directory cannot be changed";

const PRESETS = "/etc/systemd/system-preset/";

/** The root file system of a new host. */
class Root {
  readonly #image: Image;
  readonly #fetcher: Fetcher;
  readonly #files = new Map<string, string>();
  readonly #links = new Map<string, string>();
  /** Files of the image that have not been replaced. */
  readonly #stock: Set<string>;
  readonly #directories = new Set(["/etc", "/opt", "/var", "/home", UNITS]);
  readonly #created = new Set<string>();
  readonly #mounts: string[] = [];

  constructor(image: Image, fetcher: Fetcher) {
    this.#image = image;
    this.#fetcher = fetcher;
    this.#stock = new Set(image.files);
  }

  /** Mounts a file system of the config. Ignition creates the mount point if it is missing, and follows no links. */
  mount(path: string): void {
    const link = [...this.#image.unmountable].find(([from]) => `${path}/`.startsWith(`${from}/`));
    if (link !== undefined || this.#addsToFixedRoot(path)) {
      const reason = link === undefined ? FIXED_ROOT : `${link[0]} is a link to ${link[1]}`;
      const stop = new Stop(`error creating the mount point ${path}: ${reason}`);
      stop.path = path;
      throw stop;
    }
    this.#mounts.push(path);
  }

  /** Does what files, directories and links have in common, and calls `create`. */
  create(node: Node, create: () => void): void {
    const path = this.#resolve(node.path);
    try {
      if (this.#created.has(path)) throw new Stop("another entry resolves to the same path");
      this.#created.add(path);
      for (let at = parentOf(path); at !== ""; at = parentOf(at)) {
        if (this.#isFile(at)) throw new Stop(`${at} is not a directory`);
        this.#directories.add(at);
      }
      if (node.overwrite) this.#remove(path);
      create();
    } catch (error) {
      if (!(error instanceof Stop)) throw error;
      error.path = node.path;
      error.message = `error creating ${node.path}: ${error.message}`;
      throw error;
    }
  }

  directory(node: Node): void {
    const path = this.#image.links.has(node.path) ? node.path : this.#writable(node.path);
    if (this.#isFile(path)) throw new Stop("A non-directory already exists and overwrite is false");
    this.#directories.add(path);
  }

  file({ path: written, contents = {}, append = [] }: File): void {
    const path = this.#writable(written);
    if (this.#directories.has(path)) {
      throw new Stop("A non regular file exists there already and overwrite is false");
    }
    if (this.#isFile(path) && contents.source !== undefined) {
      throw new Stop("A file exists there already and overwrite is false");
    }
    if (this.#isFile(path) && append.length === 0) return;
    const parts = [contents, ...append].map((part) => this.#fetcher.text(part) ?? UNKNOWN_CONTENTS);
    this.#files.set(path, parts.join(""));
  }

  link({ path: written, target = "", hard }: Link): void {
    const path = this.#writable(written);
    const to = cleanPath(target.startsWith("/") ? target : `${parentOf(path)}/${target}`);
    if (this.#isFile(path) || this.#directories.has(path)) {
      throw new Stop("a non-symlink already exists at that path and overwrite is false");
    }
    const text = this.#files.get(this.#resolve(to));
    if (hard && text !== undefined) this.#files.set(path, text);
    // Not all files of the image are known, so a missing target counts only where the image has none.
    else if (hard && !/^\/(?:usr|etc)\//.test(this.#resolve(to))) {
      throw new Stop(`link ${to}: no such file or directory`);
    } else this.#links.set(path, to);
  }

  unit({ name, contents, dropins = [], mask }: Unit): void {
    const path = `${UNITS}/${name}`;
    for (const dropIn of dropins) {
      if (dropIn.contents !== undefined)
        this.#files.set(`${path}.d/${dropIn.name}`, dropIn.contents);
    }
    if (contents || mask || (mask === false && this.#links.get(path) === "/dev/null"))
      this.#remove(path);
    if (mask) this.#links.set(path, "/dev/null");
    else if (contents) this.#files.set(path, contents);
  }

  /** Returns what the host has after the boot. */
  left(units: readonly Unit[]): FirstBoot {
    const lasting = (all: Map<string, string>) =>
      Object.fromEntries([...all].filter(([path]) => !isVolatile(path)));
    return {
      files: lasting(this.#files),
      links: lasting(this.#links),
      presets: this.#presets(units),
    };
  }

  /** `enabled` becomes a line of 20-ignition.preset. Of all files of presets, the first line that matches a unit counts. */
  #presets(units: readonly Unit[]): Record<string, boolean> {
    const own = units.flatMap(({ name, enabled }) =>
      enabled === undefined ? [] : [`${enabled ? "enable" : "disable"} ${name}\n`],
    );
    const files = new Map(
      [...this.#files].filter(([path]) =>
        /^\/etc\/systemd\/system-preset\/[^/]+\.preset$/.test(path),
      ),
    );
    const ignitions = `${PRESETS}20-ignition.preset`;
    files.set(ignitions, `${files.get(ignitions) ?? ""}\n${own.join("")}`);
    const rules = [...files.keys()]
      .sort()
      .flatMap((path) =>
        [...(files.get(path) ?? "").matchAll(/^[ \t]*(enable|disable)[ \t]+(\S+)(.*)/gm)].flatMap(
          ([, verb, name = "", rest = ""]) =>
            (rest.match(/\S+/g) ?? [""]).map(
              (instance) => [name.replace("@.", `@${instance}.`), verb === "enable"] as const,
            ),
        ),
      );
    const written = [...this.#files.keys()].filter((path) => parentOf(path) === UNITS);
    const presets = new Map<string, boolean>();
    for (const [pattern, isEnabled] of rules) {
      const names = /[*?[]/.test(pattern)
        ? written
            .map((path) => path.slice(UNITS.length + 1))
            .filter((name) => globMatches(pattern, name))
        : [pattern];
      for (const name of names) if (!presets.has(name)) presets.set(name, isEnabled);
    }
    return Object.fromEntries(presets);
  }

  #isFile(path: string): boolean {
    return this.#files.has(path) || this.#stock.has(path);
  }

  #remove(path: string): void {
    for (const all of [this.#files, this.#links, this.#stock, this.#directories]) all.delete(path);
  }

  /** Follows the image's links in the directories of a path. A config cannot write through its own links. */
  #resolve(path: string): string {
    for (const [link, target] of this.#image.links) {
      if (path.startsWith(`${link}/`)) return target + path.slice(link.length);
    }
    return path;
  }

  #writable(written: string): string {
    const path = this.#resolve(written);
    if (this.#mounts.some((mount) => `${path}/`.startsWith(`${mount}/`))) return path;
    if (this.#image.readOnly.some((directory) => path.startsWith(`${directory}/`)))
      throw new Stop("read-only file system");
    if (this.#addsToFixedRoot(path)) throw new Stop(FIXED_ROOT);
    return path;
  }

  #addsToFixedRoot(path: string): boolean {
    const [, top = ""] = path.split("/");
    return top !== "" && this.#image.fixedRoot?.has(top) === false;
  }
}

const parentOf = (path: string): string => path.slice(0, path.lastIndexOf("/"));
