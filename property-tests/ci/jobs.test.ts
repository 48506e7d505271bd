import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { SUITES } from "../conformance/suites.js";
import { AREAS, areaOf, words } from "./areas.js";
import { jobsOf } from "./jobs.js";
import { listFiles } from "./tree.js";

describe.skipIf(!existsSync(".git") || process.platform !== "linux")("in this checkout", () => {
  test("each job and each source folder has an area, and each path of an area exists", () => {
    const files = listFiles();
    const sources = files.filter((path) => /^\w[^/]*\/[^/]+\//.test(path));
    expect(sources.filter((path) => areaOf(path) === undefined)).toEqual([]);
    expect(jobsOf(files).filter(({ area }) => area === undefined)).toEqual([]);
    const prefixes = Object.values(AREAS).flatMap(({ paths }) => words(paths));
    expect(prefixes.filter((prefix) => !files.some((path) => path.startsWith(prefix)))).toEqual([]);
  });

  test("a note beside the code makes no test of that code due", () => {
    const paths = ["sim/go/README.md", "docs/README.md", "README.md", "sim/go/build.ts"];
    expect(paths.map(areaOf)).toEqual(["internals", "manual", "manual", "go"]);
  });

  test("each suite of conformance is a job", () => {
    const listed = Object.values(AREAS).flatMap(({ suites }) => words(suites));
    expect(listed.sort()).toEqual(SUITES.map(({ name }) => name).sort());
  });

  test("each step always runs or has jobs, and the workflow runs them all", () => {
    const list = execFileSync("bash", [".ci/run", "--list"], { encoding: "utf8" });
    const steps = new Set(list.match(/^(?!group )\S+/gm));
    const group = (name: string) => words(new RegExp(`^group ${name}: (.*)`, "m").exec(list)?.[1]);
    const withJobs = jobsOf(listFiles()).map(({ step }) => step);
    expect(new Set([...group("always"), ...withJobs])).toEqual(steps);
    const { jobs } = parse(readFileSync(".github/workflows/ci.yml", "utf8"));
    const groups = [jobs["node-only"], jobs.real].flatMap(({ strategy }) => strategy.matrix.group);
    expect(new Set(groups.flatMap(group))).toEqual(steps);
  });
});
