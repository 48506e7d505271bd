/** The work that Node gives to its pool of threads would end at a real time. Here it ends in a later turn of the same moment. */
import crypto from "node:crypto";
import zlib from "node:zlib";
import type { Process } from "../../runtime/index.js";
import { outside, replace, type SimulatedProcess, swap } from "../../runtime/index.js";

type Callback = (...results: unknown[]) => void;

const always = (): boolean => true;

function later(process: Process, task: () => void): void {
  const release = process.keepAlive();
  process.enter(() => {
    release();
    task();
  });
}

/** The functions of `crypto` with a callback, and their synchronous twins. */
const TWINS = {
  argon2: "argon2Sync",
  checkPrime: "checkPrimeSync",
  decapsulate: "decapsulate",
  diffieHellman: "diffieHellman",
  encapsulate: "encapsulate",
  generateKey: "generateKeySync",
  generateKeyPair: "generateKeyPairSync",
  generatePrime: "generatePrimeSync",
  hkdf: "hkdfSync",
  pbkdf2: "pbkdf2Sync",
  scrypt: "scryptSync",
  sign: "sign",
  verify: "verify",
} as const;

function installCrypto(): void {
  for (const [name, twin] of Object.entries(TWINS)) {
    const compute = Reflect.get(crypto, twin) as (...given: unknown[]) => unknown;
    const hasCallback = (...given: unknown[]): boolean => typeof given.at(-1) === "function";
    const fake = (process: SimulatedProcess, ...given: unknown[]): unknown => {
      if (!hasCallback(...given)) return compute(...given);
      const callback = given.pop() as Callback;
      // Node throws at once for wrong arguments too.
      const result = compute(...given);
      const { publicKey, privateKey } = Object(result);
      const results = name === "generateKeyPair" ? [publicKey, privateKey] : [result];
      return later(process, () => callback(null, ...results));
    };
    replace(crypto, name, fake, hasCallback);
  }
}

/** WebCrypto has no synchronous twins, so simulated time stands still while it works. */
function installSubtle(): void {
  const { subtle } = crypto.webcrypto;
  const prototype = Object.getPrototypeOf(subtle);
  for (const name of Object.getOwnPropertyNames(prototype)) {
    if (name === "constructor") continue;
    const real = prototype[name] as (...given: unknown[]) => Promise<unknown>;
    const fake = (process: SimulatedProcess, ...given: unknown[]): Promise<unknown> =>
      new Promise((resolve, reject) => {
        const release = process.keepAlive();
        const settle = (task: () => void): void => {
          later(process, task);
          release();
        };
        const work = outside(() => real.apply(subtle, given)).then(
          (result) => () => resolve(result),
          (error) => () => reject(error),
        );
        // Results come in the order of their calls, whichever thread ends first.
        process.run.schedule(process.run.at, () => process.run.hold(work.then(settle)));
      });
    replace(prototype, name, fake, always);
  }
}

/** The native part of a stream of zlib, Brotli or Zstandard. */
interface Handle {
  writeSync(...given: unknown[]): void;
}

/** All asynchronous functions of zlib are streams, which hand each piece to `write` of a handle and wait for its callback. */
function installZlib(): void {
  const callbacks = new WeakMap<Handle, Callback>();
  for (const kind of [
    "Gzip",
    "BrotliCompress",
    "BrotliDecompress",
    "ZstdCompress",
    "ZstdDecompress",
  ]) {
    const stream: zlib.Gzip | undefined = Reflect.get(zlib, `create${kind}`)?.();
    if (stream === undefined) continue;
    const prototype = Object.getPrototypeOf(Reflect.get(stream, "_handle"));
    stream.close();
    const { init, close } = prototype;
    prototype.init = function (this: Handle, ...given: unknown[]): unknown {
      callbacks.set(this, given.find((each) => typeof each === "function") as Callback);
      return init.apply(this, given);
    };
    prototype.close = function (this: Handle): void {
      callbacks.delete(this);
      close.call(this);
    };
    const write = function (this: Handle, process: Process, ...given: unknown[]): void {
      later(process, () => {
        if (callbacks.has(this)) this.writeSync(...given);
        // An error closes the handle.
        callbacks.get(this)?.call(this);
      });
    };
    swap(prototype, "write", write, always);
  }
}

export function installThreadPool(): void {
  installCrypto();
  installSubtle();
  installZlib();
}
