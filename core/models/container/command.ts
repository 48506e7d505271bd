import { MILLISECOND, type Micros, SECOND } from "../../kernel/index.js";
import { baseName } from "../../text/words/index.js";
import type { ContainerProcess } from "./image.js";

/** Time that a short program takes. */
const MOMENT: Micros = 10 * MILLISECOND;

/** Programs that do their work and end. */
const SHORT = new Set(
  ": [ awk cat chgrp chmod chown cp cut date dd df echo env exit expr find getent grep gzip head hostname id install ln ls md5sum mkdir mv printf pwd rm sed sha256sum sort stat tar test touch true uname wc which whoami".split(
    " ",
  ),
);

/**
 * Returns the process that a container runs when it is given a command of its own, as in `docker
 * run IMAGE /bin/true`. Programs that are known to end do so. For all others, the scenario's
 * description of the image applies.
 *
 * @param argv - program and arguments
 * @param image - the process of the image
 */
export function commandProcess(argv: readonly string[], image: ContainerProcess): ContainerProcess {
  const [path = "", ...args] = argv;
  const program = baseName(path);
  switch (program) {
    case "":
      return image;
    case "false":
      return ends(image, MOMENT, 1);
    case "sleep": {
      const seconds = Number(args[0]);
      return seconds >= 0 ? ends(image, seconds * SECOND, 0) : { ...image, exits: null };
    }
    case "tail":
      return args.some((arg) => /^-\w*[fF]/.test(arg)) ? { ...image, exits: null } : ends(image);
    case "ash":
    case "bash":
    case "sh":
      return /^-[a-z]*c$/.test(args[0] ?? "") ? scriptProcess(args[1] ?? "", image) : image;
    default:
      return SHORT.has(program) ? ends(image) : image;
  }
}

/** A script ends if all of its commands do. Its status is that of the last one. */
function scriptProcess(script: string, image: ContainerProcess): ContainerProcess {
  const commands = script
    .split(/&&|\|\||[;|\n]/)
    .map((command) => command.trim().split(/\s+/))
    .filter(([program]) => program !== "");
  const isShort = ([program = ""]: readonly string[]) =>
    SHORT.has(baseName(program)) || baseName(program) === "false";
  const last = commands.at(-1);
  if (last === undefined || !commands.every(isShort)) return image;
  return ends(image, MOMENT, baseName(last[0] ?? "") === "false" ? 1 : Number(exitStatus(last)));
}

const exitStatus = ([program, status = "0"]: readonly string[]): string =>
  program === "exit" && /^\d+$/.test(status) ? status : "0";

function ends(image: ContainerProcess, after: Micros = MOMENT, code = 0): ContainerProcess {
  return { ...image, exits: { after: [after, after], code } };
}

/** Returns a process that ends after a moment, unless the scenario says when it ends. */
export const endingProcess = (process: ContainerProcess): ContainerProcess =>
  process.exits === null ? ends(process) : process;
