import { expect, test } from "vitest";
import { compareNebraskaVersions } from "./version.js";

test("prereleases have the order of the example in Semantic Versioning 2.0.0", () => {
  const ends = ["-alpha", "-alpha.1", "-alpha.beta", "-beta", "-beta.2", "-beta.11", "-rc.1", ""];
  const versions = ends.map((end) => `1.0.0${end}`);
  for (const [i, left] of versions.entries()) {
    const signs = versions.map((right) => Math.sign(compareNebraskaVersions(left, right)));
    expect(signs).toEqual(versions.map((_, j) => Math.sign(i - j)));
  }
});
