import { checkExploration, type ExploredApi } from "../../../../clients/workload/index.js";
import {
  type Bugs,
  chance,
  createGenerator,
  type Generator,
  MILLISECOND,
  MINUTE,
  type Micros,
  nextBelow,
  nextBetween,
  pick,
  SECOND,
} from "../../../../kernel/index.js";
import type {
  AutoCompaction,
  EtcdBug,
  EtcdConfig,
  LogData,
} from "../../../../models/etcd/index.js";
import type { Entry } from "../../../../models/raft/index.js";
import { inconsistencyOf, RetainedHistory } from "../../checks/index.js";
import { Difference, differenceIn } from "../difference.js";
import { TrialCluster, type TrialMember } from "./cluster.js";
import { CALLS, Explorers, PATIENCE } from "./explorers.js";
import { Operator } from "./operator.js";

/** Number of trials. All of them hold with an etcd without mistakes. */
export const ETCD_TRIALS = 100;

/** Requests of one trial. */
const REQUESTS = 120;

/** etcd's default. */
const ELECTION_TICKS = 10;

/** Small, so that large responses of watches are soon split. */
const REQUEST_BYTES_MAX = 100_000;

/** After the last request all leases end, and etcd compacts once more. */
const REST: Micros = 20 * SECOND;

/**
 * Runs trial `seed`, from 0 to `ETCD_TRIALS - 1`: one member, or three with bad links, and clients that make random
 * requests for many minutes. Returns the first difference from what etcd promises; null if there is none.
 */
export function tryEtcd(seed: number, plantedBugs?: Bugs<EtcdBug>): string | null {
  return differenceIn(() => new EtcdTrial(createGenerator(seed, "etcd"), seed, plantedBugs).run());
}

/** What a trial is about. */
interface Plan {
  readonly members: number;
  readonly api: ExploredApi;
  /** --heartbeat-interval. */
  readonly tick: Micros;
  readonly version: string;
  /** Whether processes end and start again. */
  readonly restarts: boolean;
  readonly autoCompaction: AutoCompaction | null;
  readonly loss: number;
  readonly late: Micros;
}

function drawPlan(g: Generator): Plan {
  const isCluster = nextBelow(g, 4) === 0;
  const api = pick(g, ["auth", "v3", "v3", "v3", "v2", "v2"] as const);
  const isTroubled = isCluster && nextBelow(g, 2) === 0;
  return {
    members: isCluster ? 3 : 1,
    api,
    tick: (isCluster ? 100 : pick(g, [100, 500, 500] as const)) * MILLISECOND,
    version: api === "v2" ? "3.4.23" : "3.6.16",
    restarts: nextBelow(g, 3) === 0,
    autoCompaction: api === "v3" && !isCluster ? drawCompaction(g) : null,
    loss: isTroubled ? nextBetween(g, 1_000, 30_000) : 0,
    late: isTroubled ? nextBetween(g, 10, 1_000) * MILLISECOND : 0,
  };
}

function drawCompaction(g: Generator): AutoCompaction | null {
  switch (nextBelow(g, 3)) {
    case 0:
      return { mode: "periodic", retention: pick(g, [10 * SECOND, MINUTE, 2 * MINUTE]) };
    case 1:
      return { mode: "revision", retention: nextBetween(g, 1, 30) };
    default:
      return null;
  }
}

class EtcdTrial {
  readonly #g: Generator;
  readonly #plan: Plan;
  readonly #cluster: TrialCluster;
  readonly #explorers: Explorers;
  readonly #operator: Operator;
  readonly #log: { readonly entry: Entry<LogData>; readonly at: Micros }[] = [];
  readonly #restores: { readonly member: string; readonly at: Micros }[] = [];
  readonly #history: RetainedHistory | null;
  #quietFrom: Micros = 0;

  constructor(g: Generator, seed: number, plantedBugs?: Bugs<EtcdBug>) {
    this.#g = g;
    const plan = drawPlan(g);
    this.#plan = plan;
    const names = Array.from({ length: plan.members }, (_, i) => `etcd-${i + 1}`);
    const initialCluster = names.map((name) => ({ name, peerUrls: [`http://${name}:2380`] }));
    const configs = names.map(
      (name): EtcdConfig => ({
        name,
        seed,
        clusterState: "new",
        initialCluster,
        version: plan.version,
        tick: plan.tick,
        requestBytesMax: REQUEST_BYTES_MAX,
        ...(plan.autoCompaction && { autoCompaction: plan.autoCompaction }),
        ...(plantedBugs && { plantedBugs }),
      }),
    );
    this.#history = plan.autoCompaction === null ? null : new RetainedHistory(plan.autoCompaction);
    this.#cluster = new TrialCluster(g, configs, plan, {
      replied: (id, reply) => {
        if (id < CALLS) this.#operator.reply(id, reply);
        else this.#explorers.reply(id, reply);
      },
      stated: (member, fact) => {
        if (fact.kind === "etcd.restored") {
          this.#restores.push({ member: member.name, at: this.#cluster.now });
        }
      },
      applied: (member, entry) => this.#applied(member, entry),
    });
    this.#explorers = new Explorers(g, this.#cluster, [plan.api, plan.api, plan.api]);
    this.#operator = new Operator(g, this.#cluster);
  }

  run(): void {
    const cluster = this.#cluster;
    const explorers = this.#explorers;
    for (const member of cluster.members) cluster.start(member);
    cluster.runUntil(() => cluster.members.every(({ state }) => state.run?.ready === true));
    explorers.start();
    this.#operator.start(this.#plan.api);
    this.#look();
    if (this.#plan.restarts) this.#trouble();
    cluster.runUntil(() => explorers.asked >= REQUESTS);
    explorers.stop();
    const end = cluster.now + REST;
    cluster.later(REST, () => {});
    cluster.runUntil(() => cluster.now >= end);
    this.#judge();
  }

  /** Compares what members derive from their data with the data. */
  #look(): void {
    for (const { name, state } of this.#cluster.members) {
      const detail = state.run === null ? null : inconsistencyOf(state, state.run);
      if (detail !== null) throw new Difference(`${name}: ${detail}`);
      const { now } = this.#cluster;
      const compacted = state.run?.stores.mvcc.compactRevision ?? 0;
      const missing = this.#history?.tooLittle(compacted, this.#quietFrom, now) ?? null;
      if (missing !== null) throw new Difference(missing);
    }
    this.#cluster.later(10 * SECOND, () => this.#look());
  }

  /** Ends a process, and starts it again. */
  #trouble(): void {
    const g = this.#g;
    this.#cluster.later(nextBetween(g, 1, 8_000) * MILLISECOND, () => {
      const node = nextBelow(g, this.#plan.members);
      const member = this.#cluster.members[node];
      if (member === undefined || this.#explorers.asked >= REQUESTS) return;
      this.#cluster.stop(member, pick(g, ["stop", "crash"] as const));
      this.#explorers.disconnect(node);
      this.#cluster.later(nextBetween(g, 1, 3_000) * MILLISECOND, () => {
        this.#cluster.start(member);
        this.#quietFrom = this.#cluster.now;
        if (chance(g, 700_000)) this.#trouble();
      });
    });
  }

  #applied({ state }: TrialMember, entry: Entry<LogData>): void {
    const at = this.#cluster.now;
    this.#log.push({ entry, at });
    const { run } = state;
    if (run === null || this.#history === null) return;
    this.#history.record(run.stores.mvcc.revision, at);
    const data = entry.type === "EntryNormal" ? entry.data : null;
    if (data?.kind !== "v3" || data.write.op !== "kv-compact") return;
    if (run.compactor?.pending?.request !== data.origin.request) return;
    const detail = this.#history.tooMuch(data.write.revision, at);
    if (detail !== null) throw new Difference(detail);
  }

  #judge(): void {
    const { restarts, loss, late, tick } = this.#plan;
    const trials = this.#explorers.trials.all;
    const ignored = trials.find(({ hungUp }) => hungUp?.why === "timeout");
    if (ignored !== undefined) {
      const { member, request } = ignored;
      throw new Difference(
        `${member} does not reply to ${request.op} within ${PATIENCE / SECOND} s`,
      );
    }
    const [finding] = checkExploration({
      trials,
      log: this.#log,
      restores: this.#restores,
      calm: !restarts && loss === 0 && late === 0,
      clockError: 0,
      quietFrom: this.#quietFrom,
      end: this.#cluster.now,
      electionTimeout: ELECTION_TICKS * tick,
      ttlMin: Math.ceil((1.5 * ELECTION_TICKS * tick) / SECOND),
    });
    if (finding !== undefined) throw new Difference(`${finding.detail} (${finding.check})`);
  }
}
