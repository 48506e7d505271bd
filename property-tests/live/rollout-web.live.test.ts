import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { apply, openRolloutLog } from "../../bin/commands/rollout/apply.js";
import { openPage } from "../../bin/commands/rollout/page.js";
import type { RolloutView } from "../../core/dashboard/index.js";
import { HOUR } from "../../core/kernel/index.js";
import { sampled } from "../../core/kernel/testing/sample.js";
import { DEFAULT_DRIVER_POLICY } from "../../core/operate/rollout/index.js";
import { FAKES, hostOf } from "./fake-hosts.js";
import { Orrery, readLog, until } from "./program.js";

test.each(sampled(Object.entries(FAKES)))(
  "a rollout to %s is paused in an installation, resumed and aborted over HTTP, and its log verifies",
  async (_, fake) => {
    const folder = mkdtempSync(join(tmpdir(), "orrery-web-"));
    for (const stream of ["log", "error"] as const) vi.spyOn(console, stream).mockReturnValue();
    const [h1, h2] = [hostOf(folder, fake, "h1"), hostOf(folder, fake, "h2")];
    const waves = [500_000, 1_000_000].map((share, index) => ({ at: index * HOUR, share }));
    const config = {
      driver: "d",
      hosts: ["h1", "h2"],
      version: "2",
      epoch: 0,
      retry: false,
      rehearsed: [],
      policy: { ...DEFAULT_DRIVER_POLICY, poll: 10_000, waves },
    };
    const page = await openPage(config, null, {});
    onTestFinished(async () => {
      vi.restoreAllMocks();
      await page.close();
      rmSync(folder, { recursive: true, force: true });
    });
    const [url, token] = page.link.split("#token=");
    const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
    const steer = async (action: string, rollout = 1) => {
      const body = JSON.stringify({ kind: "steer-rollout", rollout, action });
      return (await fetch(`${url}ui/change`, { method: "POST", headers, body })).status;
    };
    const shows = (what: string, holds: (view: RolloutView) => boolean) =>
      until(10, what, async () => {
        const response = await fetch(`${url}ui/rollout?id=1`, { headers });
        return holds((await response.json()) as RolloutView);
      });
    const perform = h1.host.perform.bind(h1.host);
    const spy = vi.spyOn(h1.host, "perform").mockImplementation(async (effect) => {
      if (effect.kind === "change" && effect.step.kind === "install") {
        spy.mockRestore();
        await steer("pause");
      }
      return perform(effect);
    });

    const log = join(folder, "log");
    const recording = openRolloutLog(log, config.hosts, null);
    const exit = apply([h1.host, h2.host], null, config, {
      recording,
      path: log,
      json: false,
      page,
    });
    await shows("the pause", ({ status, counts }) => status === "paused" && counts.waiting === 2);
    expect(await h1.state()).toMatchObject({ version: "1", next: "1", reboots: 0 });
    expect([await steer("pause"), await steer("resume", 2)]).toEqual([409, 404]);
    await steer("resume");
    await shows("the first wave", ({ counts }) => counts.done === 1);
    expect([await steer("abort"), await exit, await steer("resume")]).toEqual([200, 3, 409]);
    expect([await h1.state(), await h2.state()]).toMatchObject([{ version: "2" }, { reboots: 0 }]);

    const steered = readLog(log).records.filter(({ kind }) => kind === "rollout.steered");
    expect(steered.map(({ data }) => data)).toMatchObject(
      ["pause", "resume", "abort"].map((action) => ({ action, author: expect.any(String) })),
    );
    expect(await new Orrery("verify", log).exit()).toBe(0);
  },
);
