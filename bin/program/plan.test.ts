import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { scratch } from "../testing/program.js";
import { orrery } from "../testing/reused.js";

const { at, file } = scratch();

const HOSTS = ["name,zone,version,member", ...Array.from({ length: 30 }, (_, i) => row(i))].join(
  "\n",
);

function row(i: number): string {
  return `host-${i + 1},${"abc"[i % 3]},4081.2.0,${i < 3 ? "yes" : ""}`;
}

const CAREFUL = `
update: { max_updates_per_period: 5, period: 1h }
reboot: { strategy: etcd-lock, max_reboots: 1, window_start: "22:00", window_length: 4h }
`;

const hosts = file("hosts.csv", HOSTS);
const careful = file("careful.yaml", CAREFUL);
const plan = (...words: string[]) =>
  orrery(
    "plan",
    "rollout",
    hosts,
    "--to",
    "4152.0.0",
    "--start",
    "2027-01-15",
    "--seeds",
    "10",
    ...words,
  );

describe.concurrent("orrery plan rollout", () => {
  test("begins with the answer", async () => {
    const { code, err, out } = await plan("--policy", careful);
    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(out).toMatch(
      /^Passed: the rollout ends; etcd keeps its quorum; each group keeps a host\n30 hosts to 4152\.0\.0 \(careful\), 10 simulated runs\n {2}done +half .* all .* window/,
    );
    expect(out).toMatch(/drains +the inventory has no pods/);
  });

  test("compares the ways to reboot, and plans with that of the policy", async () => {
    const text = `reboot: { method: kexec, checkpoint: { units: cache, memory: 2GB, dump: 4s } }
times: { reboot: 50s..100s, warm_up: 4m }`;
    const { out } = await plan("--policy", file("kept.yaml", text));
    expect(out).toContain(
      "downtime    fresh start: reboot 4.8 to 5.7 min, kexec 4.3 to 4.7 min, soft-",
    );
    expect(out).toContain(
      "checkpoint of 2 GB: reboot 1.2 to 2.1 min, kexec 44 to 64 s (planned), soft-reboot 26 to 34 s",
    );
    expect(out).toMatch(/assumed .* reboot 44 s to 1 min 4 s/);
  });

  test("prints the same with the same seed", async () => {
    const first = await plan("--policy", careful, "--json");
    expect(await plan("--policy", careful, "--json", "--workers", "1")).toEqual(first);
    expect(JSON.parse(first.out)).toMatchObject({ format: 1, rollouts: [{ hosts: 30 }] });
  });

  test("writes a page, the same with the same seed", async () => {
    const pages = [at("a.html"), at("b.html")];
    for (const page of pages) await plan("--policy", careful, "--html", page);
    const [first, second] = pages.map((page) => readFileSync(page, "utf8"));
    expect(first).toMatch(/^<!doctype html>/i);
    expect(second).toBe(first);
  });

  test("exits with 1 if a limit is broken", async () => {
    const held = await plan("--policy", careful, "--require", "done=30d", "--require", "quorum");
    expect(held.code).toBe(0);
    const broken = await plan("--policy", careful, "--require", "done=2h");
    expect(broken.code).toBe(1);
    expect(broken.out).toMatch(/limits +done within 2 h: BROKEN/);
  });

  test("finds the fastest policy within the limits", async () => {
    const words = ["--require", "exposed=10", "--find", "max_updates_per_period", "--json"];
    const { out } = await plan("--policy", file("open.yaml", "update: { period: 1h }\n"), ...words);
    const [{ bad, policy }] = (
      JSON.parse(out) as { rollouts: [{ bad: { running: { high: number } }; policy: string }] }
    ).rollouts;
    expect(policy).toMatch(/^open with max_updates_per_period \d+$/);
    expect(bad.running.high).toBeLessThanOrEqual(10);
  });

  test("finds the number of reboots at once, also if no policy has a lock", async () => {
    const { code, out } = await plan("--find", "max_reboots");
    expect(out).toMatch(/^Passed.*\n.*no policy with max_reboots 1\)/);
    expect(code).toBe(0);
  });

  test("cannot tell whether the rollout of Kubernetes nodes ends, if their pods are missing", async () => {
    const items = [{ apiVersion: "v1", kind: "Node", metadata: { name: "n-1" } }];
    const nodes = file("nodes.json", JSON.stringify({ kind: "List", items }));
    const codeWith = async (...words: string[]) =>
      (await orrery("plan", "rollout", nodes, "--to", "2.0.0", "--seeds", "2", ...words)).code;
    expect(await codeWith()).toBe(3);
    expect(await codeWith("--policy", file("kured.yaml", "reboot: { controller: kured }"))).toBe(3);
    expect(await codeWith("--policy", careful)).toBe(0);
  });

  test("says at once that a rollout never ends", async () => {
    const zero = file("zero.yaml", "update: { max_updates_per_period: 0 }\n");
    const { out } = await plan("--policy", zero);
    expect(out).toMatch(/done +no host ever gets it/);
    expect(out).toMatch(/never +all hosts: max_updates_per_period is 0/);
  });

  test("tells a rollout that never ends from one that takes too long", async () => {
    const locked = file("locked.yaml", "reboot: { strategy: etcd-lock, max_reboots: 0 }\n");
    expect((await plan("--policy", locked)).out).toMatch(/never +all hosts: max_reboots is 0/);
    const slow = file("slow.yaml", "update: { max_updates_per_period: 1, period: 20d }\n");
    expect((await plan("--policy", slow)).out).toMatch(
      /never .*: the rollout takes longer than a year/,
    );
  });

  test("refuses a wrong policy with its place", async () => {
    const wrong = file("wrong.yaml", "update:\n  period: soon\n");
    const { code, err } = await plan("--policy", wrong);
    expect(code).toBe(2);
    expect(err).toMatch(
      /wrong\.yaml:2:11: error E_SCENARIO_VALUE: found "soon"; expected a duration/,
    );
  });

  test("refuses a file without hosts", async () => {
    const { code, err } = await orrery("plan", "rollout", at("none.csv"), "--to", "1.0.0");
    expect(code).toBe(2);
    expect(err).toMatch(/none\.csv: error E_FILE_UNREADABLE: the file does not exist/);
  });
});
