import { SourceMap } from "node:module";
import { dirname, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";

/** Where the code of this thread is, as seen from this file. The bundle has all of it in `chunks`. */
const OWN_FOLDERS = (
  /\/place\.[jt]s$/.test(import.meta.url)
    ? [
        "..",
        "../../../check/client/",
        "../../../check/web/client/",
        "../../../check/thread/",
        "../../../adapters/serve/members/",
      ]
    : ["."]
).map((folder) => fileURLToPath(new URL(folder, import.meta.url)));

const isOwn = (path: string): boolean => OWN_FOLDERS.some((folder) => path.startsWith(folder));

/** The source maps of the files that a loader has translated, by URL. */
const maps = new Map<string, SourceMap>();

/** Keeps the source map at the end of a translated file, if it has one. */
export function noteSourceMap(url: string, text: string): void {
  const inline =
    /sourceMappingURL=data:application\/json;(?:charset=[\w-]+;)?base64,(\S+)\s*$/.exec(text)?.[1];
  if (inline !== undefined) maps.set(url, new SourceMap(JSON.parse(atob(inline))));
}

function originalLine(url: string, line: number, column: number): number {
  const entry = maps.get(url)?.findEntry(line - 1, column - 1);
  return entry !== undefined && "originalLine" in entry ? entry.originalLine + 1 : line;
}

/** Whether a file is the user's own, and not part of a package. */
export function isUsers(path: string): boolean {
  return !path.includes(`${sep}node_modules${sep}`) && !isOwn(path);
}

/** A line of code. `file` is a path or a URL. */
export type Line = readonly [file: string, line: number];

/** The path of a frame's file; null if it is Node's or the runtime's. */
function pathOf(file: string): string | null {
  const path = file.startsWith("file:") ? fileURLToPath(file) : file;
  return /^(\/|\w:\\)/.test(path) && !isOwn(path) ? path : null;
}

/** Names the first line that is the user's, or else of a package, as seen from the program's folder; "" if there is none. */
export function firstPlace(lines: readonly Line[], program: string): string {
  const files = lines.flatMap(([file, line]): Line[] => {
    const path = pathOf(file);
    return path === null ? [] : [[path, line]];
  });
  const first = files.find(([path]) => isUsers(path)) ?? files[0];
  if (first === undefined) return "";
  const path = relative(dirname(program), first[0]).replaceAll(sep, "/");
  return `${path.replace(/^.*node_modules\//, "")}:${first[1]}`;
}

/** Frames of a stack that are searched for the user's line. */
const FRAMES_MAX = 60;

/** Makes an error whose stack reaches through the frames of packages. */
export function deepError(message: string): Error {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = FRAMES_MAX;
  const error = new Error(message);
  Error.stackTraceLimit = limit;
  return error;
}

export function framesOf(error: unknown): Line[] {
  const stack = error instanceof Error ? String(error.stack) : "";
  const frames = [...stack.matchAll(/^\s+at (?:async )?(?:.*? \()?(.+?):(\d+):(\d+)\)?$/gm)];
  return frames.map(([, file = "", line, column]) => [
    file,
    originalLine(file, Number(line), Number(column)),
  ]);
}

/** Returns where an error comes from, such as `worker.js:12`; "" if that is not known. */
export function placeOf(error: unknown, program: string): string {
  return firstPlace(framesOf(error), program);
}

function callSites(): NodeJS.CallSite[] {
  const { prepareStackTrace } = Error;
  Error.prepareStackTrace = (_, sites) => sites;
  try {
    return deepError("").stack as unknown as NodeJS.CallSite[];
  } finally {
    Error.prepareStackTrace = prepareStackTrace;
  }
}

/** What has made or awaits the present call: the user's code, or the top level of a package's file. Null if neither has. */
export function originOfCall(program: string): "program" | "load" | null {
  for (const site of callSites()) {
    const path = pathOf(site.getFileName() ?? "");
    if (path === null) continue;
    if (isUsers(path) || path === program) return "program";
    const isWholeFile =
      site.getEnclosingLineNumber() === 1 && site.getEnclosingColumnNumber() === 1;
    if (isWholeFile && !site.getFunctionName()) return "load";
  }
  return null;
}
