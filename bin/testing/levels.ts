import { readFileSync } from "node:fs";

/** The test files that the quick level leaves out. */
export const SLOW_TESTS: readonly string[] =
  readFileSync(new URL("slow-tests.txt", import.meta.url), "utf8").match(/^\w.*/gm) ?? [];

export const LEFT_OUT = `Left out: ${SLOW_TESTS.length} slow test files (bin/testing/slow-tests.txt), and nine in ten random cases.
  npm test -- PATH              runs all files there
  ORRERY_TESTS=full npm test    runs all files with all cases
  npm run test:live             runs the tests with real servers and hosts`;
