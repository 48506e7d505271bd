import { mkdirSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, vi } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import type { Parsed } from "../../../core/kernel/index.js";
import { buildImage } from "../../../sim/images/testing.js";
import { API_PROGRAMS } from "../../../sim/scenario/api-programs.js";
import { type ManifestOptions, type Manifests, readManifests } from "../read.js";
import { textOf } from "./objects.js";

type Reading<Result> = (given: string | readonly object[], options?: ManifestOptions) => Result;

interface ManifestReader extends ReturnType<typeof scratch> {
  readonly read: Reading<Parsed<Manifests>>;
  /** Throws if they are refused. */
  readonly accepted: Reading<Manifests>;
  /** `LINE: found; expected; advice` */
  readonly refusal: Reading<string>;
  /** Lets the reader find files in place of the programs of the real API, or none. */
  offerApi(isThere: boolean): void;
}

/** Reads objects from a file `app.yaml`. Their image `app:1` has no program. */
export function manifestReader(): ManifestReader {
  const folder = scratch();
  const { at, file } = folder;
  beforeAll(async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    await buildImage(at("app.tar"), { layers: [{ "/app": "" }], name: "app:1" });
  });
  afterAll(() => void vi.unstubAllEnvs());
  const read: ManifestReader["read"] = (given, options = {}) =>
    readManifests([file("app.yaml", typeof given === "string" ? given : textOf(given))], {
      images: { "app:1": at("app.tar") },
      ...options,
    });
  return {
    ...folder,
    read,
    offerApi(isThere) {
      mkdirSync(at("bin"), { recursive: true });
      for (const name of API_PROGRAMS) writeFileSync(at(`bin/${name}`), name, { mode: 0o755 });
      vi.stubEnv("ORRERY_KUBERNETES", "");
      vi.stubEnv("PATH", at(isThere ? "bin" : "none"));
    },
    accepted(...given) {
      const result = read(...given);
      if (!result.ok) throw new Error(JSON.stringify(result.diagnostics));
      return result.value;
    },
    refusal(...given) {
      const result = read(...given);
      const [first] = result.ok ? [] : result.diagnostics;
      return `${first?.position.line}: ${first?.found}; ${first?.expected}; ${first?.advice}`;
    },
  };
}
