import { expect, test } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import type { Scenario } from "../scenario.js";
import { type DotenvSpec, keepDotenv, loadDotenvs, loadedDotenv } from "./files.js";
import type { Variables } from "./read.js";

const { file } = scratch();

/** Describes values as a log does, for a file that this thread has not read. */
const logged = (path: string, prefix: string, values: Variables): DotenvSpec => ({
  ...keepDotenv("elsewhere", prefix, values),
  module: path,
  compose: {},
});

test.each([
  ["a log of 0.5.0 lacks the earlier file", {}, "-sesame"],
  ["a newer log has it", { earlier: { APP: `$\{ENVFILE_APP}` } }, "shop-sesame"],
])("an env_file is read as its log says: %s", (_, keys, PASSWORD) => {
  const first = logged(file("a.env", "APP=shop"), "ENVFILE", { APP: "shop" });
  const second = {
    ...logged(file("b.env", "PASSWORD=$APP-sesame"), "ENVFILEX", { PASSWORD }),
    ...keys,
  };
  const procfile: Scenario["procfile"] = { hosts: [], folders: ["."], dotenv: [first, second] };
  expect(loadDotenvs({ procfile }).ok).toBe(true);
  expect(loadedDotenv(second).values).toEqual({ PASSWORD });
});
