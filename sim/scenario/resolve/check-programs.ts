import { serviceOfContainer } from "../../../core/host/index.js";
import type { Diagnostic, Position } from "../../../core/kernel/index.js";
import { embeddedUnits } from "../../../core/models/cloudconfig/index.js";
import {
  imageReference,
  parseDocker,
  parseRkt,
  shortImageName,
} from "../../../core/models/container/index.js";
import type { ContainersSpec } from "../spec/containers.js";
import type { Path, SourceDocument } from "../yaml/document.js";
import { nearest } from "../yaml/issues.js";

/** A unit file of a scenario. `at` returns the position of one of its lines, from 1. */
export interface PlacedUnit {
  readonly unit: string;
  readonly text: string;
  at(line: number): Position;
}

/**
 * Returns the unit files in a cloud-config.
 *
 * @param included - file that contains the cloud-config; null if it is part of the scenario
 */
export function unitsOfCloudConfig(
  source: SourceDocument,
  path: Path,
  text: string,
  included: string | null,
): PlacedUnit[] {
  return embeddedUnits(text).map(({ unit, text: content, line: first }) => ({
    unit,
    text: content,
    at: (line) =>
      included === null
        ? source.positionWithin(path, first + line - 1, 1)
        : { file: included, line: first + line - 1, column: 1 },
  }));
}

/**
 * Warns of units that run docker or rkt although the scenario has no `containers`, and of images that
 * it does not declare. Each unit and each image is reported once.
 */
export function warnOfImages(
  units: readonly PlacedUnit[],
  containers: ContainersSpec | null,
  warnings: Diagnostic[],
): void {
  const known = containers?.images.map(({ name }) => name) ?? [];
  const real =
    containers?.images.flatMap(({ name, program }) =>
      program === undefined ? [] : shortImageName(name),
    ) ?? [];
  const seen = new Set<string>();
  const warn = (subject: string, position: Position, found: string, expected: string) => {
    if (seen.has(subject)) return undefined;
    seen.add(subject);
    return (advice: string) => {
      const code = "E_SCENARIO_REFERENCE";
      warnings.push({ code, severity: "warning", position, found, expected, advice });
    };
  };
  for (const { unit, text, at } of units) {
    if (needsNoEngine(text, containers)) continue;
    for (const { line, engine, images } of engineUses(unit, text)) {
      if (containers === null) {
        const found = `${unit}, which needs ${engine}`;
        warn(
          unit,
          at(line),
          found,
          "`containers:` in the scenario",
        )?.("Add `containers: {}` and its images. Without it, hosts have no container engine.");
        continue;
      }
      for (const image of images.filter(
        (name) => !known.includes(name) && !real.includes(shortImageName(name)),
      )) {
        const meant = nearest(image, known);
        const found = `the image ${image} in ${unit}`;
        warn(
          image,
          at(line),
          found,
          "an image under `containers.images`",
        )?.(
          meant === null
            ? `Declare it, for example \`${image.replace(/:latest$/, "")}: { layers: [100MB] }\`. Otherwise it cannot be pulled.`
            : `Did you mean "${meant}"?`,
        );
      }
    }
  }
}

/** etcd's container runs without an engine and a declared image. Only a pull goes to the engine, if there is one. */
function needsNoEngine(text: string, containers: ContainersSpec | null): boolean {
  if (/\brkt\b/.test(text) || (containers !== null && /\bpull\b/.test(text))) return false;
  // The image is often in a variable, so every word that looks like one counts.
  const images = text.split(/[\s="']+/).filter((word) => /^\w[\w.-]*(?::\d+)?\//.test(word));
  return images.some((image) => serviceOfContainer(image)?.role === "etcd");
}

interface EngineUse {
  readonly line: number;
  readonly engine: "docker" | "rkt";
  /** Full names of the images that the line pulls or runs. */
  readonly images: readonly string[];
}

const EXEC = /^\s*Exec\w*\s*=\s*[-@+!:]*(.*)$/;
const NEEDS_DOCKER = /^\s*(?:Requires|Requisite|BindsTo)\s*=.*\bdocker\.service\b/;

/** Finds the lines of a unit file that need a container engine. */
function engineUses(unit: string, text: string): EngineUse[] {
  const uses: EngineUse[] = [];
  const lines = text.split(/\r?\n/);
  for (let i = 0; i < lines.length; i++) {
    const line = i + 1;
    let whole = lines[i] ?? "";
    while (whole.endsWith("\\") && i + 1 < lines.length) {
      whole = `${whole.slice(0, -1)} ${lines[++i] ?? ""}`;
    }
    if (NEEDS_DOCKER.test(whole)) uses.push({ line, engine: "docker", images: [] });
    const command = EXEC.exec(whole)?.[1];
    if (command === undefined) continue;
    for (const part of command.replace(/["']/g, " ").split(/&&|\|\||[;|&(){}]/)) {
      const words = part.split(/\s+/).filter((word) => word !== "");
      const at = words.findIndex((word) => /(?:^|\/)(?:docker|rkt)$/.test(word));
      if (at < 0) continue;
      const engine = words[at]?.endsWith("rkt") === true ? "rkt" : "docker";
      const image = imageOf(engine, words.slice(at + 1));
      if (image === undefined) continue;
      uses.push({ line, engine, images: image === null ? [] : literal(image, unit) });
    }
  }
  return uses;
}

/** The image of a command line; null if it uses none, undefined if it is no command of the engine. */
function imageOf(engine: EngineUse["engine"], args: readonly string[]): string | null | undefined {
  if (engine === "rkt") {
    const command = parseRkt(args);
    if (command === null) return undefined;
    return "image" in command ? command.image : null;
  }
  const line = parseDocker(args);
  if (line.kind === "usage") return undefined;
  return line.kind === "command" && "image" in line.command ? line.command.image : null;
}

/** The image's name with the specifiers of the unit replaced; none if it depends on variables. */
function literal(image: string, unit: string): string[] {
  const [prefix = ""] = unit.replace(/\.[^.]*$/, "").split("@");
  const name = image.replace(/%p/g, prefix).replace(/%%/g, "%");
  return /[$%]/.test(name) ? [] : [imageReference(name)];
}
