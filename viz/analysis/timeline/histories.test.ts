import { expect, test } from "vitest";
import { LOG_VERSION } from "../../../core/kernel/index.js";
import {
  drainHistoryOf,
  driverHistoryOf,
  programHistoryOf,
  type States,
  subjectsOf,
  Timeline,
} from "./index.js";

function growingLog(scenario?: object) {
  const timeline = new Timeline({
    orrery: LOG_VERSION,
    kind: "run",
    origin: { hosts: ["a", "b"], ...(scenario && { scenario }) },
  });
  const add = (host: string, kind: string, data = {}) => {
    const seq = timeline.length;
    timeline.append({ seq, at: seq, host, type: "fact", kind, data, cause: null });
  };
  return { timeline, add };
}

const texts = (states: States, index = Infinity) =>
  states.at(index).map(({ name, text }) => `${name} ${text}`);

test("a pod blocks each attempt of a drain until it is evicted, also while the log grows", () => {
  const { timeline, add } = growingLog();
  expect([...subjectsOf(timeline)]).toEqual([]);
  add("a", "kubernetes.cordoned");
  add("a", "kubernetes.drain-blocked", { pod: "db", why: "its budget" });
  add("a", "kubernetes.uncordoned");
  add("a", "kubernetes.cordoned");
  expect([...subjectsOf(timeline)]).toEqual(["kubernetes"]);
  expect(texts(drainHistoryOf(timeline).nodes)).toEqual(["a cordoned, blocked"]);
  add("a", "kubernetes.pod", { pod: "db", event: "evicted" });
  add("b", "kubernetes.pod", { pod: "db", event: "ready" });
  add("a", "kubernetes.pod", { pod: "db", event: "gone" });
  const { nodes, pods } = drainHistoryOf(timeline);
  expect([texts(nodes), texts(pods), texts(pods, 3)].flat()).toEqual([
    "a cordoned, drains",
    "db got ready on b",
    "db blocks the drain of a: its budget",
  ]);
});

test("a driver that takes over keeps the waves, and a wait ends with the next step", () => {
  const { timeline, add } = growingLog();
  add("", "operator.action", { do: "rollout", policy: { soak: 1 } });
  for (const host of ["a", "b"]) {
    add("", "rollout.started", { version: "2", hosts: ["a", "b"] });
    add(host, "rollout.step", { host, step: "install" });
    add(host, "rollout.waiting", { host, reason: "drain", detail: "db stays" });
  }
  add("a", "rollout.updated", { host: "a" });
  const { waves, phases, reasons } = driverHistoryOf(timeline);
  expect([waves, phases, reasons].flatMap((states) => texts(states))).toEqual([
    "a 1",
    "b 2",
    "a done",
    "b installs",
    "b waited for its drain: db stays",
  ]);
});

test("claims end with their process and stay text, and a transaction that fails writes no key", () => {
  const { timeline, add } = growingLog();
  add("a", "program.started");
  add("a", "program.said", { what: "leader\u001b[2J", value: "true" });
  add("a", "program.wrote", { key: "lock", value: "a", lease: "1" });
  add("b", "program.wrote", { key: "lock", value: "b", succeeded: false });
  add("a", "program.ended");
  const { copies, claims, keys } = programHistoryOf(timeline);
  expect(texts(claims, 1).join()).toMatch(/^a leader\P{Cc}* true$/u);
  expect([copies, claims, keys].flatMap((states) => texts(states))).toEqual([
    "a not running",
    'key lock was last set to "a" by a, with a lease',
  ]);
});

test("with kubelets, pods have their real names and their readiness", () => {
  const { timeline, add } = growingLog({ pods: {} });
  add("a", "program.started", { unit: "web-0a/web" });
  add("a", "kubelet.status", { pod: "web-0a", status: "ready" });
  add("a", "kubernetes.pod", { pod: "default/web-0", event: "evicted" });
  add("a", "kubelet.stopping", { pod: "web-0a" });
  add("b", "program.started", { unit: "web-0b/web" });
  add("a", "kubelet.status", { pod: "web-0a", status: "gone" });
  const { pods } = drainHistoryOf(timeline);
  expect([texts(pods, 1), texts(pods, 4), texts(pods)]).toEqual([
    ["web-0a is ready on a"],
    ["web-0a stops on a", "web-0b starts on b"],
    ["web-0b starts on b"],
  ]);
});
