import { startOfFile } from "../../adapters/files/orlog/index.js";
import type { Diagnostic } from "../../core/kernel/index.js";
import { kindOf, type LintKind } from "../../sim/lint/index.js";
import { errorIn } from "../../sim/scenario/index.js";
import { commandLine } from "../terminal/invocation.js";

/** What a user may give in the place of another file. */
type FileKind = "log" | LintKind;

/** The name of each kind, and what to do with such a file. */
const KINDS: Readonly<Record<FileKind, readonly [name: string, verb: string, command: string]>> = {
  log: ["an Orrery log", "Open", "replay"],
  scenario: ["a scenario", "Run", "run"],
  "cloud-config": ["a cloud-config", "Check", "lint"],
  unit: ["a unit file", "Check", "lint"],
  butane: ["a Butane config", "Check", "lint"],
  ignition: ["an Ignition config", "Check", "lint"],
  "fleet-unit": ["a unit file", "Check", "lint"],
};

/**
 * Explains why a file cannot be used, if it is a valid file of another kind: a log where a scenario is expected, and so on.
 * Call it only when the file was refused.
 */
export function wrongKind(path: string, expected: "log" | "scenario"): Diagnostic | null {
  const kind = fileKind(path);
  if (kind === null || kind === expected) return null;
  const [found, verb, command] = KINDS[kind];
  return errorIn(
    path,
    found,
    KINDS[expected][0],
    `${verb} it with: ${commandLine(command, path)}`,
    expected === "log" ? "E_LOG_HEADER" : "E_FLAG",
  );
}

/** The kind of a file by its content; null if it is none that Orrery reads. */
export function fileKind(path: string): FileKind | null {
  const start = startOfFile(path);
  return /^\{"orrery":\d/.test(start) ? "log" : kindOf(path, start);
}
