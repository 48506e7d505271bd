import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeEach, expect, test, vi } from "vitest";
import type { DASHBOARD_ROUTES } from "../../../core/dashboard/index.js";
import type { Change, ReleaseSpec } from "../../../core/operate/update-server/index.js";
import { hostCount } from "../../../core/operate/update-server/index.js";
import { byAda, FLATCAR, omaha } from "../../../core/operate/update-server/testing/questions.js";
import { ServiceForecaster } from "../../../sim/plan/index.js";
import { readCsv } from "../../inventory/table/csv.js";
import type { WebServer } from "../../protocols/web/index.js";
import type { OperatorChange } from "../../protocols/web/schemas.js";
import { ADMIN, send, serveForTest, VIEWER } from "../../protocols/web/testing/client.js";
import { PayloadFolder } from "../hosts/index.js";
import { sourceOf } from "../page-source.js";
import { haltedFleet, ODD_NAMES } from "../testing/halted-fleet.js";
import type { MemoryPort } from "../testing/memory-port.js";
import { mockPeer } from "../testing/mock-peer.js";
import {
  APP,
  CHANNEL,
  FLOORS,
  GROUP,
  packageOf,
  type Script,
  scriptFor,
} from "../testing/served.js";
import { adminApi } from "./index.js";

// The tables have the types of the page's own lists, so a new change or question doesn't compile without a route.

const folder = mkdtempSync(join(tmpdir(), "orrery-payloads-"));
mkdirSync(join(folder, "5.0.0"));
writeFileSync(join(folder, "5.0.0/update.gz"), "payload");
const forecaster = new ServiceForecaster();

let port: MemoryPort;
let server: WebServer;
let api: Script["api"];

beforeEach(async () => {
  port = await haltedFleet(30);
  const source = sourceOf({ port, forecaster, payloads: new PayloadFolder(folder), tasks: {} });
  server = await serveForTest({ source, api: adminApi(port, source) });
  ({ api } = scriptFor(server.url, ADMIN.token));
});
afterEach(() => server.close());
afterAll(() => {
  forecaster.close();
  rmSync(folder, { recursive: true });
});

const PACKAGES = `${APP}/packages`;
const SPARE = "/api/reboot-groups/spare";

const CHANGES: Record<OperatorChange["kind"], readonly [line: string, body?: object]> = {
  "put-app": ["POST /api/apps", { name: "Shop" }],
  "delete-app": [`DELETE ${APP}`],
  "put-release": [`POST ${PACKAGES}`, packageOf("5.0.0")],
  "approve-release": [`POST ${PACKAGES}/4.0.0/approve`],
  "delete-release": [`DELETE ${PACKAGES}/4.0.0`],
  "put-channel": [`POST ${APP}/channels`, { name: "lts", arch: 1, color: "" }],
  "delete-channel": [`DELETE ${CHANNEL}`],
  publish: [`POST ${PACKAGES}/0.8.0/publish`, { channel_id: "beta" }],
  "set-floor": [`DELETE ${FLOORS}/0.9.0`],
  "put-group": [
    `POST ${APP}/groups`,
    {
      name: "db",
      policy_period_interval: "1h",
      policy_max_updates_per_period: 1,
      policy_update_timeout: "1h",
    },
  ],
  "delete-group": [`DELETE ${GROUP}`],
  "steer-rollout": ["POST /api/rollouts/1/resume"],
  "steer-release": [`POST ${APP}/releases/2.0.0/abort`],
  "rename-host": ["PUT /api/instances/m12", { alias: "db-1" }],
  "forget-host": [`DELETE ${GROUP}/instances/m12`],
  "retry-host": [`POST ${GROUP}/instances/m12/retry`],
  "forget-hosts": ["POST /api/hosts/forget", { cause: "silence" }],
  "retry-hosts": ["POST /api/hosts/retry", { failedOn: "2.0.0" }],
  "put-reboot-group": [`PUT ${SPARE}`, { slots: 2 }],
  "delete-reboot-group": [`DELETE ${SPARE}`],
  "free-slot": ["DELETE /api/reboot-groups/default/holders/m17"],
};

test.each(Object.entries(CHANGES))(
  "a script can make the change %s",
  async (kind, [line, body]) => {
    const ask = vi.spyOn(port, "ask");
    await api(line, body);
    expect(ask.mock.calls).toMatchObject([[{ author: "ada", change: { kind } }]]);
  },
);

test("a script can have a release downloaded and verified before its approval", async () => {
  const { url } = await mockPeer(200, "payload");
  const sha256 = createHash("sha256").update("payload").digest("hex");
  const approve = async (fields: Partial<ReleaseSpec>) => {
    const release = FLATCAR.release("6.0.0", { url, sizeBytes: 7, sha256, ...fields });
    await port.ask(byAda({ ...release, isApproved: false } as Change));
    return api(`POST ${PACKAGES}/6.0.0/approve`, { verify: true });
  };
  await expect(approve({ sha256: "ab".repeat(32) })).rejects.toThrow("has the SHA-256");
  const extraFiles = [{ name: "oem.gz", sizeBytes: 8, sha1: "", sha256 }];
  await expect(approve({ extraFiles })).rejects.toThrow("oem.gz, because it has 7 bytes");
  expect(await approve({})).toMatchObject({ approved: true });
});

/** The page's other routes make the changes above, verify a release, and steer a simulated cluster. */
type Question = Exclude<keyof typeof DASHBOARD_ROUTES, "change" | "verify" | "control">;

/** Requests, and what their replies have. */
const QUESTIONS: Record<Question, Readonly<Record<string, RegExp>>> = {
  identity: { "GET /api/status": /"name":"vic","role":"viewer"/ },
  overview: {
    "GET /api/status": /"problems":\[\]/,
    "GET /api/apps": /"name":"canary"/,
    "GET /api/rollouts": /"status":"halted"/,
    "GET /api/reboot-groups": /"name":"default".*"holders":\[{"id":"m17"/,
    "GET /api/refused":
      /"reason":"reboot-group".*"worker-1".*"reason":"no-group".*"edge-2","edge-1"/,
    "GET /api/activity?all=true": /paused the rollout of 3\.0\.0/,
  },
  rollout: {
    "GET /api/rollouts/1/progress": /"text":"Halted.*"by_cause".*"timeline":\[{"ts":"2026/,
  },
  release: {
    [`GET ${APP}/releases/2.0.0`]:
      /"group_name":"stable \(amd64\)".*"cause":"5".*"platforms":{"vmware":3}.*"stage":1/,
  },
  hosts: {
    "GET /api/hosts?sort=standing&perpage=2&page=2":
      /"totalCount":30,"count":2,"hosts":\[{"name":"web-13"/,
  },
  hostIds: { "GET /api/hosts?mark=barred": /"totalCount":2.*"id":"m12".*"id":"m14"/ },
  hostsCsv: { "GET /api/hosts.csv?mark=shared": /^name,.*\r\n"web-20","m20",.*"true".*\r\n$/ },
  host: { [`GET ${APP}/hosts/m12`]: /"platform":"qemu".*"barred":true,"history":\[{.*went back/ },
  payloads: {
    "GET /api/payloads": /5\.0\.0\/update\.gz/,
    "GET /api/payloads?path=5.0.0/update.gz": /"size":"7"/,
  },
  forecast: { [`POST ${GROUP}/forecast`]: /"present":{"text":.*"proposed":null/ },
};

test.each(Object.entries(QUESTIONS))(
  "a viewer's script can ask the question %s",
  async (_, requests) => {
    for (const [line, reply] of Object.entries(requests))
      expect((await send(server.url, line, VIEWER)).text).toMatch(reply);
  },
);

test("a forecast takes a policy in the fields of a group, and saves nothing", async () => {
  const before = await api(`GET ${GROUP}`);
  const group = { policy_max_updates_per_period: 1, policy_period_interval: "1 day" };
  const { present, proposed } = await api(`POST ${GROUP}/forecast`, { version: "3.0.0", group });
  expect(proposed.done_after_s.low).toBeGreaterThan(present.done_after_s.high);
  expect(await api(`GET ${GROUP}`)).toEqual(before);
});

test("a payload's fields make a package, and a reboot group can be written back", async () => {
  const payload = await api("GET /api/payloads?path=5.0.0/update.gz");
  expect(
    await api(`POST ${PACKAGES}`, { ...payload, version: "5.0.0", type: 1, arch: 1 }),
  ).toMatchObject(payload);
  const group = { ...(await api(`GET ${SPARE}`)), gates: ["http://gate.test/"] };
  expect(await api(`PUT ${SPARE}`, group)).toEqual(group);
  await expect(api(`PUT ${SPARE}`, { slots: 1, gate: [] })).rejects.toThrow(
    '400 The request: found the field "gate"',
  );
});

test("an instance has its platform and first version, and as in Nebraska neither field without them", async () => {
  expect(await api(`GET ${GROUP}/instances/m10`)).toMatchObject({
    oem: "vmware",
    aleph_version: "0.5.0",
  });
  await port.ask(omaha("bare", "1.0.0"));
  expect(Object.keys(await api(`GET ${GROUP}/instances/bare`))).toEqual([
    "id",
    "ip",
    "created_ts",
    "application",
  ]);
});

test.each([
  {},
  { standng: "silent" },
  { groupID: "", standing: "waiting" },
  { search: " " },
  { all: false },
  { cause: "x" },
])("%j forgets no host", async (body) => {
  await expect(api("POST /api/hosts/forget", body)).rejects.toThrow(": 400 ");
  expect(hostCount(port.state)).toBe(30);
});

test("ids and conditions narrow each other, and all hosts must be asked for", async () => {
  const forget = async (body: object) => (await api("POST /api/hosts/forget", body)).count;
  expect(await forget({ ids: [] })).toBe(0);
  expect(await forget({ ids: ["m10", "m12", "gone"], platform: "vmware" })).toBe(1);
  expect(await forget({ all: true })).toBe(29);
});

test("an export has all matches, and names come back as text that is no formula", async () => {
  for (let index = 0; index < 1_200; index++) await port.ask(omaha(`more-${index}`, "1.0.0"));
  const names = [
    ODD_NAMES[0],
    "+1",
    "-1",
    "@a",
    "\t=1",
    " =1",
    '"=1',
    "a;=1",
    'a,"b"\r\nc',
    "web-1",
  ];
  for (const [index, alias = ""] of names.entries())
    await port.ask(byAda({ kind: "rename-host", appId: FLATCAR.appId, host: `m${index}`, alias }));
  const { text, headers } = await send(server.url, "GET /api/hosts.csv?sort=address", VIEWER);
  const rows = readCsv(text, ",", null).map(({ cells }) => cells);
  expect([headers["content-type"], rows.length]).toEqual(["text/csv; charset=utf-8", 1_231]);
  expect(new Set(rows.map(({ length }) => length)).size).toBe(1);
  expect(names.map((_, index) => rows.find(([, id]) => id === `m${index}`)?.[0])).toEqual([
    `'${ODD_NAMES[0]}`,
    "'+1",
    "'-1",
    "'@a",
    "'\t'=1",
    "' =1",
    `'"=1`,
    "a;'=1",
    'a,"b"\r\nc',
    "web-1",
  ]);
});
