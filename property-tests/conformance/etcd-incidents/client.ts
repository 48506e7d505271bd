import { createGenerator, nextBelow, SECOND } from "../../../core/kernel/index.js";
import type { ClientReply, ClientRequest } from "../../../core/models/etcd/index.js";
import { drawFaultPlan } from "../../../sim/faults/index.js";
import { type Scenario, Simulation } from "../../../sim/index.js";
import { BORN, type Observation, type Recording, secondsOf } from "./recording.js";
import { firstLeader } from "./scenario.js";

/** One thread of the real client: one request at a time, with a timeout and a pause, in seconds. */
interface Thread {
  readonly host: number;
  readonly timeout: number;
  readonly pause: number;
  request(count: number): ClientRequest;
  succeeded(reply: ClientReply): void;
}

/** Runs one seed with a copy of the real client, which writes, reads and asks each member for its status. */
export function simulate(recording: Recording, scenario: Scenario, seed: number): Observation {
  const waiting = new Map<number, (reply: ClientReply | null) => void>();
  const run = new Simulation({
    scenario,
    seed,
    plan: drawFaultPlan(scenario, seed),
    outside(_, packet) {
      if (packet.kind === "etcd-response") waiting.get(packet.call)?.(packet.reply);
    },
  });
  const after = (seconds: number, task: () => void): void =>
    run.schedule(run.at + Math.round(seconds * SECOND), task);
  let calls = 0;
  const poll = (thread: Thread, count: number): void => {
    const { host } = thread;
    const call = ++calls;
    const done = (reply: ClientReply | null): void => {
      if (!waiting.delete(call)) return;
      if (reply === null)
        run.intervene({ kind: "packet", host, packet: { kind: "etcd-cancel", call } });
      else if (reply.ok) thread.succeeded(reply);
      after(thread.pause, () => poll(thread, count + 1));
    };
    waiting.set(call, done);
    if (run.hosts[host]?.power !== "up") {
      done({ ok: false, unreachable: "refused" });
      return;
    }
    after(thread.timeout, () => done(null));
    const request = thread.request(count);
    run.intervene({ kind: "packet", host, packet: { kind: "etcd-request", call, request } });
  };
  const phases = createGenerator(seed, "client");
  const start = (thread: Thread): void =>
    after(BORN - 1 + nextBelow(phases, 800) / 1000, () => poll(thread, 1));

  const terms: number[] = [];
  const successes = recording.members.map((_, host) => {
    const times: number[] = [];
    start({
      host,
      timeout: 2,
      pause: 0.405,
      request(count) {
        const key = `app/${host}-${count % 5}`;
        return count % 2 === 1
          ? { op: "kv-put", key, value: "x".repeat(160) }
          : { op: "kv-range", key };
      },
      succeeded: () => times.push(run.at / SECOND),
    });
    start({
      host,
      timeout: 1,
      pause: 0.505,
      request: () => ({ op: "status" }),
      succeeded(reply) {
        if (!("result" in reply) || reply.result.op !== "status") return;
        const { leader, raftTerm } = reply.result;
        if (leader !== "" && raftTerm > (terms.at(-1) ?? 0)) terms.push(raftTerm);
      },
    });
    return times;
  });

  run.advance(BORN * SECOND);
  const first = run.hosts.find(({ member }) => member?.run?.node.role === "leader");
  if (first?.config.name !== firstLeader(recording)) {
    throw new Error(`${recording.folder}, seed ${seed}: the first leader is not the real one`);
  }
  const end = secondsOf(recording, recording.end);
  run.advance(Math.round(end * SECOND));
  const all = successes.flat().sort((left, right) => left - right);
  const isDown = (host: number): boolean =>
    end - (successes[host]?.at(-1) ?? 0) > 3 + OPEN_GAP_SLACK;
  return {
    outageSeconds: outageOf(all, end),
    leaderChanges: terms.length - 1,
    down: recording.members.flatMap(({ host }, index) => (isDown(index) ? [host] : [])).join(),
  };
}

/** A gap at the end of a run counts if it is this much longer than others have to be, as in the recordings. */
const OPEN_GAP_SLACK = 0.5;

/** The sum of the gaps of more than 2 s between successes. */
function outageOf(times: readonly number[], end: number): number {
  return times.reduce((sum, from, index) => {
    const next = times[index + 1];
    const gap = (next ?? end) - from;
    return gap > (next === undefined ? 2 + OPEN_GAP_SLACK : 2) ? sum + gap : sum;
  }, 0);
}
