import { expect, test } from "vitest";
import { SECOND } from "../../../../core/kernel/index.js";
import { A, scriptedClient, writeOf } from "../../../client/testing/scripted.js";
import { causesOf, judgeTraffic, trafficDuring } from "./traffic.js";

const REFUSED = writeOf(1, A, "closed");

function trafficFor(seconds: number, fails: (turn: number) => boolean) {
  const { client, finish } = scriptedClient();
  const ask = async (turn: number) => (fails(turn) ? REFUSED : null);
  const traffic = () =>
    trafficDuring(client, client.sleep(seconds * SECOND), ask, (sent) => `${sent}`);
  return finish(client.sleep(100 * SECOND).then(traffic));
}

test("the outage is the longest series of failed requests, of which five are sent in a second", async () => {
  const { sent, failed, outage } = await trafficFor(2, (turn) => [1, 2, 3, 5, 6].includes(turn));
  expect([sent, failed.length, outage]).toEqual([10, 5, 600_000]);
});

test("after a minute fewer requests are sent, and each stands for more of the outage", async () => {
  expect(await trafficFor(70, () => true)).toMatchObject({ sent: 305, outage: 70 * SECOND });
});

test("traffic that only reaches the limits of --require passes", () => {
  const { client } = scriptedClient({
    workload: { limits: { outageMax: SECOND, failuresMax: 1 } },
  });
  expect(judgeTraffic(client, { sent: 9, failed: [REFUSED], outage: SECOND })).toBeUndefined();
});

test("each failed request gets the cause for the time at which it was sent", async () => {
  const { failed } = await trafficFor(2, (turn) => [1, 5].includes(turn));
  expect(failed.map(({ cause }) => cause)).toEqual(["100200000", "101000000"]);
});

test("each cause is said once, the most frequent first, and failures without one last", () => {
  const { client } = scriptedClient();
  const causes = [undefined, undefined, undefined, "rare", "usual", "usual"];
  const failed = causes.map((cause) => ({ ...REFUSED, cause }));
  expect(causesOf(client, { sent: 9, failed, outage: SECOND })).toEqual([
    "2 requests failed because usual",
    "1 request failed because rare",
    expect.stringMatching(/^3 requests failed without a known cause, first with ".+"$/),
  ]);
});
