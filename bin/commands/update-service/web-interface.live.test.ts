import { createHash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { readCsv } from "../../../adapters/inventory/table/csv.js";
import type { WebServer } from "../../../adapters/protocols/web/index.js";
import { ADMIN, send, serveForTest } from "../../../adapters/protocols/web/testing/client.js";
import { hostRoutes, PayloadFolder } from "../../../adapters/update-service/hosts/index.js";
import { sourceOf } from "../../../adapters/update-service/index.js";
import { type ServicePort, Unavailable } from "../../../adapters/update-service/port.js";
import {
  haltedFleet,
  ODD_NAMES,
  PAYLOAD,
} from "../../../adapters/update-service/testing/halted-fleet.js";
import {
  type MemoryPort,
  memoryPort,
} from "../../../adapters/update-service/testing/memory-port.js";
import { omahaXml } from "../../../adapters/update-service/testing/omaha-xml.js";
import { HOUR } from "../../../core/kernel/index.js";
import { IS_FULL, sampled } from "../../../core/kernel/testing/sample.js";
import { ERROR_CODE } from "../../../core/models/update/index.js";
import {
  type Change,
  DEFAULT_SETTINGS,
  firstChanges,
  hostCount,
  type ReleaseSpec,
} from "../../../core/operate/update-server/index.js";
import { runCrowd } from "../../../core/operate/update-server/testing/fleet/crowd.js";
import { byAda, FLATCAR, omaha } from "../../../core/operate/update-server/testing/questions.js";
import { ServiceForecaster } from "../../../sim/plan/index.js";
import { dashboardAssets } from "../../../viz/dashboard/index.js";
import { DIALOG_USES, type DialogUse } from "../../../viz/dashboard/testing/dialogs.js";
import { Operator, WIDTHS } from "../../../viz/dashboard/testing/operator.js";
import { BrowserPage, findChromium } from "../../../viz/page/testing/browser.js";

// One browser and one server for all tests. Each test puts another service behind them.

const chromium = findChromium();
const isSkipped = chromium === null && process.env.ORRERY_WITNESS_REQUIRED !== "1";
if (isSkipped) console.log("skipped: chromium is not installed");

/** These tests run alone, and each of many would wait so long for a page that is broken. */
const PATIENCE_MS = 60_000;

const FULL_DISK = "The disk is full.";
const APP = `app=${FLATCAR.appId}`;

const folder = mkdtempSync(join(tmpdir(), "orrery-web-"));
const forecaster = new ServiceForecaster();
let service: MemoryPort = memoryPort({ profile: "fixed", epoch: 0 });
let isDiskFull = false;
let server: WebServer | undefined;
let ada: Operator;

const port: ServicePort = {
  get state() {
    return service.state;
  },
  facts: service.facts,
  problem: null,
  confirm: () => service.confirm(),
  now: () => service.now(),
  ask: (question) =>
    isDiskFull ? Promise.reject(new Unavailable(FULL_DISK)) : service.ask(question),
};

beforeAll(async () => {
  if (isSkipped) return;
  mkdirSync(join(folder, "payloads/arm64-usr/5.0.0"), { recursive: true });
  writeFileSync(join(folder, "payloads/arm64-usr/5.0.0/update.gz"), "payload");
  const payloads = new PayloadFolder(join(folder, "payloads"));
  server = await serveForTest({
    source: sourceOf({ port, forecaster, payloads, tasks: {} }),
    assets: dashboardAssets(),
    before: hostRoutes(port),
  });
  ada = new Operator(
    await BrowserPage.open(chromium ?? "chromium", `${server.url}/#token=${ADMIN.token}`),
    PATIENCE_MS,
  );
  await ada.page.downloadTo(folder);
  await ada.sees("Signed in");
});

afterEach(() => {
  isDiskFull = false;
  // Chromium logs each refusal that a test has asked for.
  const errors = ada.page.errors
    .splice(0)
    .filter((error) => !/status of (400|409|503)/.test(error));
  expect([...ada.findings.splice(0), ...errors]).toEqual([]);
});

afterAll(async () => {
  await ada?.page.close();
  await server?.close();
  forecaster.close();
  rmSync(folder, { recursive: true, force: true });
});

let visits = 0;

/** Opens a screen of another service, or of the same one after it has changed. */
async function visit(address: string, shown: MemoryPort = service): Promise<void> {
  await ada.page.evaluate(
    `document.querySelectorAll("dialog").forEach((one) => one.close()); location.hash = "#/none"`,
  );
  await ada.sees("There is no such page");
  service = shown;
  // A change empties the server's cache, and its name shows when the page has read the service.
  const name = `Visit ${++visits}.`;
  const app = { id: "visit", name, description: "", productId: null, dialect: "omaha" };
  for (const body of [
    { kind: "put-app", app },
    { kind: "delete-app", appId: app.id },
  ])
    await send(server?.url ?? "", "POST /ui/change", { ...ADMIN, body });
  await ada.page.evaluate(
    `location.hash = "#/activity"; document.dispatchEvent(new Event("visibilitychange"))`,
  );
  await ada.sees(`deleted the application ${name}`);
  await ada.page.evaluate(`location.hash = ${JSON.stringify(address)}`);
  await ada.finds(
    `!front.innerText.includes("The latest changes") || location.hash === "#/activity"`,
  );
}

const activity = (): string[] => service.state.activity.map(({ text }) => text);

async function useDialog(
  { dialog, at, opens, shows, mistake, fills = {}, yields, submit }: DialogUse,
  width: number,
): Promise<void> {
  await visit(at, await haltedFleet(30));
  const before = activity().length;
  const isOpen = `front.dataset.name === "${dialog}"`;
  const open = async (): Promise<void> => {
    await ada.page.evaluate("void (window.opener_ = document.activeElement)");
    await ada.page.press("Enter");
    await ada.finds(`${isOpen} && front.querySelector(":focus-visible")`);
    if (shows) await ada.sees(shows);
  };
  for (const name of opens.slice(0, -1)) await ada.activates(name);
  await ada.reaches(opens.at(-1) ?? "");
  await open();
  await ada.page.press("Escape");
  await ada.finds(
    `!document.querySelector("[data-name=${dialog}]") && document.activeElement === opener_`,
  );

  await open();
  if (submit === undefined) return ada.inspect(`dialog-${dialog}`, width);
  const [button, entry] = submit;
  if (mistake !== undefined) {
    await ada.fills(mistake[0]);
    await ada.activates(button.replace(" and resume", ""));
    await ada.finds(
      `${mistake[1]}.test(document.activeElement.validationMessage || front.querySelector("[role=alert]")?.innerText)`,
    );
  }
  await ada.fills(fills);
  if (yields) await ada.sees(yields);
  isDiskFull = true;
  await ada.activates(button);
  await ada.finds(`${isOpen} && front.querySelector("[role=alert]")?.innerText === "${FULL_DISK}"`);
  await ada.finds(`document.activeElement.matches("[type=submit][aria-disabled=false]")`);
  await ada.inspect(`dialog-${dialog}`, width);
  expect(activity()).toHaveLength(before);

  isDiskFull = false;
  await ada.page.press("Enter");
  await ada.finds(`!document.querySelector("[data-name=${dialog}]")`);
  expect(activity().slice(before).join("\n")).toContain(entry);
  // A button may go with what it has changed. Then the keys must still have a place to start from.
  await ada.finds(
    `opener_.isConnected ? document.activeElement === opener_ : front !== document.activeElement && front.contains(document.activeElement)`,
  );
}

describe.skipIf(isSkipped).each(sampled(WIDTHS))("with the keyboard alone, at %i px", (width) => {
  beforeAll(() => ada.page.resize(width, width === 390));

  test.each(sampled(DIALOG_USES))(
    "the dialog $dialog opens, cancels, shows errors and submits: $opens",
    (use) => useDialog(use, width),
  );

  test("every screen can be read", async () => {
    const screens: Record<string, readonly [address: string, shows: RegExp]> = {
      overview: ["#/", /2\.0\.0 is halted in 3 groups/],
      rollouts: ["#/rollouts", /to stable \(amd64\).*to stable \(aarch64\)/],
      rollout: ["#/rollout?id=1", /Problems on 12 hosts/],
      release: [
        `#/release?${APP}&version=2.0.0`,
        /Halted in every group.*lacks oem-vmware\.gz.*Stage 1 .*canary.*Last stage/,
      ],
      releases: [`#/releases?${APP}`, /2\.0\.0 halted/],
      hosts: ["#/hosts?sort=standing&silentHours=2&search=10.0.0.1", /failed.*vmware/],
      host: [
        `#/host?${APP}&id=m20`,
        /Several machines send this id.*First version 0\.5\.0 Platform ami/,
      ],
      refused: [
        "#/refused",
        /worker-1.*outsider.*odd.*10\.0\.0\.17.*other.*edge-2, edge-1.*web-12.*web-18/,
      ],
      groups: ["#/groups", /track "edge"/],
      group: [`#/group?${APP}&id=${FLATCAR.group.id}`, /Halt rules/],
      reboots: ["#/reboots", /web-17/],
      activity: ["#/activity", /has halted/],
    };
    await visit("#/", await haltedFleet(30));
    for (const [name, [address, shows]] of Object.entries(screens)) {
      await ada.page.evaluate(`location.hash = ${JSON.stringify(address)}`);
      await ada.sees(shows);
      await ada.inspect(`screen-${name}`, width);
    }
  });

  test("a halt for losses shows the control group, and recommends a slow start and a soak time", async () => {
    const kills = { share: 0.3, after: 30, platform: "vmware" };
    const policy = { soak: 0, maxUpdatesPerPeriod: 999_999 };
    const { state } = runCrowd({
      seed: 1,
      hosts: 60,
      publishedAt: 2_200,
      sleepers: 0.1,
      kills,
      policy,
    });
    const halted = memoryPort({ profile: "fixed", epoch: 0 });
    halted.advance(state.tickedAt);
    Object.assign(halted.state, state);
    await visit("#/rollout?id=1", halted);
    await ada.sees(/fell silent, all on vmware.*Hosts that fell silent.*Slow start recommended/);
    await ada.sees(/Soak time recommended/);
    await ada.inspect("control-group", width);
  });
});

const BYTES = "CrAU and the rest of a payload";
const SHA256 = createHash("sha256").update(BYTES).digest("hex");

/** A server of files on loopback. It has the payload at exactly these addresses. */
async function serveFiles(...addresses: readonly string[]): Promise<string> {
  const { url, close } = await serveForTest({
    before: (request, response) =>
      addresses.includes(request.url ?? "") ? response.end(BYTES) : response.writeHead(404).end(),
  });
  onTestFinished(close);
  return url;
}

/** A service with the first catalog, no soak time, and so many hosts on 1.0.0. */
async function plainFleet(hosts: number, ...changes: readonly Change[]): Promise<MemoryPort> {
  const fleet = memoryPort({ profile: "fixed", epoch: Date.UTC(2026, 0, 5) * 1_000 });
  for (const change of [...firstChanges(), FLATCAR.policy()]) await fleet.ask(byAda(change));
  for (let index = 0; index < hosts; index++) await fleet.ask(omaha(`m${index}`, "1.0.0"));
  for (const change of changes) expect(await fleet.ask(byAda(change))).toEqual({ ok: true });
  return fleet;
}

async function addRelease(version: string, fields: Readonly<Record<string, string>>) {
  await ada.activates("Add release");
  await ada.fills({ Version: version, Size: `${BYTES.length}`, "SHA-256": SHA256, ...fields });
}

const GROUP = `#/group?${APP}&id=${FLATCAR.group.id}`;

describe.skipIf(isSkipped).each(sampled(WIDTHS))("an operator at %i px", (width) => {
  beforeAll(() => ada.page.resize(width));

  test.each([
    ["/os/2.0.0", "/os/2.0.0/flatcar_production_update.gz"],
    ["/os/2.0.0/", "/os/2.0.0/flatcar_production_update.gz"],
    ["/os/image.bin", "/os/image.bin"],
    ["/os/payload", "/os/payload"],
    ["/os/image.bin?se=1&sig=a/b%3D", "/os/image.bin?se=1&sig=a/b%3D"],
    ["/os/?sig=c", "/os/flatcar_production_update.gz?sig=c"],
    ["/get?file=", "/get?file=flatcar_production_update.gz"],
  ])("adds a release at %s, and a host fetches and verifies %s", async (entered, fetched) => {
    const files = await serveFiles(fetched);
    await visit(`#/releases?${APP}`, await plainFleet(1));
    await addRelease("2.0.0", { URL: files + entered });
    await ada.sees(`Hosts request ${files}${fetched}`);
    await ada.inspect("release-url", width);
    await ada.activates("Save release");
    await ada.activates("Publish 2.0.0");
    await ada.activates("Approve and start");
    await ada.sees("Published 2.0.0");

    const body = omahaXml(omaha("m0", "1.0.0"));
    const { text } = await send(server?.url ?? "", "POST /v1/update/", { body });
    const stated = (name: string): string =>
      new RegExp(` ${name}="([^"]*)"`).exec(text)?.[1]?.replaceAll("&amp;", "&") ?? "";
    // update_engine joins the two as they are.
    const bytes = await (await fetch(stated("codebase") + stated("name"))).bytes();
    expect(createHash("sha256").update(bytes).digest("base64")).toBe(stated("sha256"));
  });

  test("adds a signed folder with an extra file, and a host fetches each file with the signature", async () => {
    const names = ["flatcar_production_update.gz", "oem-qemu.gz"];
    const files = await serveFiles(...names.map((name) => `/os/${name}?sig=abc`));
    await visit(`#/releases?${APP}`, await plainFleet(1));
    await addRelease("2.0.0", { URL: `${files}/os/?sig=abc` });
    await ada.activates("Extra files");
    await ada.fills({ "One a line": `oem-qemu.gz ${BYTES.length} - ${SHA256}` });
    await ada.activates("Save release");
    await ada.activates("Publish 2.0.0");
    await ada.activates("Approve and start");
    await ada.sees("Published 2.0.0");

    const body = omahaXml(omaha("m0", "1.0.0"));
    const { text } = await send(server?.url ?? "", "POST /v1/update/", { body });
    const offered = [...text.matchAll(/<package name="([^"]*)"/g)].map(([, name]) => name);
    expect(offered).toEqual([expect.any(String), expect.stringMatching(/oem-qemu\.gz$/)]);
    for (const name of offered) expect((await fetch(`${files}/os/${name}`)).status).toBe(200);
  });

  test("reads a wrong hash in hex, as it was typed", async () => {
    const [files, wrong] = [await serveFiles("/update.gz"), "ab".repeat(32)];
    await visit(`#/releases?${APP}`, await plainFleet(1));
    await addRelease("2.0.0", { URL: `${files}/update.gz`, "SHA-256": wrong });
    await ada.activates("Save release");
    await ada.activates("Approve 2.0.0");
    await ada.sees(`SHA-256 ${wrong}`);
    await ada.activates("Approve");
    await ada.sees(`the SHA-256 ${SHA256} instead of ${wrong}`);
  });

  test("reads which rollout ends with a deleted release", async () => {
    const fleet = await plainFleet(2, FLATCAR.release("2.0.0"), FLATCAR.publish("2.0.0"));
    await visit(`#/releases?${APP}`, fleet);
    await ada.activates("Delete 2.0.0");
    await ada.sees(/This ends the running rollout of 2\.0\.0 to stable/);
  });

  test("is asked before Escape or Back drops a filled form", async () => {
    const question = "Discard what you have entered?";
    const isFilled = `!document.querySelector("[role=alertdialog]") && front.querySelector("[name=version]")?.value === "2.0.0"`;
    await visit(`#/releases?${APP}`, await plainFleet(1));
    await addRelease("2.0.0", {});
    for (const _ of [1, 2, 3]) {
      await ada.page.press("Escape");
      await ada.sees(question);
      await ada.page.press("Escape");
      await ada.finds(isFilled);
    }
    await ada.page.evaluate("history.back()");
    await ada.sees(question);
    await ada.inspect("discard", width);
    await ada.activates("Keep editing");
    await ada.finds(`${isFilled} && location.hash.startsWith("#/releases")`);
    await ada.page.press("Escape");
    await ada.activates("Discard");
    await ada.finds(`!document.querySelector("dialog") && location.hash.startsWith("#/releases")`);

    await addRelease("2.0.0", {});
    await ada.page.evaluate("history.back()");
    await ada.activates("Discard");
    await ada.finds(`!document.querySelector("dialog") && location.hash === "#/activity"`);
  });

  test("pauses and resumes a finished rollout, and its end stays", async () => {
    const fleet = await plainFleet(1, FLATCAR.release("2.0.0"), FLATCAR.publish("2.0.0"));
    const pass = async (): Promise<void> => {
      for (let half = 0; half < 8; half++) {
        await fleet.ask(omaha("m0", "2.0.0"));
        fleet.advance(HOUR / 2);
      }
      await visit("#/rollout?id=1", fleet);
    };
    const end = async (): Promise<unknown> => {
      await ada.sees(/Started by .* Done /);
      return ada.page.evaluate(`document.querySelector("p.faint time:last-of-type").dateTime`);
    };
    await fleet.ask(omaha("m0", "1.0.0"));
    await pass();
    const before = await end();
    await ada.activates("Pause");
    await ada.sees("Paused, so");
    await pass();
    await ada.activates("Resume");
    await ada.activates("Resume");
    await ada.sees(/Started by .* Done /);
    await pass();
    expect(await end()).toBe(before);
    expect((await ada.text()).match(/stable.{0,10} is done/g)).toHaveLength(1);
  });

  test("reads on a Saturday that a host waits until Monday for the canary's office hours", async () => {
    const fleet = await plainFleet(0, FLATCAR.policy({ stage: 2, safeMode: true }));
    fleet.advance(5 * 24 * HOUR);
    for (const change of [FLATCAR.release("2.0.0"), FLATCAR.publish("2.0.0")])
      await fleet.ask(byAda(change));
    for (const host of ["m0", "m1"]) await fleet.ask(omaha(host, "1.0.0"));
    const policy = { ...FLATCAR.group.policy, stage: 1, officeHours: true };
    const group = { ...FLATCAR.group, id: "first", name: "canary", track: "canary", policy };
    await fleet.ask(byAda({ kind: "put-group", appId: FLATCAR.appId, group }));
    const check = omaha("m2", "1.0.0");
    await fleet.ask({ ...check, request: { ...check.request, track: "canary" } });
    fleet.advance(HOUR / 30);
    await visit(`#/host?${APP}&id=m1`, fleet);
    await ada.sees(/\(canary\) yet, where it is outside office hours .* At least until/);
    await ada.finds(`front.querySelector("time[datetime^='2026-01-12T09:00']")`);
  });

  test("cannot approve a release that no host could fetch or verify, and reads why", async () => {
    const files = await serveFiles("/update.gz");
    const reasons: readonly (readonly [Partial<ReleaseSpec>, RegExp])[] = [
      [{ url: `${files}/gone/` }, /cannot download \S+gone\/update\.gz: .* status 404/],
      [{ sha256: "ab".repeat(32) }, /No host could verify \S+, because it has the SHA-256/],
      [{ url: "/payloads/none/" }, /has no file payloads\/none\/update\.gz/],
      [{ sha256: "" }, /lacks its SHA-256/],
    ];
    await visit(`#/releases?${APP}`, await plainFleet(1));
    for (const [index, [flaw, reason]] of reasons.entries()) {
      const version = `2.${index}.0`;
      const fields = { url: `${files}/`, sizeBytes: BYTES.length, sha256: SHA256, ...flaw };
      await service.ask(
        byAda({ ...FLATCAR.release(version, fields), isApproved: false } as Change),
      );
      await ada.activates(`Approve ${version}`);
      await ada.sees(`${fields.url}update.gz`);
      await ada.activates("Approve");
      await ada.sees(reason);
      await ada.inspect(`approval-${index}`, width);
      await ada.page.press("Escape");
    }
    await addRelease("3.0.0", { URL: `${files}/gone.gz`, "Approve it now": " " });
    await ada.activates("Save release");
    await ada.sees("status 404");
    expect(activity().join()).not.toContain("approved");
    await ada.fills({ URL: `${files}/update.gz` });
    await ada.activates("Save release");
    await ada.sees("Added the release");
    expect(activity().at(-1)).toBe("approved the release 3.0.0");
    await visit(`#/release?${APP}&version=3.0.0`);
    await ada.sees(`${files}/update.gz Size ${BYTES.length} bytes SHA-256 `);
    await ada.inspect("release-payload", width);
  });

  test("edits a published release to a URL that gives 404, and no host gets it until the URL is right", async () => {
    const files = await serveFiles("/update.gz", "/moved/update.gz");
    const fields = { url: `${files}/`, sizeBytes: BYTES.length, sha256: SHA256 };
    const fleet = await plainFleet(2, FLATCAR.release("2.0.0", fields), FLATCAR.publish("2.0.0"));
    const reply = async () => (await fleet.ask(omaha("m0", "1.0.0"))).updateCheck;
    await visit(`#/releases?${APP}`, fleet);
    await ada.activates("Edit 2.0.0");
    await ada.fills({ URL: `${files}/gone/` });
    await ada.activates("Save release");
    await ada.sees("status 404");
    await ada.inspect("edited-release", width);
    expect(await reply()).toEqual({ status: "noupdate" });
    await ada.fills({ URL: `${files}/moved/` });
    await ada.activates("Save release");
    await ada.sees("Saved the release");
    expect(await reply()).toMatchObject({ manifest: { urls: [`${files}/moved/`] } });

    await ada.activates("Edit 2.0.0");
    await ada.fills({ "SHA-256": "ab".repeat(32), "Verify changed files": " " });
    await ada.activates("Save release");
    await ada.sees("waits for approval");
    await visit("#/rollout?id=1");
    await ada.sees("the files of the release were edited, and it waits for a new approval");
  });

  test("reads what counts as a failed host, and sees none after failed downloads", async () => {
    await visit(GROUP, await plainFleet(4, FLATCAR.release("2.0.0"), FLATCAR.publish("2.0.0")));
    await ada.activates("Edit policy");
    await ada.sees(/A download that breaks off \(error 9\) .* doesn't count/);
    await ada.fills({ "Failed hosts": "1" });
    await ada.activates("Save policy");
    await ada.sees("1 failed host");
    for (const host of ["m0", "m1"]) {
      await service.ask(omaha(host, "1.0.0"));
      await service.ask(omaha(host, "1.0.0", { type: 3, result: 0, errorCode: 9 }));
    }
    await visit("#/rollout?id=1");
    await ada.sees(/running.*; 4 wait\. 2 downloads in a row have gone wrong/);
    await ada.inspect("failed-downloads", width);
  });

  test("sets the limit to 0 in safe mode, and no host is granted", async () => {
    await visit(GROUP, await plainFleet(3, FLATCAR.release("2.0.0"), FLATCAR.publish("2.0.0")));
    await ada.activates("Edit policy");
    await ada.fills({ "Updates at most": "0", "Safe mode": " " });
    await ada.sees(/3 of 3 hosts will not get 2\.0\.0.* never .*The limit of updates is 0/);
    await ada.sees(
      /before it halts .*0 hosts The limit of updates is 0\. Get a release that kills/,
    );
    expect(await ada.text()).not.toContain("nothing halts it");
    await ada.activates("Save policy");
    await ada.sees(/at most 0 hosts.*Safe mode/);
    expect((await service.ask(omaha("m0", "1.0.0"))).updateCheck).toEqual({ status: "noupdate" });
  });

  test("pauses a rollout in its second wave, and only the third wave moves", async () => {
    const waves = [10, 50, 100].map((percent, i) => ({ at: i * HOUR, share: percent * 10_000 }));
    const changes = [FLATCAR.policy({ waves }), FLATCAR.release("2.0.0"), FLATCAR.publish("2.0.0")];
    await visit("#/rollout?id=1", await plainFleet(9, ...changes));
    const starts = async (): Promise<number[]> => {
      await ada.sees("Wave 3");
      const times = `[...document.querySelectorAll("td[data-name=Start] time")].map((one) => Date.parse(one.dateTime))`;
      return (await ada.page.evaluate(times)) as number[];
    };
    const [first = 0] = await starts();
    service.advance(1.5 * HOUR);
    await ada.activates("Pause");
    await ada.sees("not scheduled");
    service.advance(5 * HOUR);
    await ada.activates("Resume");
    await ada.activates("Resume");
    await ada.sees("Wave 3 of 3 opens in 30 min");
    expect((await starts()).map((at) => (at - first) / 3_600_000)).toEqual([0, 1, 7]);
    await ada.inspect("waves-after-pause", width);
  });

  test("is told in the form's words what is wrong with a policy, until it is mended", async () => {
    await visit(GROUP, await plainFleet(9));
    await ada.activates("Edit policy");
    await ada.fills({ "Hosts get a release": "in" });
    const mistakes: readonly (readonly [field: string, wrong: string, right: string, RegExp])[] = [
      ["Wave 1 after", "5 h", "1 hour and 30 min", /Wave 2 begins after 4 h, but wave 1 only/],
      ["Up to %", "101", "10", /Up to % of hosts: .*less than or equal to 100/],
      ["Per period of", "0", "2 hours", /Per period of: Found "0"; expected a duration above/],
      ["Update timeout", "9999 days", "1 Week", /Update timeout: .*at most 10 years/],
      ["Failed hosts", "99999999999", "2", /Failed hosts: .*less than or equal/],
    ];
    for (const [field, wrong, right, message] of mistakes) {
      await ada.fills({ [field]: wrong });
      await ada.sees(message);
      await ada.activates("Save policy");
      await ada.finds(`document.activeElement.matches("input:invalid")`);
      if (field === "Wave 1 after") await ada.inspect("waves-out-of-order", width);
      await ada.fills({ [field]: right });
      await ada.finds(`!${message}.test(front.innerText)`);
    }
    isDiskFull = true;
    await ada.activates("Save policy");
    await ada.sees(FULL_DISK);
    isDiskFull = false;
    await ada.fills({ "Updates at most": "4" });
    await ada.finds(`!front.querySelector("[role=alert]")`);
    // The sentence has the figures of the table's last column.
    await ada.sees(
      /With the new policy: 9 hosts will run a new release in about (.+?) \((.+?)\)\..* Done after .* \1 \2 Get a bad/,
    );
    await ada.inspect("policy-forecast", width);
    await ada.activates("Save policy");
    await ada.sees(/10 % after 1 h 30 min .* per 2 h .*Update timeout 7 d/);
  });

  test("goes back to the same place of a list, and gets the last page for an offset past the end", async () => {
    await visit("#/hosts?offset=500", await plainFleet(120));
    await ada.sees("101 to 120 of 120 hosts");
    await ada.page.evaluate(`location.hash = "#/hosts?offset=-3"`);
    await ada.sees("1 to 50 of 120 hosts");
    await ada.page.evaluate(`scrollTo(0, 900); document.querySelectorAll("tbody a")[30].click()`);
    await ada.finds(`front.innerText.includes("History") && scrollY === 0`);
    await ada.page.evaluate("history.back()");
    await ada.finds(`front.innerText.includes("1 to 50 of") && scrollY === 900`);
  });
});

/** Presses a button that exports hosts, and returns the cells of the file. */
async function exported(button: string): Promise<(readonly string[])[]> {
  const file = join(folder, "hosts.csv");
  rmSync(file, { force: true });
  await ada.activates(button);
  await vi.waitUntil(() => existsSync(file) && readFileSync(file).length > 0, 60_000);
  return readCsv(readFileSync(file, "utf8").slice(1), ",", null).map(({ cells }) => cells);
}

describe.skipIf(isSkipped)("an operator", () => {
  beforeAll(() => ada.page.resize(1280));

  test("corrects a refused form and sends it again, while the page still waits for its reads", async () => {
    await visit(`#/releases?${APP}`, await haltedFleet(30));
    await ada.activates("Add channel");
    await ada.fills({ Name: "beta" });
    await ada.page.evaluate(`{
      const quick = fetch;
      const held = Promise.withResolvers();
      window.fetch = (path, how) => how.method === "GET" ? held.promise.then(() => quick(path, how)) : quick(path, how);
      window.endDelay = () => { window.fetch = quick; held.resolve(); };
    }`);
    onTestFinished(async () => void (await ada.page.evaluate("endDelay()")));
    await ada.activates("Save channel");
    await ada.sees("There is a channel beta");
    await ada.fills({ Name: "lts" });
    await ada.activates("Save channel");
    await ada.sees("Saved the channel");
    expect(activity().at(-1)).toContain("added the channel lts");
  });

  test.runIf(IS_FULL)(
    "retries the rollbacks among 10,000 hosts, exports all hosts, and makes room in a full service",
    async () => {
      const fleet = await haltedFleet(10_000);
      await fleet.ask(
        byAda({ kind: "configure", settings: { ...DEFAULT_SETTINGS, hostsMax: 10_000 } }),
      );
      await fleet.ask(omaha("late", "1.0.0"));
      await visit("#/", fleet);
      await ada.activates("See its failures");
      await ada.activates("Retry all where the host went back");
      await ada.sees("Retry 2 hosts?");
      await ada.activates("Retry");
      await ada.sees("2 hosts may try again when the release is resumed");
      expect([...fleet.state.service.denied]).toEqual([]);

      await ada.types("gh");
      await ada.activates("Sort by State");
      await ada.sees(/1 to 50 of 10,000 hosts.*Last heard =HYPERLINK/);
      const [, ...all] = await exported("Export CSV");
      expect(all).toHaveLength(10_000);
      expect(all[0]?.slice(0, 3)).toEqual([`'${ODD_NAMES[0]}`, "m10", "failed"]);
      await ada.activates("Select web-12", " ");
      await ada.types("jx");
      await ada.sees("2 selected");
      await ada.inspect("screen-selection", 1280);
      expect((await exported("Export 2")).map(([name]) => name)).toEqual([
        "name",
        "web-12",
        "web-13",
      ]);

      await ada.types("gf");
      await ada.sees(/limit of 10000 hosts .*Latest hosts: late/);
      await ada.activates("See the hosts that are silent");
      await ada.sees("of 9,999 hosts");
      await ada.fills({ Platform: "vm" });
      await ada.activates("Select all 3,333");
      await ada.activates("Forget");
      await ada.sees("Forget 3,333 hosts?");
      await ada.activates("Forget");
      await ada.sees("No host matches");
      expect(hostCount(fleet.state)).toBe(6_667);
    },
  );

  test("adds the group that a host asks for, adds a release from its payload alone, and pauses it", async () => {
    await visit("#/refused", await haltedFleet(30));
    await ada.activates("Add group for edge");
    await ada.activates("Save group");
    await ada.sees("Saved the group");
    await ada.types("ge");
    await ada.activates("Add release");
    await ada.sees("5.0.0/update.gz");
    await ada.fills({ Payload: "arm" });
    await ada.reaches("SHA-256");
    await ada.activates("Save release");
    await ada.activates("Publish 5.0.0 for aarch64");
    await ada.fills({ Channel: "edge" });
    await ada.activates("Approve and start");
    await ada.sees("Published 5.0.0");
    const { request, contact } = omaha("edge-1", "1.0.0");
    const { updateCheck } = await service.ask({
      kind: "omaha",
      request: { ...request, track: "edge" },
      contact: { ...contact, arch: "aarch64" },
    });
    expect(updateCheck).toMatchObject({ manifest: { version: "5.0.0" } });
    await visit(`#/release?${APP}&version=5.0.0`);
    await ada.activates("Pause the release");
    await ada.sees("It is paused in edge");
  });

  test.runIf(IS_FULL)(
    "makes three groups with the defaults, and a release that always fails reaches at most 2 of 1,000 hosts",
    async () => {
      const fresh = memoryPort({ profile: "fixed", epoch: Date.UTC(2026, 0, 5) * 1_000 });
      for (const change of [...firstChanges(), FLATCAR.release("2.0.0", PAYLOAD)])
        await fresh.ask(byAda(change));
      await visit("#/", fresh);
      const tracks = ["a", "b", "c"];
      for (const track of tracks) {
        await ada.types("gg");
        await ada.activates("Add group to Flatcar");
        await ada.fills({ Name: track, Track: track });
        await ada.activates("Save group");
        await ada.sees(`GROUP=${track}`);
      }
      const hosts = Array.from({ length: 1_000 }, (_, index) => index);
      const ask = (index: number, event?: Parameters<typeof omaha>[2]) => {
        const question = omaha(`m${index}`, "1.0.0", event);
        return fresh.ask({
          ...question,
          request: { ...question.request, track: tracks[index % 3] ?? "" },
        });
      };
      for (const index of hosts) await ask(index);
      await visit(`#/releases?${APP}`);
      await ada.activates("Publish 2.0.0");
      await ada.activates("Start rollout");
      await ada.sees("Published 2.0.0");
      const reached = new Set<number>();
      for (let hour = 0; hour < 24; hour++) {
        // All check before the first failure is known, and each hour another host is first.
        const granted: number[] = [];
        for (const index of hosts.map((one) => (one + hour) % hosts.length))
          if ((await ask(index)).updateCheck?.status === "ok") granted.push(index);
        for (const index of granted) {
          reached.add(index);
          await ask(index, { type: 3, result: 0, errorCode: ERROR_CODE.payloadHashMismatch });
        }
        fresh.advance(HOUR);
      }
      console.log(`the release has reached ${reached.size} of ${hosts.length} hosts`);
      expect([1, 2]).toContain(reached.size);
      await visit("#/");
      await ada.sees(/2\.0\.0 is halted in \d groups/);
    },
  );
});
