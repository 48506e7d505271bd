/**
 * Compares what real Compose replaces and keeps with `up.json`, with which CI compares the reader of two versions. `--record`
 * prints a new recording.
 */
import { join } from "node:path";
import { call, compareWith, Engine, inLab } from "./real.js";
import { CHANGES, type Effect, effectOf, writeChange, writeImages } from "./testing/changes.js";
import { writeImage } from "./testing/projects.js";

interface Inspected {
  readonly Config: { readonly Labels: Record<string, string> };
  readonly State: { readonly StartedAt: string };
  readonly Mounts: readonly { readonly Name: string; readonly Destination: string }[];
}

async function up(file: string): Promise<Map<string, Inspected>> {
  await call("docker-compose", "-f", file, "up", "--detach", "--pull", "never");
  const ids = await call("docker-compose", "-f", file, "ps", "--all", "--quiet");
  const all: Inspected[] = JSON.parse(await call("docker", "inspect", ...ids.split("\n")));
  return new Map(all.map((each) => [each.Config.Labels["com.docker.compose.service"] ?? "", each]));
}

async function observe([first = "", next = ""]: readonly string[]): Promise<Effect> {
  const [before, after] = [await up(first), await up(next)];
  await call("docker-compose", "-f", next, "down", "--volumes");
  const started = [...after].filter(
    ([name, { State }]) => State.StartedAt !== before.get(name)?.State.StartedAt,
  );
  const mounts = [before, after].map((all) =>
    Object.fromEntries(all.get("web")?.Mounts.map((each) => [each.Destination, each.Name]) ?? []),
  );
  return effectOf(
    started.map(([name]) => name),
    mounts,
  );
}

await inLab(async (work) => {
  await writeImage(work);
  const engine = new Engine(work, "classic");
  await engine.start();
  for (const archive of Object.values(await writeImages(work, join(work, "app"))))
    await call("docker", "load", "--input", archive);
  const effects: Record<string, Effect> = {};
  for (const name of Object.keys(CHANGES)) effects[name] = await observe(writeChange(work, name));
  await engine.stop();
  compareWith("up.json", effects, `${Object.keys(CHANGES).length} changes`);
});
