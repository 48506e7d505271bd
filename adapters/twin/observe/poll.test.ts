import { expect, onTestFinished, test, vi } from "vitest";
import { MINUTE, SECOND } from "../../../core/kernel/index.js";
import { LiveWorld, Recorder, realClock } from "../../live/index.js";
import { HostRecorder } from "../status/recorder.js";
import { pollHosts } from "./poll.js";

test("looks are spread over the period, a slow host delays only itself, and none is recorded after the end", async () => {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const beganMs = { quick: [] as number[], slow: [] as number[] };
  const host = (name: keyof typeof beganMs, tookMs: number) => ({
    name,
    shell: {
      async run() {
        beganMs[name].push(Date.now());
        await new Promise((resolve) => setTimeout(resolve, tookMs));
        return { code: 1, stdout: "", stderr: "down" };
      },
      async close() {},
    },
  });
  const clock = realClock();
  const log = new Recorder({ write() {}, flush() {}, close() {} });
  const world = new LiveWorld(log, clock, (error) => expect.fail(String(error)));
  const recorder = new HostRecorder(world, ["quick", "slow"], { gapFrom: MINUTE });
  const saw = vi.spyOn(recorder, "saw");
  const hosts = [host("quick", 10), host("slow", 1_200)];
  const polling = pollHosts(hosts, recorder, { every: SECOND, clock });
  await vi.advanceTimersByTimeAsync(3_100);
  polling.unsubscribe();
  await vi.advanceTimersByTimeAsync(5_000);
  expect(beganMs).toEqual({ quick: [0, 1_000, 2_000, 3_000], slow: [500, 2_500] });
  expect(saw).toHaveBeenCalledTimes(5);
});
