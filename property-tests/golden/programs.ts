/**
 * Golden hashes of runs with users' programs. Each is a command line as a check prints it, given to the built program, so these
 * hashes also show that saved commands repeat. Native programs have none, because their hashes depend on the machine.
 */
import { execFile, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openLog } from "../../adapters/files/orlog/index.js";

/** The options of `orrery run`. They name their date, so that the hashes hold on each day. */
export interface ProgramRun {
  readonly options: readonly string[];
  /** Its hashes hold for one version of Go, which is recorded with them. */
  readonly needsGo?: true;
}

const DATE = ["--date", "2027-01-16"];

const KEYS = ["--write", "PUT /{key} {value}", "--read", "GET /{key}"];
const SYNCED_STORE = ["--procfile", "sample:server", "--env", "SYNC=1", "--ports", "5000", ...KEYS];
const REPLICAS = ["--procfile", "sample:replicas", "--ports", "5000,5100,5200", ...KEYS];
const NOTES = [
  ...["--procfile", "sample:notes", "--ports", "5000"],
  ...["--write", 'POST /notes {"text":"{value}"}', "--read", "GET /notes/{id}"],
];
const SHOP = [
  ...["--procfile", "sample:shop", "--ports", "5000", "--view", "GET /items/{key}"],
  ...["--step", 'PUT /items/{key} {"stock":1}'],
  ...["--step", 'POST /orders {"item":"{key}","buyer":"{value}"}'],
];
const TICKETS = ["--program", "sample:go", "--no-etcd", "--properties", "unique:issued"];

/** A program of `scenarios/programs`, with the properties beside it. */
const program = (folder: string, file: string): string[] => [
  ...["--program", `scenarios/programs/${folder}/${file}`],
  ...["--properties", `scenarios/programs/${folder}/properties.mjs`],
];
const faults = (...list: string[]): string[] => ["--fault-plan", `[${list.join(", ")}]`];

/** Two hosts often lose power, and the others so seldom that the kernel has written by itself. */
const DISK = [
  ...["--program", "property-tests/golden/disk.mjs", "--no-etcd", "--copies", "6"],
  ...faults(
    ...[9, 15, 21, 27, 33, 39, 45].map((at) => `{at: ${at}s, for: 1s, kind: crash, host: app-1}`),
    ...[9, 17, 25, 33, 41].map((at) => `{at: ${at}s, for: 1s, kind: crash, host: app-2}`),
    ...[3, 4, 5, 6].map((n) => `{at: ${26 + 4 * n}s, for: 1s, kind: crash, host: app-${n}}`),
  ),
];
const POWER_LOSS_DRILL = [
  ...NOTES,
  ...faults("{at: 9s, for: 3s, kind: crash, host: db, lose_unsynced: 100%}"),
  ...["--audit-at", "16s"],
];
const BATCH = faults(
  '{at: 8s, for: 21s, kind: crash-at-call, host: store, unit: "server.service*", times: 4, restart: true, ' +
    "points: [0cf46f629a74@0s, bbfa0f272b25@0s, 2282fa870e1a@0s, ddd5d5bb2fea@0s]}",
);

const NODE_RUNS: Readonly<Record<string, readonly string[]>> = {
  "a power loss of a database": [...POWER_LOSS_DRILL, ...DATE],
  "power losses on ext4": [...DISK, "--file-system", "ext4", ...DATE],
  "power losses on xfs": [...DISK, "--file-system", "xfs", ...DATE],
  updates: [...SYNCED_STORE, "--update", "PUT /{key} {value}", ...DATE],
  "a batch": [...SYNCED_STORE, ...BATCH, "--audit-at", "29s", ...DATE],
  "a drill": [
    ...NOTES,
    ...faults("{at: 9s, for: 1ms, kind: reset-connections, host: db}"),
    ...["--audit-at", "13s", ...DATE],
  ],
  trials: [...SHOP, "--trial", "all", ...DATE],
  "a moving outage": [
    ...REPLICAS,
    ...faults("{at: 8s, for: 32s, kind: moving-outage, hosts: [a, b, c], draw: 2}"),
    ...DATE,
  ],
  "a rollout": [...REPLICAS, "--rollout", "sample:policy", ...DATE],
  "a torn record": [...program("torn-record", "wrong.mjs"), ...DATE],
  "a replaced file": [...program("replaced-file", "wrong.mjs"), "--seed", "2", ...DATE],
  "HTTP between programs": [...program("payment", "right.mjs"), ...DATE],
  "a lock on etcd's gRPC": [...program("lock", "right.mjs"), ...DATE],
  "a leader on etcd's gRPC": [...program("leader", "wrong.mjs"), "--seed", "2", ...DATE],
  "an upgrade and its rollback": [
    ...["--program", "scenarios/programs/rollback/v1.mjs"],
    ...["--upgrade-to", "scenarios/programs/rollback/right.mjs"],
    ...["--properties", "scenarios/programs/rollback/properties.mjs", ...DATE],
  ],
};

const GO_RUNS: Readonly<Record<string, readonly string[]>> = {
  "Go on ext4": [...TICKETS, "--file-system", "ext4", ...DATE],
  "Go on xfs": [...TICKETS, "--seed", "2", "--file-system", "xfs", ...DATE],
  "Go's tests": ["--go-test", "sim/programs/go/testing/suite", ...DATE],
};

/** Returns all runs by their names in `hashes.json`. */
export function programRuns(): ReadonlyMap<string, ProgramRun> {
  const runs = new Map<string, ProgramRun>();
  for (const [name, options] of Object.entries(NODE_RUNS))
    runs.set(`programs: ${name}`, { options });
  for (const [name, options] of Object.entries(GO_RUNS))
    runs.set(`programs: ${name}`, { options, needsGo: true });
  return runs;
}

/** Such as `go1.26.8`; null if Go is not installed. */
export function goVersion(): string | null {
  const { status, stdout } = spawnSync("go", ["env", "GOVERSION"], { encoding: "utf8" });
  return status === 0 ? stdout.trim() : null;
}

/**
 * Executes a run with the program `orrery`, which is a path. Returns its exit code, and the hash of its records. The header is left
 * out, because it has the paths of this checkout, and the judgement, because a better message changes no run.
 *
 * @throws Error with the command's output if it has written no whole log
 */
export async function hashesOfCommand(orrery: string, { options }: ProgramRun): Promise<string> {
  using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-golden-"));
  const path = join(folder.path, "run.orlog");
  const { code, output } = await execute([orrery, "run", "--quiet", ...options, "--out", path]);
  const log = openLog(path);
  if (!log.ok) throw new Error(output);
  const hash = createHash("sha256");
  const isWhole = log.value.verify().kind === "ended";
  for (const record of log.value.records())
    hash.update(JSON.stringify({ ...record, judgement: undefined }));
  log.value.close();
  if (!isWhole) throw new Error(output);
  return `exit ${code} log ${hash.digest("hex").slice(0, 16)}`;
}

function execute(words: readonly string[]): Promise<{ code: unknown; output: string }> {
  return new Promise((resolve) =>
    execFile(process.execPath, words, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, output: stdout + stderr }),
    ),
  );
}
