import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { DAY, HOUR } from "../../../core/kernel/index.js";
import { DEFAULT_POLICY, FLATCAR_APP_ID } from "../../../core/operate/update-server/index.js";
import { send } from "../../protocols/web/testing/client.js";
import { Unavailable } from "../port.js";
import { failEverywhere, recorded } from "../testing/moving-in.js";
import {
  APP,
  CHANNEL,
  checkIn,
  FLOORS,
  GROUP,
  haltRollout,
  hashOf,
  packageOf,
  publish,
  type Script,
  type Served,
  servedNew,
} from "../testing/served.js";
import { interval, writeInterval } from "./values.js";

let service: Served;
let api: Script["api"];
let edit: Script["edit"];

beforeEach(async () => {
  service = await servedNew();
  ({ api, edit } = service);
});
afterEach(() => service.close());

/** Returns one field of each item of a list. */
async function column(path: string, field: string): Promise<unknown[] | undefined> {
  return Object.values(await api(`GET ${path}`))
    .find(Array.isArray)
    ?.map((item) => item[field]);
}

test("a PUT of a group keeps the rules that Nebraska doesn't know", async () => {
  const policy = { ...DEFAULT_POLICY, waves: [{ at: HOUR, share: 1_000_000 }], halt: { rate: 5 } };
  const group = { id: "g", name: "g", description: "", track: "g", channelId: null, policy };
  await service.port.ask({
    kind: "change",
    change: { kind: "put-group", appId: FLATCAR_APP_ID, group },
    author: "ada",
  });
  await edit(`${APP}/groups/g`, { policy_period_interval: "2 days" });
  const { groups } = service.port.state.service.applications.get(FLATCAR_APP_ID) ?? {};
  expect(groups?.get("g")?.policy).toEqual({ ...policy, periodInterval: 2 * DAY });
});

test("the rules that Nebraska doesn't know are set, read back, checked and removed", async () => {
  const rules = {
    policy_halt: { failures: 3, percent: 2.5 },
    policy_stage: 1,
    policy_soak: "2 hours",
    policy_waves: [{ at: "1 days", percent: 0.07, hosts: ["a"] }],
    policy_keeps_places: true,
    policy_slow_start: true,
  };
  await edit(GROUP, rules);
  expect(await edit(GROUP, {})).toMatchObject(rules);
  await expect(edit(GROUP, { policy_halt: { failure: 1 } })).rejects.toThrow('the field "failure"');
  const throttle = { over: "6 hours", from_percent: 10 };
  expect(
    await edit(GROUP, { policy_halt: null, policy_waves: null, policy_throttle: throttle }),
  ).toMatchObject({
    policy_halt: { failures: 2 },
    policy_waves: null,
    policy_throttle: throttle,
  });
});

test("an interval keeps its words until the page changes its length", async () => {
  await edit(GROUP, { policy_period_interval: "00:15:00", policy_update_timeout: "60 minutes" });
  const { id, name, track, channel_id: channelId } = await api(`GET ${GROUP}`);
  const group = {
    id,
    name,
    description: "",
    track,
    channelId,
    policy: { ...DEFAULT_POLICY, periodInterval: DAY },
  };
  await service.port.ask({
    kind: "change",
    change: { kind: "put-group", appId: FLATCAR_APP_ID, group },
    author: "ada",
  });
  expect(await api(`GET ${GROUP}`)).toMatchObject({
    policy_period_interval: "1 days",
    policy_update_timeout: "60 minutes",
  });
});

test("Terraform's requests come back as sent, and in its groups a release that always fails reaches two hosts", async () => {
  const ids = new Map<string, string>();
  const groups: [path: string, body: object][] = [];
  for (const { line, body: first, id } of recorded("terraform")) {
    const body = JSON.parse(JSON.stringify(first), (_, value) => ids.get(value) ?? value);
    const made = await api(line, body);
    expect(made).toMatchObject({ ...body, application_id: FLATCAR_APP_ID });
    ids.set(id, made.id);
    if (line.endsWith("/groups")) groups.push([`${APP}/groups/${made.id}`, body]);
  }
  expect(await failEverywhere(service, ["a", "b", "c"], 30)).toBe(2);
  for (const [path, body] of groups) {
    expect(await api(`GET ${path}`)).toMatchObject(body);
    await api(`PUT ${path}`, body);
  }
  expect(await failEverywhere(service, ["a", "b", "c"], 30)).toBe(0);
});

test("a script that writes back what it has read neither resumes nor restarts a rollout", async () => {
  const release = await haltRollout(service);
  for (const status of ["halted", "aborted"]) {
    if (status === "aborted") await api("POST /api/rollouts/1/abort");
    for (const path of [APP, GROUP, CHANNEL, `${APP}/packages/${release}`]) {
      expect(await api(`GET ${path}`)).toEqual(await edit(path, {}));
    }
    expect(await column("/api/rollouts", "status")).toEqual([status]);
  }
  for (const id of ["", release]) await edit(CHANNEL, { package_id: id });
  expect(await column("/api/rollouts", "status")).toEqual(["running", "aborted"]);
});

test("a script resumes, pauses and aborts a rollout under its own name", async () => {
  await haltRollout(service);
  expect((await api("GET /api/rollouts?status=halted")).rollouts).toMatchObject([
    { id: 1, halt_reason: "failures", hosts: { done: 1, failed: 2, waiting: 1 } },
  ]);
  for (const action of ["resume", "pause", "abort"]) {
    await api(`POST /api/rollouts/1/${action}`);
    expect((await checkIn(service, action)).includes("<manifest")).toBe(action === "resume");
  }
  await expect(api("POST /api/rollouts/1/resume")).rejects.toThrow(": 409 ");
  expect((await api("GET /api/activity?all=true")).activities[0]).toMatchObject({
    kind: "rollout-aborted",
    author: "ada",
  });
});

test("a release that waits cannot be published until it is approved, and an edit is no approval", async () => {
  const { id } = await api(`POST ${APP}/packages`, packageOf("2.0.0", { approved: false }));
  const edited = await api(
    `PUT ${APP}/packages/${id}`,
    packageOf("2.0.0", { flatcar_action: null }),
  );
  expect(edited.flatcar_action.sha256).toBe(hashOf("sha256", "2.0.0"));
  expect(await column(`${APP}/packages?approved=false`, "id")).toEqual([id]);
  await expect(edit(CHANNEL, { package_id: id })).rejects.toThrow("409 2.0.0 waits for approval");
  expect((await api(`POST ${APP}/packages/${id}/approve`)).approved_by).toBe("ada");
  await edit(CHANNEL, { package_id: id });
});

test("packages come in pages, the highest version first, and floors the lowest first", async () => {
  for (const version of ["9.0.0", "10.0.0", "2.0.0"])
    await api(`PUT ${FLOORS}/${await publish(service, version)}`);
  expect(await column(`${APP}/packages?perpage=2`, "version")).toEqual(["10.0.0", "9.0.0"]);
  expect(await api(`GET ${APP}/packages?perpage=2&page=2`)).toMatchObject({
    totalCount: 3,
    count: 1,
  });
  expect(await column(`${APP}/packages?searchVersion=9.`, "version")).toEqual(["9.0.0"]);
  expect(await column(FLOORS, "version")).toEqual(["2.0.0", "9.0.0", "10.0.0"]);
});

test("a clone has its own groups and channels but no release, and is found by its product id", async () => {
  await publish(service, "2.0.0");
  await api(`POST /api/apps?clone_from=${FLATCAR_APP_ID}`, {
    name: "copy",
    product_id: "io.example.App",
  });
  const { groups, channels } = await api("GET /api/apps/io.example.app");
  expect(groups).toMatchObject([
    { track: "stable", channel: { id: channels[0].id, package_id: "" } },
  ]);
  expect(CHANNEL).not.toContain(channels[0].id);
});

test("hosts are filtered, searched, sorted, renamed and forgotten", async () => {
  await haltRollout(service);
  expect((await api("PUT /api/instances/a", { alias: "z<b>" })).alias).toBe("z<b>");
  const ids = async (query: string) =>
    (await column(`${GROUP}/instances?${query}`, "id"))?.join("");
  const queries = [
    "",
    "sortOrder=0",
    "status=3",
    "status=1",
    "version=2.0.0",
    "searchFilter=All&searchValue=Z",
  ];
  expect(await Promise.all(queries.map(ids))).toEqual(["adcb", "bcda", "cb", "d", "a", "a"]);
  expect(await api(`GET ${GROUP}/instances/b/status_history`)).toMatchObject([
    { status: 3, error_code: "10", version: "2.0.0" },
    { status: 2 },
  ]);
  await api(`DELETE ${GROUP}/instances/b`);
  service.port.advance(HOUR);
  expect([await ids("duration=1h"), await ids("duration=7d")]).toEqual(["", "adc"]);
});

test("statistics and activity have Nebraska's numbers", async () => {
  await haltRollout(service);
  expect(await api(`GET ${GROUP}/instances_stats`)).toMatchObject({
    total: 4,
    complete: 1,
    error: 2,
    undefined: 1,
  });
  expect(await api(`GET ${GROUP}/version_breakdown`)).toMatchObject([
    { version: "2.0.0", percentage: 25 },
    { instances: 3 },
  ]);
  expect(await api(`GET ${GROUP}/version_timeline?duration=1h`)).toMatchObject({
    "2026-01-04T23:46:00.000Z": { "1.0.0": 0, "2.0.0": 0 },
    "2026-01-05T00:01:00.000Z": { "1.0.0": 3, "2.0.0": 1 },
  });
  expect(Object.values(await api(`GET ${GROUP}/status_timeline`)).at(-1)).toEqual({
    3: { "1.0.0": 2 },
    4: { "2.0.0": 1 },
  });
  expect(await column("/api/activity", "class")).toEqual([4, 5, 5, 2, 6]);
  expect(await column("/api/activity?severity=4&instanceID=b", "class")).toEqual([5]);
  expect(await column("/api/activity?start=2026-01-05T00:00:01Z", "class")).toEqual([]);
});

test("intervals are read as PostgreSQL reads them", () => {
  const texts = ["15 minutes", "1days", "1 Day 02:00:00", "1.5h", "90", "2 weeks"];
  expect(texts.map((text) => writeInterval(interval.parse(text))).join()).toBe(
    "15 minutes,1 days,26 hours,90 minutes,90 seconds,14 days",
  );
  for (const text of ["", "-1 hour", "1 2", "3 moons", "99 years"])
    expect(interval.safeParse(text).success).toBe(false);
});

test("a refusal says what was found and expected", async () => {
  await expect(edit(GROUP, { policy_update_timeout: "soon" })).rejects.toThrow(
    '400 policy_update_timeout: found "soon"; expected a duration',
  );
  await expect(publish(service, "2.0.0", { url: "javascript:1" })).rejects.toThrow(
    "400 url: found",
  );
  await expect(api(`GET ${GROUP}/instances?duration=2d`)).rejects.toThrow("expected one of 1h, 1d");
  await expect(api(`PUT ${APP}/groups/x`, {})).rejects.toThrow("404 There is no group");
});

test("/health is 503 if the lock cannot be confirmed, even before a problem is known", async () => {
  Object.assign(service.port, { confirm: async () => false });
  for (const line of ["GET /health", "GET /api/apps"])
    expect(await send(service.url, line)).toMatchObject({
      status: 503,
      text: expect.stringContaining("standby"),
    });
});

test("without a log, changes and /health get 503, and reads still work", async () => {
  expect(await send(service.url, "GET /health")).toMatchObject({ status: 200, text: "OK" });
  const problem = "The disk is full.";
  Object.assign(service.port, {
    problem,
    ask: vi.fn().mockRejectedValue(new Unavailable(problem)),
  });
  await expect(edit(GROUP, {})).rejects.toThrow(`PUT ${GROUP}: 503 ${problem}`);
  expect(await send(service.url, "GET /health")).toMatchObject({ status: 503, text: problem });
  expect((await send(service.url, "GET /metrics")).text).toContain("orrery_update_writable 0");
});
