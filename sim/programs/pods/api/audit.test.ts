import { expect, test } from "vitest";
import type { WorkloadSpec } from "../../../scenario/index.js";
import { noteOf, sentenceOf } from "./audit.js";

const WORKLOADS = [
  { name: "web", namespace: "shop" },
  { name: "operator", namespace: "shop", serviceAccount: "operator" },
] as WorkloadSpec[];

/** In the order in which kube-apiserver writes the keys. */
function lineOf(request: string, code: number): string {
  const [verb, path = ""] = request.split(" ");
  const [resource, name, subresource] = path.split("/");
  return JSON.stringify({
    requestURI: "/api",
    verb,
    user: { username: "system:serviceaccount:shop:operator" },
    objectRef: { resource, namespace: "shop", name, subresource },
    responseStatus: { metadata: {}, details: { kind: resource }, code },
  });
}

test.each([
  ["update leases/web", 200, undefined],
  ["patch pods/web-0", 200, undefined],
  ["list statefulsets", 200, undefined],
  ["create pods", 422, undefined],
  ["get leases/web", 403, "forbidden"],
  ["create pods", 403, "forbidden"],
  ["create pods", 201, "needs-controller"],
  ["delete pods/web-0", 200, "needs-controller"],
  ["create pods/web-0/eviction", 201, "needs-controller"],
  ["get pods/web-0/exec", 500, "needs-controller"],
  ["patch statefulsets/db/scale", 200, "needs-controller"],
  ["patch nodes/a", 200, "needs-controller"],
])("%s with the status %i is %s", (request, code, kind) => {
  expect(noteOf(lineOf(request, code), WORKLOADS)?.kind).toBe(kind);
});

test("a sentence names the workload by its account, and the request", () => {
  const noted = noteOf(lineOf("get leases/web", 403), WORKLOADS);
  expect(noted && sentenceOf(noted)).toBe(
    "the API forbade operator to get leases/web in shop, because no role of the account operator allows that",
  );
});
