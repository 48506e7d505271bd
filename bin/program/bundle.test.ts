import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, inject, test } from "vitest";

const dist = join(inject("built"), "dist");
const names = readdirSync(join(dist, "chunks"));
const chunks = names.map((name) => readFileSync(join(dist, "chunks", name), "utf8"));
/** esbuild names each source in a comment. */
const sources = chunks.flatMap((text) =>
  [...text.matchAll(/^\/\/ .*node_modules\/(\S+)$/gm)].map(([, path = ""]) => path),
);

test("the bundle has React's production build, which keeps no measurement of each frame", () => {
  const builds = sources.flatMap(
    (path) => /^react.*\.(production|development)\.js$/.exec(path)?.[1] ?? [],
  );
  expect(new Set(builds)).toEqual(new Set(["production"]));
});

/** The text of a file of the bundle, and of all that Node loads with it. */
function loadedWith(entry: string) {
  const texts = new Map([[entry, readFileSync(entry, "utf8")]]);
  for (const [file, text] of texts)
    for (const [, path = ""] of text.matchAll(/^(?:import|\} from) "(\.[^"]+)";/gm)) {
      const imported = join(dirname(file), path);
      texts.set(imported, readFileSync(imported, "utf8"));
    }
  return [...texts.values()].join("");
}

test.each(["bin/commands/run/run.ts", "bin/commands/check/check.ts"])(
  "%s starts without gRPC, which takes a tenth of a second to load",
  (source) => {
    const name = names.find(
      (each, i) => !each.startsWith("quick") && chunks[i]?.includes(`\n// ${source}\n`),
    );
    const loaded = loadedWith(join(dist, "chunks", name ?? ""));
    expect(loaded.includes("// sim/runs/")).toBe(true);
    expect(loaded.includes("node_modules/@grpc/")).toBe(false);
  },
);

test("each bundled package comes with its licence", () => {
  const licences = readFileSync(join(dist, "THIRD-PARTY-LICENSES.txt"), "utf8");
  const packages = new Set(sources.map((path) => /^((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1]));
  expect(packages).toContain("ink");
  expect([...packages].filter((name) => !licences.includes(`== ${name} `))).toEqual([]);
});

test("an install fetches few packages, and runs no script of theirs", () => {
  const { packages } = JSON.parse(readFileSync("package-lock.json", "utf8"));
  const installed = Object.keys(packages).filter((path) => path !== "" && !packages[path].dev);
  expect(installed.length).toBeLessThan(30);
  expect(installed.filter((path) => packages[path].hasInstallScript)).toEqual([]);
});
