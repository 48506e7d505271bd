import { basename } from "node:path";
import { directivesOf } from "../../core/models/systemd/index.js";
import {
  CONTAINER_KEYS,
  nearest,
  QUADLET_TYPES,
  type QuadletFault,
  readQuadlets,
} from "../scenario/index.js";
import { type LintCode, type LintFinding, Places } from "./finding.js";
import { lintUnit } from "./unit.js";

const SECTIONS = Object.values(QUADLET_TYPES).map(({ section }) => section);
const OWN_SECTION = new RegExp(`^([ \\t]*\\[)(?=(?:Quadlet|${SECTIONS.join("|")})\\])`, "gm");
const OTHER_QUADLET = new RegExp(`\\.(?:${Object.keys(QUADLET_TYPES).join("|")})(?=\\s|$)`, "gm");

/**
 * Checks a quadlet or its drop-in as podman's generator does, and then the sections that it passes on to systemd.
 *
 * @param faults - those of all quadlets of the host. Without them, the files that this one names are assumed to exist.
 */
export function lintQuadlet(
  path: string,
  text: string,
  faults = faultsAlone(path, text),
): LintFinding[] {
  const places = new Places(path, text);
  const own = faults.filter((fault) => fault.path === path);
  const messages = new Map(own.map((fault) => [messageOf(fault), fault]));
  const refusals = [...messages].map(
    ([message, { line, kind }]): LintFinding => ({
      position: places.at(line),
      // A merged config or a custom image may bring the other file.
      severity: kind === "missing-quadlet" ? "warning" : "error",
      code: "QUADLET_FILE" satisfies LintCode,
      message,
    }),
  );
  const forSystemd = text.replace(OWN_SECTION, "$1X-").replace(OTHER_QUADLET, ".service");
  const unit = `${basename(path).replace(/\.\w+$/, "")}.service`;
  return [
    ...refusals,
    ...lintUnit(path, { unit, text: forSystemd, isDropIn: true, forFleet: false }),
  ];
}

const faultsAlone = (path: string, text: string): readonly QuadletFault[] =>
  readQuadlets({ [path]: text }, [path])
    .flatMap(({ faults }) => faults)
    .filter(({ kind }) => kind !== "missing-quadlet");

function messageOf({ kind, name }: QuadletFault): string {
  const effect = "so podman generates no service.";
  if (kind === "missing-key") return `found no ${name}= in [Container], ${effect} Add it.`;
  if (kind === "missing-quadlet")
    return `found ${name}, which the config doesn't write. Without it podman generates no service. Add it, or correct the name.`;
  const owner = ["Service", "Unit", "Install"].find((section) => directivesOf(section).has(name));
  const meant = nearest(name, [...CONTAINER_KEYS]);
  const guess = meant === null ? "Pass other flags with PodmanArgs=." : `Did you mean ${meant}=?`;
  return `found the unknown key ${name}= in [Container], ${effect} ${owner === undefined ? guess : `It belongs in [${owner}].`}`;
}
