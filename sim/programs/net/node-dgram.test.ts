import { expect, test } from "vitest";
import { runCase } from "./testing/run.js";

test.each([
  ["app-1", ["app-1"]],
  ["localhost", ["app-2"]],
  ["255.255.255.255", ["app-1", "app-2"]],
  ["239.1.1.1", ["app-1"]],
  ["239.2.2.2", []],
])("a datagram to %s reaches %j", async (to, hosts) => {
  const run = await runCase("datagrams.mjs", to, [], "12s");
  const reached = new Set(run.said("got").map((text) => String(text).split(" ")[0]));
  expect([[...reached].sort(), run.said("error")]).toEqual([hosts, ["EADDRINUSE"]]);
});

test("the datagrams of a partition are lost for good", async () => {
  const cut = { at: "20s", for: "10s", kind: "partition", isolate: "app-1" };
  const all = (await runCase("datagrams.mjs", "app-1")).times("got");
  const times = (await runCase("datagrams.mjs", "app-1", [cut])).times("got");
  expect(times.filter((seconds) => seconds > 20 && seconds < 30)).toEqual([]);
  expect(times).toHaveLength(all.length - 10);
});
