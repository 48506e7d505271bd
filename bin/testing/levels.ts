import { readFileSync } from "node:fs";

const listed = (file: string): readonly string[] =>
  readFileSync(new URL(file, import.meta.url), "utf8").match(/^\w.*/gm) ?? [];

/** The test files that the quick level leaves out. */
export const SLOW_TESTS: readonly string[] = listed("slow-tests.txt");

/** Patterns of the test files of which CI runs only a sample of the random cases. */
export const SAMPLED_IN_CI: readonly string[] = listed("sampled-in-ci.txt");

export const LEFT_OUT = `Left out: ${SLOW_TESTS.length} slow test files (bin/testing/slow-tests.txt), and nine in ten random cases.
  npm test -- PATH              runs all files there
  ORRERY_TESTS=full npm test    runs all files with all cases
  npm run test:live             runs the tests with real servers and hosts`;
