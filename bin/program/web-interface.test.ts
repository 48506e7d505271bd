import { createHash } from "node:crypto";
import { mkdirSync } from "node:fs";
import { describe, expect, onTestFinished, test } from "vitest";
import { send } from "../../adapters/protocols/web/testing/client.js";
import { omahaXml } from "../../adapters/update-service/testing/omaha-xml.js";
import { startUpdateService } from "../../adapters/update-service/testing/process.js";
import type { Overview } from "../../core/dashboard/index.js";
import { DAY, HOUR, SECOND } from "../../core/kernel/index.js";
import { ERROR_CODE, type OmahaEvent } from "../../core/models/update/index.js";
import { FLATCAR, omaha } from "../../core/operate/update-server/testing/questions.js";
import { Operator } from "../../viz/dashboard/testing/operator.js";
import { BrowserPage, findChromium } from "../../viz/page/testing/browser.js";
import { orrery, PROGRAM, scratch, spawned, start } from "../testing/program.js";

const { at, file } = scratch();
const chromium = findChromium();
// Continuous integration has it.
const isSkipped = chromium === null && process.env.ORRERY_WITNESS_REQUIRED !== "1";
if (isSkipped) console.log("chromium is not installed; the tests of the web interface are skipped");

const MARKUP = "<img src=x onerror=console.error(1)>";
const sha256 = (form: "hex" | "base64") => createHash("sha256").update("payload").digest(form);

async function open(address: string): Promise<Operator> {
  const page = await BrowserPage.open(chromium ?? "chromium", address);
  onTestFinished(() => page.close());
  return new Operator(page);
}

async function serve(folder: string) {
  const service = await startUpdateService(PROGRAM, at(folder));
  onTestFinished(async () => void (await service.stop()));
  const { url, token } = service;
  return {
    ...service,
    overview: async (): Promise<Overview> => (await send(url, "GET /ui/overview", { token })).json,
    /** Sends a host's check or event. Host 1 has markup as its alias. */
    async host(index: number, event?: OmahaEvent): Promise<string> {
      const alias = index === 1 ? MARKUP.replace("<", "&lt;").replace(">", "&gt;") : `web-${index}`;
      const body = omahaXml(omaha(`machine${index}`, "1.0.0", event), alias);
      return (
        await send(url, "POST /v1/update/", { body, headers: { "content-type": "text/xml" } })
      ).text;
    },
  };
}

describe.skipIf(isSkipped)("with the keyboard alone", () => {
  test("an admin adds a release, reads its forecast, starts it, sees it halt, learns why a host waits, and aborts", async () => {
    const { url, token, host } = await serve("story");
    mkdirSync(at("story/payloads/2.0.0"), { recursive: true });
    file("story/payloads/2.0.0/update.gz", "payload");
    const ada = await open(`${url}/#token=${token}`);
    await ada.sees(`SERVER=${url}/v1/update/`);
    expect(await ada.page.evaluate("location.href")).toBe(`${url}/#/`);
    for (let index = 1; index <= 6; index++) await host(index);
    await ada.sees("6 hosts are offered no release");

    await ada.activates("Releases");
    await ada.activates("Add release");
    await ada.sees("2.0.0/update.gz");
    await ada.fills({ Payload: "2" });
    await ada.reaches("SHA-256");
    await ada.review("release");
    await ada.activates("Save release");
    await ada.sees("waits for approval");
    await ada.review("releases");

    await ada.activates("Publish 2.0.0");
    await ada.sees(/6 hosts will run 2\.0\.0.*Done after \d.*bad release.*Limited by/);
    await ada.review("publish");
    await ada.activates("Edit policy");
    await ada.fills({ "Per period of": "3h" });
    await ada.activates("Safe mode", " ");
    await ada.fills({ "Soak time": "0s" });
    await ada.sees(/will run.*Present policy New policy Done after \d.*2 updates per 3 h/);
    await ada.review("policy");
    await ada.activates("Save policy");
    await ada.sees("at most 2 hosts at a time and per 3 h");
    expect(await host(1)).toContain("noupdate");
    await ada.activates("Approve and start rollout");
    await ada.sees("The rollout of 2.0.0 to stable is running");

    for (const index of [1, 2]) expect(await host(index)).toContain(sha256("base64"));
    await ada.types("/web-3");
    await ada.sees(/1 host .*limit of 2 updates in 3 h\. At least until .*\(in [23] h/);
    await ada.review("hosts");
    await ada.activates("Overview");
    const errorCode = ERROR_CODE.payloadHashMismatch;
    for (const index of [1, 2]) await host(index, { type: 3, result: 0, errorCode });
    await ada.sees("The rollout of 2.0.0 to stable is halted");
    await ada.review("overview");

    await ada.activates("4 waiting");
    await ada.activates("web-3");
    await ada.sees(/Waits for 2\.0\.0, because the rollout of this version was halted\..*History/);
    await ada.review("host");
    await ada.activates("Rollout 1");
    await ada.sees(
      `${MARKUP} 127.0.0.1 failed The update to 2.0.0 failed: the payload had the wrong hash`,
    );
    await ada.sees("done by the forecast");
    await ada.review("rollout");
    await ada.activates("Abort");
    await ada.sees("cannot be resumed");
    await ada.review("abort");
    await ada.activates("Abort");
    await ada.sees("admin aborted the rollout of 2.0.0");

    expect([...ada.findings, ...ada.page.errors]).toEqual([]);
    expect(ada.page.requests.filter((address) => !address.startsWith(`${url}/`))).toEqual([]);
  });

  test("a form keeps what it doesn't show, a viewer is offered no change, and a lost connection is shown", async () => {
    const { url, token, host, overview, stop } = await serve("roles");
    const waves = [
      { at: 0, share: 333_333, machines: ["machine1"] },
      { at: DAY + 1.5 * SECOND, share: 1_000_000 },
    ];
    const rules = { waves, halt: { rate: 70_001 }, remembersFailures: true };
    await host(1);
    for (const body of [
      FLATCAR.policy(rules),
      FLATCAR.release("2.0.0", { url: "https://dl.test/", sha256: sha256("base64") }),
      FLATCAR.publish("2.0.0"),
    ]) {
      await send(url, "POST /ui/change", { token, body });
    }
    const user = await open(`${url}/#/group?app=${FLATCAR.appId}&id=${FLATCAR.group.id}`);
    await user.fills({ Token: token });
    await user.activates("Sign in");
    await user.activates("Edit policy");
    await user.fills({ "Update timeout": "2" });
    await user.sees('Found "2"; expected a duration');
    await user.types("h");
    await user.activates("Save policy");
    await user.sees("Update timeout 2 h");
    await user.types("ge");
    await user.activates("Add release");
    await user.fills({
      Version: "2.0.0",
      URL: "/payloads/3.0.0",
      Size: "7",
      "SHA-256": sha256("hex"),
    });
    await user.activates("Save release");
    await user.sees("There is a release 2.0.0 for amd64 already");
    await user.fills({ Version: "3.0.0" });
    await user.activates("Save release");
    await user.sees("waits for approval");
    expect((await overview()).apps.find(({ id }) => id === FLATCAR.appId)).toMatchObject({
      groups: [{ policy: { ...rules, updateTimeout: 2 * HOUR } }],
      releases: [{ url: "/payloads/3.0.0/", sha256: sha256("base64") }, {}],
    });

    const tokens = (...words: string[]) =>
      orrery("update-service", "token", ...words, "--data", at("roles"));
    const viewer = (await tokens("add", "vic", "--role", "viewer")).out.trim();
    await tokens("revoke", "admin");
    await user.sees("The token is unknown or revoked");
    await user.fills({ Token: viewer });
    await user.activates("Sign in");
    await user.sees("vic (read only)");
    expect(await user.buttons()).toEqual(["Flatcar", "Fedora CoreOS"]);
    for (const keys of ["gg", "gb", "go"]) {
      await user.types(keys);
      expect(await user.buttons()).toEqual([]);
    }
    await stop();
    await user.sees(/Connection lost\..*2\.0\.0 to stable/);
  });

  test("a simulated cluster has its speed and its faults as buttons", async () => {
    const { child, ended } = start(
      "serve",
      "update/groups",
      "--web",
      "--port=0",
      "--update-port=0",
    );
    onTestFinished(async () => void (child.kill() && (await ended)));
    const link = await new Promise<string>((resolve, reject) => {
      child.stderr?.on("data", (text: string) => text.match(/http\S+#token=\S+/)?.forEach(resolve));
      void ended.then(({ err }) => reject(new Error(err)));
    });
    const ada = await open(link);
    await ada.activates("Cluster");
    await ada.sees("is the leader");
    await ada.activates("1×");
    await ada.activates("Cut power");
    await ada.reaches("Power on");
    // Each button names its command.
    const command = String(await ada.page.evaluate("document.activeElement.title"));
    expect(await spawned("sh", ["-c", command]).ended).toMatchObject({ code: 0 });
    await ada.finds(`!front.innerText.includes("Power on")`);
    await ada.review("cluster");

    // The page offers all but applications, which the scenario fixes.
    await ada.types("ge");
    await ada.reaches("Add channel");
    expect(String(await ada.buttons())).not.toContain("application");
    await ada.types("gg");
    await ada.types("j");
    await ada.page.press("Enter");
    await ada.activates("Edit policy");
    await ada.fills({ "Failed hosts": "3", Stage: "1" });
    await ada.activates("Save policy");
    await ada.sees(/Halt rules 3 failed hosts.*Stage 1/);
    expect([...ada.findings, ...ada.page.errors]).toEqual([]);
  });
});
