import { expect, test } from "vitest";
import { budget, list, nodes, plan, pods } from "./testing/cluster.js";

interface Shop {
  readonly webhook?: object;
  /** The nodes of the webhook's pods. */
  readonly gate?: number[];
  readonly others?: readonly object[];
}

const service = (name: string, selector?: object) => ({
  kind: "Service",
  metadata: { name, namespace: "shop" },
  spec: { selector },
});
const SERVICE = service("gate", { app: "gate" });
const BUDGET = budget("web", { minAvailable: 1 });
const rules = (resource: string) => ({
  rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: [resource] }],
});
const when = (expression: string) => ({ matchConditions: [{ name: "only", expression }] });
const not = (key: string, value: string) => ({
  matchExpressions: [{ key, operator: "NotIn", values: [value] }],
});

/** Both pods of web are on n1, so their budget waits for a replacement. */
function clusterOf({ gate = [1], others = [SERVICE, BUDGET], webhook }: Shop): object {
  const clientConfig = { service: { namespace: "shop", name: "gate" } };
  const webhooks = [{ name: "gate.example.com", clientConfig, ...rules("pods"), ...webhook }];
  const configuration = {
    kind: "ValidatingWebhookConfiguration",
    metadata: { name: "gate" },
    webhooks,
  };
  return list(...nodes(2), ...pods("web", [1, 1]), ...pods("gate", gate), configuration, ...others);
}

test.each<[string, string, Shop]>([
  ["covers its own only pod", "blocked", {}],
  ["covers all resources", "blocked", { webhook: rules("*") }],
  ["locks itself out of a drain that ends", "unknown", { others: [SERVICE] }],
  ["has a pod on another node", "drains", { gate: [1, 2] }],
  ["has both pods on the node", "blocked", { gate: [1, 1] }],
  [
    "has a budget",
    "drains",
    { gate: [1, 1], others: [SERVICE, BUDGET, budget("gate", { minAvailable: 1 })] },
  ],
  ["fails open", "drains", { webhook: { failurePolicy: "Ignore" } }],
  ["covers other resources", "drains", { webhook: rules("services") }],
  ["exempts its own pods", "drains", { webhook: { objectSelector: not("app", "gate") } }],
  [
    "exempts the namespace",
    "drains",
    { webhook: { namespaceSelector: not("kubernetes.io/metadata.name", "shop") } },
  ],
  [
    "covers only namespaces that opt in",
    "drains",
    { webhook: { namespaceSelector: { matchLabels: { inject: "on" } } } },
  ],
  ["has a url", "drains", { webhook: { clientConfig: { url: "https://127.0.0.1" } } }],
  ["has a Service without a selector", "drains", { others: [service("gate"), BUDGET] }],
  ["has lost its Service", "unknown", { others: [service("web"), BUDGET] }],
  ["has no pod in the input", "unknown", { gate: [] }],
  [
    "has an unknown condition and a spare pod",
    "drains",
    { gate: [1, 2], webhook: when("size(object.spec.volumes) > 1") },
  ],
])("for a webhook that %s the verdict is %s", async (_, verdict, shop) => {
  const { text } = await plan("drain --node n1 --json", { "cluster.json": clusterOf(shop) });
  expect(JSON.parse(text).drains[0].verdict).toBe(verdict);
});

test.each([
  ["!(request.namespace in ['kube-system', 'shop'])", "drains"],
  ["object.metadata.labels['app'] != \"gate\"", "drains"],
  ["has(object.metadata.labels.inject) && request.userInfo.username != 'x'", "drains"],
  ["!has(object.metadata.labels) || !('app' in object.metadata.labels)", "drains"],
  ["!object.metadata.namespace.startsWith('kube-')", "blocked"],
  ["has(object.metadata.annotations)", "unknown"],
  ["false ? false : true", "unknown"],
  ["((['", "unknown"],
])("with the condition %s the verdict is %s", async (expression, verdict) => {
  const files = { "cluster.json": clusterOf({ webhook: when(expression) }) };
  const { text } = await plan("drain --node n1 --json", files);
  expect(JSON.parse(text).drains[0].verdict).toBe(verdict);
});

test.each(["drain --node n1", "rollout"])("plan %s fails and names the webhook", async (words) => {
  const { code, text } = await plan(words, { "cluster.json": clusterOf({}) });
  expect(text.replace(/\s+/g, " ")).toContain("needs the webhook gate.example.com");
  expect(code).toBe(1);
});

test("a rollout that ends with the webhook locked out fails", async () => {
  const { text } = await plan("rollout", { "cluster.json": clusterOf({ others: [SERVICE] }) });
  expect(text).toMatch(
    /^Failed \(in-service, unplaced, stays-down\).*\n +open +ends: .* can't get a pod again/s,
  );
});

test("a rollout ends if the webhook exempts its own pods", async () => {
  const files = { "cluster.json": clusterOf({ webhook: { objectSelector: not("app", "gate") } }) };
  expect((await plan("rollout", files)).code).toBe(0);
});

test("input without Services keeps its verdict, and the answer says so", async () => {
  const { code, text } = await plan("drain --node n1", {
    "cluster.json": clusterOf({ others: [BUDGET] }),
  });
  expect(text).toContain("the input lists no services");
  expect(code).toBe(0);
});
