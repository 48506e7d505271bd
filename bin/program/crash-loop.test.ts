import { expect, test } from "vitest";
import { scratch } from "../testing/program.js";
import { orreryIn } from "../testing/reused.js";

const { folder, file } = scratch();

file("Procfile", "db: node server.mjs");
file(
  "server.mjs",
  `import fs from "node:fs";
import { createServer } from "node:http";
if (fs.existsSync("lock") && fs.readFileSync("lock", "utf8") === "") process.exit(1);
fs.writeFileSync("lock", String(process.pid));
const values = new Map();
createServer(async (request, reply) => {
  if (request.method === "PUT") values.set(request.url, (await request.toArray()).join(""));
  reply.end(values.get(request.url));
}).listen(5000);`,
);

test("a server that stays down is explained by the fault that has emptied its lock", async () => {
  const { out } = await orreryIn(
    folder,
    ..."run --procfile Procfile --ports 5000".split(" "),
    ...["--write", "PUT /{key} {value}", "--read", "GET /{key}"],
    "--fault-plan",
    "[{id: 0, at: 9s, for: 1s, kind: crash, host: db}]",
  );
  expect(out).toMatch(
    /^Failed \(no program stays down\): server.mjs stayed down .*\ndb lost power .* not synced "lock" .* left empty\n/,
  );
});
