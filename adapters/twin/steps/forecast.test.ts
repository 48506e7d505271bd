import { expect, test } from "vitest";
import { longhornNodes, user, volume } from "../../inventory/kubernetes/testing/longhorn.js";
import { forecastDrain } from "./forecast.js";
import { type Kubectl, KubectlFailure } from "./kubectl.js";
import { listNodeObjects } from "./node-objects.js";

const OBJECTS = [...longhornNodes(3), ...user("photos", 2), ...volume("photos", 2, [1, 2])];

/** The output of kubectl, or what it prints before it fails. */
type Reply = string | { readonly stderr: string };

/** A healthy cluster, but for the replies. Their keys are plurals, or paths of discovery. */
const cluster =
  (replies: Readonly<Record<string, Reply>>): Kubectl =>
  async ([, word = ""]) => {
    const plural = word.replace(/\?.*/, "").replace(/^.*\/|\..*/g, "");
    const reply = replies[word.replace("--raw=", "")] ?? replies[plural];
    if (typeof reply === "object") throw new KubectlFailure(reply.stderr);
    const items = OBJECTS.filter(({ kind }) => `${kind.toLowerCase()}s` === plural);
    return reply ?? JSON.stringify({ kind: "List", metadata: {}, items });
  };

const mayGo = (replies: Readonly<Record<string, Reply>>): Promise<boolean> =>
  forecastDrain(cluster(replies), "n1", [], {}).then(
    () => true,
    (error: unknown) => {
      if (error instanceof KubectlFailure) return false;
      throw error;
    },
  );

const FORBIDDEN = { stderr: "Error from server (Forbidden): it is forbidden" };
const CUT = { stderr: "error: unexpected error when reading response body. Please retry." };
const UNAVAILABLE = { stderr: "Error from server (ServiceUnavailable): try later" };
const UNKNOWN_TYPE = { stderr: `error: the server doesn't have a resource type "replicas"` };
const NOT_FOUND = { stderr: "Error from server (NotFound): Unable to list replicas" };

const NEEDED = `nodes pods poddisruptionbudgets persistentvolumes persistentvolumeclaims replicas
  volumes settings virtualmachineinstances`.split(/\s+/);
const OPTIONAL = `resourcequotas limitranges services namespaces priorityclasses csinodes nodepools
  configmaps daemonsets deployments replicasets statefulsets replicationcontrollers
  validatingwebhookconfigurations mutatingwebhookconfigurations`.split(/\s+/);

test.each<[string, Reply]>([
  ["is cut", CUT],
  ["stalls", { stderr: "kubectl got no answer" }],
  ["needs a login", { stderr: "error: You must be logged in to the server (Unauthorized)" }],
  ["is refused by a proxy", { stderr: "Unable to connect to the server: Forbidden" }],
  ["fails in new words", { stderr: "boom" }],
  ["is not found", NOT_FOUND],
  ["is empty", ""],
  ["is another object", '{"kind":"Status","details":{"causes":[]}}'],
  ["is cut after an item", '{"kind":"List","metadata":{},"items":[{"a":[]}'],
  ["is cut in an item", '{"kind":"List","metadata":{},"items":[{"a'],
  ["lacks its next page", '{"items":[],"kind":"List","metadata":{"continue":"x"}}'],
])("no node may go if any listing %s", async (_, reply) => {
  for (const plural of [...NEEDED, ...OPTIONAL])
    expect(await mayGo({ [plural]: reply }), plural).toBe(false);
});

test("a role may leave out only kinds that protect no data and no quorum", async () => {
  for (const plural of NEEDED) expect(await mayGo({ [plural]: FORBIDDEN }), plural).toBe(false);
  expect(await mayGo(Object.fromEntries(OPTIONAL.map((each) => [each, FORBIDDEN])))).toBe(true);
});

test("the failure names the kind", async () => {
  await expect(forecastDrain(cluster({ replicas: FORBIDDEN }), "n1", [], {})).rejects.toThrow(
    "kubectl may not list replicas.longhorn.io",
  );
});

const groups = (...names: string[]): string =>
  JSON.stringify({
    groups: names.map((name) => ({ name, versions: [{ groupVersion: `${name}/v1` }] })),
  });
const serving = (reply: Reply): Record<string, Reply> => ({
  "/apis": groups("longhorn.io"),
  "/apis/longhorn.io/v1": reply,
});

test.each<[string, boolean, Record<string, Reply>]>([
  ["lacks its group", true, { "/apis": groups("metrics.k8s.io") }],
  ["lacks a group that kubectl has cached", true, { "/apis": groups(), replicas: NOT_FOUND }],
  ["has its group without it", true, serving('{"resources":[{"name":"volumes"}]}')],
  ["has it", false, serving('{"resources":[{"name":"replicas"}]}')],
  ["fails for its group", false, serving(UNAVAILABLE)],
  ["is refused", false, { "/apis": UNAVAILABLE }],
  ["is cut", false, { "/apis": CUT }],
  ["is empty", false, { "/apis": "" }],
  ["is misread by a wrapper", true, {}],
  ["is refused by a wrapper", true, { "/apis": { stderr: "not allowed" } }],
  [
    "has failed behind a wrapper",
    false,
    { replicas: { stderr: `E0105 couldn't get resource list\n${UNKNOWN_TYPE.stderr}` } },
  ],
])("an unknown kind is absent if discovery %s: %s", async (_, isAbsent, replies) => {
  expect(await mayGo({ replicas: UNKNOWN_TYPE, ...replies })).toBe(isAbsent);
});

test("there is no forecast for a node that the listing lacks", async () => {
  await expect(forecastDrain(cluster({}), "n4", [], {})).rejects.toThrow("lacks n4");
});

test("a look doesn't take a first page for all nodes", async () => {
  const kubectl = cluster({ nodes: '{"items":[],"metadata":{"continue":"x"}}' });
  await expect(listNodeObjects(kubectl)).rejects.toThrow("no whole list");
});
