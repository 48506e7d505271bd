import { mkdirSync, readFileSync } from "node:fs";
import { beforeAll, describe, expect, test } from "vitest";
import { deployment, object, service, textOf } from "../../check/manifests/testing/objects.js";
import { IS_FULL } from "../../core/kernel/testing/sample.js";
import { whyNot } from "../../property-tests/live/needs.js";
import { buildPatroni } from "../../sim/programs/pods/api/testing/patroni.js";
import { scratch } from "../testing/program.js";
import { shellIn } from "../testing/shell.js";

const { folder, at, file } = scratch();
const NOTES = readFileSync(new URL("../../check/client/testing/notes.py", import.meta.url), "utf8");
const FIRST = `CREATE TABLE notes (key text, body text, tag text)\nCREATE TABLE invoices (payer text)\n`;
const ADD = "ALTER TABLE notes ADD COLUMN color text";
const DROP = "ALTER TABLE notes DROP COLUMN tag";
const RENAME = "ALTER TABLE invoices RENAME COLUMN payer TO customer";
const REQUESTS = "--write 'PUT /{key} {value}' --read 'GET /{key}' --workers 1";
const NO_TAG =
  /^FAIL +old comes back +column "tag" .*does not exist, after ALTER TABLE notes DROP COLUMN tag$/m;
const POSTGRES = `initdb -U app -A trust -E UTF8 --no-sync; echo host all all all trust >/tmp/data/pg_hba.conf; exec postgres -h '*' -k /tmp`;
const OF_DB = { PATH: "/usr/lib/postgresql/15/bin:/bin", PGDATA: "/tmp/data" };
const URL_OF_DB = "postgres://app@db/postgres";

/** Writes the checkouts `old` and `next`. @param own - by name, further files of each */
function checkouts(step: string, own: (isNext: boolean) => Record<string, string>): void {
  for (const [name, steps] of [
    ["old", FIRST],
    ["next", FIRST + step],
  ] as const) {
    mkdirSync(at(name), { recursive: true });
    const files = { "notes.py": NOTES, "steps.sql": steps, ...own(name === "next") };
    for (const [path, text] of Object.entries(files)) file(`${name}/${path}`, text);
  }
}

const orrery = (words: string) => shellIn(folder, `orrery ${words}`);

describe.skipIf(whyNot("databases"))("the upgrade of a Procfile", () => {
  const WEB = "web: /usr/bin/python3 -B notes.py\n";
  const CHECK = `check --procfile old/Procfile --upgrade-to next --database postgres --ports 5000 --seeds 2 ${REQUESTS}`;

  test("a dropped column leaves no way back, and the command repeats that", async () => {
    checkouts(DROP, () => ({ Procfile: WEB }));
    const { code, out } = await orrery(`${CHECK} --junit junit.xml`);
    expect([code, out]).toEqual([1, expect.stringMatching(NO_TAG)]);
    expect(out).toMatch(/^ok +new replaces old .*\nok +new starts again /m);
    expect(readFileSync(at("junit.xml"), "utf8")).toMatch(/old comes back".*>\s*<failure/);
    const [, words] = /^reproduce:\n.*? (run .*)/m.exec(out) ?? [];
    const again = await orrery(`${words} --out run.orlog`);
    expect([again.code, again.out]).toEqual([1, expect.stringContaining(DROP)]);
    expect((await orrery(`${CHECK} --no-rollback`)).code).toBe(0);
  });

  test.runIf(IS_FULL)(
    "a migration in two commits fails, and a table without rows is named",
    async () => {
      checkouts(`${ADD}\n${RENAME}`, () => ({ Procfile: WEB }));
      const { out } = await orrery(`${CHECK} --env BUG=two-commits`);
      expect(out).toMatch(/^FAIL +the migration is killed .*column "color" .*already exists/m);
      expect(out).toMatch(/^- +table invoices +not tested, because no request wrote a row/m);
    },
  );

  test.runIf(IS_FULL)("the reads of --tests reach that table", async () => {
    checkouts(RENAME, () => ({ Procfile: WEB }));
    const tests =
      "curl -sf -X PUT localhost:5000/invoices -d ann; curl -sf localhost:5000/invoices";
    const { code, out } = await orrery(`${CHECK} --tests '${tests}'`);
    expect([code, out]).toEqual([
      1,
      expect.stringMatching(/^FAIL +new replaces old +column "payer" does not exist/m),
    ]);
    expect(out).toMatch(/"GET \/invoices" gets "500.*but worked before/);
  });

  test.runIf(IS_FULL)("one entry is added, and another is removed", async () => {
    checkouts(ADD, (isNext) => ({ Procfile: `${WEB}${isNext ? "mail" : "clock"}: sleep 99999\n` }));
    const { code, out } = await orrery(CHECK);
    expect([code, out]).toEqual([0, expect.stringMatching(/^ok +old comes back/m)]);
    expect(out).toMatch(/^The next version alone.*\nok +db is killed/m);
    expect(out).toMatch(/Not tested: random faults, because the check has only an upgrade/);
  });
});

describe("the next version alone", () => {
  /** It keeps its items in a file. */
  const store = (sync: string, start = "") => `import fs from "node:fs";
    import http from "node:http";
    ${start}
    const fd = fs.openSync("items", "a");
    fs.fsyncSync(fs.openSync(".", "r"));
    http.createServer((request, response) => {
      const [, key, value] = request.url.split("/");
      if (value) { fs.writeSync(fd, "\\n" + key + " " + value); ${sync} }
      const line = fs.readFileSync("items", "utf8").split("\\n").findLast((each) => each.startsWith(key + " "));
      response.writeHead(line ? 200 : 404).end(line);
    }).listen(process.env.PORT);`;
  const SYNC = "fs.fsyncSync(fd);";
  function check(next: string, more = "") {
    checkouts("", (isNext) => ({
      Procfile: "web: node store.mjs\n",
      "store.mjs": isNext ? next : store(SYNC),
    }));
    const requests = "--write 'PUT /{key}/{value}' --read 'GET /{key}' --workers 1";
    return orrery(
      `check --procfile old/Procfile --upgrade-to next --ports 5000 --seeds 2 ${requests} ${more}`,
    );
  }

  test("fails a drill if only it does not sync, and the command repeats that", async () => {
    const { code, out } = await check(store(""));
    expect([code, out]).toEqual([1, expect.stringMatching(/^FAIL +web loses power/m)]);
    const [, words] = /^reproduce:\n.*? (run .*)/m.exec(out) ?? [];
    const again = await orrery(`${words} --out drill.orlog`);
    expect([again.code, again.out]).toEqual([1, expect.stringContaining("was lost")]);
  });

  test.runIf(IS_FULL)(
    "gets no verdict in place of drills if it needs the old version's data",
    async () => {
      const { code, out } = await check(store(SYNC, 'fs.statSync("items");'));
      expect([code, out]).toEqual([
        3,
        expect.stringMatching(/the next version got no drills of its own/),
      ]);
    },
  );
});

describe.skipIf(!IS_FULL || whyNot("patroni"))("the upgrade of containers", () => {
  const IMAGE = "--image patroni:1=both.tar";
  beforeAll(() => buildPatroni(at("both.tar")));

  const composeOf = (isNext: boolean) => {
    const app = {
      image: "patroni:1",
      working_dir: "/app",
      volumes: [".:/app:ro"],
      environment: { DATABASE_URL: URL_OF_DB, VERSION: `${isNext}`, TOKEN: "$TOKEN" },
    };
    const healthcheck = { test: "pg_isready -h 127.0.0.1", interval: "1s", retries: 30 };
    const services = {
      web: {
        ...app,
        command: "python3 -B notes.py serve",
        ports: ["5000:5000"],
        depends_on: { migrate: { condition: "service_completed_successfully" } },
      },
      migrate: {
        ...app,
        command: "python3 -B notes.py migrate",
        depends_on: { db: { condition: "service_healthy" } },
      },
      db: {
        image: "patroni:1",
        user: "65534",
        environment: OF_DB,
        command: ["sh", "-c", POSTGRES],
        healthcheck,
      },
      ...(isNext && {
        mail: {
          image: "patroni:1",
          command: "python3 -c 'import signal; signal.pause()'",
          init: true,
        },
      }),
    };
    return {
      "compose.yaml": JSON.stringify({ services }),
      ".env": `TOKEN=hunter-${isNext}-9f3a\n`,
    };
  };

  test("Compose runs the job of the next folder, and its log has no secret of either", async () => {
    checkouts(DROP, composeOf);
    const { code, out } = await orrery(`check old --upgrade-to next ${IMAGE} ${REQUESTS}`);
    expect([code, out]).toEqual([1, expect.stringMatching(NO_TAG)]);
    const [, words] = /^reproduce:\n.*? (run .*)/m.exec(out) ?? [];
    expect((await orrery(`${words} --out compose.orlog`)).out).toContain(DROP);
    expect(readFileSync(at("compose.orlog"), "latin1")).not.toContain("hunter-");
    expect((await orrery("verify compose.orlog --plugin both.tar")).code).toBe(0);
  });

  function manifestsOf(steps: string, hooks: string): string {
    const app = (verb: string) => ({
      image: "patroni:1",
      command: ["python3", "-B", "notes.py", verb],
      workingDir: "/app",
      env: Object.entries({ DATABASE_URL: URL_OF_DB, VERSION: `${steps.length}` }).map(
        ([name, value]) => ({ name, value }),
      ),
      volumeMounts: [{ name: "app", mountPath: "/app" }],
    });
    const name = `app-${steps.length}`;
    const volumes = [{ name: "app", configMap: { name } }];
    const readinessProbe = { tcpSocket: { port: 5000 }, periodSeconds: 2 };
    const lifecycle = { preStop: { sleep: { seconds: 5 } } };
    const db = {
      image: "patroni:1",
      command: ["sh", "-c", POSTGRES],
      env: Object.entries(OF_DB).map(([name, value]) => ({ name, value })),
    };
    const pod = {
      containers: [{ name: "main", ...app("migrate") }],
      volumes,
      restartPolicy: "OnFailure",
    };
    return textOf([
      object("ConfigMap", name, { data: { "notes.py": NOTES, "steps.sql": steps } }),
      deployment({ ...app("serve"), readinessProbe, lifecycle }, { volumes }, { replicas: 2 }),
      service("web", { ports: [{ port: 5000 }] }),
      deployment(db, { securityContext: { runAsUser: 65534 } }, {}, "db", "StatefulSet"),
      service("db", { ports: [{ port: 5432 }] }),
      object(
        "Job",
        "migrate",
        { metadata: { annotations: { "helm.sh/hook": hooks } }, spec: { template: { spec: pod } } },
        "batch/v1",
      ),
    ]);
  }

  test.each([
    [ADD, 0, /^ok +new replaces old .*no request failed\n(?:.*\n)?ok +old comes back/m],
    [DROP, 1, /^FAIL +new replaces old +column "tag".*while old and new pods overlap/ms],
  ])("a hook of Helm runs %s while the old pods serve", async (step, status, row) => {
    file("old.yaml", manifestsOf(FIRST, "post-install,pre-upgrade"));
    file("next.yaml", manifestsOf(FIRST + step, "post-install,pre-upgrade"));
    const { code, out } = await orrery(
      `check --manifests old.yaml --upgrade-to next.yaml --ports 5000 ${IMAGE} ${REQUESTS}`,
    );
    expect([code, out]).toEqual([status, expect.stringMatching(row)]);
  });
});
