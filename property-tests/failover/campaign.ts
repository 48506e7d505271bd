import { execFileSync } from "node:child_process";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { readServiceState } from "../../adapters/update-service/testing/read-state.js";
import { createGenerator, nextBelow } from "../../core/kernel/index.js";
import { PostgresServer } from "../live/postgres-server.js";
import { Load } from "./load.js";
import { type Member, Pair } from "./pair.js";

export interface CampaignOptions
  extends Readonly<Record<"kills" | "freezes" | "cuts" | "restarts" | "seed", number>> {
  /** The command that runs `orrery`. */
  readonly program: readonly string[];
}

const TAKEOVER_MS_MAX = 10_000;

/** A signal has certainly stopped a process after this time. */
const STOPPING_MS = 200;

/** A deposed process that runs has so long to give a wrong answer, before it learns of its lost connection. */
const STALE_MS = 1_000;

interface Scene {
  readonly database: PostgresServer;
  readonly pair: Pair;
  readonly load: Load;
  readonly leader: Member;
}

interface Fault {
  readonly name: string;
  /** Whether the process that served may get the lock again. */
  readonly mayStay?: true;
  /** The time for the takeover begins when this is done. */
  strike(scene: Scene): Promise<unknown>;
  /** Called once a process serves again. */
  mend(scene: Scene): Promise<unknown>;
}

async function freeze({ leader }: Scene): Promise<void> {
  leader.child.kill("SIGSTOP");
  leader.deposedMs = performance.now() + STOPPING_MS;
}

async function wake({ leader, load }: Scene): Promise<void> {
  const waiting = load.probe(leader);
  await sleep(STOPPING_MS);
  leader.child.kill("SIGCONT");
  const fresh = load.probe(leader);
  await sleep(STALE_MS);
  leader.relay.reset();
  await Promise.all([waiting, fresh]);
}

const KILL: Fault = {
  name: "kill",
  strike: ({ pair, leader }) => pair.kill(leader),
  mend: async ({ pair, load }) => load.join(await pair.add()),
};

const FREEZES: readonly Fault[] = [
  { name: "freeze", strike: freeze, mend: wake },
  {
    name: "freeze within a transaction",
    strike: (scene) => scene.leader.relay.freezeWithin("append").then(() => freeze(scene)),
    mend: wake,
  },
  {
    // It wakes, and does not hear that its session has ended.
    name: "freeze with its network",
    strike: (scene) => freeze(scene).then(() => scene.leader.relay.freeze()),
    mend: wake,
  },
];

const CUT: Fault = {
  name: "cut from the database",
  strike: async ({ leader }) => leader.relay.freeze(),
  mend: wake,
};

const RESTART: Fault = {
  name: "crash of the database",
  mayStay: true,
  strike: ({ database }) => database.kill().then(() => database.start()),
  mend: async () => {},
};

function faultsOf({ kills, freezes, cuts, restarts }: CampaignOptions): Fault[] {
  const times = (count: number, kinds: readonly Fault[]): Fault[] =>
    Array.from({ length: count }, (_, index) => kinds[index % kinds.length] ?? []).flat();
  return [
    ...times(kills, [KILL]),
    ...times(freezes, FREEZES),
    ...times(cuts, [CUT]),
    ...times(restarts, [RESTART]),
  ];
}

/** Returns the process that serves afterwards, and how long none did. */
async function endure(fault: Fault, scene: Scene): Promise<readonly [Member, takeoverMs: number]> {
  const { pair, leader } = scene;
  const candidates = pair.members.filter((member) => member !== leader || fault.mayStay);
  for (const member of candidates) member.deposedMs = Infinity;
  await fault.strike(scene);
  const struckMs = performance.now();
  const next = await pair.nextLeader(candidates);
  const takeoverMs = performance.now() - struckMs;
  if (takeoverMs > TAKEOVER_MS_MAX) pair.violate(`the takeover after a ${fault.name} is late`);
  await fault.mend(scene);
  return [next, takeoverMs];
}

/** Reads the stored state as a user would, through a copy. */
function compareStored(
  { program: [command = "", ...words] }: CampaignOptions,
  url: string,
  load: Load,
): void {
  using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-failover-"));
  execFileSync(command, [...words, "update-service", "copy", url, folder.path, "--backup"]);
  const stored = readServiceState(folder.path);
  if (stored === null) throw new Error("the database is empty");
  load.compareWith(stored.state);
}

/** Prints what it has seen, and returns the violations. The seed fixes the order of the faults and the pauses between them. */
export async function runCampaign(options: CampaignOptions): Promise<ReadonlyMap<string, number>> {
  const generator = createGenerator(options.seed, "failover");
  const database = await PostgresServer.create(true);
  const pair = new Pair(options.program, database.url());
  const load = new Load(pair);
  const takeovers = new Map<string, number[]>();
  try {
    let leader = await pair.add();
    await pair.add();
    await load.prepare(leader);
    for (const member of pair.members) load.join(member);
    for (const left = faultsOf(options); left.length > 0;) {
      const [fault = KILL] = left.splice(nextBelow(generator, left.length), 1);
      await sleep(300 + nextBelow(generator, 1_000));
      const [next, takeoverMs] = await endure(fault, { database, pair, load, leader });
      takeovers.set(fault.name, [...(takeovers.get(fault.name) ?? []), takeoverMs]);
      leader = next;
    }
    await load.stop();
    for (const member of [...pair.members]) await pair.kill(member);
    compareStored(options, database.url(), load);
  } finally {
    for (const member of [...pair.members]) await pair.kill(member);
    await database.remove();
  }
  for (const [name, times] of [...takeovers].sort())
    console.log(
      `${String(times.length).padStart(4)}  ${name}: takeover within ${(Math.max(...times) / 1_000).toFixed(1)} s`,
    );
  console.log(
    `answered: ${load.granted.size} grants, ${load.keepers.size} slots, ${load.halted.size} halts; ${pair.refusals} requests refused by a standby`,
  );
  return pair.violations;
}
