import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import { offerFor } from "../../adapters/update-service/testing/moving-in.js";
import { omahaXml } from "../../adapters/update-service/testing/omaha-xml.js";
import { APP, publish } from "../../adapters/update-service/testing/served.js";
import { omaha } from "../../core/operate/update-server/testing/questions.js";
import { orrery, scratch } from "../testing/program.js";
import { serviceForTest } from "../testing/service-with-release.js";

const { at, file } = scratch();

// Another service stands in for Nebraska, because it demands a token.
test("import ends with 2 without a token, 0 for a whole catalog, and 1 if it names a package", async () => {
  const old = await serviceForTest(at("old"));
  await publish(old, "2.0.0");
  const command = ["update-service", "import", old.url];
  expect(await orrery(...command, "--data", at("new"))).toMatchObject({
    code: 2,
    err: expect.stringContaining("--token-file"),
  });
  expect(existsSync(at("new"))).toBe(false);
  command.push("--token-file", file("old-token", `${old.token}\n`));
  expect(await orrery(...command, "--data", at("new"))).toMatchObject({ code: 0, err: "" });

  const own = await serviceForTest(at("new"), "--api-endpoint-suffix", "/s3cret/");
  const check = omahaXml(omaha("a", "1.0.0"));
  expect(await offerFor(own.url, check, "s3cret")).toContain('<manifest version="2.0.0"');
  expect(own.output()).not.toContain("s3cret");
  await expect(publish(own, "3.0.0", { url: "3.0.0" })).rejects.toThrow("has no file payloads/");
  const { channels, id: appId } = await own.api(`GET ${APP}`);
  const [{ id: releaseId }] = (await own.api(`GET ${APP}/packages`)).packages;
  const change = { kind: "publish", appId, channelId: channels[0].id, releaseId };
  await expect(own.api("POST /ui/change", change)).rejects.toThrow("has no file payloads/");

  await publish(old, "3.0.0");
  const to = ["--into", own.url, "--into-token-file", file("own-token", own.token)];
  expect(await orrery(...command, ...to)).toMatchObject({
    code: 1,
    out: expect.stringContaining("package 3.0.0 (amd64): There is a release 3.0.0"),
  });
});
