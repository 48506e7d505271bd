import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { LiveWorld, Recorder, realClock } from "../../adapters/live/index.js";
import type { DrivenHost } from "../../adapters/twin/steps/index.js";
import {
  type Change,
  DEFAULT_DRIVER_POLICY,
  type HostEffect,
  type RolloutEnded,
  rolloutDriver,
} from "../../core/operate/rollout/index.js";
import { FAKES, type Fake, hostOf } from "./fake-hosts.js";

const folder = mkdtempSync(join(tmpdir(), "orrery-backends-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Rolls 2 out. The way back is sent twice, because some systems toggle. */
function roll(host: DrivenHost, gate: string, stopsAt = ""): Promise<RolloutEnded> {
  const policy = {
    ...DEFAULT_DRIVER_POLICY,
    poll: 1_000,
    healthyWithin: 0,
    gates: [{ kind: "command", command: gate } as const],
  };
  const config = {
    driver: "d",
    hosts: ["h"],
    version: "2",
    policy,
    epoch: 0,
    retry: false,
    rehearsed: [],
  };
  return new Promise((resolve, reject) => {
    const world = new LiveWorld(
      new Recorder({ write() {}, flush() {}, close() {} }),
      realClock(),
      reject,
    );
    const perform = async (effect: HostEffect) => {
      const reply = await host.perform(effect);
      if (effect.kind === "change" && effect.step.kind === "go-back") {
        await host.look();
        expect(await host.perform(effect)).toMatchObject({ result: "ok" });
      }
      if (effect.kind === "change" && effect.step.kind === stopsAt)
        driver.deliver({ kind: "stop" }, null);
      if (reply !== null) driver.deliver(reply, null);
    };
    const driver = world.run(
      "",
      rolloutDriver,
      config,
      (effect: HostEffect) => void perform(effect).catch(reject),
      (fact) => {
        if (fact.kind === "rollout.ended") resolve(fact);
      },
    );
    driver.deliver({ kind: "start" }, null);
  });
}

describe.each(Object.entries(FAKES))("%s, as its manual describes it,", (system, fake) => {
  test("is updated with one reboot", async () => {
    const { host, state } = hostOf(folder, fake);
    expect(await roll(host, "true")).toMatchObject({ outcome: "done", detail: "" });
    expect(await state()).toEqual({ system, version: "2", next: "2", reboots: 1 });
  });

  test("returns from a release that fails a gate", async () => {
    const { host, state } = hostOf(folder, fake);
    expect(await roll(host, "grep -q 1 $S/running")).toMatchObject({ cause: "unhealthy" });
    expect(await state()).toEqual({ system, version: "1", next: "1", reboots: 2 });
  });

  test("is disarmed if the rollout stops", async () => {
    const { host, state } = hostOf(folder, fake);
    expect(await roll(host, "true", "install")).toMatchObject({ outcome: "stopped" });
    expect(await state()).toEqual({ system, version: "1", next: "1", reboots: 0 });
  });
});

test("a host obeys only the driver that has its claim, and only in the boot that it names", async () => {
  const { host, state } = hostOf(folder, FAKES.bootc as Fake);
  const claim = (driver: string, beat = 1) => ({ driver, beat, expires: 1 });
  const reboot = (driver: string, bootId: string): Change => ({
    kind: "change",
    host: "h",
    driver,
    bootId,
    step: { kind: "reboot" },
    before: null,
    after: null,
  });
  const story: readonly (readonly [HostEffect, string | undefined])[] = [
    [reboot("it's", "b"), "fenced"],
    [{ kind: "claim", host: "h", claim: claim("it's"), replaces: null }, "ok"],
    [{ kind: "claim", host: "h", claim: claim("it"), replaces: null }, "stale"],
    [{ kind: "renew", host: "h", claim: claim("it's", 2) }, undefined],
    [{ kind: "claim", host: "h", claim: claim("it"), replaces: claim("it's") }, "stale"],
    [{ kind: "claim", host: "h", claim: claim("it"), replaces: claim("it's", 2) }, "ok"],
    [{ kind: "renew", host: "h", claim: claim("it's", 3) }, undefined],
    [{ kind: "release", host: "h", driver: "it's" }, "fenced"],
    [reboot("it's", "b"), "fenced"],
    [reboot("it", "b"), "ok"],
    [reboot("it", "b"), "stale"],
  ];
  await host.look();
  for (const [index, [effect, result]] of story.entries()) {
    const reply = await host.perform(effect);
    expect(reply?.kind === "changed" ? reply.result : undefined, `step ${index}`).toBe(result);
  }
  expect((await state()).reboots).toBe(1);
});
