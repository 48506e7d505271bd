/** The images have this machine's PostgreSQL, Redis and shell. */

import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { IS_FULL } from "../../core/kernel/testing/sample.js";
import { whyNot } from "../../property-tests/live/needs.js";
import { postgresFolder } from "../../property-tests/live/postgres-server.js";
import { buildImage, layerOfMachine } from "../../sim/images/testing.js";
import { scratch } from "../testing/program.js";
import { shellIn } from "../testing/shell.js";

const { folder, at, file } = scratch();
const orrery = (words: string) => shellIn(folder, `orrery ${words} </dev/null`);

beforeAll(() => void vi.stubEnv("XDG_CACHE_HOME", at("cache")));
afterAll(() => void vi.unstubAllEnvs());

describe.skipIf(whyNot("databases"))("a shell in containers", () => {
  test.runIf(IS_FULL)(
    "psql finds the rows of its moment in Compose, with the image's programs or with this machine's",
    async () => {
      const bin = postgresFolder() ?? "";
      const programs = ["postgres", "initdb", "psql"].map((name) => `${bin}/${name}`);
      const shared = [`${bin}/../lib/plpgsql.so`, `${bin}/../lib/dict_snowball.so`].map(
        (path) => new URL(path, "file:").pathname,
      );
      const own = {
        "/etc/passwd": "pg:x:70:70::/data:/bin/sh\n",
        "/data": { owner: 70, mode: 0o700 },
        "/tmp": { mode: 0o777 },
      };
      await buildImage(at("pg.tar"), {
        layers: [
          layerOfMachine(
            ...programs,
            ...shared,
            "/usr/share/postgresql",
            "/usr/share/zoneinfo",
            "/bin/sh",
            "sleep",
          ),
          own,
        ],
        settings: {
          User: "pg",
          Env: [
            `PATH=${bin}:/usr/bin:/bin`,
            "PGDATA=/data",
            "PGHOST=localhost",
            "PGUSER=pg",
            "PGDATABASE=postgres",
          ],
        },
        name: "pg:1",
      });
      file(
        "compose.yaml",
        `services:
  db:
    image: pg:1
    restart: always
    ports: ["5432:5432"]
    volumes: [data:/data]
    command: [sh, -c, "test -e /data/PG_VERSION || { initdb -A trust -U postgres && echo 'host all all all trust' >>/data/pg_hba.conf; }; exec postgres -h '*' -k /tmp"]
    environment: [PGUSER=postgres]
volumes: { data: {} }`,
      );
      const client = new URL("../../samples/postgres-client.mjs", import.meta.url).pathname;
      const run = await orrery(
        `run -q --compose compose.yaml --image pg:1=pg.tar --ports 5432 --client ${client} --faults none --out pg.orlog`,
      );
      expect(run).toMatchObject({ code: 0 });
      const inDb = (time: string, rest: string) =>
        orrery(`shell pg.orlog --host db --at ${time} --plugin ${client} ${rest}`);
      const count = "psql -Atc 'select count(*) from orrery'";
      const [early, late] = [await inDb("20s", `-- ${count}`), await inDb("30s", `-- ${count}`)];
      expect(Number(early.out)).toBeGreaterThan(0);
      expect(Number(late.out)).toBeGreaterThan(Number(early.out));
      expect((await inDb("20s", `--tools -- ${count}`)).out).toBe(early.out);
    },
  );

  test("a pod without sh gets this machine's programs, with its own network and files", async () => {
    await buildImage(at("redis.tar"), {
      layers: [layerOfMachine("redis-server"), { "/data": {} }],
      name: "redis:1",
    });
    const container =
      "{ name: redis, image: 'redis:1', command: [redis-server, --dir, /data, --appendonly, 'yes', --protected-mode, 'no', --hz, '1'], volumeMounts: [{ name: data, mountPath: /data }] }";
    file(
      "pods.yaml",
      `apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  volumeClaimTemplates: [{ metadata: { name: data } }]
  template: { metadata: { labels: { app: db } }, spec: { containers: [${container}] } }
---
apiVersion: v1
kind: Service
metadata: { name: db }
spec: { selector: { app: db }, ports: [{ port: 6379 }] }`,
    );
    const client = "--ports 6379 --write 'SET {key} {value}' --read 'GET {key}'";
    await orrery(
      `run -q --manifests pods.yaml --image redis:1=redis.tar ${client} --faults none --out pods.orlog`,
    );
    const look =
      "redis-cli -h localhost get kq000001; grep -rho vq000001 /container/data; cat /proc/1/comm /etc/hostname";
    const { out, err } = await orrery(`shell pods.orlog --host db-0 --at 30s -- '${look}'`);
    expect(err).toContain("db-0/redis has no sh");
    expect(out).toBe("vq000001\nvq000001\nredis-server\ndb-0\n");
  });
});
