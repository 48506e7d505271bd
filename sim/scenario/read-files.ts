import {
  constants,
  fstatSync,
  lstatSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  readSync,
  realpathSync,
} from "node:fs";
import { dirname, join, normalize, sep } from "node:path";
import type { Diagnostic, Parsed } from "../../core/kernel/index.js";
import type { TreeEntry } from "../../core/models/butane/index.js";
import { openFile } from "../cache/index.js";
import { imageIdOf } from "../images/index.js";
import { digestOf, isBinary } from "./executables.js";
import { errorIn } from "./file-error.js";
import { namesGoTests } from "./scenario.js";
import type { ReadFile } from "./yaml/include.js";
import { decodeText, decodeVerbatim, FILE_BYTES_MAX } from "./yaml/text.js";

/** Reads a text file of at most 1 MiB. */
export function readText(
  path: string,
  expected = "a readable file",
  bytesMax = FILE_BYTES_MAX,
): Parsed<string> {
  const read = readBounded(path, bytesMax);
  if (read.ok) return decodeText(read.bytes, path, bytesMax);
  return { ok: false, diagnostics: [unreadable(path, read.reason, expected)] };
}

/** Reads a file that another program would read, and which must therefore be UTF-8. */
export function readVerbatim(path: string, expected = "a readable file"): Parsed<string> {
  const read = readBounded(path);
  if (read.ok) return decodeVerbatim(read.bytes, path);
  return { ok: false, diagnostics: [unreadable(path, read.reason, expected)] };
}

/** The sources of the Go package in a folder; null if the path is no folder. */
function goFilesIn(path: string): string[] | null {
  const hasTests = namesGoTests(path);
  try {
    return readdirSync(hasTests ? dirname(path) : path)
      .filter((name) => /^[^._].*\.go$/.test(name) && (hasTests || !name.endsWith("_test.go")))
      .map((name) => (hasTests ? `../${name}` : name))
      .sort();
  } catch {
    return null;
  }
}

/** Whether the path of a program is that of a Go file or package. */
export const isGoProgram = (path: string): boolean =>
  path.endsWith(".go") || goFilesIn(path) !== null;

/** How a program in Go or JavaScript runs natively. */
export const nativeEngineOf = (path: string): "native" | "native-node" =>
  isGoProgram(path) ? "native" : "native-node";

/** Reads the text by which a program is recognized: its file, the hash of a binary, or all files of its Go package. */
export function readProgram(path: string): Parsed<string> {
  if (isBinary(path)) return { ok: true, value: digestOf(path), warnings: [] };
  const names = goFilesIn(path);
  if (names === null) return readVerbatim(path, "a program");
  if (names.length === 0) {
    const problem = unreadable(
      path,
      "a folder without Go files",
      "a JavaScript file or a Go package",
    );
    const advice =
      "Name the program's file, or the folder of its package main, such as ./cmd/worker.";
    return { ok: false, diagnostics: [{ ...problem, advice }] };
  }
  try {
    const texts = names.map((name) => `${name}\n${readFileSync(join(path, name), "utf8")}`);
    return { ok: true, value: texts.join("\n"), warnings: [] };
  } catch (error) {
    return { ok: false, diagnostics: [unreadable(path, error, "a program")] };
  }
}

/** Returns the diagnostic for a file or folder that cannot be read. `why` is a text or an exception. */
export function unreadable(path: string, why: unknown, expected: string): Diagnostic {
  return errorIn(
    path,
    typeof why === "string" ? why : reasonOf(why),
    expected,
    "Check the path and its permissions.",
    "E_FILE_UNREADABLE",
  );
}

/** Returns a reader for the files in the folder of `path`, for `parseScenario`. */
export function readBeside(path: string): ReadFile {
  return readIn(dirname(path));
}

/** Returns a reader for the files in a folder and below. */
export function readIn(root: string): ReadFile {
  const inside =
    (readPath: ReadFile): ReadFile =>
    (relative) => {
      try {
        const folder = realpathSync(root);
        const file = realpathSync(join(folder, relative));
        if (!file.startsWith(folder.endsWith(sep) ? folder : folder + sep)) {
          return { ok: false, reason: "it is a link out of the scenario's folder" };
        }
        return readPath(file);
      } catch (error) {
        return { ok: false, reason: reasonOf(error) };
      }
    };
  return Object.assign(inside(readBounded), {
    list: (relative: string) => listIn(root, relative),
    imageId: imageIdOf,
    program: inside((path) => {
      const text = goFilesIn(path) === null && !isBinary(path) ? null : readProgram(path);
      return text?.ok ? { ok: true, bytes: Buffer.from(text.value) } : readBounded(path);
    }),
  });
}

/** Most entries of one of Butane's trees. */
const TREE_MAX = 10_000;

/** Lists a folder within `root` and everything below it. Links in it are not followed. */
export function listIn(root: string, relative: string): TreeEntry[] | string {
  try {
    const top = realpathSync(join(root, relative));
    if (!join(top, sep).startsWith(join(realpathSync(root), sep))) {
      return "local file path traverses outside the files directory";
    }
    if (!lstatSync(top).isDirectory()) return "root of tree must be a directory";
    const entries: TreeEntry[] = [];
    const add = (path: string): void => {
      const full = join(top, path);
      const status = lstatSync(full);
      if (entries.length >= TREE_MAX) throw new RangeError(`more than ${TREE_MAX} entries`);
      if (status.isSymbolicLink()) entries.push({ path, kind: "link", target: readlinkSync(full) });
      else if (status.isFile())
        entries.push({ path, kind: "file", isExecutable: (status.mode & 0o111) !== 0 });
      else entries.push({ path, kind: status.isDirectory() ? "directory" : "other" });
      if (!status.isDirectory()) return;
      for (const name of readdirSync(full).sort()) add(path === "" ? name : `${path}/${name}`);
    };
    add("");
    return entries;
  } catch (error) {
    return `open ${normalize(relative)}: ${reasonOf(error)}`;
  }
}

/** Reads up to one byte more than the limit, so that the decoder can tell that a file is too large. */
function readBounded(path: string, bytesMax = FILE_BYTES_MAX): ReturnType<ReadFile> {
  try {
    // Without O_NONBLOCK, opening a pipe waits for a writer.
    using file = openFile(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const status = fstatSync(file.fd);
    if (!status.isFile()) return { ok: false, reason: "it is not a regular file" };
    const bytes = new Uint8Array(Math.min(status.size, bytesMax) + 1);
    let length = 0;
    while (length < bytes.length) {
      const count = readSync(file.fd, bytes, length, bytes.length - length, null);
      if (count === 0) break;
      length += count;
    }
    return { ok: true, bytes: bytes.subarray(0, length) };
  } catch (error) {
    return { ok: false, reason: reasonOf(error) };
  }
}

function reasonOf(error: unknown): string {
  const code =
    error instanceof Error && "code" in error && typeof error.code === "string" ? error.code : "";
  switch (code) {
    case "ENOENT":
      return "the file does not exist";
    case "EACCES":
    case "EPERM":
      return "permission denied";
    case "EISDIR":
      return "it is a folder";
    default:
      return code === "" ? String(error) : code;
  }
}
