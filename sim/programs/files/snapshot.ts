import fs from "node:fs";
import { basename, dirname, join, relative, resolve, sep } from "node:path";
import { CONTAINER_FOLDERS, type KeptDisk, keptPath } from "../../runs/index.js";
import { loadedDotenv, type Scenario, secretsOf } from "../../scenario/index.js";
import type { FileNode } from "./file-node.js";
import { wasOpened } from "./open-file.js";
import { type Overlay, realContent } from "./overlay.js";

const KEPT_MAX = { bytes: 256 << 20, files: 10_000 } as const;

/** Real files with such names, or in such folders, are not copied, because people upload the kept folder. */
const PRIVATE = /^\.env|\.(?:env|pem|key|p12|pfx)$|secret|credential/i;

type KeptFile = KeptDisk["files"][number];

/** What a host has made or changed, and the real files of its project that it has opened. Sockets, FIFOs and devices are skipped. */
export class Snapshot {
  readonly #root: string;
  readonly #directory: string;
  /** `.env`, which may be a link to a file of any name, and what a Compose file names as an `env_file` or a secret. */
  readonly #declared: ReadonlySet<string>;
  readonly #mask: (text: string) => string;
  /** By their paths on the host. */
  readonly #files = new Map<string, KeptFile>();
  readonly #links = new Map<string, string>();
  readonly #withheld: KeptDisk["withheld"][number][] = [];
  /** The paths that are decided on, also those that did not fit. */
  readonly #seen = new Set<string>();
  #bytes = 0;
  #omitted = 0;

  /** @param directory - where the host's programs start; it stands for the project if it is outside of that */
  constructor(overlay: Overlay, project: string, directory: string, scenario: Scenario) {
    this.#directory = realPath(directory);
    const root = realPath(project);
    this.#root = isWithin(root, this.#directory) ? root : this.#directory;
    const declared = (scenario.procfile?.dotenv ?? []).map((spec) => loadedDotenv(spec).path);
    this.#declared = new Set([join(this.#root, ".env"), ...declared].map(realPath));
    this.#mask = secretsOf(scenario).mask;
    // The changes are the proof, so they get the room first.
    for (const [path, node] of overlay.tree())
      if (
        !path.startsWith(CONTAINER_FOLDERS.memory) &&
        (node.data !== null || (node.real?.origin ?? node.real)?.path !== path)
      )
        this.#add(path, node, node.data);
    this.addUsed(overlay);
  }

  /** Adds the real files that the host has used by now. A server may open some only when it recovers. */
  addUsed(overlay: Overlay): void {
    // A host without changes has nothing to prove.
    if (this.#files.size === 0) return;
    for (const [path, node] of overlay.tree()) {
      if (node.real?.path !== path || !isWithin(this.#root, path)) continue;
      if (!node.isFile || wasOpened(node)) this.#add(path, node, null);
    }
  }

  get kept(): Pick<KeptDisk, "root" | "directory" | "files" | "links" | "withheld" | "omitted"> {
    const root = this.#root;
    const paths = [...this.#seen];
    const links = [...this.#links]
      .filter(([, target]) => paths.some((path) => isWithin(target, path)))
      .map(([path, target]) => ({ path: keptPath(root, path), target: keptPath(root, target) }));
    const directory = relative(root, this.#directory);
    const files = [...this.#files.values()];
    return { root, directory, files, links, withheld: this.#withheld, omitted: this.#omitted };
  }

  /** @param data - null for the content of the real file */
  #add(whole: string, node: FileNode, data: FileNode["data"]): void {
    if (this.#seen.has(whole) || !(node.isFile || node.isDirectory || node.isLink)) return;
    this.#seen.add(whole);
    const path = keptPath(this.#root, whole);
    // The owner must be able to fill and replace the kept folder.
    const mode = (node.mode & 0o777) | (node.isDirectory ? 0o700 : 0o600);
    if (node.isLink) this.#links.set(whole, resolve(dirname(whole), node.target));
    else if (node.isDirectory) this.#copy(whole, 0, () => ({ path, mode, size: 0, content: null }));
    else if (data !== null) {
      const { latest, size } = data;
      const bytes = [...latest.extents()].reduce((sum, [from, to]) => sum + to - from, 0);
      this.#copy(whole, bytes, () => ({
        path,
        mode,
        size,
        content: Array.from(latest.pieces(), ({ at, bytes }) => ({
          at,
          bytes: new Uint8Array(bytes),
        })),
      }));
    } else if (node.real !== null) {
      const { path: source, size, origin } = node.real;
      if (PRIVATE.test(basename(source)) || this.#declared.has(source)) {
        this.#withheld.push({ path, source });
        return;
      }
      this.#copy(whole, size, () => {
        const content = realContent(node);
        if (origin !== undefined || !this.#mayHoldSecret(source, content))
          return { path, mode, size, content: [{ at: 0, bytes: new Uint8Array(content) }] };
        this.#withheld.push({ path, source, mayBeData: true });
        return null;
      });
    }
  }

  #mayHoldSecret(source: string, content: Buffer): boolean {
    const folders = isWithin(this.#root, source) ? relative(this.#root, source).split(sep) : [];
    if (folders.some((name) => PRIVATE.test(name))) return true;
    const text = content.toString();
    return this.#mask(text) !== text;
  }

  /** @param read - returns null for a file that is withheld */
  #copy(whole: string, bytes: number, read: () => KeptFile | null): void {
    if (this.#files.size === KEPT_MAX.files || this.#bytes + bytes > KEPT_MAX.bytes) {
      this.#omitted++;
      return;
    }
    try {
      const file = read();
      if (file === null) return;
      this.#files.set(whole, file);
      this.#bytes += bytes;
    } catch {
      // A real file that has vanished must not hide the failure.
      this.#omitted++;
    }
  }
}

const isWithin = (folder: string, path: string): boolean =>
  `${path}/`.startsWith(join(folder, "/"));

/** The paths of an overlay have no symbolic links. */
const realPath = (path: string): string =>
  fs.existsSync(path) ? fs.realpathSync(path) : resolve(path);
