import { expect, test } from "vitest";
import { LOG_VERSION, MINUTE, stepInPlace } from "../../../core/kernel/index.js";
import {
  firstChanges,
  type ServerStimulus,
  updateServer,
} from "../../../core/operate/update-server/index.js";
import {
  byAda,
  FCOS,
  FLATCAR,
  fleetLock,
  graph,
  omaha,
} from "../../../core/operate/update-server/testing/questions.js";
import { SERVICE_PROGRAM } from "../../../core/view/index.js";
import { Timeline } from "../timeline/index.js";
import { storyOf } from "./story.js";

/** The log of a service that gets one stimulus a minute, and then no request for three hours. */
function logOf(stimuli: readonly ServerStimulus[]): Timeline {
  const state = updateServer.create({ profile: "fixed", epoch: 0 });
  const origin = { program: SERVICE_PROGRAM, file: 1 };
  const timeline = new Timeline({ orrery: LOG_VERSION, kind: "recording", origin });
  const ticks = Array<ServerStimulus>(180).fill({ kind: "tick" });
  [...firstChanges().map(byAda), ...stimuli, ...ticks].forEach((stimulus, minute) => {
    const where = { at: minute * MINUTE, host: "", cause: null };
    timeline.append({
      ...where,
      seq: timeline.length,
      type: "stimulus",
      kind: stimulus.kind,
      data: {},
    });
    for (const { kind, ...data } of stepInPlace(updateServer, state, stimulus, where.at).facts)
      timeline.append({ ...where, seq: timeline.length, type: "fact", kind, data });
  });
  return timeline;
}

const publish = (app: typeof FCOS, rules = {}) =>
  [app.policy(rules), app.release("2.0.0"), app.publish("2.0.0")].map(byAda);
const check = omaha("a", "1.0.0");
const failure = omaha("a", "1.0.0", { type: 3, result: 0, errorCode: 9 });
const pause = byAda({ kind: "steer-rollout", rollout: 1, action: "pause" });
const HOSTS = Array.from({ length: 20 }, (_, i) => `h${i}`);
const ticked = (stimulus: ServerStimulus): ServerStimulus[] => [stimulus, { kind: "tick" }];
const round = (version: string) => HOSTS.flatMap((host) => ticked(omaha(host, version)));
const locks = ["a", "b"].map((host) => fleetLock("pre-reboot", host));

test.each<[string, ServerStimulus[], RegExp]>([
  [
    "a host that goes silent",
    [...publish(FLATCAR, { halt: { silent: 1 } }), check],
    /silent hosts halted .* because a had begun the update/,
  ],
  [
    "a host that never asks",
    [check, ...publish(FLATCAR)],
    /stalled .* a still waited \(the log shows no check/,
  ],
  [
    "a failure without a halt",
    [omaha("b", "1.0.0"), ...publish(FLATCAR, { halt: { failures: 2 } }), check, failure, pause],
    /failed on 1 host, because on a the download failed/,
  ],
  [
    "a slot that stalls Zincati",
    [...publish(FCOS, { keepsPlaces: true }), graph("a", "1.0.0"), graph("b", "1.0.0"), ...locks],
    /stalled .* no free slot \(held by a\)/,
  ],
  ["a slot without a rollout", locks, /^b could not reboot .* \(held by a\)/],
  [
    "a download that works at the second attempt",
    [...publish(FLATCAR), check, failure, check, omaha("a", "2.0.0")],
    /shows no halt, stall or failed update/,
  ],
  [
    "hosts that die after their first check",
    [
      ...[1, 2, 3, 4, 5, 6].flatMap(() => round("1.0.0")),
      ...publish(FLATCAR),
      ...HOSTS.flatMap((host) => [omaha(host, "1.0.0"), omaha(host, "2.0.0")].flatMap(ticked)),
    ],
    /halted .* because \d+ of 20 updated hosts fell silent; without the release, 0 in/,
  ],
  ["a pause", [check, ...publish(FLATCAR), pause], /shows no halt, stall or failed update/],
])("the log of an update service explains %s", (_, stimuli, sentence) => {
  expect(storyOf(logOf(stimuli)).sentence).toMatch(sentence);
});
