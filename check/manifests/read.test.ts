import { mkdirSync } from "node:fs";
import { expect, test } from "vitest";
import { secretsOf } from "../../sim/scenario/index.js";
import { readManifests } from "./read.js";
import { scenarioOfManifests } from "./scenario.js";
import { deployment, object, service, textOf } from "./testing/objects.js";
import { manifestReader } from "./testing/reader.js";

const { at, file, read, accepted, refusal } = manifestReader();

test("a Deployment and its Service become pods on three nodes, with the API's defaults", () => {
  const { nodes, pods, snapshot } = accepted([
    deployment({ readinessProbe: { httpGet: { port: 80 } } }, {}, { replicas: 2 }),
    service(),
  ]);
  expect([nodes.length, snapshot.pods.map(({ name }) => name)]).toEqual([
    3,
    ["default/web-0", "default/web-1"],
  ]);
  expect(pods).toMatchObject({ servers: [{ host: "web", port: 80 }], untested: [] });
  expect(pods.workloads[0]?.containers[0]?.readinessProbe).toMatchObject({
    place: "app.yaml:14",
    periodSeconds: 10,
    failureThreshold: 3,
    action: { kind: "http", path: "/" },
  });
});

test("anti-affinity gets the nodes that it needs", () => {
  const rule = {
    topologyKey: "kubernetes.io/hostname",
    labelSelector: { matchLabels: { app: "web" } },
  };
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [rule] } };
  expect(accepted([deployment({}, { affinity }, { replicas: 5 }), service()]).nodes).toHaveLength(
    5,
  );
  expect(refusal([deployment({}, { affinity }, { replicas: 13 }), service()])).toMatch(
    /^1: no node for default\/web-12/,
  );
});

test("YAML is read as kubectl reads it, also with a byte-order mark, CRLF, a doubled key and empty documents", () => {
  const volumes = [{ name: "config", configMap: { name: "config", defaultMode: "MODE" } }];
  const map =
    "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: config }\ndata: { at: 0, at: 12:30, day: 2027-01-01 }\n";
  const text = `\uFEFF---\n# Source: empty\n---\n${textOf([deployment({}, { volumes }), service()])}---\n${map}`;
  const [volume] =
    accepted(text.replace("MODE", "0755").replaceAll("\n", "\r\n")).pods.workloads[0]?.volumes ??
    [];
  expect(volume).toMatchObject({
    files: [
      { path: "at", mode: 0o755, value: { text: "12:30" } },
      { path: "day", mode: 0o755, value: { text: "2027-01-01" } },
    ],
  });
});

test("the value of a Secret is in no scenario, but its processes can get it", () => {
  const secret = object("Secret", "login", { data: { password: btoa("correct-horse") } });
  const manifests = accepted([
    deployment({ envFrom: [{ secretRef: { name: "login" } }] }),
    service(),
    secret,
  ]);
  const workload = { read: "GET /", headers: ["Authorization: correct-horse"] };
  const scenario = scenarioOfManifests(manifests, { name: "app", faults: "default", workload });
  expect([scenario.ok, /correct-horse|Y29ycmVjdC/.test(JSON.stringify(scenario))]).toEqual([
    true,
    false,
  ]);
  const variables = JSON.stringify(manifests.pods.workloads[0]?.containers[0]?.env);
  expect(secretsOf({ pods: manifests.pods }).reveal(variables)).toContain("correct-horse");
});

test("what the run lacks is named with its line, but not if it is empty", () => {
  const container = {
    resources: { limits: { memory: "1Gi" } },
    securityContext: { capabilities: {} },
    livenessProbe: { grpc: { port: 9 } },
  };
  const others = [
    object("Ingress", "front", {}, "networking.k8s.io/v1"),
    object("Role", "reader", {}),
    object("Service", "fn", {}, "serving.knative.dev/v1"),
  ];
  expect(
    accepted([...others, deployment(container, { hostNetwork: false }), service()]).pods.untested,
  ).toEqual([
    "Ingress front (app.yaml:1)",
    "Service.serving.knative.dev fn (app.yaml:11)",
    "limits (app.yaml:30)",
    "the reply to a probe or hook over gRPC, which only connects (app.yaml:35)",
  ]);
});

test("the client takes the Service in front, and the members of a headless one", () => {
  const web = deployment({ env: [{ name: "API", value: "http://api" }] });
  const api = deployment({}, {}, { replicas: 2, serviceName: "api" }, "api", "StatefulSet");
  const hosts = (objects: object[], options = {}) =>
    accepted(objects, options).pods.servers.map(({ host }) => host);
  expect(hosts([api, service("api"), web, service()])).toEqual(["web"]);
  expect(hosts([api, service("api"), web, service()], { service: "api" })).toEqual(["api"]);
  expect(hosts([api, service("api", { clusterIP: "None" })])).toEqual(["api-0.api", "api-1.api"]);
});

const to = (name: string, path: string, pathType = "Prefix") => ({
  path,
  pathType,
  backend: { service: { name, port: { name: "app" } } },
});
const ingress = (rules: object[], metadata = {}) =>
  object("Ingress", "front", { metadata, spec: { rules } }, "networking.k8s.io/v1");
const BOTH = [{ http: { paths: [to("web", "/"), to("api", "/api/")] } }];
const BY_HOST = ["api", "web"].map((name) => ({
  host: `${name}.test`,
  http: { paths: [to(name, "/")] },
}));
const ofGateway = {
  rules: [
    { backendRefs: [{ name: "web", port: 81 }] },
    { matches: [{ path: { value: "/api" } }], backendRefs: [{ name: "api", port: 81 }] },
  ],
};

test.each<[object, object, string]>([
  [ingress(BOTH), { requests: ["GET /"] }, "web:81"],
  [ingress(BOTH), { requests: ["POST /api?x=1 a", "GET /"] }, "api:81"],
  [ingress(BOTH), { requests: ["GET /apiary"] }, "web:81"],
  [ingress(BOTH), { requests: ["GET /"], ports: [80] }, "web:80"],
  [ingress(BOTH), { requests: ["GET /"], service: "api" }, "api:80"],
  [
    ingress([{ http: { paths: [to("api", "/a"), to("web", "/a", "Exact")] } }]),
    { requests: ["GET /a"] },
    "web:81",
  ],
  [ingress(BY_HOST), { requests: ["GET /"], headers: ["Host: web.test"] }, "web:81"],
  [
    ingress(BOTH, { annotations: { "nginx.ingress.kubernetes.io/rewrite-target": "/" } }),
    { requests: ["GET /"] },
    "api:80",
  ],
  [
    object("HTTPRoute", "front", { spec: ofGateway }, "gateway.networking.k8s.io/v1"),
    { requests: ["GET /"] },
    "web:81",
  ],
])("the client follows a route %#", (route, options, server) => {
  const ports = [
    { name: "http", port: 80 },
    { name: "app", port: 81 },
  ];
  const objects = ["api", "web"].flatMap((name) => [
    deployment({}, {}, {}, name),
    service(name, { ports }),
  ]);
  const { servers } = accepted([...objects, route], options).pods;
  expect(servers.map(({ host, port }) => `${host}:${port}`)).toEqual([server]);
});

test.each([
  [
    { readynessProbe: { tcpSocket: { port: 1 } } },
    {},
    /^14: the key readynessProbe.*Did you mean readinessProbe/,
  ],
  [{}, { hostNetwork: true }, /^14: the key hostNetwork.*--without web/],
  [{ env: [{ name: "PORT", value: 80 }] }, {}, /^16: a number as value.*quotes/],
  [
    { envFrom: [{ secretRef: { name: "login" } }] },
    {},
    /^15: no Secret login.*kubectl create secret generic login/,
  ],
  [{ volumeMounts: [{ name: "data", mountPath: "/data" }] }, {}, /^15: the volume data/],
  [{ livenessProbe: { tcpSocket: { port: "http" } } }, {}, /^16: the port http/],
  [{}, { securityContext: { runAsNonRoot: true } }, /^15: runAsNonRoot, and the user root/],
  [{ name: "../up" }, {}, /^12: the name \.\.\/up/],
])("a mistake gets its line: %j %j", (container, pod, expected) => {
  expect(refusal([deployment(container, pod), service()])).toMatch(expected);
});

test("a misspelt kind is refused, but a kind of Kubernetes that is not simulated is only untested", () => {
  expect(refusal([deployment({}, {}, {}, "db", "Statefulset"), deployment(), service()])).toMatch(
    /^2: .*Did you mean StatefulSet/,
  );
  const kinds =
    "CronJob Node Endpoints PodTemplate PersistentVolume ServiceAccount PodSecurityPolicy ControllerRevision".split(
      " ",
    );
  expect(
    read([...kinds.map((kind) => object(kind, "other", {})), deployment(), service()]).ok,
  ).toBe(true);
});

test("a missing image gets the command that saves it, and a wrong port the ports of the Services", () => {
  const images = { web: at("missing.tar") };
  expect(refusal([deployment(), service()], { images })).toMatch(
    /^13: .*docker save -o app.tar app:1$/,
  );
  expect(refusal([deployment(), service()], { ports: [8080] })).toMatch(/the port 8080; web:80;/);
});

test("an empty file, a template and the folder of a chart are refused with what to do", () => {
  expect(refusal("")).toMatch(/0 pods.*Deployment/);
  expect(
    refusal(
      'kind: Pod\nmetadata:\n  labels:\n    {{- include "labels" . | nindent 4 }}\n  name: a\n',
    ),
  ).toMatch(/^4: a template.*helm template/);
  mkdirSync(at("chart"));
  file("chart/Chart.yaml", "name: chart");
  expect(JSON.stringify(readManifests([at("chart")]))).toContain("helm template");
});

test("a subfolder with manifests is untested, unless it is given too", () => {
  for (const name of ["more", "empty"]) mkdirSync(at(`nested/${name}`), { recursive: true });
  file("nested/app.yaml", textOf([deployment(), service()]));
  file("nested/more/map.yaml", textOf([object("ConfigMap", "map", {})]));
  const untested = (...paths: string[]) => {
    const result = readManifests(
      paths.map((path) => at(path)),
      { images: { "app:1": at("app.tar") } },
    );
    return result.ok && result.value.pods.untested;
  };
  expect(untested("nested")).toEqual([expect.stringContaining("nested/more")]);
  expect(untested("nested", "nested/more")).toEqual([]);
});

test("a read that an Ingress leads to another Service than the write is a gap", () => {
  const gapsOf = (...requests: string[]) =>
    accepted(
      [
        deployment(),
        ...["web", "api"].map((name) => service(name, { selector: { app: "web" } })),
        ingress(BOTH),
      ],
      { requests },
    ).pods.gaps;
  expect(gapsOf("POST /api a", "GET /")).toEqual([
    expect.stringMatching(/read to web, .* to api$/),
  ]);
  expect(gapsOf("POST /api a", "GET /api")).toBeUndefined();
});
