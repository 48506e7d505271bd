import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { send } from "../../adapters/protocols/web/testing/client.js";
import { startUpdateService } from "../../adapters/update-service/testing/process.js";
import { FLATCAR } from "../../core/operate/update-server/testing/questions.js";
import { orrery, PROGRAM, scratch } from "../testing/program.js";

const { at } = scratch();

test("a token that is added beside the service signs its changes until it is revoked, a reload ends nothing, and the log verifies", async () => {
  const data = at("data");
  const service = await startUpdateService(PROGRAM, data);
  onTestFinished(async () => void (await service.stop()));
  expect(service.output()).toContain(`SERVER=${service.url}/v1/update/\nGROUP=stable`);
  const tokens = (...words: string[]) =>
    orrery("update-service", "token", ...words, "--data", data);
  const token = (await tokens("add", "bea", "--role", "admin")).out.trim();
  const inZone = async (timezone: string) =>
    (
      await send(service.url, "POST /ui/change", {
        token,
        body: FLATCAR.policy({ officeHours: true, timezone }),
      })
    ).status;
  expect([await inZone("Europe/Berlin"), await inZone("Europe/Atlantis")]).toEqual([200, 400]);
  service.child.kill("SIGHUP");
  await tokens("revoke", "bea");
  expect(await inZone("UTC")).toBe(401);
  expect(await service.stop()).toBe(0);
  const log = `${data}/log/00000001.orlog`;
  expect(readFileSync(log, "utf8")).toContain('"author":"bea"');
  expect(readFileSync(`${data}/tokens/admin.json`, "utf8")).not.toContain(service.token);
  expect(await orrery("verify", log)).toMatchObject({
    code: 0,
    out: expect.stringContaining("give the same"),
  });
});

test("a header with the user's name needs a proxy, and a wrong option creates nothing", async () => {
  const ended = await orrery(
    "update-service",
    "--data",
    at("none"),
    "--proxy-user-header",
    "X-User",
  );
  expect(ended).toMatchObject({ code: 2, err: expect.stringContaining("no --proxy") });
  expect(existsSync(at("none"))).toBe(false);
});

test("the password of a database is in no message, whatever is wrong with the command", async () => {
  for (const words of [
    ["update-service", "--data", "mysql://me:s3cret@127.0.0.1/updates"],
    ["update-service", "--data", "postgres:me:s3cret@127.0.0.1/updates"],
    ["update-service", "--data", "postgres://me:1#s3cret@127.0.0.1/updates"],
    ["verify", "postgres://me:s3cret@127.0.0.1/updates"],
  ]) {
    const { code, out, err } = await orrery(...words);
    expect([code, out, err.includes("s3cret")]).toEqual([2, "", false]);
    expect(err).toMatch(/postgres:\/\/USER|update-service copy/);
  }
});

test("a window that was not understood stays among the problems", async () => {
  writeFileSync(at("kubectl"), `#!/bin/sh\necho '{"kind":"List","items":[]}'\n`, { mode: 0o755 });
  writeFileSync(at("window.yaml"), "reboot:\n  days: [Sat]\n  timezone: Europe/Berln\n");
  const program = ["env", `PATH=${at("")}:${process.env.PATH}`, "KUBECONFIG=/dev/null", ...PROGRAM];
  const flags = ["--context", "mock", "--drain-policy", at("window.yaml")];
  const { url, token, stop } = await startUpdateService(program, at("window"), ...flags);
  onTestFinished(async () => void (await stop()));
  const { json } = await send(url, "GET /api/status", { token });
  expect(json.problems).toContainEqual(
    expect.stringMatching(/window\.yaml:3 .*Berln.*reboot at any time/),
  );
});
