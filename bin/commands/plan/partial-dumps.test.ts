import { buffer } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import tar from "tar-stream";
import { afterEach, expect, test, vi } from "vitest";
import { budget, list, nodes, plan, pods } from "./testing/cluster.js";

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

const running = [...["a", "b", "c"].flatMap((app) => pods(app, [1])), ...pods("web", [2, 2])];
const bundle = (all = running) => ({
  "dump/cluster-resources/nodes.json": list(...nodes(3)),
  "dump/cluster-resources/pods/shop.json": list(...all),
});

async function packed(files: Record<string, object>): Promise<Buffer> {
  const pack = tar.pack();
  for (const [name, content] of Object.entries(files))
    pack.entry({ name }, JSON.stringify(content));
  pack.finalize();
  return gzipSync(await buffer(pack as AsyncIterable<Buffer>));
}

test.each(["drain", "capacity --lose host --down 1"])(
  "%s leads with what a dump shows, and says its gap once",
  async (words) => {
    const { text } = await plan(words, bundle());
    expect(text).toMatch(
      /^Could not tell [^/]*[Aa]s far as the input shows, [^/]*shop\/web [^/]*3 workloads with one/,
    );
    expect(text.match(/lacks disruption budgets/g)).toHaveLength(1);
    expect((await plan(words, { "dump.tgz": await packed(bundle()) })).text).toBe(text);
  },
);

test("a gap leaves the answer open, and hides no other doubt", async () => {
  expect((await plan("drain", bundle())).code).toBe(3);
  const files = bundle(pods("queue", [1], { finalizers: ["example.com/flush"] }));
  const { drains } = JSON.parse((await plan("drain --json", files)).text);
  expect(drains[0]).not.toHaveProperty("apparent");
  expect(drains[1]).toMatchObject({ verdict: "unknown", apparent: "drains" });
  expect((await plan("drain", files)).text).toMatch(/^n1: unknown$/m);
});

test("a compressed file is read, and a cut archive is refused", async () => {
  const all = gzipSync(JSON.stringify(list(...nodes(3), ...running)));
  expect((await plan("drain", { "all.json.gz": all })).text).toMatch(/^Passed: all 3 nodes/);
  const error = vi.spyOn(console, "error").mockImplementation(() => {});
  // Vitest guards only the first file of a shared process against an exit.
  vi.spyOn(process, "exit").mockImplementation((code) => {
    throw new Error(`exit ${code}`);
  });
  const cut = (await packed(bundle())).subarray(0, -20);
  await expect(plan("drain", { "dump.tgz": cut })).rejects.toThrow("exit 2");
  expect(error.mock.calls.join()).toContain("a whole, readable archive");
});

test("lines fit the terminal and lose no word, but commands stay whole", async () => {
  const files = { all: list(...nodes(3), ...running, budget("web", { minAvailable: 2 })) };
  const whole = (await plan("drain", files)).text;
  vi.stubEnv("COLUMNS", "50");
  const { text } = await plan("drain", files);
  expect(text.split(/\s+/)).toEqual(whole.split(/\s+/));
  const commands = whole.split("\n").filter((line) => /kubectl (?!drain)/.test(line));
  expect(text.split("\n").filter((line) => line.length > 50)).toEqual(commands);
});
