import { expect, test } from "vitest";
import { drawFaultPlan } from "../../sim/faults/index.js";
import type { Fault } from "../../sim/scenario/index.js";
import { PropertyViolation } from "./cluster.js";
import type { Settings } from "./options.js";
import { ClusterSeries } from "./series.js";
import { saying, withProgram } from "./testing.js";

const isExtra = ({ kind }: Fault) => /-at-call|stall-syncs/.test(kind);

/** A cluster that fails at once, and the first of its seeds with a fault at a call. */
function failing(faults: "default" | Settings) {
  const app = withProgram(saying("up"), { faults, duration: "70s" }).never("runs", () => true);
  for (let seed = 1; seed <= 30; seed++) {
    const all = drawFaultPlan(app.scenario, seed).faults;
    if (all.some(isExtra)) return { app, seed, all };
  }
  throw new Error("no seed has a fault at a call");
}

async function drawnBy(check: Promise<unknown>) {
  const error = await check.catch((thrown: unknown) => thrown);
  if (!(error instanceof PropertyViolation)) throw error;
  return error.report.failure?.drawn.faults;
}

test("a seed alone has all default faults", async () => {
  const { app, seed, all } = failing("default");
  expect(await drawnBy(app.check({ seed }))).toEqual(all);
});

test("the repetition of a seed alone has the same faults", async () => {
  const { app, seed } = failing("default");
  const error = await app.check({ seed }).catch((thrown) => thrown);
  const written = /\.check\((.*)\)/.exec(error.message)?.[1];
  const again = await app.check(new Function(`return ${written}`)()).catch((thrown) => thrown);
  expect(again.report.failure.plan).toEqual(error.report.failure.plan);
});

test("a search has all default faults, and so has its repetition", async () => {
  const { app, seed, all } = failing("default");
  expect(await drawnBy(app.check({ from: seed, seeds: 1 }))).toEqual(all);
  expect(await drawnBy(app.check({ seed, faults: "all" }))).toEqual(all);
  expect(await drawnBy(new ClusterSeries({}).explain(app, seed, null))).toEqual(all);
});
