import { mkdirSync, readFileSync, realpathSync } from "node:fs";
import { expect, test } from "vitest";
import { scratch } from "../testing/program.js";
import { orreryIn } from "../testing/reused.js";

const { folder, at, file } = scratch();
const top = realpathSync(folder);

const PRINTS = 'console.log("GOT", process.argv[2], process.env.DATA);';
mkdirSync(at("api"));
file("step.mjs", PRINTS);
file("api/app.mjs", `${PRINTS} setInterval(() => {}, 1000);`);
file("api/package.json", '{"scripts":{"start":"node app.mjs"}}');

const AFTER_CD =
  "export DATA=$PWD/d; node step.mjs $PWD && cd api && node $PWD/app.mjs file://$PWD";

test.each([
  ["cd", AFTER_CD, ["/top /top/d", "file:///top/api /top/d"]],
  ["npm", "DATA=$PWD/d npm start --prefix api -- $PWD/a", ["/top/a /top/d"]],
])("%s: $PWD in %s ", async (log, line, expected) => {
  file("Procfile", `web: ${line}`);
  await orreryIn(folder, "run", "--procfile", "Procfile", "--out", log);
  const { out } = await orreryIn(folder, "log", log);
  const got = [...out.matchAll(/GOT (.*)/g)].map(([, text = ""]) => text.replaceAll(top, "/top"));
  expect([...new Set(got)]).toEqual(expected);
  // The log may run again in another checkout.
  expect(readFileSync(at(log), "utf8").split("\n", 1)[0]).not.toContain(top);
});
