/** Makes one value of the command line of `orrery check`, its options file and what the project's folder says. */
import type { Command } from "commander";
import { ROLLOUT_SEEDS } from "../../../check/report/index.js";
import { withConfig } from "../../flags/butane.js";
import { type Input, inputOf, TWO_MINUTES } from "../../flags/inputs.js";
import { isRehearsal, type Options, readOptions } from "../../flags/options.js";
import { checkedOptions } from "../../flags/refusals.js";
import { refuseStartFiles } from "../../flags/start-files.js";
import { findScenario, projectFolder } from "../../input/scenarios.js";
import { accept } from "../../terminal/refuse.js";
import { looksLikeProject, withProject } from "./project.js";

const ARGUMENT =
  "the folder of a project, a scenario file, or the name of a scenario that comes with Orrery";

export type Limits = Input["limits"];

/** What a check was asked for. All its rounds share it. */
export interface Request {
  /** Of scenarios. */
  readonly paths: readonly string[];
  /** Of the project, if the check was given one. */
  readonly folder: string | undefined;
  /** Those of the first round. */
  readonly options: Options;
  /** The user's own options, without those that were found in the folder. A suggested command begins with them. */
  readonly own: Options;
  readonly input: Input;
  readonly limits: Limits;
  /** False for a saved command with one seed, which means that run. */
  readonly isSearch: boolean;
  /** Whether it has the scenarios that come with Orrery, although the user probably means the project in this folder. */
  readonly isBesideProject: boolean;
}

/** Ends the program if the options do not go together. */
export async function requestOf(command: Command, words: readonly string[]): Promise<Request> {
  const [given, own] = withConfig(words, readOptions(command));
  refuseStartFiles(given);
  const folder = (own.goTest ?? own.exec) === undefined ? projectFolder(given) : undefined;
  const paths = folder === undefined ? given : [];
  const hasOnlyPaths = (folder ?? inputOf(own).option ?? own.context) === undefined;
  // A mistyped folder would otherwise be refused for the options that only a project takes.
  if (hasOnlyPaths && paths.length === 1) accept(findScenario(paths[0] ?? "", ARGUMENT));
  const options =
    folder === undefined
      ? await checkedOptions(command, own, paths)
      : await checkedOptions(command, withProject(folder, own), paths, true);
  const input = inputOf(options, paths);
  return {
    paths,
    folder,
    options,
    own,
    input,
    limits: limitsOf(options) ?? usualLimits(options, input, folder),
    isSearch: options.seeds !== 1 || folder !== undefined,
    isBesideProject: hasOnlyPaths && paths.length === 0 && looksLikeProject("."),
  };
}

/** Those of `--seeds` and `--for`; null without either. */
export function limitsOf({ seeds, for: time }: Options): Limits | null {
  if (seeds === undefined && time === undefined) return null;
  return {
    ...(seeds === undefined ? {} : { seeds }),
    ...(time === undefined ? {} : { timeMs: time / 1000 }),
  };
}

function usualLimits(options: Options, input: Input, folder: string | undefined): Limits {
  if (isRehearsal(options)) return { seeds: ROLLOUT_SEEDS };
  return folder !== undefined && options.queue === undefined ? TWO_MINUTES : input.limits;
}
