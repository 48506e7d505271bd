/** Builds `deploy/Dockerfile` from the packed Orrery, and checks a Compose project in Python with the commands that a Mac gets. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { provideKit } from "./kit.js";
import { call, Engine, inLab } from "./real.js";
import { containerCommands, PROJECT, prepare } from "./testing/image.js";

const { WORK: isInLab, KIT: kit = provideKit() } = process.env;
const prepared = join(kit, "image");
if (!isInLab) await prepare(kit, prepared);

await inLab(async (work) => {
  const engine = new Engine(work, "classic");
  await engine.start();
  for (const name of ["base", "client", "python"])
    await call("docker", "load", "--input", join(prepared, `${name}.tar`));
  const cwd = join(work, "my project");
  mkdirSync(cwd);
  for (const [name, text] of Object.entries(PROJECT)) writeFileSync(join(cwd, name), text);
  const [build, run] = containerCommands(join(prepared, "package"));
  // The lab has no terminal, and its engine has a socket of its own.
  const own = run.replace(" -it", "").replace("/var/run/docker.sock:", `${work}/docker.sock:`);
  const { status } = spawnSync("sh", ["-c", `${build} && ${own}`], { cwd, stdio: "inherit" });
  await engine.stop();
  assert.equal(status, 1);
  const report = join(cwd, "orrery.xml");
  assert.match(
    existsSync(report) ? readFileSync(report, "utf8") : "",
    /containers are replaced".*>\s*<failure/,
  );
  console.log("The image has given the verdict and its JUnit report.");
});
