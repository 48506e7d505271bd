import { emptyConfig, readConfig, type UnitConfig } from "../config/index.js";
import type { LoadState, SystemdState, UnitFiles } from "../state/index.js";
import { type Assignment, parseUnitFile, type UnitName } from "../unitfile/index.js";

/** A unit as its files define it. */
export interface UnitReading {
  readonly load: LoadState;
  readonly config: UnitConfig;
}

/** A reading, and what it depends on besides the unit's name. */
interface Remembered {
  readonly load: UnitFiles["load"];
  readonly paths: readonly string[];
  readonly texts: readonly string[];
  readonly timeoutStart: number;
  readonly timeoutStop: number;
  readonly reading: UnitReading;
}

/** Earlier readings by the unit's name. Hosts have mostly the same files, and read them at each boot and reload. */
const remembered = new Map<string, Remembered[]>();
const NAMES_MAX = 5_000;
const READINGS_MAX = 8;

/** Reads the files of a unit. */
export function readUnit(state: SystemdState, name: UnitName, files: UnitFiles): UnitReading {
  const says = files.load === "loaded" || (files.load === "masked" && files.paths.length > 0);
  if (!says) return { load: files.load, config: emptyConfig(name.name) };
  const texts = files.paths.map((path) => state.files.get(path) ?? "");
  // Specifiers stand for properties of the host.
  if (texts.some((text) => text.includes("%"))) return readTexts(state, name, files, texts);
  const { timeoutStart, timeoutStop } = state;
  let known = remembered.get(name.name) ?? [];
  for (const one of known) {
    if (
      one.load === files.load &&
      one.timeoutStart === timeoutStart &&
      one.timeoutStop === timeoutStop &&
      isSame(one.paths, files.paths) &&
      isSame(one.texts, texts)
    ) {
      return one.reading;
    }
  }
  const reading = readTexts(state, name, files, texts);
  if (known.length >= READINGS_MAX) known = [];
  if (remembered.size >= NAMES_MAX) remembered.clear();
  known.push({ load: files.load, paths: files.paths, texts, timeoutStart, timeoutStop, reading });
  remembered.set(name.name, known);
  return reading;
}

function isSame(left: readonly string[], right: readonly string[]): boolean {
  return left.length === right.length && left.every((text, index) => text === right[index]);
}

function readTexts(
  state: SystemdState,
  name: UnitName,
  files: UnitFiles,
  texts: readonly string[],
): UnitReading {
  const assignments: Assignment[] = [];
  const ignored: { file: string; line: number; found: string }[] = [];
  for (const [index, path] of files.paths.entries()) {
    const file = parseUnitFile(texts[index] ?? "", path);
    if (file.refused) return { load: "error", config: emptyConfig(name.name) };
    for (const option of file.options) assignments.push({ file: path, ...option });
    for (const { position, found } of file.diagnostics) {
      ignored.push({ file: path, line: position.line, found });
    }
  }
  const timeouts = { start: state.timeoutStart, stop: state.timeoutStop };
  const config = readConfig(assignments, name, state, timeouts);
  const sound = config.bad === "" ? "loaded" : "bad-setting";
  return {
    load: files.load === "masked" ? "masked" : sound,
    config: { ...config, ignored: [...ignored, ...config.ignored] },
  };
}
