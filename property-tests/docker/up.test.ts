import { readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { readComposeVersions } from "../../check/compose/index.js";
import { CHANGES, effectOf, writeChange, writeImages } from "./testing/changes.js";

const { folder, at } = scratch();
const real = JSON.parse(readFileSync(new URL("up.json", import.meta.url), "utf8"));
let archives: Record<string, string> = {};

beforeAll(async () => {
  vi.stubEnv("XDG_CACHE_HOME", at("cache"));
  // Nothing runs, so any program of this machine will do.
  archives = await writeImages(folder, "/bin/true");
});
afterAll(() => void vi.unstubAllEnvs());

test.each(Object.keys(CHANGES))("replaces and keeps what real Compose did: %s", (name) => {
  const files = writeChange(folder, name);
  const text = files.map((file) => readFileSync(file, "utf8")).join();
  const images = Object.fromEntries(
    Object.entries(archives).filter(([name]) => text.includes(name)),
  );
  const read = readComposeVersions(files[0] ?? "", { upgradeTo: files[1], images });
  if (!read.ok) throw new Error(JSON.stringify(read));
  const { containers, upgrade } = read.value;
  const created = upgrade?.created ?? [];
  const mounts = [containers, [...created, ...containers]].map((all) => {
    const { volumes = [] } =
      all.find(({ service }) => service.host === "web")?.program.container ?? {};
    return Object.fromEntries(
      volumes.map((each) => [each.target, "source" in each ? each.source : ""]),
    );
  });
  expect(
    effectOf(
      created.map(({ service }) => service.host),
      mounts,
    ),
  ).toEqual(real[name]);
});
