import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { Evidence, Examined } from "../../../adapters/twin/checklist/evidence.js";
import { checklistOf, correctSteps, isInTheWay } from "../../../adapters/twin/checklist/index.js";
import { readPremises } from "../../../adapters/twin/steps/index.js";
import { DEFAULT_DRIVER_POLICY, type Note } from "../../../core/operate/rollout/index.js";
import { enforce } from "./checklist.js";

const hostOf = (host: string, problem: string): Examined => ({
  host,
  status: {
    name: host,
    machineId: host,
    bootId: "b",
    uptime: 0,
    os: "lab",
    version: "1",
    system: "rauc",
    slots: [{ name: "rootfs.1", version: null, isBooted: false, isNext: false, state: "bad" }],
    isInstalling: false,
    installError: "",
    needsReboot: false,
    agents: [],
    etcd: null,
    failedUnits: [],
  },
  note: null,
  standing: "todo",
  installs: true,
  images: ["file"],
  premises: {
    freeInRun: 0,
    freeInVarTmp: 100,
    slotBytes: 100,
    compatible: "lab",
    extensions: [],
    missing: [],
    panicSeconds: 10,
  },
  gates: [{ gate: { kind: "unit", unit: "web.service" }, problem }],
  last: null,
  node: null,
});

/** Two variants of one class. */
const MORE_PARTS = ["b", "c"].map((sha256) => ({ slotClass: "appfs", bytes: 1, sha256 }));

function evidenceOf({
  problem = "",
  version = "2",
  compatible = "lab",
  bytes = 10,
  written = 10,
} = {}): Evidence {
  const hosts = Array.from({ length: 500 }, (_, i) => `h${i}`);
  const policy = DEFAULT_DRIVER_POLICY;
  return {
    config: { driver: "d", hosts, version: "2", policy, epoch: 0, retry: false, rehearsed: [] },
    image: { kind: "file", path: "os.raucb", sha256: "0", bytes },
    commands: null,
    contents: new Map([
      [
        "rauc",
        {
          kind: "read",
          version,
          compatible,
          parts: [{ slotClass: "rootfs", bytes: written, sha256: "a" }, ...MORE_PARTS],
        },
      ],
    ]),
    examined: hosts.map((host) => hostOf(host, problem && `${problem} on ${host}`)),
    silent: [],
    isResuming: false,
  };
}

test("500 healthy hosts share a few lines, and nothing is in the way", () => {
  const checklist = checklistOf(evidenceOf(), []);
  expect(checklist.lines.length).toBeLessThan(10);
  expect(isInTheWay(checklist)).toBe(false);
});

test.each([{ version: "3" }, { compatible: "other" }, { bytes: 101 }, { written: 101 }])(
  "an image with %j is refused, whatever is accepted",
  (image) => {
    const checklist = checklistOf(evidenceOf(image), ["gates", "drain", "unknown"]);
    expect(checklist.refusal?.hosts).toHaveLength(500);
    expect(() => enforce(checklist, false)).toThrow();
  },
);

function hostOnRelease(checksums: Record<string, string>, isBooted = true): Examined {
  const host = hostOf("done", "");
  const slot = {
    name: "rootfs.0",
    version: "2",
    isBooted,
    isNext: true,
    state: "good",
    checksums,
  } as const;
  const status = { ...host.status, version: isBooted ? "2" : "1", slots: [slot] };
  return { ...host, status, standing: "done", installs: false };
}

function imageLines(evidence: Evidence, ...examined: Examined[]): string {
  return checklistOf({ ...evidence, examined }, [])
    .lines.filter(({ check }) => check === "image")
    .map(({ result, text }) => `${result} ${text}`)
    .join("\n");
}

test.each([
  [{ rootfs: "a", appfs: "c", other: "x" }, {}, /^ok has the rootfs, appfs of os.raucb/],
  [{ rootfs: "x", appfs: "b" }, {}, /^fails has another build of 2: its rootfs/],
  [{ rootfs: "a", appfs: "x" }, {}, /^fails has another build of 2: its appfs/],
  [{ rootfs: "a" }, {}, /^remark .*not compared: appfs$/],
  [{}, {}, /^remark has 2, but no checksum/],
  [{}, { version: "3" }, /^fails os.raucb has version 3, not 2$/],
  [{}, { compatible: "other" }, /^fails is "lab"/],
])(
  "a host that runs the version with %j is compared with an image with %j",
  (checksums, image, line) => {
    expect(imageLines(evidenceOf(image), hostOnRelease(checksums))).toMatch(line);
  },
);

test("another build is not listed as done", () => {
  const checklist = checklistOf(
    { ...evidenceOf(), examined: [hostOnRelease({ rootfs: "x" })] },
    [],
  );
  const hosts = [{ host: "done", standing: "done", steps: "nothing to do" }] as const;
  expect(correctSteps({ hosts, ended: null }, checklist).hosts).toMatchObject([
    { standing: "todo", steps: "has this version, but not this image" },
  ]);
});

test("a rollout is not resumed with another build than the one that it has armed", () => {
  const note: Note = {
    phase: "installed",
    version: "2",
    from: "rootfs.1",
    bootId: "b",
    driver: "d",
    failure: null,
    isMember: false,
    oldError: "",
    rolloutAt: 0,
    hostAt: 0,
  };
  const host: Examined = { ...hostOnRelease({ rootfs: "x" }, false), standing: "updating", note };
  expect(imageLines(evidenceOf(), host)).toMatch(/^fails has another build/);
});

test("another build is no obstacle without --image, outside --only, or on another kind of host", () => {
  const [evidence, host] = [evidenceOf(), hostOnRelease({ rootfs: "x" })];
  const config = { ...evidence.config, observed: [host.host] };
  expect(imageLines({ ...evidence, image: null }, host)).toBe("");
  expect(imageLines({ ...evidence, config }, host)).toBe("");
  const fitting = { ...hostOf("h", ""), premises: null };
  expect(imageLines(evidenceOf({ compatible: "other" }), host, fitting)).toMatch(
    /^remark is "lab"/,
  );
});

test("nodes that nothing drains get a remark, which needs no --accept", () => {
  const drainLines = (evidence: Evidence) =>
    checklistOf(evidence, []).lines.filter(({ check }) => check === "drains");
  const nodes: Evidence = { ...evidenceOf({}), listsNodes: true };
  expect(drainLines(evidenceOf({}))).toEqual([]);
  expect(drainLines(nodes)).toMatchObject([
    { result: "remark", text: expect.stringContaining("--context") },
  ]);
  const before = [{ command: "kubectl drain $HOST", where: "local" }] as const;
  const config = { ...nodes.config, policy: { ...nodes.config.policy, before } };
  expect(drainLines({ ...nodes, config })).toEqual([]);
});

/** Runs the real script on a folder that stands for the host. Null leaves the setting out. */
async function hostWithPanic(setting: string | null): Promise<Examined> {
  const cwd = mkdtempSync(join(tmpdir(), "orrery panic-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const folder of ["proc/sys/kernel", "var/tmp"])
    mkdirSync(join(cwd, folder), { recursive: true });
  if (setting !== null) writeFileSync(join(cwd, "proc/sys/kernel/panic"), `${setting}\n`);
  const ask = async (script: string) =>
    spawnSync("sh", ["-c", `R=$PWD; ${script}`], { cwd, encoding: "utf8" }).stdout;
  const host = hostOf("h1", "");
  const status = { ...host.status, hasGuard: true } as const;
  return { ...host, status, premises: await readPremises({ ask }, status, "rootfs.1") };
}

function wayBackRemarks(host: Examined): string {
  return checklistOf({ ...evidenceOf(), examined: [host] }, [])
    .lines.filter(({ check, result }) => check === "way back" && result !== "ok")
    .map(({ result, text }) => `${result} ${text}`)
    .join("\n");
}

test.each([
  ["0", /^remark kernel.panic is 0.*panic=10/],
  ["10", /^$/],
  ["-1", /^$/],
  [null, /^remark kernel.panic could not be read/],
])("kernel.panic of %j gets a remark unless a panic is known to reboot", async (setting, line) => {
  expect(wayBackRemarks(await hostWithPanic(setting))).toMatch(line);
});

test("kernel.panic doesn't matter on a host that is done, or has no slots", async () => {
  const host = await hostWithPanic("0");
  expect(wayBackRemarks({ ...host, standing: "done" })).toBe("");
  expect(wayBackRemarks({ ...host, images: null })).toBe("");
});

const TROUBLED = { ...evidenceOf({ problem: "down" }), silent: [{ host: "x", error: "timeout" }] };

test("--apply goes on only if --accept names each risk", () => {
  const partly = checklistOf(TROUBLED, ["gates"]);
  expect(partly.risks).toEqual(["gates", "unknown"]);
  expect(() => enforce(partly, true)).toThrow();
  expect(isInTheWay(checklistOf(TROUBLED, partly.risks))).toBe(false);
});

test("a host in its reboot doesn't keep a rollout from being resumed", () => {
  expect(isInTheWay(checklistOf({ ...TROUBLED, isResuming: true }, []))).toBe(false);
});

test("--back examines only the way back", () => {
  const { lines } = checklistOf({ ...TROUBLED, config: { ...TROUBLED.config, back: true } }, []);
  expect(lines.map(({ check, result }) => [check, result])).toEqual([["way back", "ok"]]);
});

test("--back names an agent that would undo it, and goes on", () => {
  const host = hostOf("h1", "");
  const agents = [{ name: "bootc-timer", state: "waiting", askedAgo: null, reboots: true }];
  const examined = [{ ...host, status: { ...host.status, agents } }];
  const checklist = checklistOf(
    { ...TROUBLED, examined, config: { ...TROUBLED.config, back: true } },
    [],
  );
  expect(checklist.lines[0]?.text).toContain("bootc-timer may bring the release back");
  expect(isInTheWay(checklist)).toBe(false);
});

test.each([
  [
    "todo",
    { unknownTimers: ["my-reboot.timer"] },
    "agents",
    "my-reboot.timer may update or reboot",
  ],
  ["todo", { system: "unknown" }, "agents", "its update system is unknown"],
  ["left", { rebootDoubt: "slots: needs root" }, "hosts", "may or may not need a reboot"],
] as const)(
  "a host that is %s with %j makes the line %s unknown",
  (standing, more, check, text) => {
    const [usual, host] = [evidenceOf(), hostOf("h0", "")];
    const examined = [{ ...host, standing, installs: false, status: { ...host.status, ...more } }];
    const config = { ...usual.config, version: "" };
    const { lines } = checklistOf({ ...usual, config, image: null, examined }, []);
    expect(lines.filter((line) => line.check === check)).toMatchObject([
      { result: "unknown", accept: "unknown", text: expect.stringContaining(text) },
    ]);
  },
);

test("a host that would not come back needs --accept next-boot, unless the loss is meant", () => {
  const usual = evidenceOf();
  const host = hostOf("h1", "");
  const bootRisks = [{ name: "mount /srv", reason: "is not in /etc/fstab" }];
  const risksOf = (status: object, more: Partial<Evidence> = {}) => {
    const examined = [{ ...host, status: { ...host.status, ...status } }];
    return checklistOf({ ...usual, examined, ...more }, []).risks;
  };
  const policy = { ...usual.config.policy, ignored: ["mount /s*"] };
  expect(risksOf({ bootRisks })).toEqual(["next-boot"]);
  expect(risksOf({ bootRisks }, { config: { ...usual.config, policy } })).toEqual([]);
  expect(risksOf({ bootRisks }, { isResuming: true })).toEqual([]);
  expect(risksOf({ bootRisks: [], unread: { nextBoot: "needs root" } })).toEqual(["unknown"]);
});
