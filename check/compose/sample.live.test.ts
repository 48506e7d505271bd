/** Checks samples/compose. The images are made of this machine's Node and Redis, in place of those that Docker would get. */

import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { shellIn } from "../../bin/testing/shell.js";
import { IS_FULL } from "../../core/kernel/testing/sample.js";
import { whyNot } from "../../property-tests/live/needs.js";
import { buildImage, layerOfMachine } from "../../sim/images/testing.js";

const { folder, at } = scratch();

const CHECK = "orrery check compose --image web=web.tar --image db=db.tar --seeds 1 --workers 1";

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

  test("takes no more writes after its database is killed, and only then", async () => {
    const { code, out } = await shellIn(folder, CHECK);
    expect([code, out]).toEqual([
      1,
      expect.stringMatching(/^FAIL +db is killed +web never connected to db again/m),
    ]);
    expect(out).toMatch(
      /^web never connected .* its only connection at server.mjs:\d+; use a pool/m,
    );
    expect(out).toMatch(/^ok +web loses power/m);
    expect(out).toMatch(
      /compose: compose.yaml\n +image:\n +- web=..\/web.tar.*ports: 3000\n +write: POST \/notes/s,
    );
  });

  test.runIf(IS_FULL)(
    "has trials of requests, and their report has the statements of its containers",
    async () => {
      const files = "--compose compose/compose.yaml --image web=web.tar --image db=db.tar";
      const requests = `--step 'POST /notes {"text":"{value}"}' --view 'GET /notes/{id}'`;
      const { code, out } = await shellIn(folder, `orrery check ${files} ${requests} --workers 1`);
      expect([code, out]).toEqual([
        1,
        expect.stringMatching(
          /^Failed: the service does not recover.*\nweb lost its connection before "SET /,
        ),
      ]);
    },
  );

  test.runIf(IS_FULL)("survives all drills with RECONNECT", async () => {
    const { code, out } = await shellIn(folder, `${CHECK} --env RECONNECT=1`);
    expect([code, out]).toEqual([0, expect.stringMatching(/^ok +containers are replaced/m)]);
  });
});
