import { cpSync, readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { IS_FULL, sampled } from "../../core/kernel/testing/sample.js";
import { whyNot } from "../../property-tests/live/needs.js";
import { buildPatroni } from "../../sim/programs/pods/api/testing/patroni.js";
import { scratch } from "../testing/program.js";
import { shellIn } from "../testing/shell.js";

const { folder, at, file } = scratch();
const BANK = new URL("../../check/client/testing/bank.py", import.meta.url);
const TESTS = "--tests 'sh smoke.sh'";
const SQLITE = "--env STORE=sqlite";
const COMPOSE = `services:
  web:
    image: patroni:1
    command: python3 /bank.py
    volumes: [./bank.py:/bank.py]
    environment: { STORE: postgres, BUG: no-transaction, DATABASE_URL: "postgres://bank:s%40fe@db/postgres" }
    ports: ["5000:5000"]
    restart: always
  db:
    image: patroni:1
    user: "65534"
    environment: { POSTGRES_USER: bank, POSTGRES_PASSWORD: s@fe, PATH: /usr/lib/postgresql/15/bin:/bin, PGDATA: /tmp/data }
    command: sh -c 'echo s@fe >/tmp/pw; initdb -U bank -A scram-sha-256 --pwfile /tmp/pw -E UTF8 --no-sync; echo host all all all scram-sha-256 >/tmp/data/pg_hba.conf; exec postgres -h "*" -k /tmp'
`;

function orrery(command: string, words: string, input = "--procfile Procfile --ports 5000") {
  cpSync(BANK, at("bank.py"));
  file("Procfile", "web: /usr/bin/python3 bank.py\n");
  file(
    "smoke.sh",
    `curl -sf localhost:5000/accounts -d '{"name":"ann"}'
curl -sf localhost:5000/accounts/1/payments -d '{"text":"rent","password":"Zq7-of-ann"}'
curl -sf localhost:5000/accounts/1\n`,
  );
  return shellIn(folder, `orrery ${command} ${input} ${words}`);
}

describe.skipIf(whyNot("databases"))("the routes of a command", () => {
  test.runIf(IS_FULL)(
    "a payment in two commits fails on MariaDB beside Redis, and the other route passes",
    async () => {
      const stores = "--database mysql --database redis --env STORE=mysql --env CACHE=1";
      const { code, out } = await orrery(
        "check --workers 2",
        `${stores} ${TESTS} --env BUG=no-transaction --junit junit.xml`,
      );
      expect([code, out]).toEqual([1, expect.stringMatching(/^Failed 1 of 2 routes/)]);
      expect(out).toMatch(
        /^ok +POST \/accounts +\d+ trials\nFAIL +POST \/accounts\/\{id\}\/payments +half-done$/m,
      );
      expect(out).toMatch(/balance: 80; without the fault: 90/);
      expect(readFileSync(at("junit.xml"), "utf8")).toContain('name="route: POST /accounts"');
    },
  );

  test("a kill between two commits of SQLite fails, its command repeats, and its log needs consent", async () => {
    const { out } = await orrery(
      "check --workers 1",
      `${SQLITE} ${TESTS} --env BUG=no-transaction`,
    );
    const [, words] = /^reproduce:\n.*? (run .*: half-done')/m.exec(out) ?? [];
    const again = await shellIn(folder, `orrery ${words} --out run.orlog`);
    expect([again.code, again.out]).toEqual([
      1,
      expect.stringMatching(/web was killed just before/),
    ]);
    expect(out).toContain('"password":"[secret]"');
    expect(out + readFileSync(at("run.orlog"), "utf8")).not.toContain("Zq7");
    expect((await shellIn(folder, "orrery verify run.orlog")).err).toContain(TESTS);
    expect(
      (await shellIn(folder, `orrery verify run.orlog ${TESTS} --plugin /usr/bin/python3`)).code,
    ).toBe(0);
  });

  test.skipIf(!IS_FULL || whyNot("patroni"))(
    "with Compose, PostgreSQL is rewound after a login with its password",
    async () => {
      await buildPatroni(at("both.tar"));
      file("compose.yaml", COMPOSE);
      const { code, out } = await orrery(
        "check --workers 1",
        TESTS,
        "--compose compose.yaml --image patroni:1=both.tar",
      );
      expect([code, out]).toEqual([
        1,
        expect.stringMatching(/^Failed 1 of 2 routes.*balance: 80/s),
      ]);
    },
  );

  test("a walk through OpenAPI passes the correct bank, and warns of an entry that is accepted in vain", async () => {
    const { code, out } = await orrery(
      "check --workers 1",
      `${SQLITE} --openapi /openapi.json --accept 'POST /accounts: race'`,
    );
    expect([code, out]).toEqual([
      0,
      expect.stringMatching(/^Passed. No trial failed: 2 routes survived/),
    ]);
    expect(out).toMatch(/^ok +POST \/accounts\/\{account_id\}\/payments/m);
    expect(out).toContain('"POST /accounts: race" passes now');
  });

  test.each(
    sampled([
      ["true", /has sent no request to localhost:5000/],
      ["echo broken; exit 3", /has ended with status 3\. Its last lines: "broken"/],
      ["sleep 9999", /was stopped after 3 min 0 s without a request/],
      ["curl -s localhost:5000/accounts/1", /no request has changed a row/],
    ]),
  )("the command %s gives no verdict", async (command, message) => {
    const { code, out } = await orrery("check --workers 1", `${SQLITE} --tests '${command}'`);
    expect([code, out]).toEqual([3, expect.stringMatching(message)]);
  });
});

const WITH_TRIGGERS = `import json, sqlite3
from http.server import BaseHTTPRequestHandler, HTTPServer
db = sqlite3.connect("triggers.db", isolation_level=None)
db.executescript("""create table if not exists sums (id integer primary key, count int); insert or ignore into sums values (1, 0);
  create table if not exists tags (name text); create table if not exists audit (name text);
  create trigger if not exists up after insert on tags begin update sums set count = count + 1; end;
  create trigger if not exists down after delete on tags begin update sums set count = count - 1; end;
  create trigger if not exists keep before delete on audit begin select raise(abort, 'append only'); end""")
class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        rows = db.execute("select * from sums" if self.command == "GET" else f"insert into {self.path[1:]} values ('a')").fetchall()
        self.send_response(200); self.end_headers(); self.wfile.write(json.dumps(rows).encode())
    do_POST = do_GET
HTTPServer(("", 5000), Handler).serve_forever()
`;

test.skipIf(!IS_FULL || whyNot("databases"))(
  "triggers are undone, and one that forbids a rewind costs only its own route",
  async () => {
    file("triggers.py", WITH_TRIGGERS);
    file("Triggers", "web: /usr/bin/python3 -B triggers.py\n");
    const tests =
      "curl -sf localhost:5000/audit -d a; curl -sf localhost:5000/tags -d a; curl -sf localhost:5000/sums";
    const { code, out } = await shellIn(
      folder,
      `orrery check -w 1 --procfile Triggers --ports 5000 --tests '${tests}'`,
    );
    expect([code, out]).toEqual([
      3,
      expect.stringMatching(
        /^\? +POST \/audit .*rows of audit cannot be put back.*\nok +POST \/tags/m,
      ),
    ]);
  },
);

describe.skipIf(whyNot("databases"))("the write of a folder with --tests", () => {
  const ORDER = `curl -X PUT localhost:5000/open; curl localhost:5000/orders -d '{"item":"tea"}'`;
  const READ = "curl localhost:5000/orders";

  function check(script: string, words = "") {
    cpSync(new URL("orders.mjs", BANK), at("orders.mjs"));
    file("Procfile", "web: node orders.mjs\n");
    file("smoke.sh", script);
    return shellIn(folder, `orrery check . -w 1 -n 1 --no-shrink ${TESTS} ${words}`);
  }

  test.each(
    sampled([
      ["a guess would find a durable one", "--env START=15"],
      ["it needs an earlier request", "--env CLOSED=1"],
    ]),
  )("is the script's, although %s", async (_, words) => {
    const { code, out, err } = await check(`${ORDER}; ${READ}`, words);
    expect(err).toContain("writing with POST /orders, reading with GET /orders (from --tests)");
    expect([code, out]).toEqual([1, expect.stringMatching(/^FAIL +web is killed/m)]);
  });

  test.runIf(IS_FULL)("is a guess with a warning if the script's is never read", async () => {
    const { out, err } = await check(ORDER, "--json");
    expect(err).toMatch(/has no write that can be repeated/);
    expect(JSON.parse(out).warnings).toContainEqual(expect.stringContaining("a guess, POST /,"));
  });
});
