/** I/O that the simulation does not have. It would reach the real machine, or end at a time that does not repeat. */
import childProcess from "node:child_process";
import dgram from "node:dgram";
import dns from "node:dns";
import http2 from "node:http2";
import { PassThrough } from "node:stream";
import tls from "node:tls";
import threads from "node:worker_threads";
import { guard, swap, turn } from "../runtime/index.js";
import { answerAtLoad } from "./at-load.js";

/** The names of an object's own methods that match, without its classes. */
function methodsOf(owner: object, pattern = /^[a-z]/): string[] {
  return Object.entries(Object.getOwnPropertyDescriptors(owner))
    .filter(([name, { value }]) => typeof value === "function" && pattern.test(name))
    .map(([name]) => name)
    .filter((name) => name !== "constructor");
}

/** Each row: the name in messages, the object, and its functions that are refused. */
function refused(): (readonly [string, object, readonly string[]])[] {
  const lookups = /^(lookupService|resolve|reverse)/;
  const resolvers = [dns, dns.promises, dns.Resolver.prototype, dns.promises.Resolver.prototype];
  return [
    ["child_process", childProcess, methodsOf(childProcess)],
    ["child_process", childProcess.ChildProcess.prototype, ["spawn"]],
    ["dgram", dgram.Socket.prototype, ["bind", "connect", "send"]],
    ...resolvers.map((owner) => ["dns", owner, methodsOf(owner, lookups)] as const),
    ["http2", http2, ["connect", "createServer", "createSecureServer"]],
    ["tls", tls, ["connect", "createServer"]],
    ["tls.TLSSocket", tls.TLSSocket.prototype, ["connect", "_start", "write", "end"]],
  ];
}

/** Makes all other I/O of a process fail the run, before it happens. */
export function installRefusals(): void {
  for (const [module, owner, names] of refused()) {
    for (const name of names) refuseIf(owner, name, `${module}.${name}`, () => true);
  }
  refuseClass(threads, "Worker", "worker_threads.Worker");
  // http2-wrapper, which got uses, makes a client without a peer as it loads, to find a class of Node. Its use is refused.
  refuseClass(
    tls,
    "TLSSocket",
    "tls.TLSSocket",
    (stream, options) => !(stream instanceof PassThrough) || options !== undefined,
  );
}

/** Makes a call of `owner[name]` fail the run, or warn if a package is loading. */
export function refuseIf(
  owner: object,
  name: string,
  what: string,
  isRefused: (...given: unknown[]) => boolean,
): void {
  const real = Reflect.get(owner, name);
  swap(
    owner,
    name,
    function (this: unknown, process, ...given: unknown[]) {
      if (!isRefused(...given)) return real.apply(this, given);
      const error = process.refuse(what);
      if (!process.isLoadingPackage()) throw error;
      return answerAtLoad(process, what, given, error);
    },
    isRefused,
  );
}

function refuseClass(
  owner: object,
  name: string,
  what: string,
  isRefused: (...given: unknown[]) => boolean = () => true,
): void {
  const guarded = new Proxy(Reflect.get(owner, name), {
    construct(real, given, target) {
      if (turn.process === null) guard(what, true);
      else if (isRefused(...given)) throw turn.process.refuse(what);
      return Reflect.construct(real, given, target);
    },
  });
  Reflect.set(owner, name, guarded);
}
