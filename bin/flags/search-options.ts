/** The options that only `check` has. `run` skips them in an options file, so that one file serves both commands. */

import type { Micros } from "../../core/kernel/index.js";
import { writeDuration } from "../../sim/scenario/index.js";
import { readDurationFlag } from "./live.js";
import { type Row, single, toggle, wholeNumber } from "./option-table.js";

const time: Row<Micros> = {
  flags: "--for <time>",
  help: "run seeds for this long, such as 2m",
  read: (text) => readDurationFlag("--for", text),
  write: writeDuration,
};

export const SEARCH = {
  seeds: single(
    "-n, --seeds <n>",
    "number of seeds of each scenario (default: 100, with --rollout or --manifests 20, with custom resources 1, with --for no limit)",
    wholeNumber(1, 10_000_000),
  ),
  for: time,
  wholeSweep: toggle(
    "--whole-sweep",
    "try each fault at each file call, even with --for or fewer than 100 seeds",
  ),
  workers: single(
    "-w, --workers <n>",
    "number of threads (default: one per CPU)",
    wholeNumber(1, 256),
  ),
  keepGoing: toggle("--keep-going", "continue after a failure, and list all seeds that fail"),
  shrink: toggle("--no-shrink", "do not shrink the failure"),
  failures: single(
    "--failures <folder>",
    "keep the seed and faults of each failure there, and run those first",
    String,
  ),
  queue: single(
    "--queue <url>",
    "share the runs with the workers of this queue (orrery worker)",
    String,
  ),
};

export const RESULT = {
  out: single(
    "-o, --out <folder>",
    "also shrink the scenario, and write it, its log and a test for the failure to this folder; with --properties or --exec only the log, and for programs also the hosts' files",
    String,
  ),
  verbose: toggle("--verbose", "also print the statistics in the check of a folder"),
  json: toggle("--json", "print the result as JSON"),
  junit: single("--junit <file>", "also write the result as JUnit XML", String),
};

export const EXEC = single(
  "--exec <command>",
  "run copies of this shell command against a served cluster in real time, for 2 minutes or --for, and check the claims that they print as 'say WHAT VALUE'",
  String,
);
