import * as fc from "fast-check";
import { expect, test } from "vitest";
import { DAY, HOUR, type Micros } from "../../../kernel/index.js";
import {
  addUpdate,
  chooseUpdate,
  compareReleases,
  findMigrations,
  type HostSettings,
  instantOf,
  type Manifest,
  microsOf,
  readyFrom,
  setWaves,
} from "./index.js";
import { isReady } from "./testing/commands.js";
import { formatInstant, parseInstant } from "./testing/instant-text.js";
import { formatManifest, parseManifest } from "./testing/manifest-text.js";

const START: Micros = 1_772_000_000_000_000;
const IMAGE = { variant: "aws-k8s-1.31", arch: "x86_64" };
const EMPTY: Manifest = { updates: [], migrations: [] };
const DEFAULT_WAVES = [
  ["1 hour", 1],
  ["4 hours", 5],
  ["1 day", 15],
  ["2 days", 40],
  ["4 days", 60],
  ["5 days", 90],
  ["6 days", 100],
] as const;

function publish(
  manifest: Manifest,
  version: string,
  rows: readonly (readonly [string, number])[],
) {
  const images = { boot: "b", root: "r", hash: "h" };
  const added = addUpdate(manifest, { ...IMAGE, version, maxVersion: null, images });
  const waves = rows.map(([startAfter, fleetPercentage]) => ({ startAfter, fleetPercentage }));
  const result = setWaves(added, { ...IMAGE, version }, instantOf(START), waves);
  if (!result.ok) throw new Error(result.error);
  return result.manifest;
}

function host(more: Partial<HostSettings> = {}): HostSettings {
  const settings = { version: "1.0.0", seed: 1000, versionLock: "latest", ignoreWaves: false };
  return { ...IMAGE, ...settings, ...more };
}

test("with the default waves, two fifths of all hosts update in the same instant", () => {
  const waves = publish(EMPTY, "1.1.0", DEFAULT_WAVES).updates[0]?.waves ?? [];
  const seeds = Array.from({ length: 2048 }, (_, seed) => readyFrom(waves, seed));
  const together = seeds.filter((from) => from === START + 6 * DAY).length;
  expect(together).toBe(819);
  expect(seeds[0]).toBeNull();
  const spread = new Set(seeds.map((_, seed) => readyFrom(waves, seed, "fixed")));
  expect(spread.size).toBeGreaterThan(1800);
});

test("a host that waits for its wave is told when it comes", () => {
  const manifest = publish(EMPTY, "1.1.0", DEFAULT_WAVES);
  const decision = chooseUpdate(manifest, host({ seed: 2047 }), START);
  expect(decision).toEqual({ allowed: false, rule: "wave", earliest: START + 6 * DAY });
  const later = chooseUpdate(manifest, host({ seed: 2047 }), START + 6 * DAY);
  expect(later).toMatchObject({ allowed: true, update: { version: "1.1.0" } });
});

test("each denial names its rule", () => {
  const manifest = publish(EMPTY, "1.1.0", []);
  const rule = (more: Partial<HostSettings>) => {
    const decision = chooseUpdate(manifest, host(more), START);
    return decision.allowed ? "allowed" : decision.rule;
  };
  expect(rule({})).toBe("allowed");
  expect(rule({ version: "1.1.0" })).toBe("up-to-date");
  expect(rule({ versionLock: "v1.0.0" })).toBe("up-to-date");
  expect(rule({ versionLock: "1.0.5" })).toBe("not-published");
  expect(rule({ variant: "metal-dev" })).toBe("not-published");
  expect(rule({ versionLock: "vlatest" })).toBe("invalid-version");
});

// Catches an earliest time that is too late or too early by a rounding.
test("the earliest time of a denial is exact", async () => {
  const rows = fc
    .uniqueArray(fc.integer({ min: 1, max: 400 }), { maxLength: 6 })
    .map((hours) => hours.sort((a, b) => a - b).map((h, i) => [`${h} hours`, 1 + 15 * i] as const));
  await fc.assert(
    fc.property(rows, rows, fc.nat(2047), fc.nat(500), (first, second, seed, hours) => {
      const manifest = publish(publish(EMPTY, "1.1.0", first), "1.2.0", second);
      const now = START + hours * HOUR;
      const decision = chooseUpdate(manifest, host({ seed }), now);
      if (decision.allowed) {
        expect(isReady(decision.update.waves, seed, now)).toBe(true);
        return;
      }
      const earliest = decision.earliest ?? 0;
      expect(earliest).toBeGreaterThan(now);
      expect(chooseUpdate(manifest, host({ seed }), earliest - 1).allowed).toBe(false);
      expect(chooseUpdate(manifest, host({ seed }), earliest).allowed).toBe(true);
    }),
  );
});

test("a manifest survives being written and read", () => {
  const manifest: Manifest = {
    ...publish(publish(EMPTY, "1.1.0", DEFAULT_WAVES), "1.2.0", [["in 3 weeks", 7]]),
    migrations: [{ from: "1.0.0", to: "1.1.0", run: ["a", "b"] }],
  };
  expect(parseManifest(formatManifest(manifest))).toEqual({ ok: true, manifest });
});

test("times survive being written and read, whatever the year", async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: -8_000_000_000_000, max: 8_000_000_000_000 }),
      fc.nat(999_999_999),
      (seconds, nanos) => {
        const instant = { seconds, nanos };
        expect(parseInstant(formatInstant(instant))).toEqual(instant);
      },
    ),
  );
  expect(formatInstant(instantOf(951_782_400_000_000))).toBe("2000-02-29T00:00:00Z");
  expect(microsOf({ seconds: 1, nanos: 1 })).toBe(1_000_001);
});

test("versions are ordered like those of the updater, build metadata included", () => {
  const ordered = ["1.0.0-1", "1.0.0-2", "1.0.0-10", "1.0.0-a", "1.0.0-a.1", "1.0.0", "1.0.0+0"];
  const upwards = [...ordered, "1.0.0+00", "1.0.0+1", "1.0.0+a", "1.0.1", "1.10.0"];
  for (const [i, a] of upwards.entries()) {
    for (const [j, b] of upwards.entries()) {
      expect([a, b, Math.sign(compareReleases(a, b))]).toEqual([a, b, Math.sign(i - j)]);
    }
  }
});

test("migrations never turn back, so they may miss a way, and a circle ends with an error", () => {
  const steps = (...pairs: readonly (readonly [string, string])[]): Manifest => ({
    updates: [],
    migrations: pairs.map(([from, to]) => ({ from, to, run: [`${from}-${to}`] })),
  });
  const missed = steps(["1.0.0", "1.1.0"], ["1.0.0", "1.2.0"], ["1.1.0", "1.3.0"]);
  expect(findMigrations(missed, "1.0.0", "1.3.0").ok).toBe(false);
  expect(findMigrations(steps(["1.0.0", "1.0.0"]), "1.0.0", "1.3.0").ok).toBe(false);
  const way = steps(["1.0.0", "1.1.0"], ["1.1.0", "1.3.0"]);
  expect(findMigrations(way, "1.3.0", "1.0.0")).toEqual({
    ok: true,
    run: ["1.1.0-1.3.0", "1.0.0-1.1.0"],
  });
});
