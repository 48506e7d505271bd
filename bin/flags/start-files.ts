/** Files that say how a service starts. Each has an option, but a new user gives it as the argument. */

import { basename } from "node:path";
import { startOfFile } from "../../adapters/files/orlog/index.js";
import { fileKind } from "../input/file-kind.js";
import { asTyped } from "../input/samples.js";
import { statusOf } from "../output/index.js";
import { shellLine } from "../terminal/invocation.js";
import { refuseIn } from "../terminal/refuse.js";

interface StartFile {
  readonly name: string;
  readonly option: string;
  /** No scenario has these keys at its top level, so a scenario with mistakes keeps its own errors. */
  readonly matches: (fileName: string, text: string) => boolean;
  /** The least that the client needs for such a file. */
  readonly requests: readonly string[];
  /** Whether the check of a folder finds such a file. */
  readonly isOfProject: boolean;
}

const WRITE_AND_READ = ["--write", "PUT /{key} {value}", "--read", "GET /{key}"];

const START_FILES: readonly StartFile[] = [
  {
    name: "a Procfile",
    option: "--procfile",
    matches: (fileName, text) => /^Procfile(\.|$)/.test(fileName) && !/^orrery:/m.test(text),
    requests: ["--ports", "5000", ...WRITE_AND_READ],
    isOfProject: true,
  },
  {
    name: "a Compose file",
    option: "--compose",
    matches: (_, text) => /^services:/m.test(text),
    requests: WRITE_AND_READ,
    isOfProject: true,
  },
  {
    name: "Kubernetes manifests",
    option: "--manifests",
    matches: (_, text) => /^apiVersion:/m.test(text),
    requests: ["--read", "GET /"],
    isOfProject: false,
  },
];

/** Ends the program if an argument that must be a scenario is a Procfile, a Compose file or a manifest, and names its option. */
export function refuseStartFiles(paths: readonly string[]): void {
  for (const path of paths) {
    // A pipe can be read only once.
    if (statusOf(path)?.isFile() !== true || fileKind(path) !== null) continue;
    const text = startOfFile(path);
    const file = START_FILES.find(({ matches }) => matches(basename(path), text));
    if (file === undefined) continue;
    const folder = file.isOfProject
      ? "To let Orrery find the requests, give the project's folder to orrery check. Or give"
      : "Give";
    const example = shellLine(file.option, asTyped(path), ...file.requests);
    const advice = `${folder} the file with ${file.option} and add your requests, as in: ${example}`;
    refuseIn(asTyped(path), file.name, "a scenario", advice);
  }
}
