import { cpSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { IS_FULL } from "../../../core/kernel/testing/sample.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { scratch } from "../../testing/program.js";
import { shellIn } from "../../testing/shell.js";

const { folder, at, file } = scratch();
cpSync(
  new URL("../../../sim/programs/native/testing/sql-store.py", import.meta.url),
  at("store.py"),
);

describe.skipIf(whyNot("databases"))("a Procfile without a line for its database", () => {
  test.runIf(IS_FULL).each([
    ["postgres", "postgres"],
    ["mariadb", "mysql://localhost/test"],
  ])(
    "gets %s with the account that its source asks for, and loses no write",
    async (kind, option) => {
      file("Procfile", `web: /usr/bin/python3 store.py ${kind}`);
      const { code, out, err } = await shellIn(
        folder,
        "orrery check . --seeds 1 --workers 1 --verbose",
      );
      expect(err).toContain(`starting again with --database ${option}\n`);
      expect([code, out.match(/^ok +(?:db|web) /gm)?.length]).toEqual([0, 4]);
      expect(out).toContain("db is a dependency");
    },
  );

  test("a remote name leads to the supplied Redis, and the log of that run repeats", async () => {
    file("Procfile", "web: node cache.mjs");
    file(
      "cache.mjs",
      `import http from "node:http";
      import net from "node:net";
      const { hostname, port } = new URL(process.env.REDIS_URL);
      http.createServer(({ method, url }, response) => {
        const socket = net.connect(port, hostname).on("error", () => response.writeHead(503).end());
        socket.on("data", (reply) => response.end(reply)).end(method === "PUT" ? \`SET \${url.split("?").join(" ")}\\r\\n\` : \`GET \${url}\\r\\n\`);
      }).listen(5000);`,
    );
    file(".env", "REDIS_URL=redis://cache.invalid:7000");
    const client = "--ports 5000 --write 'PUT /{key}?{value}' --read 'GET /{key}'";
    const { code, out } = await shellIn(
      folder,
      `orrery run --procfile Procfile --database redis ${client} --faults none -q --out r.orlog`,
    );
    expect([code, out]).toEqual([0, expect.stringMatching(/^Passed: no write was lost/)]);
    const server = '--plugin "$(command -v redis-server)" --plugin /bin/sh';
    expect(await shellIn(folder, `orrery verify r.orlog ${server}`)).toMatchObject({ code: 0 });
  });
});

test.skipIf(!IS_FULL || whyNot("databases"))(
  "without images, a native program reaches each database by the name of its service, with its tables",
  async () => {
    cpSync(new URL("../../../check/client/testing/shop.mjs", import.meta.url), at("shop.mjs"));
    file("init.sql", "CREATE TABLE plants (species text);");
    const probes = "psql -h db -U shop -c 'TABLE plants' && redis-cli -h cache ping | grep PONG";
    file(
      "stack.yaml",
      `services:
  web:
    build: .
    environment: [PORT=5000]
    command: [sh, -c, "${probes} && exec node shop.mjs"]
  db:
    image: postgres
    environment: [POSTGRES_USER=shop]
    volumes: [./init.sql:/docker-entrypoint-initdb.d/1.sql]
  cache:
    image: redis`,
    );
    const databases = "--database postgres://shop@db/shop --database redis://cache";
    const client = `--ports 5000 --write 'POST /api/plants {"species":"{value}","height":1}' --read 'GET /api/plants'`;
    const { code, out } = await shellIn(
      folder,
      `orrery run --procfile stack.yaml ${databases} ${client} --faults none -q`,
    );
    expect([code, out]).toEqual([0, expect.stringMatching(/^Passed: no write was lost/)]);
  },
);
