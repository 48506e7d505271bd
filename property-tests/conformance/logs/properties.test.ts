import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { WITNESS_DIR } from "../../fuzz/corpus.js";
import type { Case } from "./cases.js";
import { CHANGES } from "./changes.js";
import { casesIn, claimsNoMore, sampleOf, trialsOf } from "./properties.js";

const FULL_DISK: Case = {
  name: "a full disk",
  truth: { cause: "disk-full", hosts: ["cp-1"], derivable: "yes" },
  files: {
    "cp-1.log": `2025-03-04T05:06:01+0000 cp-1 systemd[1]: Started etcd.service.
2025-03-04T05:06:02+0000 cp-1 etcd[7]: 2025-03-04 05:06:02.1 I | etcdmain: etcd Version: 3.4.23
2025-03-04T05:06:02+0000 cp-1 etcd[7]: 2025-03-04 05:06:02.2 I | etcdmain: Go Version: go1.19.8
2025-03-04T05:06:07+0000 cp-1 etcd[7]: cannot commit tx (write db: no space left on device)
2025-03-04T05:06:07+0000 cp-1 systemd[1]: etcd.service: Failed with result 'exit-code'.`,
    "cp-2.log": "2025-03-04T05:06:09+0000 cp-2 systemd[1]: Started cron.service.",
  },
};

const failed = (one: Case) => [...trialsOf(one)].filter(({ holds }) => !holds);

test("a journal keeps its answer under every change, and fewer files add no claim", () => {
  expect([...trialsOf(FULL_DISK)]).toHaveLength(Object.keys(CHANGES).length + 3);
  expect(failed(FULL_DISK)).toEqual([]);
});

test("the sample outage keeps its cause days after a healthy start", () => {
  const read = (name: string): string =>
    readFileSync(new URL(`../../../samples/outage/${name}`, import.meta.url), "utf8");
  const files = Object.fromEntries([1, 2, 3].map((i) => [`etcd-${i}.log`, read(`etcd-${i}.log`)]));
  const trials = [...trialsOf({ ...FULL_DISK, files })];
  expect(trials.find(({ name }) => name.endsWith("healthy start"))?.actual).toBe(
    "disk-full on [etcd-3], seen",
  );
});

test("a sample of the real logs keeps its answers", async ({ skip }) => {
  const cases = await casesIn(WITNESS_DIR, () => {});
  skip(cases.length === 0, "no reference data");
  expect((await sampleOf(cases, 4)).flatMap(failed)).toEqual([]);
});

test("another cause, another host and a firmer basis are claims, but a class is not", () => {
  const full = { kind: "slow-disk", hosts: ["a"], basis: "inferred", evidence: [] } as const;
  const parts = [
    { kind: "network" },
    { hosts: ["b"] },
    { basis: "seen" },
    { kind: "member-stalled" },
  ] as const;
  const hosts = new Set(["a", "b"]);
  expect(parts.map((part) => claimsNoMore({ ...full, ...part }, full, hosts))).toEqual([
    false,
    false,
    false,
    true,
  ]);
});
