/** Builds images for tests from this machine's files, without root or an engine. */

import { spawnSync } from "node:child_process";
import fs from "node:fs";
import { buffer } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import tar from "tar-stream";
import { sha256 } from "../cache/index.js";
import type { ImageSettings } from "./manifest.js";
import { ARCHITECTURE } from "./platform.js";

interface TestFile {
  readonly content?: string | Buffer;
  readonly link?: string;
  readonly hardLink?: string;
  /** 0o755 by default. */
  readonly mode?: number;
  /** Its user and group, 0 by default. */
  readonly owner?: number;
}

/** By path. A text is the content of a file, and an entry without content or link is a folder. */
export type Layer = Record<string, string | TestFile>;

export function tarOf(layer: Layer): Promise<Buffer> {
  const pack = tar.pack();
  for (const [name, given] of Object.entries(layer)) {
    const {
      content,
      link,
      hardLink,
      mode = 0o755,
      owner = 0,
    }: TestFile = typeof given === "string" ? { content: given } : given;
    const type = link
      ? "symlink"
      : hardLink
        ? "link"
        : content === undefined
          ? "directory"
          : "file";
    const header = {
      name: name.replace(/^\//, ""),
      mode,
      uid: owner,
      gid: owner,
      mtime: new Date(1e12),
    };
    pack.entry({ ...header, type, linkname: link ?? hardLink ?? "" }, Buffer.from(content ?? ""));
  }
  pack.finalize();
  return buffer(pack as AsyncIterable<Buffer>);
}

/** Real files and folders at their own paths, with the libraries that they need. A plain name is looked up in the PATH. */
export function layerOfMachine(...names: readonly string[]): Layer {
  const layer: Layer = {};
  const binaries: string[] = [];
  const add = (path: string): void => {
    const stats = fs.statSync(path, { throwIfNoEntry: false });
    if (stats?.isDirectory()) for (const name of fs.readdirSync(path)) add(`${path}/${name}`);
    if (!stats?.isFile() || path in layer) return;
    const content = fs.readFileSync(path);
    layer[path] = { content, mode: stats.mode & 0o777 };
    if (content.toString("latin1", 0, 4) === "\x7fELF") binaries.push(path);
  };
  const folders = ["/usr/bin", "/usr/sbin", ...(process.env.PATH ?? "").split(":")];
  for (const name of names) {
    const path = (name.includes("/") ? [name] : folders.map((folder) => `${folder}/${name}`)).find(
      fs.existsSync,
    );
    if (path === undefined) throw new Error(`${name} is not installed`);
    add(path);
  }
  const { stdout } = spawnSync("ldd", binaries, { encoding: "utf8" });
  for (const [library] of stdout.matchAll(/\/\S+(?= \(0x)/g)) add(library);
  // Only the cache leads to a library outside the usual folders, such as one of a newer compiler.
  if (/=> \/(?!lib|usr\/lib)/.test(stdout)) add("/etc/ld.so.cache");
  return layer;
}

interface TestImage {
  readonly layers: readonly Layer[];
  readonly settings?: ImageSettings;
  readonly name?: string;
  readonly architecture?: string;
  /** `oci` has layers in gzip. */
  readonly format?: "docker" | "oci";
}

/** Writes an archive, and returns the ID of its image. */
export async function buildImage(file: string, image: TestImage): Promise<string> {
  const { settings = {}, name = "test:1", architecture = ARCHITECTURE, format = "docker" } = image;
  const parts: Layer = {};
  const digestOf = (content: string | Buffer): string => `sha256:${sha256(content)}`;
  const pathOf = ({ digest }: { digest: string }): string => `blobs/${digest.replace(":", "/")}`;
  const blob = (content: string | Buffer): { digest: string } => {
    const descriptor = { digest: digestOf(content) };
    parts[pathOf(descriptor)] = { content };
    return descriptor;
  };
  const tars = await Promise.all(image.layers.map(tarOf));
  const rootfs = { type: "layers", diff_ids: tars.map(digestOf) };
  const text = JSON.stringify({ os: "linux", architecture, config: settings, rootfs });
  const [config, layers] = [
    blob(text),
    tars.map((each) => blob(format === "oci" ? gzipSync(each) : each)),
  ];
  if (format === "oci")
    parts["index.json"] = JSON.stringify({ manifests: [blob(JSON.stringify({ config, layers }))] });
  else
    parts["manifest.json"] = JSON.stringify([
      { Config: pathOf(config), RepoTags: [name], Layers: layers.map(pathOf) },
    ]);
  fs.writeFileSync(file, await tarOf(parts));
  return sha256(text);
}
