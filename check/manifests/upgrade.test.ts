import { expect, test } from "vitest";
import { CHANGES, CLASSES } from "./testing/changes.js";
import { deployment, object, service, textOf } from "./testing/objects.js";
import { manifestReader } from "./testing/reader.js";
import { readManifestVersions } from "./upgrade.js";

const { at, file, offerApi } = manifestReader();

function read(old: readonly object[], next: readonly object[]) {
  const upgradeTo = file(
    "next.yaml",
    textOf([...next, service("other", { selector: { app: "web" } })]),
  );
  const images = {
    "app:1": at("app.tar"),
    ...(textOf(next).includes("app:2") && { "app:2": at("app.tar") }),
  };
  return readManifestVersions(
    [file("old.yaml", textOf([...old, service("other", { selector: { app: "web" } })]))],
    { images },
    { upgradeTo },
  );
}

function nextOf(old: readonly object[], next: readonly object[]) {
  const result = read(old, next);
  if (!result.ok) throw new Error(JSON.stringify(result.diagnostics));
  return result.value.pods.next;
}

const WEB = deployment();
const NEXT = { args: ["--next"] };
const withSecret = (password: string) => [
  deployment({ envFrom: [{ secretRef: { name: "db" } }] }),
  object("Secret", "db", { stringData: { PASSWORD: password } }),
];
const job = (container: object, annotations = {}) =>
  object(
    "Job",
    "migrate",
    {
      metadata: { annotations },
      spec: {
        template: {
          spec: {
            restartPolicy: "Never",
            containers: [{ name: "main", image: "app:1", ...container }],
          },
        },
      },
    },
    "batch/v1",
  );

test.each([
  [undefined, [WEB], [WEB]],
  [undefined, withSecret("first-password"), withSecret("first-password")],
  ["template", [WEB], [deployment(NEXT)]],
  ["replicas", [WEB], [deployment({}, {}, { replicas: 2 })]],
  ["settings", withSecret("first-password"), withSecret("second-password")],
])("finds the change %s", (change, old, next) => {
  expect(nextOf(old, next)?.workloads.map((each) => each.change)).toEqual([change]);
});

test("names a changed Secret, and keeps its value out of the scenario", () => {
  const next = nextOf(withSecret("first-password"), withSecret("second-password"));
  expect(next?.secrets).toEqual(["db"]);
  expect(JSON.stringify(next)).not.toContain("second-password");
});

test.each([
  ["Deployment", {}, { kind: "RollingUpdate", maxSurge: "25%", maxUnavailable: "25%" }],
  [
    "Deployment",
    { strategy: { rollingUpdate: { maxSurge: 0 } } },
    { kind: "RollingUpdate", maxSurge: 0, maxUnavailable: "25%" },
  ],
  ["Deployment", { strategy: { type: "Recreate" } }, { kind: "Recreate" }],
  [
    "StatefulSet",
    { updateStrategy: { rollingUpdate: { partition: 1 } } },
    { kind: "OneByOne", partition: 1, isOrdered: true },
  ],
  ["DaemonSet", {}, { kind: "OneByOne", partition: 0, isOrdered: false }],
])("reads the strategy of a %s with %j", (kind, spec, strategy) => {
  const [old, next] = [{}, NEXT].map((container) => [deployment(container, {}, spec, "web", kind)]);
  expect(nextOf(old ?? [], next ?? [])?.workloads[0]?.strategy).toEqual(strategy);
});

test("the API refuses another selector and another template of a Job, but a hook is made anew", () => {
  const selecting = (matchLabels: object) => deployment({}, {}, { selector: { matchLabels } });
  expect(
    nextOf([selecting({ app: "web" }), job({})], [selecting({}), job(NEXT)])?.refusals,
  ).toEqual([
    expect.stringMatching(/Deployment web, because spec.selector is immutable \(.*next.yaml:\d+/),
    expect.stringMatching(/Job migrate, because spec.template is immutable/),
  ]);
  const hook = job(NEXT, { "argocd.argoproj.io/hook": "PreSync" });
  expect(nextOf([WEB, job({})], [WEB, hook])).toMatchObject({
    refusals: [],
    workloads: [{}, { hook: "before" }],
  });
});

test.each([
  [
    "a change of the Service web",
    [WEB, service()],
    [WEB, service("web", { ports: [{ port: 81 }] })],
  ],
  ["no Deployment mail, which the first version has", [WEB, deployment({}, {}, {}, "mail")], [WEB]],
])("%s needs the real control plane", (found, old, next) => {
  offerApi(false);
  const advice = expect.stringContaining("micromamba create");
  expect(read(old, next)).toMatchObject({ ok: false, diagnostics: [{ found, advice }] });
  offerApi(true);
  const { api, next: changes } = Object(read(old, next)).value.pods;
  expect([api.next.length > 0, changes.gaps]).toEqual([true, undefined]);
});

test.each(CHANGES)("$what, and the refusal is $isRefused", ({ old, next, isRefused }) => {
  const { refusals, gaps } = nextOf([WEB, ...CLASSES, old], [WEB, ...CLASSES, next]) ?? {};
  expect([refusals?.length, gaps]).toEqual([Number(isRefused), undefined]);
});

const claim = (storage: string, spec = {}) =>
  object("PersistentVolumeClaim", "data", {
    spec: { resources: { requests: { storage } }, ...spec },
  });
const ingress = (host: string) =>
  object("Ingress", "front", { spec: { rules: [{ host }] } }, "networking.k8s.io/v1");

test.each<[RegExp, object[], object[]]>([
  [/^$/, [ingress("a")], [ingress("a")]],
  [
    /^the change of Ingress front is not simulated \(next.yaml:\d+\)$/,
    [ingress("a")],
    [ingress("b")],
  ],
  [/^the new Ingress front/, [], [ingress("a")]],
  [/no Ingress front, and its removal/, [ingress("a")], []],
  [/no Service web, and its removal/, [service()], []],
  [/no PersistentVolumeClaim data/, [claim("1Gi")], []],
  [/only if its StorageClass has allowVolumeExpansion/, [claim("1Gi")], [claim("2Gi")]],
  [
    /only if the cluster has chosen the same/,
    [claim("1Gi")],
    [claim("1Gi", { storageClassName: "a" })],
  ],
  [/Deployment mail is paused/, [], [deployment({}, {}, { paused: true }, "mail")]],
])("has the gap %s", (gap, old, next) => {
  const { refusals, gaps = [] } = nextOf([WEB, ...old], [WEB, ...next]) ?? {};
  expect([refusals, gaps.join()]).toEqual([[], expect.stringMatching(gap)]);
});

test("what only the next version has is named as untested too", () => {
  const result = read(
    [WEB, ingress("a")],
    [deployment({}, {}, { minReadySeconds: 5 }), ingress("a")],
  );
  expect(result.ok && result.value.pods.untested).toEqual([
    expect.stringMatching(/^Ingress front \(old/),
    expect.stringMatching(/minReadySeconds.*\(next/),
  ]);
});

test("an object of a cluster keeps what a manifest leaves out, and an object of a hook is made anew", () => {
  const live = {
    ...claim("1Gi", { volumeName: "disk", volumeMode: "Block" }),
    metadata: { name: "data", uid: "1" },
  };
  expect(nextOf([WEB, live], [WEB, claim("1Gi")])?.refusals).toEqual([]);
  expect(
    nextOf([WEB, live], [WEB, claim("1Gi", { volumeMode: "Filesystem" })])?.refusals,
  ).toHaveLength(1);
  const metadata = { annotations: { "helm.sh/hook": "pre-install,pre-upgrade" } };
  const hook = (mode: string) =>
    object("ConfigMap", "settings", { metadata, immutable: true, data: { mode } });
  expect(nextOf([WEB, hook("a")], [WEB, hook("b")])?.refusals).toEqual([]);
});
