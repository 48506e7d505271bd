import { execFileSync } from "node:child_process";
import { chmodSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { beforeAll, describe, expect, test } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { cluster, isolated } from "../../../check/cluster/index.js";
import { IS_FULL, sampled } from "../../../core/kernel/testing/sample.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { postgresFolder } from "../../../property-tests/live/postgres-server.js";
import { THIS_THREAD } from "../../runs/index.js";

const { folder, at, file } = scratch();
const STORE = `/usr/bin/python3 ${fileURLToPath(new URL("testing/sql-store.py", import.meta.url))}`;
const PG = createRequire(import.meta.url).resolve("pg");
const HTTP = { ports: [5000], write: "PUT /{key} {value}", read: "GET /{key}" };
const REDIS = { ports: [6379], write: "SET {key} {value}", read: "GET {key}" };
const ETCD = {
  ports: [2379],
  write: 'POST /v3/kv/put {"key":"{key}","value":"{value}"}',
  read: 'POST /v3/kv/range {"key":"{key}"}',
};

/** The lazy settings keep their writes for long, so that one seed is enough. */
const DATABASES = [
  ["Redis", "db: redis-server --appendonly yes --appendfsync $MODE", REDIS, "no", "always"],
  // With FULL and a rollback journal, a power loss can bring the journal back, as SQLite's manual says.
  ["SQLite", `db: ${STORE} sqlite $MODE`, HTTP, "OFF", "EXTRA"],
  ["etcd", "db: etcd --unsafe-no-fsync=$MODE", ETCD, "true", "false"],
  [
    "PostgreSQL",
    `web: ${STORE} postgres\ndb: ${postgresFolder()}/postgres -D pg -c wal_writer_delay=10s -c synchronous_commit=$MODE`,
    HTTP,
    "off",
    "on",
  ],
  [
    "PostgreSQL with the sample client",
    `db: ${postgresFolder()}/postgres -D pg -c wal_writer_delay=10s -c synchronous_commit=$MODE`,
    { ports: [5432], client: new URL("../../../samples/postgres-client.mjs", import.meta.url) },
    "off",
    "on",
  ],
  [
    "MariaDB",
    `web: ${STORE} mariadb\ndb: mariadbd --no-defaults --datadir=${at("maria")} --innodb-flush-log-at-timeout=10 --innodb-flush-log-at-trx-commit=$MODE`,
    HTTP,
    "0",
    "1",
  ],
] as const;

describe.skipIf(whyNot("databases"))("after a power loss", () => {
  beforeAll(() => {
    chmodSync(folder, 0o777);
    // initdb refuses root.
    const user = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};
    const options = { cwd: folder, stdio: "ignore", ...user } as const;
    execFileSync(`${postgresFolder()}/initdb`, ["--no-sync", "-U", "app", "pg"], options);
    execFileSync(`${postgresFolder()}/postgres`, ["--single", "-D", "pg", "postgres"], {
      ...options,
      stdio: "pipe",
      input: "CREATE ROLE postgres SUPERUSER LOGIN\n",
    });
    execFileSync(
      "mariadb-install-db",
      ["--no-defaults", `--datadir=${at("maria")}`, "--auth-root-authentication-method=normal"],
      options,
    );
  });

  test.each(sampled(DATABASES))(
    "%s has its writes only with its durable setting",
    async (_, lines, workload, lazy, durable) => {
      // A power loss at a numbered point leaves nothing to chance.
      const plan = [
        {
          at: "8s",
          for: "12s",
          kind: "crash-at-call",
          host: "db",
          unit: "server.service",
          point: 1,
        },
      ];
      const run = (MODE: string) => {
        const { scenario } = cluster({ duration: "40s", faults: { plan } })
          .procfile(file("Procfile", lines), { environment: { MODE } })
          .workload(workload);
        return THIS_THREAD.run({ scenario, seed: 1, plan: null, ends: "failure" });
      };
      const { tested } = await run(durable);
      expect(tested).toMatchObject({ workload: { audited: 1 }, faults: [{ struck: 1 }] });
      expect(tested?.programs.flatMap(({ refused = [] }) => refused)).toEqual([]);
      expect((await run(lazy)).first?.name).toMatch(
        /no confirmed write is lost|takes writes again/,
      );
    },
  );

  test.runIf(IS_FULL)(
    "the sample's transactions of PostgreSQL are serializable, but not at repeatable read",
    async () => {
      const sample = readFileSync(
        new URL("../../../samples/postgres-lists.mjs", import.meta.url),
        "utf8",
      );
      const check = (level: string) =>
        cluster({
          duration: "36s",
          faults: { plan: [{ at: "6s", for: "1s", kind: "crash", host: "db" }] },
        })
          .procfile(file("Procfile", `db: ${postgresFolder()}/postgres -D pg`))
          .workload({
            ports: [5432],
            transactions: true,
            client: file(
              "lists.mjs",
              sample.replace("SERIALIZABLE", level).replace('"pg"', JSON.stringify(PG)),
            ),
          })
          .always("isolated", isolated("serializable"))
          .check({ seed: 1, tested: true });
      const { workload } = await check("SERIALIZABLE");
      expect(workload?.transactions).toMatchObject({ committers: ["db"], audited: 1 });
      await expect(check("REPEATABLE READ")).rejects.toThrow(/^a write skew/);
    },
  );
});
