/**
 * The stacks of a real Node cannot be read from outside. So a check may repeat a failed run with a script that Node preloads. Before
 * each connect and each write to a socket, that script names the user's line by looking up a path that only this kernel has.
 */
import type { Site } from "../../runtime/index.js";
import type { Kernel, Task, Thread } from "../kernel/index.js";
import type { Entry } from "./machine.js";

const FOLDER = "/dev/orrery-lines";
const SCRIPT_PATH = `${FOLDER}/preload.cjs`;
const SITE = `${FOLDER}/at-`;

/** A driver sends in a later tick, so each promise, tick and timer remembers the lines that have led to it. */
const SCRIPT = String.raw`
const { createHook, executionAsyncResource } = require("async_hooks");
const { existsSync } = require("fs");
const { Socket } = require("net");
const { basename } = require("path");
const sites = new WeakMap();
const isOwn = (file) => /^(?:\/|file:)/.test(file) && file !== __filename && !file.includes("/node_modules/");

function site() {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Object.assign(Error, { prepareStackTrace: (_, frames) => frames, stackTraceLimit: 30 });
  const frames = new Error().stack;
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  const own = Array.isArray(frames) ? frames.filter((frame) => isOwn(frame.getFileName())) : [];
  const lines = own.slice(0, 3).map((frame) => basename(frame.getFileName()) + ":" + frame.getLineNumber());
  return lines.join("<") || sites.get(executionAsyncResource()) || "";
}

const tell = (lines) => existsSync("${SITE}" + lines.slice(0, 200));
createHook({ init: (_id, _type, _trigger, resource) => sites.set(resource, site()) }).enable();
const { connect, _writeGeneric } = Socket.prototype;
Socket.prototype.connect = function (...given) {
  const lines = site();
  tell(lines);
  this.prependOnceListener("lookup", () => tell(lines));
  return connect.apply(this, given);
};
Socket.prototype._writeGeneric = function (...given) {
  tell(site());
  return _writeGeneric.apply(this, given);
};
`;

const told = new WeakMap<Task, Site>();

const wantsLines = ({ owner }: Kernel): boolean =>
  owner.run.simulation.scenario.workload?.findsNodeLines === true;

/** @param environment - as `NAME=VALUE` */
export function withPreload(kernel: Kernel, environment: readonly string[]): readonly string[] {
  const given = environment.find((entry) => entry.startsWith("NODE_OPTIONS="));
  if (!wantsLines(kernel) || given?.includes(SCRIPT_PATH)) return environment;
  const others = environment.filter((entry) => entry !== given);
  return [...others, `${given ?? "NODE_OPTIONS="} --require ${SCRIPT_PATH}`];
}

/** The folder and the script. The lookup of a site finds nothing, but is noted. */
export function entryOfNodeLines({ kernel, task }: Thread, path: string): Entry | undefined {
  if (!path.startsWith(FOLDER) || !wantsLines(kernel)) return undefined;
  if (path === FOLDER) return { names: ["preload.cjs"] };
  if (path === SCRIPT_PATH) return SCRIPT;
  if (!path.startsWith(SITE)) return undefined;
  const frames = path.slice(SITE.length).split("<").filter(Boolean);
  told.set(task, { place: frames[0] ?? "", frames });
  return undefined;
}

/** The lines that the script of this thread's process has named last. */
export const toldSiteOf = (thread: Thread | null): Site | undefined =>
  thread === null ? undefined : told.get(thread.task);
