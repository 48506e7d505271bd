import { expect, test } from "vitest";
import type { LogRecord } from "../../../../core/kernel/index.js";
import type { Request } from "./audit.js";
import { Operators, writeIn } from "./operators.js";

function requestOf(write: string, status = 200, address = ""): Request {
  const [verb = "", resource = "", part = ""] = write.split(/[ /]/);
  return { address, verb, resource, part, name: "x", namespace: "default", status };
}

test.each([
  "patch pods",
  "update clusters/status",
  "create pods/eviction",
  "deletecollection jobs",
])("%s is a write", (write) => {
  expect(writeIn(requestOf(write))).toBe(write);
});

test.each([
  ["get pods", 200],
  ["watch pods", 200],
  ["update pods", 409],
  ["update leases", 200],
  ["create events", 201],
  ["create tokenreviews", 201],
  ["create serviceaccounts/token", 201],
  ["create subjectaccessreviews", 201],
  ["create selfsubjectrulesreviews", 201],
])("%s with the status %i does not count", (write, status) => {
  expect(writeIn(requestOf(write, status))).toBeUndefined();
});

/** The client's Service leads to `db-0` on `node-1`. The manifests lack `made`. The address of a pod is its name. */
function cluster() {
  const [facts, killed] = [[] as object[], [] as string[]];
  const at = (name: string) => ({
    name,
    namespace: "default",
    node: 1,
    workload: { kind: "Deployment", name: name.replace(/-\d/, "") },
  });
  const slice = {
    metadata: { namespace: "default", labels: { "kubernetes.io/service-name": "db" } },
    endpoints: [{ addresses: ["db-0"] }],
  };
  const operators = new Operators({
    run: {
      simulation: { name: (node: number) => `node-${node}` },
      record: (_host: string, _kind: string, data: object) => facts.push(data),
      schedule: (_at: number, action: () => void) => action(),
    },
    view: {
      all: () => [slice],
      get: (_kind: string, _namespace: string, name: string) => name,
      ownerOf: (pod: string) => ({ isWritten: pod !== "made-0" }),
    },
    services: { servers: [{ host: "db-0.db", namespace: "default" }], at },
    causes: { struck() {} },
    processesOf: ({ name }: { name: string }) => [
      { kill: (signal: string) => killed.push(`${signal} ${name}`) },
    ],
  } as never);
  operators.noteEndpoints();
  const tell = (kind: string, data: object, time = 0): void =>
    operators.fact({ kind, data, at: time } as LogRecord);
  return {
    facts,
    killed,
    tell,
    write: (pod: string, write: string) => operators.audit(requestOf(write, 200, pod)),
    ask: (kind: string, host: string, time: number) =>
      tell("api.asked", { effect: { host, request: { kind } } }, time),
    arm: (workload: string, write: string) =>
      tell("fault.begin", { fault: { id: 7, kind: "kill-operator", workload, write } }),
  };
}

test("each drain records the first write of each kind, and whether it moves the Service", () => {
  const { facts, ask, write } = cluster();
  write("boss-0", "create secrets");
  ask("cordon", "node-2", 10);
  for (const each of ["patch pods", "patch pods", "delete pods"]) write("boss-0", each);
  ask("uncordon", "node-2", 15);
  ask("cordon", "node-1", 20);
  ask("cordon", "node-3", 21);
  write("boss-0", "patch pods");
  expect(facts).toMatchObject([
    { workload: "boss", write: "patch pods", since: 10, movesService: false },
    { workload: "boss", write: "delete pods", since: 10, movesService: false },
    { workload: "boss", write: "patch pods", since: 20, movesService: true },
  ]);
});

test.each([
  ["a pod behind the client's Service", "db-0"],
  ["its standby", "db-1"],
  ["a pod that the manifests lack", "made-0"],
])("%s is no operator", (_, pod) => {
  const { facts, killed, ask, arm, write } = cluster();
  ask("cordon", "node-1", 10);
  arm("", "");
  write(pod, "patch pods");
  expect([facts, killed]).toEqual([[], []]);
});

test("the fault kills its workload once, after its kind of write", () => {
  const { facts, killed, arm, write } = cluster();
  arm("boss", "patch pods");
  write("other-0", "patch pods");
  write("boss-0", "patch pods/status");
  write("boss-1", "patch pods");
  write("boss-2", "patch pods");
  expect(killed).toEqual(["SIGKILL boss-1"]);
  expect(facts).toEqual([{ workload: "boss", write: "patch pods", name: "x", fault: 7 }]);
});

test("a fault that has ended kills nothing", () => {
  const { killed, arm, tell, write } = cluster();
  arm("", "");
  tell("fault.end", { id: 7 });
  write("boss-0", "patch pods");
  expect(killed).toEqual([]);
});
