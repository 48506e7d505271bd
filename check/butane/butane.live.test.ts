/** The image has this machine's Redis. */

import { mkdirSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { shellIn } from "../../bin/testing/shell.js";
import { IS_FULL } from "../../core/kernel/testing/sample.js";
import { whyNot } from "../../property-tests/live/needs.js";
import { buildImage, layerOfMachine } from "../../sim/images/testing.js";

const { folder, at, file } = scratch();

const INSTALL = "\n[Install]\nWantedBy=multi-user.target\n";
const STORE = "--ports 6379 --write 'SET {key} {value}' --read 'GET {key}'";
const REHEARSAL = `--image db:1=db.tar --copies 2 ${STORE} --rollout policy.yaml`;

function quadlet(volume: string): string {
  const inline = `[Container]\nImage=docker.io/library/db:1\nPublishPort=6379:6379\nVolume=${volume}${INSTALL}`;
  const files = [{ path: "/etc/containers/systemd/db.container", contents: { inline } }];
  return `variant: fcos\nversion: 1.5.0\nstorage: ${JSON.stringify({ files })}\n`;
}

const DOCKER = JSON.stringify({
  ignition: { version: "3.3.0" },
  systemd: {
    units: [
      {
        name: "db.service",
        enabled: true,
        contents: `[Service]\nExecStart=/usr/bin/docker run --rm --name db -p 6379:6379 -v /var/lib/db:/data db:1\nExecStop=/usr/bin/docker stop db\nRestart=always${INSTALL}`,
      },
    ],
  },
});

const orrery = (words: string) => shellIn(folder, `orrery ${words} 2>&1`);

describe.skipIf(whyNot("databases"))("a config as the subject", () => {
  afterAll(() => void vi.unstubAllEnvs());
  beforeAll(async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    const command = "redis-server --dir /data --protected-mode no --hz 1 --appendonly yes";
    await buildImage(at("db.tar"), {
      layers: [layerOfMachine("redis-server"), { "/data": {} }],
      settings: { Entrypoint: command.split(" ") },
    });
    file("policy.yaml", "reboot: { max_reboots: 1, healthy: { unit: db.service } }\n");
  });

  test("a quadlet with its volume in the wrong place loses a write, and the report says why", async () => {
    file("node.bu", quadlet("db:/srv"));
    const { code, out } = await orrery(`run -q node.bu ${REHEARSAL}`);
    expect(out).toMatch(/was removed with it, because it was on no named volume/);
    expect(code).toBe(1);
  });

  test.runIf(IS_FULL)(
    "a docker unit of an Ignition config keeps its writes, and the log verifies",
    async () => {
      file("node.ign", DOCKER);
      const { code, out } = await orrery(
        `run -q node.ign ${REHEARSAL} --out run.orlog 2>&1 && orrery verify run.orlog`,
      );
      expect(out).toContain("4230.2.1");
      expect(code, out).toBe(0);
    },
  );

  test.runIf(IS_FULL)(
    "the rootless quadlet of a user who lingers runs, from a file of --files-dir",
    async () => {
      mkdirSync(at("files"));
      const keys = "Image=db:1\nPublishPort=6379:6379\nVolume=%h/db:/data";
      file("files/db.container", `[Container]\n${keys}\n[Install]\nWantedBy=default.target\n`);
      const path = "/home/core/.config/containers/systemd/db.container";
      const run = (...others: object[]) => {
        const files = [{ path, contents: { local: "db.container" } }, ...others];
        file("node.bu", `variant: fcos\nversion: 1.5.0\nstorage: ${JSON.stringify({ files })}\n`);
        return orrery(`run -q node.bu --files-dir files ${REHEARSAL}`);
      };
      const { code, out } = await run({ path: "/var/lib/systemd/linger/core" });
      expect([code, out]).toEqual([0, expect.stringMatching(/^Passed: no write was lost/)]);
      expect((await run()).out).toMatch(/expected a user who lingers.*starts no container/s);
    },
  );

  test.each([
    ["--image db:1=none.tar", /node.bu:3:1: .*docker save -o db.tar docker.io\/library\/db:1/],
    ["--image db:1=db.tar --image bd=db.tar", /no use for the image bd/],
    ["--without db", /a config that starts no container/],
    ["--image db=db.tar --without web", /no unit web.service; expected db.service/],
  ])("%s is refused", async (words, message) => {
    file("node.bu", quadlet("db:/data"));
    const { code, out } = await orrery(`check node.bu ${words} ${STORE}`);
    expect([code, out]).toEqual([2, expect.stringMatching(message)]);
  });
});
