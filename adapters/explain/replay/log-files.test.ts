import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import tar from "tar-stream";
import { afterAll, expect, test } from "vitest";
import { stringify } from "yaml";
import { importLogs, type SettledLogs } from "../import/index.js";
import { logFiles } from "./log-files.js";

const folder = mkdtempSync(join(tmpdir(), "orrery-lines-"));
afterAll(() => rmSync(folder, { recursive: true }));
const { signal } = new AbortController();
const NO_TIMES = {} as SettledLogs;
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
    const files = logFiles(
      [saved(kind, kind === "tar" ? bytes : gzipSync(bytes))],
      Infinity,
      NO_TIMES,
    );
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
  const files = logFiles([file], Infinity, NO_TIMES);
  expect((await files.search(/user "x"/, signal)).byFile.get(file)).toEqual([1]);
  const { lines } = await files.read({ file, line: 1 }, signal);
  expect(lines[0]?.row).toBe('2023-11-14T22:13:20.000Z a app: user "x" password=[secret]');
  expect(lines[0]?.text).not.toContain("hunter2");
});

test("a file that has changed or is gone is reported", async () => {
  const path = saved("b.log", "new\n");
  const read = () => logFiles([folder], 0, NO_TIMES).read({ file: "b.log", line: 1 }, signal);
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
  const files = logFiles([file], Infinity, NO_TIMES);
  const shown = JSON.stringify(await files.read({ file, line: 1 }, signal));
  expect(shown).not.toContain("hunter2");
  expect(shown).toMatch(/DB.*CONFIG.*gpu/);
  expect((await files.search(/hunter2/, signal)).byFile.get(file)).toEqual([]);
});

async function imported(...paths: string[]) {
  let settled = NO_TIMES;
  await importLogs(paths, {
    onSettled(logs) {
      settled = logs;
    },
  });
  return logFiles(paths, Infinity, settled);
}

test("files of any zone, order and format are merged on one clock, without secrets", async () => {
  const files = await imported(
    saved(
      "one.log",
      "2025-03-04T10:00:01+0100 one a[1]: first\n2025-03-04T10:00:04+0100 one a[1]: password=hunter22\n",
    ),
    saved(
      "two.log",
      [6, 5, 3]
        .map((second) => `2025-03-04T09:00:0${second}+0000 two b[1]: at ${second}\n`)
        .join(""),
    ),
    saved("three.log", '{"level":"info","ts":"2025-03-04T09:00:02Z","msg":"json"}\nno time\n'),
  );
  const { lines, index, untimed } = await files.merge(2_000_000, signal);
  expect(lines.map(({ at, host, line }) => `${at / 1e6} ${host}:${line}`).join()).toBe(
    "0 one:1,1 three:1,2 two:3,3 one:2,4 two:2,5 two:1",
  );
  expect([index, untimed]).toEqual([2, 1]);
  expect(JSON.stringify(lines)).not.toContain("hunter22");
  expect(await files.merge({ file: lines[1]?.file ?? "", line: 2 }, signal)).toMatchObject({
    index: 1,
  });
});

test("a second with more lines than fit can be read to its end", async () => {
  const files = await imported(
    saved("busy.log", "2025-03-04T10:00:01+0000 h a[1]: again\n".repeat(9_000)),
  );
  const [{ file = "" } = {}] = (await files.merge(0, signal)).lines;
  const { lines, index } = await files.merge({ file, line: 8_500 }, signal);
  expect([0, index, -1].map((at) => lines.at(at)?.line)).toEqual([7_500, 8_500, 9_000]);
});

test("a list on one long line is read to its end, also after a warning", async () => {
  const items = Array.from({ length: 300 }, (_, i) => ({
    kind: "Event",
    involvedObject: { kind: "Pod", name: "web" },
    reason: "Pulled",
    lastTimestamp: "2025-03-04T10:00:01Z",
    message: `${i}${" ü".repeat(2_500)}`,
  }));
  const files = await imported(saved("events.json", `Warning: old\n${JSON.stringify({ items })}`));
  expect((await files.merge(0, signal)).lines.map(({ line }) => line)).toEqual(Array(300).fill(2));
});

test("a merged line has the host's name from the list of nodes", async () => {
  const status = {
    addresses: [{ type: "InternalIP", address: "10.0.0.7" }],
    conditions: [{ type: "Ready", status: "True", lastHeartbeatTime: "2025-03-04T10:05:00Z" }],
  };
  const files = await imported(
    saved(
      "nodes.json",
      JSON.stringify({ items: [{ kind: "Node", metadata: { name: "cp" }, status }] }),
    ),
    saved("10.0.0.7.log", "2025-03-04T10:00:01+0000 10.0.0.7 systemd[1]: Started a.service.\n"),
  );
  expect((await files.merge(0, signal)).lines).toMatchObject([{ host: "cp" }]);
});
