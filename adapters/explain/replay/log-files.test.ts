import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import tar from "tar-stream";
import { afterAll, expect, test } from "vitest";
import { stringify } from "yaml";
import { logFiles } from "./log-files.js";

const folder = mkdtempSync(join(tmpdir(), "orrery-lines-"));
afterAll(() => rmSync(folder, { recursive: true }));
const { signal } = new AbortController();
const LONG = Array.from({ length: 30_000 }, (_, i) => `line ${i + 1}\n`).join("");

function saved(name: string, content: string | Buffer): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

test.each(["tar", "tgz"])(
  "lines are found and read in a %s that has a name twice",
  async (kind) => {
    const pack = tar.pack();
    pack.entry({ name: "a.log" }, LONG);
    pack.entry({ name: "a.log" }, "line 5000\n");
    pack.entry({ name: "core" }, Buffer.alloc(100, 1));
    pack.finalize();
    const chunks: Buffer[] = [];
    for await (const chunk of pack) chunks.push(chunk as Buffer);
    const bytes = Buffer.concat(chunks);
    const files = logFiles([saved(kind, kind === "tar" ? bytes : gzipSync(bytes))], Infinity);
    const { byFile, skipped } = await files.search(/ 5000$/, signal);
    expect(Object.fromEntries(byFile)).toEqual({ "a.log": [5000], "a.log (1)": [1] });
    expect(skipped).toBe(1);
    const middle = await files.read({ file: "a.log", line: 5000 }, signal);
    expect(middle.lines[5000 - middle.first]?.text).toBe("line 5000");
    expect(middle.lines.length).toBeLessThan(3000);
    expect(middle.reachesEnd).toBe(false);
    const end = await files.read({ file: "a.log (1)", line: 1e9 }, signal);
    expect(end).toMatchObject({ first: 1, reachesEnd: true, lines: [{ text: "line 5000" }] });
  },
);

test("a journal's JSON is searched and listed as its messages, without secrets", async () => {
  const entry = {
    __REALTIME_TIMESTAMP: "1700000000000000",
    _HOSTNAME: "a",
    _COMM: "app",
    MESSAGE: 'user "x" password=hunter2',
  };
  const file = saved("a.json", JSON.stringify(entry));
  const files = logFiles([file], Infinity);
  expect((await files.search(/user "x"/, signal)).byFile.get(file)).toEqual([1]);
  const { lines } = await files.read({ file, line: 1 }, signal);
  expect(lines[0]?.row).toBe('2023-11-14T22:13:20.000Z a app: user "x" password=[secret]');
  expect(lines[0]?.text).not.toContain("hunter2");
});

test("a file that has changed or is gone is reported", async () => {
  const path = saved("b.log", "new\n");
  const read = () => logFiles([folder], 0).read({ file: "b.log", line: 1 }, signal);
  expect((await read()).warning).toContain("has changed");
  rmSync(path);
  await expect(read()).rejects.toThrow("cannot open b.log");
});

test.each<[string, (pod: object) => string]>([
  ["indented JSON", (pod) => JSON.stringify(pod, null, 2)],
  ["one line of JSON", (pod) => JSON.stringify(pod)],
  ["an annotation", (pod) => JSON.stringify({ applied: JSON.stringify(pod) })],
  ["YAML", (pod) => stringify(pod, { indentSeq: false })],
])("the values of a pod's environment are neither shown nor found in %s", async (_, write) => {
  const env = [
    { name: "DB", value: "hunter2" },
    { name: "CONFIG", value: '{"a":"b"}\n\nhunter2' },
  ];
  const file = saved("pod", write({ containers: [{ env }], tolerations: [{ value: "gpu" }] }));
  const files = logFiles([file], Infinity);
  const shown = JSON.stringify(await files.read({ file, line: 1 }, signal));
  expect(shown).not.toContain("hunter2");
  expect(shown).toMatch(/DB.*CONFIG.*gpu/);
  expect((await files.search(/hunter2/, signal)).byFile.get(file)).toEqual([]);
});
