/**
 * Compares real Docker with `recording.json`, with which CI compares the simulation, and reads an image from both of Docker's
 * stores. `--record` prints a new recording.
 */
import { join, resolve } from "node:path";
import { call, compareWith, Deployment, Engine, inLab } from "./real.js";
import {
  DRILLS,
  type Outcomes,
  PORT,
  PROJECTS,
  REQUESTS,
  writeImage,
  writeProject,
} from "./testing/projects.js";

async function observe(engine: Engine, deployments: readonly Deployment[]): Promise<Outcomes> {
  const outcomes: Outcomes = {};
  for (const drill of DRILLS) {
    // In turns, because a busy engine could start a server before its database listens.
    for (const deployment of deployments) await deployment.prepare();
    if (drill === "the host reboots") {
      await engine.stop();
      await engine.start();
    } else if (drill === "containers are replaced")
      for (const deployment of deployments) await deployment.stage(drill);
    else await Promise.all(deployments.map((deployment) => deployment.stage(drill)));
    for (const deployment of deployments) {
      const { name } = deployment.project;
      outcomes[name] = { ...outcomes[name], [drill]: await deployment.outcome() };
    }
  }
  return outcomes;
}

/** Lets Orrery run a project with the image of the engine, and an empty cache. */
async function readImage(file: string, cache: string): Promise<void> {
  const words = ["run", "--compose", file, "--ports", `${PORT}`, ...REQUESTS, "--faults", "none"];
  await call(
    "env",
    `XDG_CACHE_HOME=${cache}`,
    process.execPath,
    resolve("dist/bin/orrery.js"),
    ...words,
  );
}

async function compare(work: string): Promise<void> {
  const image = await writeImage(work);
  const files = PROJECTS.map((project) => writeProject(work, project));
  const deployments = PROJECTS.map((project, i) => new Deployment(project, files[i] ?? ""));
  let outcomes: Outcomes = {};
  for (const store of ["containerd", "classic"] as const) {
    const engine = new Engine(work, store);
    await engine.start();
    await call("docker", "load", "--input", image);
    await readImage(files[0] ?? "", join(work, `cache-${store}`));
    console.error(`Orrery has read an image from the ${store} store.`);
    if (store === "classic") outcomes = await observe(engine, deployments);
    await engine.stop();
  }
  compareWith("recording.json", outcomes, `${PROJECTS.length * DRILLS.length} drills`);
}

await inLab(compare);
