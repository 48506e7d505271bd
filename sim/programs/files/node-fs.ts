/** Puts `node:fs` on the disks of hosts. Node's own streams work through these functions. */
import fs from "node:fs";
import { type Process, swap, turn } from "../runtime/index.js";
import { modeOf } from "./arguments.js";
import { CALLS, changes } from "./calls.js";
import { Dir, deliver } from "./dir.js";
import { collected, fileHandle, readArguments } from "./file-handle.js";
import { performLater, performNow, promised } from "./perform.js";
import { PROCEDURES } from "./procedures.js";

/** The functions that are simulated in all three forms: synchronous, with a callback and with a promise. */
export const FILE_CALLS: readonly string[] = [...Object.keys(CALLS), ...Object.keys(PROCEDURES)];

const always = (): boolean => true;

function withCallback(name: string): (owner: Process, ...given: unknown[]) => void {
  return (owner, ...all) => {
    // Only `close` may lack one.
    const callback = typeof all.at(-1) === "function" ? (all.pop() as Callback) : null;
    if (callback === null && name !== "close") {
      const error = new TypeError('The "cb" argument must be of type function');
      throw Object.assign(error, { code: "ERR_INVALID_ARG_TYPE" });
    }
    const given = name === "read" ? [all[0], ...readArguments(all.slice(1))] : all;
    performLater(owner, name, given, (error, result) => {
      if (name === "exists") callback?.(result);
      else if (/^(?:read|write)v?$/.test(name)) callback?.(error, result ?? 0, given[1]);
      else if (error === null && result !== undefined) callback?.(null, result);
      else callback?.(error);
    });
  };
}

type Callback = (...results: unknown[]) => void;

function withPromise(name: string): (owner: Process, ...given: unknown[]) => Promise<unknown> {
  return async (owner, ...given) => {
    if (name === "open") return fileHandle(owner, await promised(owner, name, ...given));
    const [file, ...rest] = given;
    if (name.endsWith("File") && typeof Object(file)[name] === "function")
      return Object(file)[name](...rest);
    if (name === "writeFile" || name === "appendFile") rest[0] = await collected(rest[0]);
    return promised(owner, name, file, ...rest);
  };
}

function installOpendir(): void {
  const open = async (owner: Process, path: unknown, options: unknown): Promise<Dir> =>
    new Dir(path, (await promised(owner, "opendir", path, options)) as fs.Dirent[]);
  const openThen = (owner: Process, ...given: unknown[]): void => {
    const callback = given.pop() as Callback;
    void deliver(open(owner, given[0], given[1]), callback);
  };
  swap(
    fs,
    "opendirSync",
    (owner, path: unknown, options: unknown) =>
      new Dir(path, performNow(owner, "opendir", [path, options]) as fs.Dirent[]),
  );
  swap(fs, "opendir", openThen, always);
  swap(fs.promises, "opendir", open, always);
}

/** Node's streams take only its own class of handles as their `fd`. */
function installStreams(): void {
  for (const name of ["createReadStream", "createWriteStream"] as const) {
    const real = fs[name];
    swap(
      fs,
      name,
      (_, path: unknown, options: unknown) =>
        Object(options).fd?.[name]?.(options) ?? Reflect.apply(real, fs, [path, options]),
    );
  }
}

/** Gives each process a working directory and a umask. */
function installProcessState(): void {
  // `swap` would take a stack trace for each `path.resolve` between turns.
  process.cwd = new Proxy(process.cwd, { apply: (real) => turn.process?.directory ?? real() });
  swap(process, "chdir", (owner, path: unknown) => performNow(owner, "chdir", [path]));
  swap(process, "umask", (owner, mask: unknown) => {
    const before = owner.umask;
    if (mask !== undefined) owner.umask = modeOf(mask) & 0o777;
    return before;
  });
}

export function installFiles(): void {
  for (const name of FILE_CALLS) {
    const now = (owner: Process, ...given: unknown[]): unknown => performNow(owner, name, given);
    swap(fs, `${name}Sync`, now, (...given) => changes(name, given));
    swap(fs, name, withCallback(name), always);
    swap(fs.promises, name, withPromise(name), always);
    if (name !== "realpath") continue;
    swap(fs.realpathSync, "native", now);
    swap(fs.realpath, "native", withCallback(name), always);
  }
  installOpendir();
  installStreams();
  installProcessState();
}
