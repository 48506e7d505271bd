import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { warmOrrery } from "../../bin/testing/reused.js";
import { sampled } from "../../core/kernel/testing/sample.js";
import { whyNot } from "../live/needs.js";
import {
  DRILLS,
  IMAGE,
  PORT,
  PROJECTS,
  REQUESTS,
  writeImage,
  writeProject,
} from "./testing/projects.js";

const { folder, at } = scratch();
const real = JSON.parse(readFileSync(new URL("recording.json", import.meta.url), "utf8"));

describe.skipIf(whyNot("cc"))("the drills end as they did in real Docker", () => {
  let image = "";
  beforeAll(async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    image = await writeImage(folder);
  });
  afterAll(() => void vi.unstubAllEnvs());

  test.each(sampled(PROJECTS))("$atLoss with restart: $policy", async (project) => {
    const { out } = await warmOrrery(
      ...["check", "--compose", writeProject(folder, project), "--image", `${IMAGE}=${image}`],
      ...["--ports", `${PORT}`, ...REQUESTS],
      ...["--seeds", "2", "--workers", "1", "--no-shrink", "--json"],
    );
    const drills: Record<"name" | "outcome" | "text", string>[] = JSON.parse(out).drills;
    const rows = drills.filter(({ name }) => DRILLS.some((each) => each === name));
    const outcomes: Record<string, string> = { passed: "recovers", failed: "stays down" };
    const seen = Object.fromEntries(rows.map(({ name, outcome }) => [name, outcomes[outcome]]));
    expect(seen).toEqual(real[project.name]);
    for (const { outcome, text } of rows)
      if (outcome === "failed") expect(text).toContain("add restart: unless-stopped");
  });
});
