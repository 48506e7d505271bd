/** Follows docs/guides/compose.md. The images are made of this machine's Node and Redis, in place of those that Docker would get. */
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { shellIn } from "../../../bin/testing/secrets.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { buildImage, layerOfMachine } from "../../../sim/images/testing.js";

const { folder, at } = scratch();

const RUN = `orrery run -q --rules 3 --compose compose/compose.yaml --image web=web.tar --image db=db.tar \
  --write 'POST /notes {"text":"{value}"}' --read 'GET /notes/{id}' \
  --fault-plan '[{at: 25s, for: 1s, kind: crash, host: db}]' --audit-at 30s`;

describe.skipIf(whyNot("databases"))("the sample for Compose", () => {
  beforeAll(async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    await shellIn(folder, "orrery samples .");
    const own = {
      "/app/server.mjs": readFileSync(at("compose/server.mjs"), "utf8"),
      "/etc/nsswitch.conf": "hosts: files dns\n",
    };
    await buildImage(at("web.tar"), {
      layers: [layerOfMachine(process.execPath), own],
      settings: { Cmd: [process.execPath, "server.mjs"], WorkingDir: "/app" },
    });
    await buildImage(at("db.tar"), {
      layers: [layerOfMachine("redis-server")],
      settings: { WorkingDir: "/data" },
    });
  });
  afterAll(() => void vi.unstubAllEnvs());

  test("takes no more writes after its database has lost power", async () => {
    expect(await shellIn(folder, RUN)).toMatchObject({
      code: 1,
      out: expect.stringContaining("the connection is closed"),
    });
  });

  test("survives that with RECONNECT", async () => {
    expect(await shellIn(folder, `${RUN} --env RECONNECT=1`)).toMatchObject({ code: 0 });
  });
});
