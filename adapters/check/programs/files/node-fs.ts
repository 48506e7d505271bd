/** Puts `node:fs` on the disks of hosts. Node's own streams work through these functions. */
import fs from "node:fs";
import { refuseIf } from "../net/index.js";
import { type Process, swap } from "../runtime/index.js";
import { CALLS, LOOKS } from "./calls.js";
import { modeOf } from "./disk.js";
import { collected, fileHandle, readArguments } from "./file-handle.js";
import { performLater, performNow, promised } from "./perform.js";
import { PROCEDURES } from "./procedures.js";

/** What is not simulated. `opendirSync` and `statfsSync` read the real files. */
const REFUSED = {
  fs: "cp cpSync glob lchmod lchmodSync openAsBlob opendir statfs watch watchFile".split(" "),
  promises: "cp glob lchmod opendir statfs watch".split(" "),
};

const always = (): boolean => true;

/** Whether a synchronous function would change the real machine. */
function changes(name: string, [first, second]: readonly unknown[]): boolean {
  if (name === "open") return modeOf(second).writes;
  return name === "write" ? first !== 1 && first !== 2 : !Object.hasOwn(LOOKS, name);
}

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
    if (name === "writeFile" || name === "appendFile") rest[0] = await collected(rest[0]);
    return promised(owner, name, Object(file).fd ?? file, ...rest);
  };
}

export function installFiles(): void {
  for (const name of [...Object.keys(CALLS), ...Object.keys(PROCEDURES)]) {
    const now = (owner: Process, ...given: unknown[]): unknown => performNow(owner, name, given);
    swap(fs, `${name}Sync`, now, (...given) => changes(name, given));
    swap(fs, name, withCallback(name), always);
    swap(fs.promises, name, withPromise(name), always);
    if (name !== "realpath") continue;
    swap(fs.realpathSync, "native", now);
    swap(fs.realpath, "native", withCallback(name), always);
  }
  for (const name of REFUSED.fs) refuseIf(fs, name, `fs.${name}`, always);
  for (const name of REFUSED.promises) refuseIf(fs.promises, name, `fs.promises.${name}`, always);
}
