/** The databases beside the programs of a test. They are its dependencies, and not its subject. */
import { isDatabase } from "../../sim/scenario/index.js";
import { kindOf } from "../procfile/index.js";
import type { Additions } from "./additions.js";
import { groupOf, type Program } from "./programs.js";
import { serversOfDatabases } from "./servers.js";

/** Adds the hosts of the calls of `database()`, and gives the programs their URLs. @throws TypeError if they do not fit the cluster */
export function withDatabases({ databases = [], ...additions }: Additions): Additions {
  if (databases.length === 0) return additions;
  const refuse = (problem: string): never => {
    throw new TypeError(`database: ${problem}`);
  };
  if (additions.procfile !== undefined)
    refuse(
      "a Procfile takes the option databases, and a Compose file has its own; remove this call",
    );
  if (additions.programs.length === 0) refuse("no program would use it; add a program()");
  if (new Set(databases.map(kindOf)).size < databases.length)
    refuse("a cluster can have one of each kind; remove the second call");
  const { programs, procfile, variables } = serversOfDatabases(databases);
  const taken = additions.programs.map(groupOf).find((name) => procfile.hosts.includes(name));
  if (taken !== undefined) refuse(`its host is named ${taken}; give ${taken}.service another name`);
  const own = additions.programs.map((each) => ({
    ...each,
    environment: { ...variables, ...each.environment },
  }));
  return { ...additions, programs: [...own, ...programs], procfile };
}

/** The hosts of known databases that a test has added as programs beside its own. Several copies are a cluster that it tests. */
export function dependenciesIn(programs: readonly Program[]): string[] {
  const known = programs.filter(({ path, host }) => host === undefined && isDatabase("", path));
  if (known.length === programs.length) return [];
  return known.filter(({ copies }) => copies === 1).map((each) => `${groupOf(each)}-1`);
}
