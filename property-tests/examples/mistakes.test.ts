import { assert, expect, test, vi } from "vitest";
import { cluster } from "../../check/index.js";
import { runCheck } from "../../check/subjects/index.js";
import { loadPlugins } from "../../sim/index.js";
import { runWatched, THIS_THREAD } from "../../sim/runs/index.js";
import { propertiesOf } from "../../sim/runs/properties/property.js";

vi.mock("orrery", () => import("../../check/index.js"));

const fileOf = (name: string) => new URL(`../../scenarios/programs/${name}`, import.meta.url);

test.each(["payment", "registration", "replaced-file", "torn-record"])(
  "the default faults find the mistake %s, and the same seed passes its correction",
  async (name) => {
    const properties = propertiesOf(await import(fileOf(`${name}/properties.mjs`).pathname));
    const load = async (file: string) => {
      const { scenario } = cluster().program("app.service", fileOf(`${name}/${file}`));
      await loadPlugins(scenario);
      return (seed: number) => runWatched({ scenario, seed }, properties).broken;
    };
    const [wrong, right] = [await load("wrong.mjs"), await load("right.mjs")];
    const seeds = Array.from({ length: 30 }, (_, i) => i + 1);
    const seed = seeds.find((each) => wrong(each) !== null) ?? 0;
    expect(properties.map((each) => each.name)).toContain(wrong(seed)?.name);
    expect(right(seed)).toBeNull();
  },
);

test("the story of a torn record names the file, its last write and the error", async () => {
  const { eventually } = await import(fileOf("torn-record/properties.mjs").pathname);
  const check = cluster()
    .program("app.service", fileOf("torn-record/wrong.mjs"))
    .eventually("all store", eventually["every copy stores readings"])
    .check({ seeds: 30 });
  await expect(check).rejects.toThrow(
    /had not synced "readings" after its write at wrong\.mjs:13, which was cut off .* ended with SyntaxError.*last change: write/s,
  );
});

test("a version 2 whose file version 1 can't read fails at a rollback, and its correction passes", async () => {
  const { eventually } = await import(fileOf("rollback/properties.mjs").pathname);
  const upgrade = (file: string) =>
    cluster()
      .program("app.service", fileOf("rollback/v1.mjs"), { upgradeTo: fileOf(`rollback/${file}`) })
      .eventually("all issue", eventually["every copy issues numbers"]);
  await expect(upgrade("wrong.mjs").check({ seeds: 30 })).rejects.toThrow(
    /rolled back from wrong.mjs to v1.mjs, and its v1.mjs ended with SyntaxError.*needs no fault.*ran v1.mjs, then wrong.mjs, then v1.mjs/s,
  );
  await upgrade("right.mjs").check({ seeds: 2 });
});

test("one pause replaces the faults of the guide's failure, in two runs", async () => {
  const list = propertiesOf(await import(fileOf("lock/properties.mjs").pathname));
  const { scenario } = cluster().program("app.service", fileOf("lock/wrong.mjs"));
  const subject = { scenario, properties: { list, modules: null } };
  const here = { seeds: THIS_THREAD, again: THIS_THREAD };
  const failure = (await runCheck(here, [subject], { from: 3, seeds: 1 })).rows[0]?.findings[0]
    ?.failure;
  assert(failure);
  const { shrunk, first } = failure;
  expect(shrunk).toMatchObject({ runs: 2, replaced: true, plan: { faults: [{ kind: "pause" }] } });
  expect(runWatched({ scenario, seed: 3, plan: shrunk.plan }, list).broken).toEqual(first);
});
