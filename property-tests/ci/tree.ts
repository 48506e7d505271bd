/** The checkout in the working directory, with its uncommitted files. */
import { execFileSync } from "node:child_process";
import { readFileSync, statSync } from "node:fs";
import { sha256 } from "../../sim/cache/index.js";
import { areaOf } from "./areas.js";
import { isTest, type Job, jobsOf } from "./jobs.js";

/** What a job runs on. All but the commit are hashes. */
export interface Version {
  readonly commit: string;
  /** All files, and the machine. */
  readonly tree: string;
  /** The files that any job may depend on. */
  readonly base: string;
  /** The job's own file, and the sources of its area. */
  readonly sources: string;
}

export interface JobInTree extends Job {
  readonly version: Version;
  /** Whether its sources have changed lately. This stands in for a missing record. */
  readonly isRecent: boolean;
}

const BASE = /^(?:package-lock\.json|vitest\.|bin\/testing\/|property-tests\/golden\/hashes)/;
const RECENT_SECONDS = 6 * 3_600;

const git = (...words: string[]): string[] =>
  execFileSync("git", words, { encoding: "utf8", maxBuffer: 2 ** 28 }).match(/[^\0\n]+/g) ?? [];

export const listFiles = (): string[] =>
  git("ls-files", "-z", "--cached", "--others", "--exclude-standard")
    .filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile())
    .sort();

/** Changes with each edit, even with one that is undone. */
export const stampOfTree = (): string =>
  sha256(
    listFiles()
      .map((path) => `${path} ${statSync(path, { throwIfNoEntry: false })?.mtimeMs}`)
      .join(),
  );

/** @param machine - describes what else a result depends on, such as the day and the versions of programs */
export function readJobs(machine: string): JobInTree[] {
  const files = listFiles();
  const hashes = new Map(files.map((path) => [path, sha256(readFileSync(path, "latin1"))]));
  const hashOf = (paths: readonly string[]): string =>
    sha256(paths.map((path) => `${path} ${hashes.get(path)}`).join());
  const ofArea = new Map<string | undefined, string>();
  for (const path of files.filter((each) => !isTest(each)))
    ofArea.set(areaOf(path), sha256(`${ofArea.get(areaOf(path))} ${hashOf([path])}`));

  const [commit = "", time] = git("log", "-1", "--format=%H%n%ct");
  const recent = [
    ...git("log", "-z", "--name-only", "--format=", `--since=@${Number(time) - RECENT_SECONDS}`),
    ...git("diff", "-z", "--name-only", "HEAD"),
    ...git("ls-files", "-z", "--others", "--exclude-standard"),
  ];
  const recentAreas = new Set(recent.filter((path) => !isTest(path)).map(areaOf));
  const tree = sha256(machine + hashOf(files));
  const base = hashOf(files.filter((path) => BASE.test(path)));
  return jobsOf(files).map((job) => ({
    ...job,
    version: { commit, tree, base, sources: sha256(ofArea.get(job.area) + hashOf([job.name])) },
    isRecent: recentAreas.has(job.area) || recent.includes(job.name),
  }));
}
