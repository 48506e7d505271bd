import crypto from "node:crypto";
import { nextUint32 } from "../../../../core/kernel/index.js";
import { replace, type SimulatedProcess } from "../../runtime/index.js";

type Bytes = ArrayBufferView | ArrayBuffer;

/** A number in [0, 1) with 53 random bits. */
function fraction({ random }: SimulatedProcess): number {
  return ((nextUint32(random) >>> 5) * 2 ** 26 + (nextUint32(random) >>> 6)) / 2 ** 53;
}

/** `offset` and `size` count elements, as in `crypto.randomFill`. */
function fill<T extends Bytes>(process: SimulatedProcess, target: T, offset = 0, size?: number): T {
  const bytes = ArrayBuffer.isView(target)
    ? new Uint8Array(target.buffer, target.byteOffset, target.byteLength)
    : new Uint8Array(target);
  const width = "BYTES_PER_ELEMENT" in target ? Number(target.BYTES_PER_ELEMENT) : 1;
  const end = size === undefined ? bytes.length : (offset + size) * width;
  for (let i = offset * width; i < end; i++) bytes[i] = nextUint32(process.random);
  return target;
}

function uuid(process: SimulatedProcess): string {
  const bytes = fill(process, Buffer.alloc(16));
  bytes.writeUInt8((bytes.readUInt8(6) & 0x0f) | 0x40, 6);
  bytes.writeUInt8((bytes.readUInt8(8) & 0x3f) | 0x80, 8);
  return bytes.toString("hex").replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

/** RFC 9562, section 5.7: 48 bits of time and the version. The rest is as in version 4. */
function uuidV7(process: SimulatedProcess): string {
  const time = process.wallMs.toString(16).padStart(12, "0");
  return `${time.slice(0, 8)}-${time.slice(8)}-7${uuid(process).slice(15)}`;
}

function integer(process: SimulatedProcess, first: number, second?: number): number {
  const [min, max] = second === undefined ? [0, first] : [first, second];
  if (!(max > min)) throw new RangeError('The value of "max" must be greater than "min"');
  return min + Math.floor(fraction(process) * (max - min));
}

/** Makes a function take a callback as its last argument too. */
function orCallback<Arguments extends unknown[]>(
  draw: (process: SimulatedProcess, ...given: Arguments) => unknown,
): (process: SimulatedProcess, ...given: unknown[]) => unknown {
  return (process, ...given) => {
    const callback = given.at(-1);
    if (typeof callback !== "function") return draw(process, ...(given as Arguments));
    const result = draw(process, ...(given.slice(0, -1) as Arguments));
    const release = process.keepAlive();
    return process.enter(() => {
      release();
      callback(null, result);
    });
  };
}

/** Makes random numbers come from the stream of the process whose turn it is. */
export function installChance(): void {
  replace(Math, "random", fraction);
  const bytes = orCallback((process, size: number) => fill(process, Buffer.alloc(size)));
  for (const name of ["randomBytes", "pseudoRandomBytes", "prng", "rng"])
    replace(crypto, name, bytes);
  replace(crypto, "randomFillSync", fill);
  replace(crypto, "randomFill", orCallback(fill));
  replace(crypto, "randomInt", orCallback(integer));
  replace(crypto, "randomUUID", uuid);
  replace(crypto, "randomUUIDv7", uuidV7);
  // `crypto.getRandomValues` calls this one.
  replace(crypto.webcrypto, "getRandomValues", (process, target: Bytes) => fill(process, target));
  replace(crypto.webcrypto, "randomUUID", uuid);
}
