import { expect, test } from "vitest";
import { createGenerator, MILLISECOND, nextBelow } from "../../../kernel/index.js";
import {
  applyV2Command,
  createV2Store,
  type LogData,
  parseV2Request,
  type V2Notice,
  type V2Response,
  v2Expire,
  v2Watch,
} from "../../../models/etcd/index.js";
import type { Entry } from "../../../models/raft/index.js";
import { checkExploration, type Exploration } from "./check.js";
import { type ExploredRequest, ExploredRequests } from "./explored-request.js";
import { createV2Knowledge, learnV2, v2RequestFor } from "./v2-requests.js";

const ORIGIN = { member: 1, request: 1 };

/** A store without a cluster that answers an explorer's requests, one every 50 ms. */
function explore(seed: number, requests = 800): Exploration {
  const store = createV2Store();
  const generator = createGenerator(seed, "explorer");
  const trials = new ExploredRequests();
  const log: { entry: Entry<LogData>; at: number }[] = [];
  const known = createV2Knowledge();
  const append = (data: LogData, at: number) => {
    const entry = { type: "EntryNormal", index: log.length + 1, term: 1, data } as Entry<LogData>;
    log.push({ entry, at });
  };
  for (let call = 1; call <= requests; call++) {
    const at = call * 50 * MILLISECOND;
    const notices: V2Notice[] = [];
    const tell = (id: number, reply: V2Response) => {
      trials.add({ kind: "explorer.told", client: "app", call: id, reply }, at);
      learnV2(known, reply);
    };
    if (call % 10 === 0) {
      append({ kind: "v2-sync", origin: ORIGIN, cutoff: at }, at);
      v2Expire(store, at, at, notices);
    }
    const choices = Array.from({ length: 6 }, () => nextBelow(generator, 5040));
    const request = v2RequestFor(choices, known, `value ${call}`);
    trials.add({ kind: "explorer.asked", client: "app", call, member: "etcd-1", request }, at);
    const parsed = parseV2Request(request, at);
    if (!parsed.ok) {
      tell(call, parsed.failure);
    } else if (parsed.command.op === "watch") {
      const { key, recursive, stream, sinceIndex } = parsed.command;
      const reply = v2Watch(store, call, key, recursive, stream, sinceIndex);
      if (reply !== null) tell(call, reply);
    } else {
      if (!parsed.local) append({ kind: "v2", origin: ORIGIN, command: parsed.command }, at);
      tell(call, applyV2Command(store, parsed.command, at, notices));
    }
    for (const { id, response } of notices) tell(id, response);
  }
  const end = (requests + 1) * 50 * MILLISECOND;
  const times = { clockError: 0, quietFrom: 0, end, ttlMin: 1 };
  return { trials: trials.all, log, restores: [], calm: true, ...times };
}

/** The same run with one reply changed. */
function withReply(
  exploration: Exploration,
  isMeant: (explored: ExploredRequest) => boolean,
  change: (reply: Extract<V2Response, { ok: true }>) => object,
): Exploration {
  const trials = [...exploration.trials];
  const index = trials.findLastIndex((explored) => isMeant(explored) && explored.told.length > 0);
  const explored = trials[index] as ExploredRequest;
  const [first, ...rest] = explored.told;
  const reply = { ...first?.reply, ...change(first?.reply as Extract<V2Response, { ok: true }>) };
  trials[index] = {
    ...explored,
    told: [{ at: first?.at ?? 0, reply: reply as V2Response }, ...rest],
  };
  return { ...exploration, trials };
}

const isSet = ({ request, told }: ExploredRequest) =>
  request.op === "put" && told[0]?.reply.ok === true && request.prevExist === undefined;

test.each([1, 2, 3])("a v2 store does what the model of its API says (seed %i)", (seed) => {
  expect(checkExploration(explore(seed))).toEqual([]);
});

test("a reply with an index that another client has already seen surpassed is stale", () => {
  const run = explore(1);
  const old = run.trials.find(isSet)?.told[0]?.reply as V2Response;
  const changed = withReply(run, isSet, () => old);
  expect(checkExploration(changed)[0]).toMatchObject({ check: "etcd-v2-replies" });
});

test.each<[string, (reply: Extract<V2Response, { ok: true }>) => object]>([
  ["without its value", ({ node }) => ({ node: { ...node, value: undefined } })],
  ["with another action", () => ({ action: "update" })],
  ["with a wrong previous node", ({ node }) => ({ prevNode: { ...node, value: "x" } })],
  ["that creates a key again", ({ node }) => ({ node: { ...node, createdIndex: 1 } })],
])("a write %s is found", (_, change) => {
  const changed = withReply(explore(1), isSet, change);
  expect(checkExploration(changed)).toMatchObject([{ check: "etcd-v2-replies", member: "etcd-1" }]);
});

test("a watch that misses a change is found", () => {
  const run = explore(1);
  const trials = run.trials.map((explored) =>
    explored.request.op === "watch" && explored.told.length > 1
      ? { ...explored, told: explored.told.slice(1) }
      : explored,
  );
  expect(checkExploration({ ...run, trials })[0]).toMatchObject({ check: "etcd-v2-watches" });
});

test("a key that expires before its time, or long after it, is found", () => {
  const run = explore(1);
  const shifted = (by: number) => run.log.map(({ entry, at }) => ({ entry, at: at + by }));
  const early = checkExploration({ ...run, log: shifted(-600 * MILLISECOND) });
  expect(early.map(({ check }) => check)).toContain("etcd-v2-expiry");
  const without = run.log.filter(
    ({ entry }) => entry.type !== "EntryNormal" || entry.data?.kind !== "v2-sync",
  );
  expect(checkExploration({ ...run, log: without })).not.toEqual([]);
});
