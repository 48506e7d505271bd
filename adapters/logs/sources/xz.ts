import { createHash } from "node:crypto";
import { intact, Lzma } from "./lzma.js";

const LZMA2 = 0x21;

/** `xz -9` uses a quarter of this. */
const DICTIONARY_MAX = 256 << 20;

interface Check {
  update(chunk: Buffer): unknown;
  digest(): Buffer;
}

/** A reflected CRC of up to 64 bits. It is computed in two halves, because BigInt is slow. */
function crc(polynomial: bigint, bytes: number): () => Check {
  const table = new DataView(new ArrayBuffer(256 * 8));
  for (let byte = 0; byte < 256; byte++) {
    let rest = BigInt(byte);
    for (let bit = 0; bit < 8; bit++) rest = (rest >> 1n) ^ ((rest & 1n) * polynomial);
    table.setBigUint64(8 * byte, rest);
  }
  return () => {
    const sum = Buffer.alloc(8).fill(0xff, 0, bytes);
    const update = (chunk: Buffer): void => {
      let [low, high] = [sum.readInt32LE(0), sum.readInt32LE(4)];
      for (let i = 0; i < chunk.length; i++) {
        const row = 8 * ((low ^ (chunk[i] ?? 0)) & 0xff);
        low = ((low >>> 8) | (high << 24)) ^ table.getInt32(row + 4);
        high = (high >>> 8) ^ table.getInt32(row);
      }
      sum.writeInt32LE(low, 0);
      sum.writeInt32LE(high, 4);
    };
    return { update, digest: () => Buffer.from(sum.subarray(0, bytes).map((byte) => ~byte)) };
  };
}

/** By their IDs in the header of a stream. */
const CHECKS: Readonly<Record<number, () => Check>> = {
  0: crc(0n, 0),
  1: crc(0xedb8_8320n, 4),
  4: crc(0xc96c_5795_d787_0f42n, 8),
  10: () => createHash("sha256"),
};

/**
 * Unpacks a .xz file as a stream. Node's zlib cannot, and xz-decompress 0.2.3 decodes only one file at a time, but a sosreport has
 * rotated .xz logs inside its .tar.xz.
 */
export class XzReader {
  /** The packed bytes that were used so far. */
  bytesRead = 0;
  #rest: Buffer = Buffer.alloc(0);

  constructor(readonly input: AsyncIterator<Buffer>) {}

  /** @throws Error where the file is damaged or cut off */
  async *chunks(): AsyncGenerator<Buffer> {
    // Streams can follow each other, with zeros between them.
    while (await this.#has(1)) {
      const magic = await this.#number(4);
      if (magic === 0) continue;
      intact(magic === 0xfd37_7a58);
      const check = CHECKS[(await this.#take(8)).readUInt8(3)];
      if (check === undefined) throw new Error("the xz data has an unknown kind of checksum");
      let blocks = 0;
      for (let words = await this.#number(1); words > 0; words = await this.#number(1)) {
        yield* this.#block(await this.#decoder(4 * words + 3), check());
        blocks++;
      }
      // The index has two sizes for each block. Its checksum and the footer follow.
      intact((await this.#varint()) === blocks);
      for (let i = 0; i < 2 * blocks; i++) await this.#varint();
      await this.#take((-this.bytesRead & 3) + 16);
    }
  }

  /** Reads the header of a block. */
  async #decoder(headerBytes: number): Promise<Lzma> {
    const end = this.bytesRead + headerBytes;
    const flags = await this.#number(1);
    for (const hasSize of [0x40, 0x80]) if (flags & hasSize) await this.#varint();
    const [filter, , size = 0] = await this.#take(3);
    const dictionary = (2 + (size & 1)) * 2 ** ((size >> 1) + 11);
    if (filter !== LZMA2 || dictionary > DICTIONARY_MAX)
      throw new Error("it needs a filter or a larger dictionary; unpack it with `xz -d`");
    intact(end > this.bytesRead);
    await this.#take(end - this.bytesRead);
    return new Lzma(dictionary);
  }

  async *#block(lzma: Lzma, check: Check): AsyncGenerator<Buffer> {
    for (let control = await this.#number(1); control > 0; control = await this.#number(1)) {
      const isStored = control <= 2;
      intact(isStored || control >= 0x80);
      const size = (await this.#number(2)) + 1;
      const packedSize = isStored ? size : (await this.#number(2)) + 1;
      if (control === 1 || control >= 0xe0) lzma.resetDictionary();
      if (control >= 0xa0) lzma.resetState(control >= 0xc0 ? await this.#number(1) : undefined);
      const packed = await this.#take(packedSize);
      const chunk = isStored
        ? lzma.store(packed)
        : lzma.decode(packed, ((control & 31) << 16) + size);
      check.update(chunk);
      yield chunk;
    }
    await this.#take(-this.bytesRead & 3);
    const digest = check.digest();
    intact(digest.equals(await this.#take(digest.length)));
  }

  async #varint(scale = 1): Promise<number> {
    intact(scale < 2 ** 63);
    const byte = await this.#number(1);
    return (byte & 127) * scale + (byte < 128 ? 0 : await this.#varint(scale * 128));
  }

  async #number(bytes: number): Promise<number> {
    return (await this.#take(bytes)).readUIntBE(0, bytes);
  }

  async #take(bytes: number): Promise<Buffer> {
    if (!(await this.#has(bytes))) throw new Error("the xz data is cut off");
    const taken = this.#rest.subarray(0, bytes);
    this.#rest = this.#rest.subarray(bytes);
    this.bytesRead += bytes;
    return taken;
  }

  async #has(bytes: number): Promise<boolean> {
    while (this.#rest.length < bytes) {
      const next = await this.input.next();
      if (next.done === true) return false;
      this.#rest = Buffer.concat([this.#rest, next.value]);
    }
    return true;
  }
}
