import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { expect, test } from "vitest";
import { importLogs } from "../import.js";
import { unpackXz } from "./xz.js";

const TEXT = "one line\none line\n";
const PACKED = Buffer.from(
  "/Td6WFoAAATm1rRGAgAhARYAAAB0L+Wj4AARAA9dADebiM52mp3cFT7YqzAAAAAA834On5dMSHAAASsSCjlPpR+2830BAAAAAARZWg==",
  "base64",
);

const unpacked = (...parts: Buffer[]): AsyncGenerator<Buffer> =>
  unpackXz(Readable.from(parts)[Symbol.asyncIterator](), () => {});

test("streams that follow each other are all read", async () => {
  expect(String(await buffer(unpacked(PACKED, Buffer.alloc(4), PACKED)))).toBe(TEXT + TEXT);
});

test("a cut is an error, and a changed byte never gives other text", async () => {
  for (let i = 1; i < PACKED.length; i++) {
    await expect(buffer(unpacked(PACKED.subarray(0, i)))).rejects.toThrow("cut off");
    const changed = Buffer.from(PACKED.map((byte, at) => (at === i ? byte ^ 1 : byte)));
    const result = await buffer(unpacked(changed)).then(String, String);
    if (result !== TEXT) expect(result).toMatch(/^Error: .*xz/);
  }
});

test.for([
  "-9",
  "-0 --check=crc32",
  "-1 -T2 --block-size=50000",
  "--check=none --lzma2=dict=6KiB,lc=1,lp=3,pb=4",
])("what xz %s packs is read, also inside another .xz", async (flags, { skip, onTestFinished }) => {
  skip(spawnSync("xz", ["--version"]).status !== 0, "xz is not installed");
  const xz = (input: Buffer): Buffer => spawnSync("xz", flags.split(" "), { input }).stdout;
  const log = readFileSync(new URL("../../../../samples/outage/etcd-1.log", import.meta.url));
  const noise = createHash("shake128", { outputLength: 150_000 }).digest();
  const plain = Buffer.concat([log, noise, log]);
  expect((await buffer(unpacked(xz(plain)))).equals(plain)).toBe(true);
  const folder = mkdtempSync(join(tmpdir(), "orrery-xz-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  // The reader leaves the first file early, which must free the decoder.
  writeFileSync(join(folder, "a.xz"), xz(noise));
  writeFileSync(join(folder, "etcd-1.log.xz.xz"), xz(xz(log)));
  expect((await importLogs([folder])).header.origin.hosts).toContain("etcd-1");
});
