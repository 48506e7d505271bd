/** Follows the commands in samples/patroni/db.yaml, with single runs in place of its check. */

import { cpSync, readFileSync, symlinkSync } from "node:fs";
import { resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { scratch } from "../../../../bin/testing/program.js";
import { shellIn } from "../../../../bin/testing/shell.js";
import { IS_FULL } from "../../../../core/kernel/testing/sample.js";
import { whyNot } from "../../../../property-tests/live/needs.js";
import { buildPatroni } from "./testing/patroni.js";

const { folder, at, file } = scratch();
const RUN = "orrery run -q --api --image patroni:1=patroni.tar --client client.mjs --seed 2";

describe.skipIf(whyNot("kubernetes") ?? whyNot("patroni"))("three pods of Patroni", () => {
  beforeAll(async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    cpSync("samples/patroni", folder, { recursive: true });
    symlinkSync(resolve("node_modules"), at("node_modules"));
    await buildPatroni(at("patroni.tar"));
  });
  afterAll(() => void vi.unstubAllEnvs());

  test("lose no write in a rollout, and fail over within 10 s", async () => {
    const { code, out } = await shellIn(folder, `${RUN} --manifests db.yaml --require outage=10s`);
    expect([code, out]).toEqual([0, expect.stringMatching(/^Passed: no write was lost/)]);
  });

  test.runIf(IS_FULL).each([
    [false, /demot(?:ed|ing) self because DCS is not accessible/],
    [true, /continue to run as a leader because failsafe mode is enabled/],
  ])(
    "with failsafe_mode %s, the primary does without the API what the manual says",
    async (mode, line) => {
      const manifests = readFileSync(at("db.yaml"), "utf8");
      file("own.yaml", manifests.replace("failsafe_mode: false", `failsafe_mode: ${mode}`));
      const drill =
        "--fault-plan '[{at: 40s, for: 40s, kind: crash, host: kube-api}]' --audit-at 84s";
      const { code } = await shellIn(
        folder,
        `${RUN} --manifests own.yaml ${drill} --out ${mode}.orlog`,
      );
      const log = readFileSync(at(`${mode}.orlog`), "utf8");
      expect([code, line.test(log), /"requests":\{[^}]*"failed":0\b/.test(log)]).toEqual([
        0,
        true,
        mode,
      ]);
    },
  );
});
