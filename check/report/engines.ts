import { resolve } from "node:path";
import { quoteWord } from "../../core/models/shell/index.js";
import { listNames, printable } from "../../core/view/index.js";
import { otherNameOf } from "../../sim/images/index.js";
import type { Scenario } from "../../sim/scenario/index.js";

/** Names the file of each native program, because a command in the PATH may not be the one that the user means. */
export function engineLines({ programs = [], spins = [], pods }: Scenario): string[] {
  const files = programs.flatMap(({ module, hash, engine, reason, container }) => {
    if (container !== undefined) {
      const { name, image, file: source = "the local Docker or Podman" } = container;
      const other = otherNameOf(container, hash);
      const place = other === null ? source : `${source}, where its name is ${other}`;
      return printable(`the image ${image} (${hash.slice(0, 12)}) ran as ${name}, from ${place}`);
    }
    const file = module.startsWith("../") ? resolve(module) : module;
    return engine === undefined
      ? []
      : printable(`${file} ran natively${reason === undefined ? "" : `, because ${reason}`}`);
  });
  const ofApi = Object.entries(pods?.api?.programs ?? {}).map(
    ([name, hash]) => `${name} (${hash.slice(0, 12)})`,
  );
  if (ofApi.length > 0) files.push(`the API of Kubernetes ran as ${listNames(ofApi)}`);
  if (spins.length === 0) return files;
  const loops = spins.length === 1 ? "a loop" : `${spins.length} loops`;
  const words = spins.map((place) => `--spin-at ${quoteWord(place)}`).join(" ");
  return [...files, printable(`time passes in ${loops} without system calls: ${words}`)];
}

/** The options with which another command gets the engines that this one has chosen. */
export const wordsOfEngines = ({ programs = [] }: Scenario): string[] =>
  programs.flatMap(({ module, reason }) =>
    reason === undefined ? [] : ["--native", module.startsWith("../") ? module : `./${module}`],
  );
