import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import type { ObserveStimulus } from "../../../core/operate/observe/index.js";
import type { EtcdV3Client } from "../../clients/etcd/index.js";
import { ObservePerformer } from "./perform.js";

test.each([
  ["nothing has changed", async () => ({ header: { revision: "7" } }), 1],
  ["it should have had an event", async () => ({ header: { revision: "8" } }), 0],
  ["the read fails", () => Promise.reject(new Error("no leader")), 0],
])(
  "a watch that ignores a request for progress counts as alive or not: %s",
  async (_, range, signs) => {
    const stream = { askProgress() {}, cancel() {} };
    const client = { login: async () => {}, watch: () => stream, range };
    const performer = new ObservePerformer(client as unknown as EtcdV3Client, 100);
    const heard: ObserveStimulus[] = [];
    const answer = (stimulus: ObserveStimulus): void => void heard.push(stimulus);
    performer.perform({ kind: "watch", id: 1, prefix: "", startRevision: 8 }, answer);
    await setImmediate();
    performer.perform({ kind: "watch-ask-progress", id: 1 }, answer);
    await setImmediate();
    expect(heard).toEqual(Array(signs).fill({ kind: "watch-progress", id: 1, revision: 0 }));
  },
);
