import { expect, test } from "vitest";
import { SECOND } from "../../../../core/kernel/index.js";
import { parseTrial } from "../../../../sim/scenario/index.js";
import { pointOf } from "../../../client/testing/points.js";
import { A, replyOf, scriptedClient } from "../../../client/testing/scripted.js";
import { Driver } from "./driver.js";
import { isStartWrite, killFirstStarts } from "./first-start.js";
import type { Point, Wire } from "./wire.js";

const writes = (...texts: string[]) => texts.map((text) => pointOf("reply", text));

/** A server goes through its points, and begins again after each kill. Then it gives these replies to the step and the view. */
async function started({
  points = writes("CREATE a", "CREATE b", "CREATE c") as readonly Point[],
  trial = "start",
  isOverdue = false,
  isHopeless = false,
  servers = [A],
  migratesAt = 0,
  step = "200 ok",
  view = "200 ok",
}) {
  const { client, finish } = scriptedClient({ servers });
  const ask = async (_: unknown, request: string) => replyOf(request === "GET /" ? view : step);
  Object.assign(client.requests, { ask });
  const wire = { trace: () => {} } as unknown as Wire;
  const driver = new Driver(client, wire, {
    steps: ["POST /"],
    views: ["GET /"],
    ignore: [],
    uncompared: [],
    areChosen: true,
  });
  const lives = {
    problem: null,
    isHopeless,
    refusal: "",
    vainPorts: [],
    ownEvidence: ["web ended"],
  };
  const killedAt: number[] = [];
  const start = (): void => {
    const caller = { host: "web" } as Point["caller"];
    const index = points.findIndex((point) => wire.onPoint?.({ ...point, caller }));
    if (index < 0) return;
    killedAt.push(index + 1);
    void client.sleep(SECOND).then(start);
  };
  void client.sleep(migratesAt * SECOND).then(start);
  const result = await finish(
    killFirstStarts(driver, lives as never, Object(parseTrial(trial)).range, () => isOverdue),
  );
  return { ...result, killedAt };
}

test.each([
  ["reply", "CREATE", false, true],
  ["reply", "CREATE", true, false],
  ["reply", "SELECT", false, false],
  ["request", "CREATE", false, false],
  ["file call", "unlink app.db-journal", false, true],
  ["file call", "fsync app.db-wal", false, true],
  ["file call", "fdatasync app.db-wal", false, true],
  ["file call", "fsync app.db-journal", false, false],
  ["file call", "unlink app.pid", false, false],
] as const)(
  "the %s %j (uncommitted: %s) outlives a start: %s",
  (kind, text, isUncommitted, outlives) => {
    expect(isStartWrite(pointOf(kind, text, { isUncommitted }))).toBe(outlives);
  },
);

test.each<[string, Parameters<typeof started>[0], killedAt: number[], left: number]>([
  ["each start is killed one write later", {}, [1, 2, 3], 0],
  ["a single trial kills once", { trial: "start:2" }, [2], 0],
  ["a range includes both ends", { trial: "start:2-3" }, [2, 3], 0],
  ["a check without time kills once, and counts the rest", { isOverdue: true }, [1], 2],
  [
    "reads and open transactions get no kill",
    {
      points: [
        ...writes("SELECT"),
        pointOf("reply", "CREATE", { isUncommitted: true }),
        ...writes("COMMIT"),
      ],
    },
    [3],
    0,
  ],
  [
    "equal writes differ by the write before them",
    { points: writes("CREATE a", "INSERT", "CREATE b", "INSERT") },
    [1, 2, 3, 4],
    0,
  ],
  [
    "a loop of equal writes gets two kills",
    { points: writes("INSERT", "INSERT", "INSERT") },
    [1, 2],
    0,
  ],
  [
    "commits to a file differ by their number",
    { points: Array(3).fill(pointOf("file call", "fsync db-wal")) },
    [1, 2, 3],
    0,
  ],
  ["a server may listen for 10 s before it migrates", { migratesAt: 9.5 }, [1, 2, 3], 0],
  ["a later write is not part of the start", { migratesAt: 10.5 }, [], 0],
])("%s", async (_, script, killedAt, left) => {
  expect(await started(script)).toEqual({ killedAt, kills: killedAt.length, left });
});

test.each([
  [{ servers: [], migratesAt: 29.5 }, 3],
  [{ servers: [], migratesAt: 30.5 }, 0],
  [{ isHopeless: true, migratesAt: 4.5 }, 3],
  [{ isHopeless: true, migratesAt: 5.5 }, 0],
])("a start gets 30 s without a port, and 5 s without hope: %j", async (script, kills) => {
  expect(await started(script)).toMatchObject({ kills });
});

test("a long migration gets 40 kills", async () => {
  const points = Array(42).fill(pointOf("file call", "fsync db-wal"));
  expect(await started({ points })).toMatchObject({ kills: 40, left: 2 });
});

test.each([
  [{ step: "500 oops" }, "start:1-3", 'the step "POST /" was not confirmed', "POST"],
  [{ view: "500 oops", trial: "start:3" }, "start:3", "a view was not served", "GET"],
])(
  "a service with %j after its kills fails the trial %s",
  async (script, trial, problem, method) => {
    expect((await started(script)).failure).toMatchObject({
      trial,
      what: `the service does not work after a kill during its first start: ${problem}`,
      cause: 'web was killed in its first start, after db had executed "CREATE c"',
      rows: [{ text: "! web was killed" }],
      evidence: [`${method} / got "500 oops"`, "web ended"],
    });
  },
);

test("a service that does not work without any kill has failed no trial", async () => {
  const { failure, obstacle } = await started({ points: [], step: "401 who" });
  expect(failure).toBeUndefined();
  expect(obstacle).toMatchObject({ problem: expect.stringMatching(/log in/), hasReplied: true });
});
