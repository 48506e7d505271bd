import {
  cleanPath,
  dataUrl,
  type File,
  type IgnitionConfig,
  ignitionShapes,
  type KeyPath,
  type Link,
  type Message,
  type Node,
  type Shapes,
  type Struct,
} from "../ignition/index.js";
import {
  type ButaneConfig,
  type ButaneResource,
  type FilesDir,
  generated,
  ORIGIN,
  type Tree,
  type TreeEntry,
} from "./config.js";
import type { Dialect } from "./dialect.js";

const NO_FILES_DIR =
  "local file paths are relative to a files directory that must be specified with -d/--files-dir";

/** Turns `inline`, `local` and `trees` into what Ignition has, and leaves out Butane's other keys. */
export class Embedder {
  readonly messages: Message[] = [];
  readonly #minor: number;
  readonly #shapes: Shapes;
  readonly #files: FilesDir | undefined;

  constructor({ minor }: Dialect, files: FilesDir | undefined) {
    this.#minor = minor;
    this.#shapes = ignitionShapes(minor);
    this.#files = files;
  }

  embed(source: ButaneConfig): IgnitionConfig {
    const plain: IgnitionConfig = this.#convert(source as Struct, "Config", []);
    const config = { ...plain, ignition: { ...plain.ignition, version: `3.${this.#minor}.0` } };
    const trees = source.storage?.trees ?? [];
    if (trees.length === 0) return config;
    const { directories = [], files = [], links = [] } = config.storage ?? {};
    const nodes = { directories: [...directories], files: [...files], links: [...links] };
    for (const [i, tree] of trees.entries()) {
      const at = ["storage", "trees", i];
      const entries = this.#open(tree.local, at, (dir, path) => dir.list(path));
      if (this.#files === undefined) break;
      for (const entry of entries ?? []) this.#addEntry(nodes, tree, entry, at);
    }
    return { ...config, storage: { ...config.storage, ...nodes } };
  }

  #convert(value: Struct, shape: string, path: KeyPath): Struct {
    const result: Record<string, unknown> = {};
    for (const { key, type, isList } of this.#shapes.get(shape) ?? []) {
      const child = value[key];
      if (child === undefined || (key === "number" && child === 0)) continue;
      const at = [...path, key];
      if (!this.#shapes.has(type)) result[key] = child;
      else if (!isList) result[key] = this.#convert(child as Struct, type, at);
      else
        result[key] = (child as Struct[]).map((item, i) => this.#convert(item, type, [...at, i]));
    }
    const renamed: Record<string, string> = {};
    const { inline, local } = value as ButaneResource;
    const text = local === undefined ? inline : this.#read(local, [...path, "local"]);
    if (text !== undefined) {
      Object.assign(result, this.#resource(text, result));
      renamed.source = local === undefined ? "inline" : "local";
    }
    if (typeof value.contentsLocal === "string" && value.contentsLocal !== "") {
      result.contents = this.#read(value.contentsLocal, [...path, "contentsLocal"]);
      renamed.contents = "contentsLocal";
    }
    for (const [i, name] of ((value.sshAuthorizedKeysLocal ?? []) as string[]).entries()) {
      const at = [...path, "sshAuthorizedKeysLocal", ...(this.#files === undefined ? [] : [i])];
      const keys = this.#read(name, at)?.match(/[^\r\n]+/g) ?? [];
      result.sshAuthorizedKeys = [...((result.sshAuthorizedKeys ?? []) as string[]), ...keys];
      if (this.#files === undefined) break;
    }
    return { ...result, [ORIGIN]: { path, renamed } };
  }

  /** Butane takes the shortest of three encodings. They all decode to the same, so this one never compresses. */
  #resource(text: string, { compression }: ButaneResource = {}): ButaneResource {
    const source = dataUrl(text);
    return this.#minor === 0 ? { source } : { source, compression: compression ?? "" };
  }

  #read(name: string, at: KeyPath): string | undefined {
    return this.#open(name, at, (dir, path) => dir.read(path))?.text;
  }

  #open<T extends object>(
    name: string,
    at: KeyPath,
    open: (dir: FilesDir, path: string) => T | string,
  ): T | undefined {
    const path = cleanPath(`./${name}`);
    const result =
      this.#files === undefined
        ? NO_FILES_DIR
        : /^\.\.(?:\/|$)/.test(path)
          ? "local file path traverses outside the files directory"
          : open(this.#files, path);
    if (typeof result !== "string") return result;
    this.messages.push({ severity: "error", path: at, text: result });
    return undefined;
  }

  /** A file or link that the config declares without contents gets those of the tree. */
  #addEntry(nodes: Nodes, tree: Tree, entry: TreeEntry, at: KeyPath): void {
    const { user, group, dirMode, fileMode } = tree;
    const path = cleanPath(`${tree.path || "/"}/${entry.path}`);
    const node = generated({ path, ...(user && { user }), ...(group && { group }) }, ...at);
    const refuse = (text: string) => void this.messages.push({ severity: "error", path: at, text });
    const put = <T extends Node>(list: T[], isEmpty: (old: T) => unknown, fill: (old: T) => T) => {
      const index = list.findIndex((each) => each.path === path);
      const old = list[index];
      const isTaken = Object.values(nodes).some((all) => all.some((each) => each.path === path));
      if (old === undefined ? isTaken : !isEmpty(old)) {
        refuse("matching filesystem node has existing contents or different type");
      } else list[old === undefined ? list.length : index] = fill(old ?? (node as T));
    };
    switch (entry.kind) {
      case "directory":
        if (dirMode === undefined && Object.keys({ ...user, ...group }).length === 0) return;
        put(
          nodes.directories,
          () => false,
          (old) => ({ ...old, mode: dirMode ?? 0o755 }),
        );
        return;
      case "file": {
        const text = this.#read(`${tree.local}/${entry.path}`, at) ?? "";
        const mode = fileMode ?? (entry.isExecutable ? 0o755 : 0o644);
        put(
          nodes.files,
          (old) => !old.contents?.source,
          (old) => ({
            mode,
            ...old,
            contents: { ...old.contents, ...this.#resource(text, old.contents) },
          }),
        );
        return;
      }
      case "link":
        put(
          nodes.links,
          (old) => !old.target,
          (old) => ({ ...old, target: entry.target }),
        );
        return;
      case "other":
        refuse("trees may only contain files, directories, and symlinks");
    }
  }
}

type Nodes = { readonly directories: Node[]; readonly files: File[]; readonly links: Link[] };
