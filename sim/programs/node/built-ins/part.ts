import { ChildProcess } from "node:child_process";
import dgram from "node:dgram";
import dns from "node:dns";
import { PassThrough } from "node:stream";
import tls from "node:tls";
import threads from "node:worker_threads";
import { type Part, turn } from "../../runtime/index.js";
import { refuseClass, refuseIf } from "./refusals.js";
import { guardSqlite } from "./sqlite.js";
import { forbiddenFunctions, isFunction } from "./survey.js";

/** The I/O of objects that a program may have. Each row: the name in messages, the object, and its refused methods. */
function refusedMethods(): (readonly [string, object, readonly string[]])[] {
  const lookupsOf = (owner: object): string[] =>
    Object.getOwnPropertyNames(owner).filter((name) => /^(resolve|reverse)/.test(name));
  const resolvers = [dns.Resolver.prototype, dns.promises.Resolver.prototype];
  return [
    ["child_process", ChildProcess.prototype, ["spawn"]],
    ["dgram", dgram.Socket.prototype, ["bind", "bindSync", "connect", "connectSync", "send"]],
    ...resolvers.map((owner) => ["dns", owner, lookupsOf(owner)] as const),
    ["tls.TLSSocket", tls.TLSSocket.prototype, ["connect", "_start", "write", "end"]],
    // All hosts would share these locks.
    ["navigator.locks", Object(Reflect.get(threads, "locks")), ["query", "request"]],
  ];
}

function refuseFunctions(): void {
  for (const { owner, name, what } of forbiddenFunctions()) {
    if (!/^_?[A-Z]/.test(name)) {
      refuseIf(owner, name, what);
      continue;
    }
    const real = Reflect.get(owner, name);
    for (const method of Object.getOwnPropertyNames(real)) {
      if (isFunction(real, method)) refuseIf(real, method, `${what}.${method}`);
    }
    refuseClass(owner, name, what);
  }
}

/** It is a real file if Node was given one. Otherwise it stores nothing, and packages may probe it. */
function refuseLocalStorage(): void {
  if (!process.env.NODE_OPTIONS?.includes("--localstorage-file")) return;
  Object.defineProperty(globalThis, "localStorage", {
    get(): undefined {
      if (turn.process !== null) throw turn.process.refuse("localStorage");
      return undefined;
    },
  });
}

/** Makes all I/O that the other parts don't simulate fail the run, before it happens. */
export const builtIns: Part = {
  install() {
    refuseFunctions();
    for (const [prefix, owner, names] of refusedMethods()) {
      for (const name of names) refuseIf(owner, name, `${prefix}.${name}`);
    }
    // http2-wrapper, which got uses, makes a client without a peer as it loads, to find a class of Node. Its use is refused.
    refuseClass(
      tls,
      "TLSSocket",
      "tls.TLSSocket",
      (stream, options) => !(stream instanceof PassThrough) || options !== undefined,
    );
    guardSqlite();
    refuseLocalStorage();
  },
};
