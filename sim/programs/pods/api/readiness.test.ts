import { expect, test } from "vitest";
import type { ApiClient } from "./client.js";
import { Drain } from "./drain.js";
import type { Pod, Workload } from "./kinds.js";
import { lackOf, Readiness } from "./readiness.js";
import { endpointsIn, View } from "./view.js";

const condition = (type: string, status = "True") => ({ conditions: [{ type, status }] });

function pod(name: string, { metadata = {}, status = {} } = {}): Pod {
  const ownerReferences = [{ kind: "StatefulSet", name: "db", controller: true }];
  return {
    metadata: { name, namespace: "default", uid: name, ownerReferences, ...metadata },
    spec: { nodeName: "node-2" },
    status: { phase: "Running", ...condition("Ready"), ...status },
  } as unknown as Pod;
}

const TERMINATING = { metadata: { deletionTimestamp: "2030-01-01T00:00:00Z" } };
const UNREADY = { status: condition("Ready", "False") };
const FAILED = { status: { phase: "Failed" } };

/** The API has these pods, their StatefulSet of two, and `node-1`. */
function viewOf(pods: readonly Pod[]): View {
  const objects: Record<string, readonly { metadata: { name: string } }[]> = {
    pods,
    nodes: [{ metadata: { name: "node-1" }, spec: {}, status: condition("Ready") } as never],
    statefulsets: [{ metadata: { name: "db" }, spec: { replicas: 2 }, status: {} } as never],
  };
  const mirror = (path: string) => {
    const all = objects[path.replace(/.*\//, "")] ?? [];
    const get = (_: string, name: string) => all.find(({ metadata }) => metadata.name === name);
    return { all, get };
  };
  return new View({ mirror } as unknown as ApiClient, { objects: [] } as never, () => {});
}

/** What the driver hears about the StatefulSet, which had two ready pods before the last drain. */
function shortOf(pods: readonly Pod[]): unknown {
  const moved = [{ name: "StatefulSet default/db", ready: 2 }];
  let short: unknown;
  new Drain({ isConnected: true } as ApiClient, viewOf(pods)).answer(
    { host: "node-1", request: { kind: "look", moved } } as never,
    {} as never,
    (reply) => {
      short = reply.kind === "node-looked" && reply.sight.short;
    },
  );
  return short;
}

test("the next drain does not wait for a workload whose pods are ready again", () => {
  expect(shortOf([pod("db-0"), pod("db-1")])).toEqual([]);
});

test.each([
  ["terminating", TERMINATING],
  ["unready", UNREADY],
  ["failed", FAILED],
])("the next drain waits for a workload with a %s pod", (_, flaw) => {
  expect(shortOf([pod("db-0"), pod("db-1", flaw)])).toEqual([
    "StatefulSet default/db has 1 ready pod, and had 2 before the last drain",
  ]);
});

function readinessOf(pods: readonly Pod[]): Readiness {
  const heldOf = ({ metadata }: Pod) => ({
    worker: { sandbox: { isOpen: metadata.name !== "lost" } },
  });
  const causes = { refusals: new Map() };
  return new Readiness({ view: viewOf(pods), heldOf, causes } as never);
}

test("a pod lacks if it is unready or its node is down, but not if its controller replaces it", () => {
  const pods = [
    pod("ready"),
    pod("unready", UNREADY),
    pod("lost"),
    pod("leaving", { ...TERMINATING, ...UNREADY }),
    pod("failed", FAILED),
  ];
  const names = readinessOf(pods).unreadyPods.map(({ metadata }) => metadata.name);
  expect(names).toEqual(["unready", "lost"]);
});

test("a Service without pods names the label that a ready pod lacks, and not one of a terminating pod", () => {
  const service = { name: "db", namespace: "default", selector: { app: "db", role: "primary" } };
  const labels = { app: "db", role: "replica" };
  const why = (metadata: object): string =>
    readinessOf([pod("db-0", { metadata })]).whyEmpty(service as never);
  expect(why({ labels })).toBe("the Service db had no ready pod with the label role=primary");
  expect(why({ labels, ...TERMINATING.metadata })).toBe("the Service db had no ready pod");
});

const WHOLE = { observedGeneration: 2, replicas: 3, availableReplicas: 3, updatedReplicas: 3 };

test.each([
  [{}, {}, undefined],
  [{}, { availableReplicas: 2 }, "has 2 of 3 pods available"],
  [{}, { observedGeneration: 1 }, "has 3 of 3 pods available"],
  [{}, { updatedReplicas: 2 }, "has updated 2 of 3 pods"],
  [{}, { replicas: 4 }, "has updated 3 of 3 pods"],
  [{ updateStrategy: { type: "OnDelete" } }, { updatedReplicas: 0 }, undefined],
  [{ updateStrategy: { rollingUpdate: { partition: 2 } } }, { updatedReplicas: 1 }, undefined],
])("a workload of three with the spec %j and the status %j: %s", (spec, status, lack) => {
  const workload = {
    metadata: { generation: 2 },
    spec: { replicas: 3, ...spec },
    status: { ...WHOLE, ...status },
  };
  expect(lackOf("StatefulSet", workload as Workload)).toBe(lack);
});

test.each([
  [{}, true, false],
  [{ ready: false }, false, false],
  [{ ready: false, serving: true, terminating: true }, true, true],
])("an endpoint with the conditions %j", (conditions, isServing, isTerminating) => {
  const slice = {
    metadata: { namespace: "default", labels: { "kubernetes.io/service-name": "db" } },
    endpoints: [{ addresses: ["10.0.0.1"], conditions }],
  };
  const services = { at: () => ({}) } as never;
  expect(
    endpointsIn([slice as never], { name: "db", namespace: "default" }, services),
  ).toMatchObject([{ isServing, isTerminating }]);
});
