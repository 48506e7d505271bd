import { expect, test } from "vitest";
import { requestIn, sentenceOf } from "./audit.js";

/** In the order in which kube-apiserver writes the keys. */
function sentenceFor(request: string, code: number): string | undefined {
  const [verb, path = ""] = request.split(" ");
  const [resource, name, subresource] = path.split("/");
  const line = JSON.stringify({
    requestURI: "/api",
    verb,
    sourceIPs: ["10.244.0.2"],
    objectRef: { resource, namespace: "shop", name, subresource },
    responseStatus: { metadata: {}, details: { kind: resource }, code },
  });
  return sentenceOf(requestIn(line), { name: "operator", serviceAccount: "robot" });
}

test.each([
  ["update leases/web", 200, undefined],
  ["create pods", 201, undefined],
  ["create pods/web-0/eviction", 429, undefined],
  [
    "get leases/web",
    403,
    "the API forbade operator to get leases/web in shop, because no role of the account robot allows that",
  ],
  [
    "get pods/web-0/exec",
    500,
    "operator asked the API to get pods/web-0/exec in shop, and Orrery's kubelets do not serve exec. Turn off the feature that needs it",
  ],
])("%s with the status %i", (request, code, sentence) => {
  expect(sentenceFor(request, code)).toBe(sentence);
});
