import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { crc32, deflateRawSync, gzipSync, zstdCompressSync } from "node:zlib";
import * as fc from "fast-check";
import { pack } from "tar-stream";
import { afterAll, expect, test } from "vitest";
import { importLogs } from "./import.js";
import { Matcher } from "./matcher.js";
import { redacted } from "./redact.js";
import { TooLarge } from "./sources/index.js";
import { LIMITS } from "./sources/unpack.js";
import { FORMS, GREETER, greeted, greetings } from "./testing/forms.js";

const root = mkdtempSync(join(tmpdir(), "orrery-logs-"));
afterAll(() => rmSync(root, { recursive: true }));

function folder(files: Readonly<Record<string, string | Buffer>>): string {
  const path = mkdtempSync(join(root, "in-"));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(path, name)), { recursive: true });
    writeFileSync(join(path, name), content);
  }
  return path;
}

async function tar(files: Readonly<Record<string, string | Buffer>>): Promise<Buffer> {
  const archive = pack();
  for (const [name, content] of Object.entries(files)) archive.entry({ name }, content);
  archive.finalize();
  const chunks: Buffer[] = [];
  for await (const chunk of archive) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks);
}

/** A ZIP archive by PKWARE's APPNOTE.TXT, sections 4.3.7, 4.3.12 and 4.3.16. */
function zip(files: Readonly<Record<string, string | Buffer>>, flags = 0): Buffer {
  const [bodies, listed]: [Buffer[], Buffer[]] = [[], []];
  const words = (...values: number[]) => Buffer.from(Uint32Array.from(values).buffer);
  for (const [name, content] of Object.entries(files)) {
    const packed = deflateRawSync(content);
    const sizes = [packed.length, Buffer.byteLength(content), name.length];
    const common = [Buffer.of(20, 0), words(flags + (8 << 16), 0, crc32(content), ...sizes)];
    const offset = words(Buffer.concat(bodies).length);
    bodies.push(words(0x04034b50), ...common, Buffer.from(name), packed);
    listed.push(words(0x02014b50), Buffer.of(20, 0), ...common, Buffer.alloc(10), offset);
    listed.push(Buffer.from(name));
  }
  const [body, list] = [Buffer.concat(bodies), Buffer.concat(listed)];
  const count = Object.keys(files).length * 0x10001;
  const end = words(0x06054b50, 0, count, list.length, body.length);
  return Buffer.concat([body, list, end, Buffer.alloc(2)]);
}

const read = (path: string) => importLogs([path], { programs: [GREETER] });
const times = (...lines: string[]) =>
  greetings(greeted({ "h.log": lines.join("\n") })).map(({ at, line }) => `${line} ${at}`);
const LINE = "2025-03-04T05:06:07+0000 h1 app[7]: hello ü\n";

test.each(Object.entries(FORMS))("reads %s", (_, text) => {
  expect(greetings(greeted({ "h1.log": text }))).toMatchObject([
    { host: "h1", message: "hello", at: "2025-03-04T05:06:07.000Z" },
  ]);
});

test("a table of events counts its ages back from the date of the file", () => {
  const text =
    "Name:  h1\nRoles: worker\nEvents:\n  Warning  Full  56m (x11 over 2d2h)  kubelet  hello";
  const event = {
    host: "h1",
    at: "2025-05-29T22:00:00.000Z",
    fields: { reason: "Full", count: 11 },
  };
  expect(greetings(greeted({ "describe.txt": text }))).toMatchObject([event]);
});

test("a file without years passes New Year, also with the newest line first", () => {
  const lines = ["Dec 31 23:59:59 h app: hello", "Jan 01 00:00:01 h app: hello"];
  expect(times(...lines)).toEqual(["1 2024-12-31T23:59:59.000Z", "2 2025-01-01T00:00:01.000Z"]);
  expect(times(...lines.reverse())).toEqual([
    "2 2024-12-31T23:59:59.000Z",
    "1 2025-01-01T00:00:01.000Z",
  ]);
});

test("a year and a zone that a file shows late also correct its first lines", () => {
  const filler = Array.from({ length: 2_100 }, () => "Mar 04 06:00:01 h app: x");
  const zap = 'Mar 04 06:00:02 h app: {"ts":"2019-03-04T05:00:02.5Z","msg":"hello"}';
  expect(
    times("Mar 04 06:00:00 h app: hello", ...filler, zap, "Mar 04 06:00:02 h app: hello"),
  ).toEqual([
    "1 2019-03-04T05:00:00.000Z",
    "2102 2019-03-04T05:00:02.500Z",
    "2103 2019-03-04T05:00:02.500Z",
  ]);
});

test("a file takes its year and zone from the others, and says so", () => {
  const imported = greeted({
    "a.log": "Mar 04 06:06:07 a app: hello",
    "b.log": "2019-03-04T06:06:08+0100 b app: hello",
  });
  expect(greetings(imported)[0]).toMatchObject({ host: "a", at: "2019-03-04T05:06:07.000Z" });
  expect(imported.header.origin.assumed.join()).toMatch(/a\.log is 2019.*a\.log is UTC\+1/);
});

test.each([
  [`pods/kube-system_etcd-h1_${"a".repeat(32)}/etcd/0.log`, "h1"],
  ["x/namespaces/openshift-etcd/pods/etcd-h1/etcd/etcd/logs/previous.log", "h1"],
  ["sosreport-h1-2025-03-04-abcdef/sos_commands/kernel/dmesg", "h1"],
  ["h1/var/log/etcd.log.2.gz", "h1"],
  ["192.0.2.1.log", "192.0.2.1"],
  ["etcd-1.log", "etcd-1"],
])("%s is of the host %s", (path, host) => {
  expect(greetings(greeted({ [path]: FORMS.zap ?? "" }))).toMatchObject([{ host }]);
});

test("a line that two files have counts once, and one that a file repeats counts twice", () => {
  expect(greetings(greeted({ syslog: LINE + LINE, "journal.log": LINE + LINE }))).toHaveLength(2);
});

test("a flood is thinned to its edges, with a count, and a rare fact stays", () => {
  const lines = Array.from(
    { length: 900 },
    (_, i) => `${1_700_000_000 + i}.000000 ${i === 450 ? "rare" : "loud"} app: hello`,
  );
  const imported = greeted({ "all.log": lines.join("\n") }, { factsMax: 100 });
  expect(greetings(imported).map(({ line }) => line)).toEqual([1, 450, 451, 452, 900]);
  expect(imported.header.origin.assumed.join()).toContain("895 facts");
});

test("other encodings and line ends give the same entries", async () => {
  const wide = Buffer.from(`\ufeff${LINE}${LINE}`, "utf16le");
  const twice = LINE + LINE;
  const ends = ["\r\n", "\r"].map((end) => twice.replaceAll("\n", end));
  for (const content of [
    `\ufeff${twice}`,
    ...ends,
    wide,
    Buffer.from(wide).swap16(),
    Buffer.from(twice, "latin1"),
  ]) {
    expect(greetings(await read(folder({ "h.log": content })))).toMatchObject(
      [1, 2].map((line) => ({ line, message: "hello ü" })),
    );
  }
});

test("archives are read inside each other, and other files are named", async () => {
  const inner = {
    "core.bin": Buffer.alloc(200_000, 1),
    "./var/log/syslog.1.gz": gzipSync(LINE),
    "a.journal": "LPKSHHRH",
    "README.md": "hello",
  };
  const path = folder({ "b.tar.gz": gzipSync(await tar(inner)) });
  symlinkSync(path, join(path, "loop"));
  const imported = await read(path);
  expect(greetings(imported)).toMatchObject([{ file: "b.tar.gz/var/log/syslog.1.gz" }]);
  const reasons = imported.header.origin.skipped.map(({ reason }) => reason);
  expect(reasons).toEqual([
    "it is not text",
    expect.stringContaining("journalctl --file"),
    "it is not a log",
  ]);
});

test("ZIP archives are read, also inside tar and around it", async () => {
  const inner = zip({ "../h1/service-logs/etcd.log": FORMS.zap ?? "", "__MACOSX/._a.log": LINE });
  const path = folder({ "a.zip": zip({ "b.tgz": gzipSync(await tar({ "c.zip": inner })) }) });
  const imported = await read(join(path, "a.zip"));
  const file = "b.tgz/c.zip/../h1/service-logs/etcd.log";
  expect(greetings(imported)).toMatchObject([{ file, host: "h1", program: "etcd" }]);
  expect(imported.header.origin.skipped).toEqual([]);
});

test("a ZIP archive that cannot be read is named, with what to do", async () => {
  const whole = zip({ "h.log": LINE });
  const changed = Buffer.from(whole);
  changed.writeUInt32LE(1, whole.indexOf("PK\x01\x02") + 16);
  const path = folder({
    "cut.zip": whole.subarray(0, -30),
    "large.zip.gz": gzipSync(whole),
    "secret.zip": zip({ "h.log": LINE }, 1),
    "wrong.zip": changed,
  });
  const { skipped } = (await importLogs([path], { limits: { ...LIMITS, zipBytes: 9 } })).header
    .origin;
  expect(skipped.map(({ file, reason }) => `${file}: ${reason}`)).toEqual([
    expect.stringMatching(/^cut.zip: .*damaged/),
    expect.stringMatching(/^large.zip.gz: .*give it as a file/),
    expect.stringMatching(/^secret.zip.h.log: it is encrypted/),
    expect.stringMatching(/^wrong.zip.h.log: .*checksum/),
  ]);
});

test("an import reports how much it has read", async () => {
  const calls: unknown[] = [];
  const path = folder({ "a.log": LINE, "b.log": LINE });
  await importLogs([path], { onProgress: (...call) => calls.push(call) });
  const size = Buffer.byteLength(LINE);
  expect(calls).toEqual([
    ["a.log", 1, size],
    ["b.log", 2, 2 * size],
  ]);
});

test("all frames of a zstd file are read, also if a skippable one comes first", async () => {
  const skippable = Buffer.from("502a4d180400000001020304", "hex");
  const frames = [LINE.slice(0, 20), LINE.slice(20)].map((part) => zstdCompressSync(part));
  for (const parts of [frames, [skippable, ...frames]]) {
    const imported = await read(folder({ "h.log.zst": Buffer.concat(parts) }));
    expect(greetings(imported)).toMatchObject([{ file: "h.log.zst" }]);
    expect(imported.header.origin.skipped).toEqual([]);
  }
});

test("an archive that is cut is read up to the cut", async () => {
  const lines = Array.from({ length: 20_000 }, (_, i) => `${LINE.slice(0, -8)}${i * 7_919}\n`).join(
    "",
  );
  for (const whole of [
    gzipSync(LINE + lines),
    gzipSync(await tar({ "h.log": LINE + lines })),
    zstdCompressSync(LINE + lines),
  ]) {
    const imported = await read(folder({ "h.gz": whole.subarray(0, whole.length / 2) }));
    expect(greetings(imported)).toHaveLength(1);
    expect(imported.header.origin.skipped.at(-1)?.reason).toMatch(/cut short|to its end/);
  }
});

test("an archive beyond a limit is refused", async () => {
  const files = { "h.log": LINE + " ".repeat(1e6) };
  const archive = await tar(files);
  for (const path of [gzipSync(archive), zstdCompressSync(archive), zip(files)].map((h) =>
    folder({ h }),
  )) {
    for (const limit of [{ bytes: 1e5 }, { ratioFrom: 1e5 }, { files: 1 }]) {
      const limits = { ...LIMITS, ...limit };
      await expect(importLogs([path], { limits })).rejects.toThrow(TooLarge);
    }
  }
});

test("the index of literals finds the row that trying each in turn finds", async () => {
  const parts = [
    "abcd",
    "Abcde",
    "x",
    "(?:abcd|wxyz)",
    "(?:wxyz)?",
    "abcde?",
    "|",
    "(?!abcd)",
    "[ab]",
    String.raw`a\.cd`,
    "ab+cd",
    String.raw`\w`,
  ];
  const pattern = fc.tuple(
    fc.array(fc.constantFrom(...parts), { minLength: 1, maxLength: 3 }),
    fc.constantFrom("", "i"),
  );
  const text = fc.array(fc.constantFrom("abcd", "Abcde", "wxyz", "x", "a.cd", "abbcd", "e"), {
    maxLength: 4,
  });
  await fc.assert(
    fc.property(fc.array(pattern, { maxLength: 12 }), text, (patterns, words) => {
      const messages = patterns.map(([source, flags]) => ({
        match: new RegExp(source.join(""), flags),
      }));
      const found = new Matcher([{ name: "p", tags: /^/, messages }]).match(words.join(""));
      expect(found?.row).toBe(messages.find(({ match }) => match.test(words.join(""))));
    }),
    { numRuns: 300, seed: 1 },
  );
});

test("redaction leaves no name or address, and keeps equal ones equal", () => {
  const text = "hello from billing-7 at 10.1.2.3 and fd00::17, db.acme.com, user=alice, 10.1.2.3";
  const imported = redacted(
    greeted({ "acme/billing-7.log": `Mar 04 05:06:07 billing-7 app: ${text}`, "acme/notes": "x" }),
  );
  expect(JSON.stringify(imported)).not.toMatch(/billing|acme|alice|10\.1\.2|fd00/);
  const message =
    "hello from host-1 at 198.18.0.1 and 2001:db8::1, domain-1, user=user-1, 198.18.0.1";
  expect(greetings(imported)).toMatchObject([{ host: "host-1", file: "host-1.log", message }]);
});
