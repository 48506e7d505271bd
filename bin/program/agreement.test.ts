/** All that judges a run or shows its verdict gives the same answer. */
import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { cluster, type PropertyViolation } from "../../check/index.js";
import { VERDICT_WORDS, type Verdict } from "../../core/kernel/index.js";
import { runs } from "../../core/kernel/testing/sample.js";
import { scratch } from "../testing/program.js";
import { warmOrrery as orrery } from "../testing/reused.js";

const { at, file } = scratch();

const faults = fc.record({
  at: fc.integer({ min: 30, max: 140 }),
  for: fc.constantFrom("1s", "40s", "5m"),
  what: fc.constantFrom(
    "kind: crash, host: node-1",
    "kind: pause, host: node-2",
    "kind: partition, isolate: node-3",
    "kind: kill-process, host: node-2, unit: web.service",
    "kind: kill-process, host: node-1, unit: etcd2.service",
  ),
});

const clusters = fc.record({
  seconds: fc.constantFrom<number>(150, 240, 420),
  restart: fc.constantFrom("always", "always", "no"),
  strategy: fc.constantFrom("reboot", "etcd-lock"),
  defect: fc.constantFrom(
    "",
    "",
    "",
    "{ kind: hang-on-boot }",
    "{ kind: panic-on-boot }",
    "{ kind: crash, process: /bin/web, after: 20s }",
  ),
  // The last unit is misspelt, which leaves the answer open.
  expectation: fc.constantFrom(
    "",
    "",
    "{ leader: exactly-one, by: 30s }",
    "{ unit: wbe.service, active: 0 }",
  ),
  faults: fc.uniqueArray(faults, { maxLength: 3, selector: ({ what }) => what }),
});

type Drawn = typeof clusters extends fc.Arbitrary<infer Value> ? Value : never;

/** Only a search judges whether any of its runs has reached the release, so that property is accepted. */
const textOf = (drawn: Drawn) => `orrery: 1
name: shop
duration: ${drawn.seconds}s
quiet_time: skip
accept: [releases]
hosts: [{ group: node, count: 3, address: 10.0.0.11, boot: 5s..20s, os: { version: 1.0.0 } }]
cloud_config:
  node: |
    #cloud-config
    coreos:
      etcd2:
        initial-cluster: node-1=http://10.0.0.11:2380,node-2=http://10.0.0.12:2380,node-3=http://10.0.0.13:2380
        initial-advertise-peer-urls: http://$private_ipv4:2380
      units:
        - { name: etcd2.service, command: start }
        - { name: web.service, command: start, content: "[Service]\\nExecStart=/bin/web\\nRestart=${drawn.restart}" }
releases: [{ version: 1.0.0 }, { version: 2.0.0, defects: [${drawn.defect}] }]
update: { version: 1.0.0 }
reboot: { strategy: ${drawn.strategy} }
timeline:
  - { at: 100s, do: publish, version: 2.0.0 }
  - { at: 100s, do: attempt-update, hosts: node }
faults: { plan: [${drawn.faults.map((fault) => `{ at: ${fault.at}s, for: ${fault.for}, ${fault.what} }`)}] }
expect: [${drawn.expectation}]
`;

const CODES = { 0: "passed", 1: "failed", 3: "unknown" };
const begins = (text: string) =>
  Object.entries(VERDICT_WORDS).find(([, word]) => text.replace("**", "").startsWith(word))?.[0];

test("the command, the library, explain, report and JUnit agree, and nothing that passed has a lasting problem", {
  timeout: 3_600_000,
}, async () => {
  const seen = new Set<Verdict>();
  await fc.assert(
    fc.property(clusters, async (drawn) => {
      const path = file("shop.yaml", textOf(drawn));
      const log = at("run.orlog");
      const run = await orrery("run", path, "-q", "--out", log, "--overwrite");
      const verdict = CODES[run.code as 0] as Verdict;
      expect(verdict, run.err).toBeDefined();
      seen.add(verdict);
      const check = await orrery(
        "check",
        path,
        "-n",
        "1",
        "-w",
        "1",
        "--no-shrink",
        "--junit",
        at("junit.xml"),
      );
      const xml = readFileSync(at("junit.xml"), "utf8");
      const library = await cluster(path)
        .check({ seeds: 1 })
        .then(
          () => "passed",
          (error: PropertyViolation) => error.report.judgement.verdict,
        );
      const report = await orrery("report", log);
      expect({
        run: begins(run.out),
        check: CODES[check.code as 0],
        junit: xml.includes("<failure") ? "failed" : xml.includes("<error") ? "unknown" : "passed",
        library,
        explain: begins((await orrery("explain", log)).out),
        report: begins(report.out),
        markdown: begins((await orrery("report", log, "--markdown")).out),
      }).toEqual(
        Object.fromEntries(
          "run check junit library explain report markdown"
            .split(" ")
            .map((name) => [name, verdict]),
        ),
      );
      if (verdict !== "passed") return;
      expect(report.out).not.toContain("UNHEALTHY");
      // The same run, but longer, shows which of its problems never end. Hosts may still wait for their update.
      const longer = file("longer.yaml", textOf({ ...drawn, seconds: drawn.seconds + 1200 }));
      const problems: { kind: string; from: number; to: number | null }[] = JSON.parse(
        (await orrery("explain", longer, "--json")).out,
      );
      expect(
        problems.filter(
          ({ kind, from, to }) => kind !== "update" && from <= drawn.seconds * 1e6 && to === null,
        ),
      ).toEqual([]);
    }),
    { numRuns: runs(120), endOnFailure: true },
  );
  expect([...seen]).toEqual(expect.arrayContaining(["passed", "failed"]));
});
