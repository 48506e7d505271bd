import { expect, test } from "vitest";
import { Failures, type Turn } from "./failures.js";
import { A, B, scriptedClient, writeOf } from "./testing/scripted.js";

const TICK = 10;
/** A request that `a` has refused, and that `b` has then served. */
const passedOn = (reply: string): Turn => ({
  number: 1,
  sent: 100,
  refusals: [writeOf(1, A, reply)],
  success: writeOf(1, B),
});
const refused = (reply: string): Turn => ({ ...passedOn(reply), success: undefined });
const served = (sent: number, server = B): Turn => ({
  number: 2,
  sent,
  refusals: [],
  success: writeOf(2, server),
});
const early = (turn: Turn): Turn => ({ ...turn, number: undefined });

function failuresIn(turns: Turn[]): object[] {
  const { client, facts } = scriptedClient({ servers: [A, B] });
  const failures = new Failures(client, TICK);
  for (const turn of turns) failures.note(turn);
  return facts;
}

test.each<[string, number, Turn[]]>([
  ["an error before the rollout", 0, [early(refused("500 oops"))]],
  ["an error, although the next server serves", 1, [passedOn("500 oops")]],
  ["a closed port, if the next server serves", 0, [passedOn("closed")]],
  ["a closed port without an alternative", 1, [refused("closed")]],
  ["a closed port while another server serves", 0, [served(100), refused("closed")]],
  ["a closed port after another server has served", 1, [served(99), refused("closed")]],
  ["a closed port with a success late in the round", 0, [served(119), refused("closed")]],
  ["a closed port with a success in the next round", 1, [served(120), refused("closed")]],
  ["a closed port of the only server that serves", 1, [served(100, A), refused("closed")]],
  ["the usual refusal of a standby", 0, [early(passedOn("503 ask n1")), passedOn("503 ask n2")]],
  ["another refusal of a standby", 1, [early(passedOn("503 ask n1")), passedOn("500 ask n1")]],
  [
    "the usual refusal of a server that has served",
    1,
    [early(served(0, A)), early(passedOn("503 no")), passedOn("503 no")],
  ],
  ["the usual silence of a server", 1, [early(passedOn("silent")), passedOn("silent")]],
])("%s counts as %i failed requests", (_, count, turns) => {
  expect(failuresIn(turns)).toHaveLength(count);
});

test("only a request without a reply is recorded as a timeout", () => {
  const [silent, error] = failuresIn([refused("silent"), refused("500 oops")]);
  expect(silent).toMatchObject({
    kind: "program.unserved",
    server: "a",
    sent: 100,
    turn: 1,
    isTimeout: true,
  });
  expect(error).not.toHaveProperty("isTimeout");
});
