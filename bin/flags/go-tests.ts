import { basename, join, relative, resolve } from "node:path";
import { cluster } from "../../check/cluster/index.js";
import {
  GO_TESTS,
  readProgram,
  type Scenario,
  WATCHED_GO_TESTS,
} from "../../sim/scenario/index.js";
import { accept, refuseIn } from "../terminal/refuse.js";
import { type Options, pairsOf } from "./options.js";
import { withFlags } from "./scenario.js";

/** Longer than any test sleeps. The time after the last test costs nothing. */
const DURATION = "365d";

/** The folders of the packages with tests that a pattern such as `./...` matches. Ends the program if there is none. */
export async function testedPackages(pattern: string): Promise<string[]> {
  const { BuildError, packagesWithTests } = await import("../../sim/go/index.js");
  try {
    return (await packagesWithTests(pattern)).map((folder) =>
      (relative(".", folder) || ".").replace(/^(?!\.)/, "./"),
    );
  } catch (error) {
    if (!(error instanceof BuildError)) throw error;
    const { found, expected, advice } = error;
    refuseIn(pattern, found, expected, advice, "E_PROGRAM");
  }
}

/** One host without faults, which runs the tests of a package. @param more - further arguments */
export function scenarioOfTests(
  folder: string,
  flags: Options,
  more: readonly string[] = [],
): Scenario {
  const { args = [], env } = flags;
  const path = join(folder, flags.switches === "all" ? WATCHED_GO_TESTS : GO_TESTS);
  accept(readProgram(path));
  const { scenario } = cluster({ etcd: false, faults: "none", duration: DURATION }).program(
    "test.service",
    path,
    {
      copies: 1,
      restart: "on-failure",
      // `go test` takes these without their prefix too.
      args: [
        ...args.map((word) =>
          word.replace(/^-(?=(?:run|skip|short|count|parallel|shuffle|v)(?:=|$))/, "-test."),
        ),
        ...more,
      ],
      environment: { HOME: "/tmp", ...pairsOf(env) },
    },
  );
  return withFlags(
    {
      ...scenario,
      name: basename(resolve(folder)),
    },
    flags,
  );
}
