import { expect, test } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { IS_FULL, sampled } from "../../core/kernel/testing/sample.js";
import { cluster, unique } from "./index.js";

const { file } = scratch();

const ISSUER = `import fs from "node:fs";
const { BUG } = process.env;
function sync(name) {
  const fd = fs.openSync(name, "r");
  try { fs.fsyncSync(fd); } catch (error) { if (BUG === "retry") fs.fsyncSync(fd); else throw error; }
  fs.closeSync(fd);
}
let last = fs.existsSync("serial") ? Number(fs.readFileSync("serial", "utf8")) || 0 : 0;
setInterval(() => {
  fs.writeFileSync("new", String(++last));
  if (BUG !== "file") sync("new");
  fs.renameSync("new", "serial");
  if (BUG !== "folder") sync(".");
  console.log("say issued", last);
}, 3000);`;

const issuer = (BUG: string) =>
  cluster({ etcd: false })
    .program("app.service", file("issuer.mjs", ISSUER), { copies: 1, environment: { BUG } })
    .always("no number twice", unique("issued"));

test.each(sampled(["folder", "retry"]))(
  "the mistake with the %s fails on both, and so does its reproduction",
  async (bug) => {
    const { message } = await issuer(bug)
      .check({ seeds: 20 })
      .catch((error) => error);
    expect(message).toContain("on ext4 and XFS");
    const again = JSON.parse(
      /\.check\((.*)\)/
        .exec(message)?.[1]
        ?.replace(/(seed|faults|rules|date|fileSystem):/g, '"$1":') ?? "",
    );
    expect(again.fileSystem).toMatch(/ext4|xfs/);
    await expect(issuer(bug).check(again)).rejects.toThrow("no number twice");
  },
);

test.runIf(IS_FULL)(
  "a program that syncs file and folder, and exits at an error, passes on both",
  async () => {
    expect((await issuer("").check({ seeds: 20, tested: true })).runs).toBe(20);
  },
);

test("a single run takes the file system of its seed, unless it names one", async () => {
  const run = {
    seed: 2,
    faults: "[{at: 8s, for: 30s, kind: crash-at-call, host: app-1, unit: app.service, point: 1}]",
  };
  await expect(issuer("file").check(run)).rejects.toThrow("on XFS, but not on ext4");
  await issuer("file").check({ ...run, fileSystem: "ext4" });
});
