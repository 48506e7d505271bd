import type { Scenario } from "./scenario.js";
import { writeDuration } from "./values/quantity.js";

/** The options of `orrery run` for what a check may have chosen by itself. */
export const wordsOfChoices = ({
  fileSystem,
  workload,
  spins = [],
}: Partial<Scenario>): string[] => [
  ...(fileSystem === undefined ? [] : ["--file-system", fileSystem]),
  ...(workload?.auditAt === undefined ? [] : ["--audit-at", writeDuration(workload.auditAt)]),
  ...spins.flatMap((place) => ["--spin-at", place]),
];
