import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import {
  type HostRow,
  hostPage,
  type Overview,
  serviceOverview,
} from "../../../core/dashboard/index.js";
import { APP_ID as appId, type Packet } from "../../../core/host/index.js";
import { HOUR, MILLISECOND, MINUTE, type Micros } from "../../../core/kernel/index.js";
import { runs } from "../../../core/kernel/testing/sample.js";
import type { Question } from "../../../core/operate/update-server/index.js";
import { START } from "../../../sim/scenario/index.js";
import { firstChangesOf } from "../../../sim/world/update-changes.js";
import { serviceConfig } from "../../../sim/world/update-config.js";
import { FolderStorage, StoredService } from "../../update-service/store/index.js";
import { serve } from "./testing/served.js";

const SCENARIO = `orrery: 1
name: alike
duration: 1h
reboot: { strategy: reboot }
hosts:
  - { group: canary, count: 2, update_group: canary, os: { version: 1.0.0 } }
  - { group: web, count: 5, update_group: stable, os: { version: 1.0.0 } }
releases: [{ version: 1.0.0 }, { version: 2.0.0 }, { version: 3.0.0, defects: [{ kind: panic-on-boot }] }, { version: 4.0.0 }]
update:
  first_check: 10s..40s
  check_every: 10m..15m
  update_timeout: 15m
  max_updates_per_period: 3
  groups: { canary: { channel: beta, version: 1.0.0 }, stable: { channel: stable, version: 1.0.0 } }
`;

const publication = fc.record({
  channelId: fc.constantFrom("stable", "beta"),
  releaseId: fc.constantFrom("2.0.0", "3.0.0", "4.0.0"),
});

const move = fc.oneof(
  { weight: 2, arbitrary: publication },
  fc.record({ steer: fc.constantFrom("pause", "resume", "abort") }),
  fc.record({ forAll: fc.constantFrom("retry-hosts", "forget-hosts") }),
  // The power of the next hosts that update is cut for so long.
  { weight: 2, arbitrary: fc.record({ cutFor: fc.constantFrom("20m", "3h", "9h") }) },
  fc.record({
    rules: fc.record(
      {
        safeMode: fc.boolean(),
        maxUpdatesPerPeriod: fc.nat(3),
        halt: fc.constantFrom({ failures: 1 }, { failures: 3 }, { silent: 1 }),
        stage: fc.constant(1),
        soak: fc.constant(HOUR),
        slowStart: fc.boolean(),
        keepsPlaces: fc.boolean(),
      },
      { requiredKeys: [], noNullPrototype: true },
    ),
  }),
);

type Move = typeof move extends fc.Arbitrary<infer Value> ? Value : never;
type Served = ReturnType<typeof serve>;

async function make(served: Served, next: Move): Promise<void> {
  const { change, hosts } = served;
  if ("releaseId" in next) await change({ kind: "publish", appId, ...next });
  else if ("steer" in next) await served.steer(next.steer);
  else if ("rules" in next) await served.setPolicy(next.rules);
  else if ("forAll" in next)
    await change({ kind: next.forAll, appId, hosts: hosts().map(({ id }) => id) });
  else {
    for (let look = 0; look < 60; look++) {
      for (const { name, standing } of hosts())
        if (standing === "updating")
          await served.source.control(["crash", name, "--for", next.cutFor]);
      served.wait(0.25);
    }
  }
}

/** What the operator is told. */
function decisions(
  { activity, rollouts }: Pick<Overview, "activity" | "rollouts">,
  hosts: readonly HostRow[],
): unknown {
  return {
    activity: activity.map(({ at, author, text }) => [at, author, text]),
    rollouts: rollouts.map(({ status, sentence }) => [status, sentence]),
    hosts: hosts.map(({ name, version, sentence }) => [name, version, sentence]),
  };
}

/** Gives the service of `orrery update-service`, with its own timers and its folder, all that has reached the simulated one. */
async function decisionsOfReal({ scenario, arrivals }: Served, until: Micros): Promise<unknown> {
  const folder = mkdtempSync(join(tmpdir(), "orrery-alike-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  vi.useFakeTimers({
    now: START / MILLISECOND,
    toFake: ["Date", "setInterval", "clearInterval"],
  });
  // The fake timers count in fractions of milliseconds, whose rounding would move a deadline past a tick.
  let now: Micros = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => (now + 0.5) / MILLISECOND);
  const real = await StoredService.open(new FolderStorage(folder), {
    zones: () => null,
    keepBytes: 1e9,
    warn: expect.unreachable,
    onLost: (error) => expect.unreachable(String(error)),
  });
  const advance = (to: Micros): void => {
    for (let minute = now - (now % MINUTE) + MINUTE; minute <= to; minute += MINUTE) {
      now = minute;
      vi.advanceTimersByTime(MINUTE / MILLISECOND);
    }
    now = to;
  };
  const questionOf = (packet: Packet): Question => {
    if (packet.kind === "operator-request") return packet.question;
    if (packet.kind !== "omaha-request") return expect.unreachable(packet.kind);
    const { request } = packet;
    const host = scenario.hosts.find(({ machineId }) => machineId === request.machineId);
    const contact = { arch: "amd64", alias: host?.name ?? "", address: "" } as const;
    return { kind: "omaha", request, contact };
  };
  try {
    const answers: Promise<unknown>[] = firstChangesOf(scenario, serviceConfig(scenario)).map(
      (change) => real.ask({ kind: "change", change, author: "scenario" }),
    );
    for (const { at, data } of arrivals) {
      advance(at);
      answers.push(real.ask(questionOf((data as { packet: Packet }).packet)));
    }
    advance(until);
    await Promise.all(answers);
    const { hosts } = hostPage(real.state, { offset: 0, limit: 100 }, real.now(), 0);
    return decisions(serviceOverview(real.state, real.now(), 0), hosts);
  } finally {
    await real.close();
    clock.mockRestore();
    vi.useRealTimers();
  }
}

// Catches a simulated service that lacks ticks, or any rule of the real one.
test("the simulated service and the real one decide alike", async () => {
  const moves = fc.array(fc.tuple(move, fc.constantFrom(0, 5, 40, 150)), { maxLength: 8 });
  const property = fc.property(fc.nat(), publication, moves, async (seed, first, rest) => {
    const served = serve(SCENARIO, { seed });
    // No change comes at the very instant of a tick.
    served.wait(2.1);
    await make(served, first);
    for (const [next, minutes] of rest) {
      await make(served, next);
      served.wait(minutes);
    }
    served.wait((3 * HOUR) / MINUTE);
    const overview = served.source.overview();
    expect(decisions(overview, served.hosts())).toEqual(
      await decisionsOfReal(served, overview.now),
    );
  });
  await fc.assert(property, { numRuns: runs(60) });
});
