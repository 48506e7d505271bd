/** Applies layers to a tree. See layer.md of the OCI's image-spec. */
import { constants } from "node:fs";
import { posix } from "node:path";
import type { ImageEntry } from "./image.js";
import { beyondLimit, IMAGE_LIMITS, ImageError } from "./refusals.js";

const WHITEOUT = ".wh.";
const OPAQUE = ".wh..wh..opq";
const LINKS_MAX = 40;

/** Of a layer. The paths are absolute. */
export interface Member {
  readonly path: string;
  /** Of a hard link: the path of its file. */
  readonly entry: ImageEntry | string;
}

type Entries = Map<string, ImageEntry>;

export class LayeredTree {
  #count = 0;
  readonly #top: Entries = new Map();
  readonly root: ImageEntry = this.#newFolder(this.#top);

  newNumber(): number {
    if (this.#count === IMAGE_LIMITS.entries) throw beyondLimit(`${IMAGE_LIMITS.entries} files`);
    return ++this.#count;
  }

  apply(members: readonly Member[]): void {
    // A whiteout hides only what lower layers have, wherever it stands in its own.
    const folders = new Set(
      members.flatMap(({ path, entry }) =>
        typeof entry !== "string" && entry.entries ? path : [],
      ),
    );
    for (const { path } of members) {
      const name = posix.basename(path);
      if (!name.startsWith(WHITEOUT) || this.#isBehindReplacedLink(path, folders)) continue;
      const entries = this.#siblingsOf(path);
      if (name === OPAQUE) entries?.clear();
      else entries?.delete(name.slice(WHITEOUT.length));
    }
    for (const member of members)
      if (member.path !== "/" && !member.path.includes(`/${WHITEOUT}`)) this.#add(member);
  }

  /** A folder that replaces a link is opaque, and that must not empty the link's target. */
  #isBehindReplacedLink(path: string, folders: ReadonlySet<string>): boolean {
    for (let above = posix.dirname(path); above !== "/"; above = posix.dirname(above))
      if (folders.has(above) && this.#at(above)?.target !== undefined) return true;
    return false;
  }

  #at(path: string): ImageEntry | undefined {
    return this.#siblingsOf(path)?.get(posix.basename(path));
  }

  #add({ path, entry: given }: Member): void {
    const entry = typeof given === "string" ? this.#at(given) : given;
    if (entry === undefined || (entry !== given && entry.entries))
      throw new ImageError(`the hard link ${JSON.stringify(path)}, which leads to no file`);
    const [siblings, name] = [this.#siblingsOf(path, true), posix.basename(path)];
    if (siblings === undefined)
      throw new ImageError(`the path ${JSON.stringify(path)} below a file`);
    const entries = entry.entries && siblings.get(name)?.entries;
    siblings.set(name, entries ? { ...entry, entries } : entry);
  }

  /** The entries of the folder above a path. Links are followed within the tree. */
  #siblingsOf(path: string, makesFolders = false): Entries | undefined {
    const parts = posix.dirname(path).split("/");
    const trail: Entries[] = [];
    let links = 0;
    for (let name = parts.shift(); name !== undefined; name = parts.shift()) {
      if (name === "..") trail.pop();
      if (/^\.{0,2}$/.test(name)) continue;
      const here = trail.at(-1) ?? this.#top;
      if (makesFolders && !here.has(name)) here.set(name, this.#newFolder(new Map()));
      const { entries, target } = here.get(name) ?? {};
      if (entries !== undefined) trail.push(entries);
      else if (target === undefined) return undefined;
      else {
        if (++links > LINKS_MAX) throw new ImageError(`a loop of links at ${JSON.stringify(path)}`);
        if (target.startsWith("/")) trail.length = 0;
        parts.unshift(...target.split("/"));
      }
      if (trail.length > IMAGE_LIMITS.depth)
        throw beyondLimit(`${IMAGE_LIMITS.depth} nested folders`);
    }
    return trail.at(-1) ?? this.#top;
  }

  #newFolder(entries: Entries): ImageEntry {
    return {
      number: this.newNumber(),
      mode: constants.S_IFDIR | 0o755,
      uid: 0,
      gid: 0,
      size: 0,
      mtimeMs: 0,
      entries,
    };
  }
}
