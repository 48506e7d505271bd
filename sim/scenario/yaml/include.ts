import type { FilesDir } from "../../../core/models/butane/index.js";
import { ImageError, type ImageSource } from "../../images/index.js";
import { excerpt, type Path, type SourceDocument } from "./document.js";
import { decodeVerbatim, FILE_BYTES_MAX } from "./text.js";

/** Reads a file in the scenario's folder or below. `path` is relative and uses `/`. */
export type ReadFile = ((
  path: string,
) =>
  | { readonly ok: true; readonly bytes: Uint8Array }
  | { readonly ok: false; readonly reason: string }) & {
  /** Lists a folder there, for Butane's `trees`. */
  readonly list?: FilesDir["list"];
  /** Reads a program there, which may be the folder of a Go package. */
  readonly program?: ReadFile;
  /** Returns the ID of an image, whose file may be anywhere. @throws ImageError */
  readonly imageId?: (source: ImageSource) => string;
};

/** Largest total size of all included files, in bytes. */
export const INCLUDED_BYTES_MAX = 8 * 1024 * 1024;

/** Reads the files that a scenario includes. They must be in the scenario's folder or below. */
export class Includes {
  readonly #source: SourceDocument;
  readonly #readFile: ReadFile;
  readonly #texts = new Map<string, string | null>();
  readonly #counted = new Set<string>();
  #bytes = 0;

  constructor(source: SourceDocument, readFile: ReadFile) {
    this.#source = source;
    this.#readFile = readFile;
  }

  /** Reads files of any content, within the same folder and the same limit. */
  get reader(): ReadFile {
    const OUTSIDE = "it is not in the scenario's folder";
    const read: ReadFile = (path) => {
      const normal = insideFolder(path);
      const result =
        normal === null ? ({ ok: false, reason: OUTSIDE } as const) : this.#readFile(normal);
      if (normal === null || !result.ok || this.#counted.has(normal)) return result;
      this.#bytes += result.bytes.length;
      if (this.#bytes <= INCLUDED_BYTES_MAX) {
        this.#counted.add(normal);
        return result;
      }
      return { ok: false, reason: `more than ${INCLUDED_BYTES_MAX} bytes of included files` };
    };
    const { list } = this.#readFile;
    return list === undefined ? read : Object.assign(read, { list });
  }

  /** Returns a text that is given inline or as a file name; null if it is missing or unreadable. */
  text(
    path: Path,
    inline: string | undefined,
    inlineKey: string,
    file: string | undefined,
    fileKey: string,
  ): string | null {
    if (inline !== undefined && file !== undefined) {
      this.#source.report(
        [...path, fileKey],
        "E_SCENARIO_DUPLICATE",
        `both ${inlineKey} and ${fileKey}`,
        "one of them",
        "Remove one of the two.",
        "key",
      );
      return null;
    }
    return file === undefined ? (inline ?? null) : this.file([...path, fileKey], file);
  }

  /** Returns the text of a file, or null if it cannot be read. `path` is the place of its name. */
  file(path: Path, file: string): string | null {
    const normal = insideFolder(file);
    if (normal === null) {
      this.#source.report(
        path,
        "E_SCENARIO_VALUE",
        `the path "${excerpt(file)}"`,
        "a relative path in the scenario's folder",
        "Move the file to the scenario's folder.",
      );
      return null;
    }
    return this.#texts.getOrInsertComputed(normal, () => this.#read(path, normal));
  }

  /** Returns the ID of an image, or null if it cannot be used. */
  imageId(path: Path, source: ImageSource): string | null {
    try {
      if (this.#readFile.imageId) return this.#readFile.imageId(source);
      throw new ImageError(
        "an image in a scenario without a folder",
        "a scenario file",
        "Load it from a file.",
      );
    } catch (error) {
      if (!(error instanceof ImageError)) throw error;
      this.#source.report(path, "E_FILE_UNREADABLE", error.found, error.expected, error.advice);
      return null;
    }
  }

  /** Reports a name that an earlier entry has. */
  duplicate(path: Path, name: string): void {
    this.#source.report(
      path,
      "E_SCENARIO_DUPLICATE",
      `a second ${name}`,
      "each name once",
      "Rename one.",
    );
  }

  #read(path: Path, file: string): string | null {
    const read = ((path[0] === "programs" && this.#readFile.program) || this.#readFile)(file);
    if (!read.ok) {
      const found = `the file "${excerpt(file)}": ${read.reason}`;
      const advice = "Check the path. It is relative to the scenario's folder.";
      this.#source.report(path, "E_FILE_UNREADABLE", found, "a readable text file", advice);
      return null;
    }
    this.#bytes += read.bytes.length;
    if (this.#bytes > INCLUDED_BYTES_MAX) {
      const found = `more than ${INCLUDED_BYTES_MAX} bytes of included files`;
      const expected = `at most ${INCLUDED_BYTES_MAX} bytes in total`;
      this.#source.report(
        path,
        "E_FILE_TOO_LARGE",
        found,
        expected,
        "Include fewer or smaller files.",
      );
      return null;
    }
    const decoded = decodeVerbatim(read.bytes, file, FILE_BYTES_MAX);
    if (decoded.ok) return decoded.value;
    for (const problem of decoded.diagnostics) this.#source.problems.push(problem);
    return null;
  }
}

/** Returns the path without `.` and `..`, or null if it is absolute or leads out of the folder. */
function insideFolder(path: string): string | null {
  if (path.startsWith("/") || path.includes("\\") || /^[A-Za-z]:/.test(path)) return null;
  const parts: string[] = [];
  for (const part of path.split("/")) {
    if (part === "" || part === ".") continue;
    if (part !== "..") parts.push(part);
    else if (parts.pop() === undefined) return null;
  }
  return parts.length === 0 ? null : parts.join("/");
}
