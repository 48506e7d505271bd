import { Router } from "express";
import { expect, onTestFinished, test } from "vitest";
import { FCOS_APP_ID } from "../../../core/operate/update-server/defaults.js";
import { DEFAULT_POLICY } from "../../../core/operate/update-server/index.js";
import { byAda, FLATCAR } from "../../../core/operate/update-server/testing/questions.js";
import { ADMIN, send } from "../../protocols/web/testing/client.js";
import { adminApi } from "../admin/index.js";
import { listening } from "../testing/loopback.js";
import { newFolder, offerFor, recorded } from "../testing/moving-in.js";
import {
  APP,
  CHANNEL,
  checkIn,
  FLOORS,
  GROUP,
  haltRollout,
  packageOf,
  publish,
  type Served,
  servedNew,
} from "../testing/served.js";
import { ProxiedClient } from "../upstream/index.js";
import { importAll, importRoutes, isWhole, readNebraska, remoteTaker, reportOf } from "./index.js";

async function start(): Promise<Served> {
  const payloads = newFolder();
  const service = await servedNew("fixed", (port) => ({
    api: Router().use(adminApi(port), importRoutes(port, payloads)),
    open: payloads.routes(),
  }));
  onTestFinished(service.close);
  return service;
}

const catalogOf = ({ url }: { url: string }, token = ADMIN.token) =>
  readNebraska({ url: new URL(url), token }, new ProxiedClient({}));

async function move(
  from: { url: string },
  to: Served,
): Promise<{ whole: boolean; report: string }> {
  const { items, notes } = await catalogOf(from);
  const imported = await importAll(items, remoteTaker(new URL(to.url), ADMIN.token));
  return { whole: isWhole(imported), report: reportOf(imported, notes).join("\n") };
}

const { replies, files, checks } = recorded("nebraska");

/** Replies as the real Nebraska did, after `edit`. */
const replayed = (edit = (reply: string, _path: string): string => reply) =>
  listening(({ url = "" }, response) => {
    const file = files[url.replace("/flatcar/", "")];
    if (file !== undefined) response.writeHead(206).end(edit(atob(file), url));
    else response.end(edit(replies[url] ?? "<!doctype html>", url));
  });

test("after an import, hosts get the offers that Nebraska gave, and a second import writes nothing", async () => {
  const [nebraska, own] = [await replayed(), await start()];
  expect((await move(nebraska, own)).report).toMatch(/^All 54 objects/);
  for (const [request, offer] of checks)
    expect(await offerFor(own.url, request), request).toBe(offer);
  expect((await send(own.url, "GET /flatcar/flatcar-3520.gz")).text).toBe("payload");
  const before = own.port.state.activity.at(-1);
  expect((await move(nebraska, own)).report).not.toMatch(/^\w+s +([1-9]|0 +[1-9])/m);
  expect(own.port.state.activity.at(-1)).toBe(before);
});

test.each([
  [
    '"is_delta":false',
    '"is_delta":true',
    "package 3510.2.0 (amd64): Its flatcar_action.is_delta is true",
  ],
  ['"https://dl.test/3510.2.0/"', '"docker://a"', "package 3510.2.0 (amd64): url: found"],
  ['"https://dl.test/1/2500.0.0/"', '"docker://a"', "The channel still offers nothing"],
  ['"track":"slow"', '"track":"safe"', "has the track safe for amd64"],
  ['"120 minutes"', '"-1 days"', "group slow: policy_period_interval: found"],
  ["extension", "EXTENSION", "payload 3520.0.0-rc.1 (amd64): It is lost if Nebraska stops"],
])("if %s is %s, the report names what was not taken over", async (right, wrong, problem) => {
  const nebraska = await replayed((reply) => reply.replaceAll(right, wrong));
  const { whole, report } = await move(nebraska, await start());
  expect([whole, report.split("Changed:")[0]]).toEqual([false, expect.stringContaining(problem)]);
});

test("a list that lacks objects and a wrong token end the import, but a Nebraska without floors doesn't", async () => {
  const short = await replayed(
    (_, path) =>
      `{"totalCount":3,"applications":[{"id":"${path.includes("page=2") ? "b" : "a"}"}]}`,
  );
  await expect(catalogOf(short)).rejects.toThrow("1 of 3 objects in /api/apps");
  await expect(catalogOf(await start(), "wrong")).rejects.toThrow("status 401");
  const old = await replayed((reply, path) =>
    path.includes("/floors") ? "<!doctype html>" : reply,
  );
  expect((await catalogOf(old)).notes.join()).toContain("no route for floors");
});

/** Another service stands in for Nebraska, because the test can change it. */
async function pair(): Promise<[from: Served, to: Served]> {
  const from = await start();
  await from.api(`DELETE /api/apps/${FCOS_APP_ID}`);
  return [from, await start()];
}

test("Nebraska's own stable group and channel replace those of a new service, unless these are in use", async () => {
  const [from, fresh] = await pair();
  const group = await from.api(`GET ${GROUP}`);
  for (const path of [GROUP, CHANNEL]) await from.api(`DELETE ${path}`);
  const channel = await from.api(`POST ${APP}/channels`, { name: "stable", arch: 1 });
  const { id } = await from.api(`POST ${APP}/groups`, { ...group, channel_id: channel.id });
  expect(await move(from, fresh)).toMatchObject({ whole: true });
  expect((await fresh.api(`GET ${APP}`)).groups).toMatchObject([{ id, channel_id: channel.id }]);
  const used = await start();
  await publish(used, "2.0.0");
  expect((await move(from, used)).report).toContain("There is a channel stable for amd64 already");
  expect(await checkIn(used, "a")).toContain("2.0.0");
});

test("an import recommends a soak time, adds none, and keeps one that an operator has set", async () => {
  const [nebraska, own] = [await replayed(), await start()];
  const soak = async () => (await own.api(`GET ${GROUP}`)).policy_safe_mode_soak;
  expect(await soak()).toBe("2 hours");
  expect((await move(nebraska, own)).report).toContain("It has no soak time");
  expect(await soak()).toBeNull();
  await own.edit(GROUP, { policy_safe_mode_soak: "2 hours" });
  await move(nebraska, own);
  expect(await soak()).toBe("2 hours");
});

test("an import also replaces the unused first group of 0.2.0, which has no soak time", async () => {
  const [from, to] = await pair();
  await from.api(`DELETE ${GROUP}`);
  const { safeModeSoak, ...stored } = DEFAULT_POLICY;
  await to.port.ask(byAda(FLATCAR.policy(stored)));
  expect((await move(from, to)).report).toContain("The unused group stable");
});

test("another import follows changes in any order, and keeps what only the service has", async () => {
  const [from, to] = await pair();
  const old = await publish(from, "2.0.0");
  await from.api(`PUT ${FLOORS}/${await publish(from, "1.5.0")}`);
  await from.edit(CHANNEL, { package_id: old });
  await move(from, to);
  await publish(from, "3.0.0");
  const barred = [CHANNEL.replace(/.*\//, "")];
  await from.edit(`${APP}/packages/${old}`, { channels_blacklist: barred });
  await from.api(`DELETE ${FLOORS}/${(await from.api(`GET ${FLOORS}`)).packages[0].id}`);
  await to.api(`POST ${APP}/packages`, packageOf("9.0.0"));
  expect(await move(from, to)).toEqual({
    whole: true,
    report: expect.stringContaining(
      "floor 1.5.0 of channel stable (amd64), package 9.0.0 (amd64).",
    ),
  });
  expect((await to.api(`GET ${APP}/packages/${old}`)).channels_blacklist).toEqual(barred);
});

test("Nebraska's package replaces the same release from the upstream", async () => {
  const [from, to] = await pair();
  const id = await publish(from, "2.0.0");
  await to.port.ask(byAda(FLATCAR.release("2.0.0", { foundOn: "stable" })));
  expect(await move(from, to)).toMatchObject({ whole: true });
  expect((await to.api(`GET ${APP}/packages`)).packages).toMatchObject([{ id }]);
});

test("an import undoes neither a halt nor an abort", async () => {
  const [from, to] = await pair();
  await haltRollout(to);
  await move(to, from);
  await from.edit(GROUP, { description: "changed" });
  expect(await move(from, to)).toMatchObject({ whole: true });
  expect(await checkIn(to, "e")).toContain("noupdate");
  await to.api("POST /api/rollouts/1/abort");
  await to.edit(CHANNEL, { package_id: "" });
  expect((await move(from, to)).report).toContain("Nebraska offers 2.0.0, which was aborted here");
  expect(await checkIn(to, "f")).toContain("noupdate");
});
