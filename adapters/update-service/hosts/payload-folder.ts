import { open, readdir, realpath, stat } from "node:fs/promises";
import { join, posix, sep } from "node:path";
import { unescape as percentDecoded } from "node:querystring";
import { Router } from "express";
import type { FoundPayload } from "../../../core/dashboard/index.js";
import type { ExtraFile } from "../../../core/models/update/index.js";
import { payloadFrom } from "../../protocols/etcd/index.js";
import { HttpProblem } from "../../protocols/web/index.js";
import type { Measured } from "./files.js";

/** Flatcar's names for the files that go with a payload: the platform's tools, and system extensions. */
const EXTRA_FILE = /^(oem|flatcar)-[a-z][\w.-]*\.gz$/;

const LISTED_MAX = 2_000;

/** Enough for the signature of a disk image, which follows its first sector. */
const START_BYTES = 520;

/** Nebraska serves its own payloads below this name (-host-flatcar-packages), and the URLs of imported releases still have it. */
export const HOSTED_FOLDER = "flatcar";

const isAbsolute = (url: string): boolean => /^[a-z][\w+.-]*:/i.test(url);

const belowPayloads = (path: string): string => path.replace(/^\/?(payloads(\/|$))?/, "");

/** Returns the folder that the URL of a release names below `payloads/`, ready for the name of a file; null if it is another server's. */
export function ownFolderOf(url: string): string | null {
  return isAbsolute(url) ? null : percentDecoded(belowPayloads(url)).replace(/[^/]$/, "$&/");
}

/** Returns the URL from which a host downloads the files of a release. @param base - of the service, without a slash at the end */
export function codebaseOf(url: string, filename: string, base: string): string {
  const whole = isAbsolute(url) ? url : `${base}/payloads/${belowPayloads(url)}`;
  // update_engine appends the name of the file as it is.
  return filename === "" || whole.endsWith("/") || whole.includes("?") ? whole : `${whole}/`;
}

/** The files that the service serves below `/payloads/`. Hidden files, and links that lead out of the folder, don't count. */
export class PayloadFolder {
  constructor(readonly path: string) {}

  /** Returns the real path of a file; null if there is no such file in the folder. */
  async #find(relative: string): Promise<string | null> {
    if (relative.split(/[/\\]/).some((part) => part.startsWith("."))) return null;
    try {
      const [root, file] = await Promise.all([
        realpath(this.path),
        realpath(join(this.path, relative)),
      ]);
      return file.startsWith(root + sep) && (await stat(file)).isFile() ? file : null;
    } catch {
      return null;
    }
  }

  /** Returns the paths of the payloads, without their extra files. */
  async list(): Promise<string[]> {
    const names = await readdir(this.path, { recursive: true }).catch(() => []);
    const paths = names
      .map((name) => name.replaceAll(sep, "/"))
      .filter((path) => !EXTRA_FILE.test(posix.basename(path)));
    const some = paths.sort().slice(-LISTED_MAX);
    const files = await Promise.all(some.map((path) => this.#find(path)));
    return some.filter((_, i) => files[i] !== null);
  }

  /** Reads only the size and the first bytes of a file. Returns null if there is no such file, or it cannot be read. */
  async peek(path: string): Promise<{ readonly sizeBytes: number; readonly start: string } | null> {
    const real = await this.#find(path);
    const file = real === null ? null : await open(real).catch(() => null);
    if (file === null) return null;
    try {
      const { buffer, bytesRead } = await file.read(Buffer.alloc(START_BYTES), 0, START_BYTES, 0);
      return {
        sizeBytes: (await file.stat()).size,
        start: buffer.toString("latin1", 0, bytesRead),
      };
    } finally {
      await file.close();
    }
  }

  /** Hashes a file. Returns null if there is no such file. */
  async measure(path: string): Promise<Measured | null> {
    const file = await this.#find(path);
    return file === null ? null : hashed(file, path);
  }

  /** Hashes a payload and the extra files beside it. */
  async describe(path: string): Promise<FoundPayload | null> {
    const file = await this.#find(path);
    if (file === null) return null;
    const { dir, base: filename } = posix.parse(path);
    const extraFiles: ExtraFile[] = [];
    for (const name of (await readdir(join(this.path, dir))).sort()) {
      const extra =
        EXTRA_FILE.test(name) && name !== filename ? await this.#find(posix.join(dir, name)) : null;
      if (extra === null) continue;
      const { sizeBytes, sha1, sha256 } = await hashed(extra, name);
      extraFiles.push({
        name,
        sizeBytes,
        sha1,
        sha256: Buffer.from(sha256, "base64").toString("hex"),
      });
    }
    const { sizeBytes, sha1, sha256 } = await hashed(file, filename);
    const url = posix.join("/payloads", ...dir.split("/").map(encodeURIComponent), "/");
    return { url, filename, sizeBytes, sha1, sha256, extraFiles };
  }

  /** Serves the files, with ranges. */
  routes(): Router {
    const paths = ["/payloads/*parts", `/${HOSTED_FOLDER}/*hosted`];
    return Router().get(paths, async ({ params }, response) => {
      const file = await this.#find(
        [params.parts ?? [HOSTED_FOLDER, params.hosted]].flat(2).join("/"),
      );
      if (file === null) throw new HttpProblem(404, "There is no such payload.");
      // No file may become a page of the interface's origin. The folder itself may lie in a hidden one.
      response.type("application/octet-stream").sendFile(file, { dotfiles: "allow" });
    });
  }
}

function hashed(file: string, name: string): ReturnType<typeof payloadFrom> {
  return payloadFrom(file).catch(({ code }: NodeJS.ErrnoException) => {
    throw new HttpProblem(409, `${name} cannot be read (${code}). Check its permissions.`);
  });
}
