import { baseName } from "../../text/words/index.js";
import { applySteps, isNetwork } from "./apply.js";
import type { CloudConfig, Unit } from "./config.js";
import { decodeContent } from "./content.js";
import { child, NOTHING, type Node } from "./node.js";
import { CLOUD_CONFIG_MAX_CHARS, cloudConfigOf } from "./parse.js";
import { VARIABLES } from "./substitute.js";
import { fromUtf8 } from "./utf8.js";
import { classifyUserData, configNodes } from "./validate.js";
import { readYaml, YamlError } from "./yaml.js";

/** Problems in user data that the validator accepts, with descriptions. */
export const TRAPS = {
  "apply-fails": "coreos-cloudinit stops before it has applied the whole file",
  "variable-adjacent": "the second of two adjacent equal variables is not replaced",
  "variable-prefix": "a variable is replaced at the beginning of a longer name",
  "variable-braced": "a variable in braces is not replaced",
  "network-command": "`command` of a networkd unit is ignored",
  "network-enable": "`enable` of a networkd unit is ignored",
  "enable-without-install": "`enable` of a unit without an [Install] section does nothing",
  "unit-without-name": "a unit without a name is skipped",
  "unit-without-effect": "an entry of `units` that does nothing",
  "configured-not-started": "a service has options, but no unit starts it",
  "discovery-url": "a discovery URL without a valid token",
  "discovery-and-cluster": "discovery and a static cluster together, which etcd rejects",
  "script-interpreter": "the first line of a script names an interpreter that is not used",
} as const;

export type Trap = keyof typeof TRAPS;

/** One problem in user data. */
export interface TrapFinding {
  readonly trap: Trap;
  /** Line number, from 1. */
  readonly line: number;
  readonly severity: "error" | "warning";
  readonly found: string;
  /** What happens, and how to fix it. */
  readonly advice: string;
}

/** A unit file or drop-in inside a cloud-config. */
export interface EmbeddedUnit {
  readonly unit: string;
  /** Name of the drop-in; null for the unit file itself. */
  readonly dropIn: string | null;
  readonly text: string;
  /** Line of the cloud-config where it begins. */
  readonly line: number;
  /** Its lines are not lines of the cloud-config, because it is quoted or encoded. */
  readonly inline: boolean;
}

/**
 * Finds what goes wrong when user data is applied although the validator accepts it.
 * coreos-cloudinit reports none of this. Returns an empty list for a text that is neither a script
 * nor a cloud-config, or that is not YAML.
 */
export function findTraps(text: string): readonly TrapFinding[] {
  if (classifyUserData(text) === "script") return scriptTraps(text);
  const read = readOnce(text);
  if (read === null) return [];
  const findings: TrapFinding[] = [];
  variableTraps(text, findings);
  const { root, config } = read;
  if (config === null) return findings;
  const coreos = child(root, "coreos");
  unitTraps(config.coreos.units, child(coreos, "units"), findings);
  serviceTraps(config.coreos.units, coreos, findings);
  discoveryTraps(child(coreos, "etcd2"), findings);
  discoveryTraps(child(coreos, "etcd"), findings);
  for (const step of applySteps(config)) {
    if (step.step !== "fail") continue;
    findings.push({
      trap: "apply-fails",
      line: lineOfFailure(text, step.error),
      severity: "error",
      found: step.error,
      advice: "coreos-cloudinit stops there and does not apply the rest of the file.",
    });
  }
  return findings.sort((left, right) => left.line - right.line);
}

/** Shells whose scripts run the same way under bash. */
const BASH: readonly string[] = ["bash", "sh"];

function scriptTraps(text: string): readonly TrapFinding[] {
  const [first = ""] = text.split("\n", 1);
  const [program = "", ...words] = first.slice(2).trim().split(/\s+/);
  const isEnv = baseName(program) === "env";
  const interpreter = baseName(isEnv ? (words[0] ?? "") : program);
  const options = isEnv ? words.slice(1) : words;
  if (BASH.includes(interpreter) && options.length === 0) return [];
  const advice = BASH.includes(interpreter)
    ? `/bin/bash runs the file without options. Write \`set ${options.join(" ")}\` on a line of its own.`
    : "/bin/bash runs the file, whatever its first line says. Start the program from a bash script.";
  return [{ trap: "script-interpreter", line: 1, severity: "warning", found: first, advice }];
}

/**
 * Returns the unit files and drop-ins of a cloud-config, with the lines where they begin. Files under
 * `write_files` count too if they have the name of a unit.
 */
export function embeddedUnits(text: string): readonly EmbeddedUnit[] {
  const { root, config } = readOnce(text) ?? NOTHING_READ;
  if (config === null) return [];
  const lines = text.split("\n").map((line) => line.trim());
  const nodes = child(child(root, "coreos"), "units").children;
  const units: EmbeddedUnit[] = [];
  const add = (unit: string, dropIn: string | null, text: string, node: Node | undefined): void => {
    if (text === "") return;
    const from = Math.max(1, node?.line ?? 1);
    const line = lineOfBlock(lines, text, from);
    units.push({ unit, dropIn, text, line: line ?? from, inline: line === null });
  };
  for (const [index, { name, content, dropIns }] of config.coreos.units.entries()) {
    if (name === "" || isNetwork(name)) continue;
    add(name, null, content, nodes[index]);
    for (const dropIn of dropIns) {
      if (dropIn.name !== "") add(name, dropIn.name, dropIn.content, nodes[index]);
    }
  }
  const files = child(root, "write_files").children;
  for (const [index, { path, content, encoding }] of config.writeFiles.entries()) {
    const unit = unitOfPath(path);
    const text = encoding === "" ? content : fromUtf8(decodeContent(content, encoding) ?? []);
    if (unit !== null) add(unit.name, unit.dropIn, text, files[index]);
  }
  return units;
}

const UNIT_NAME = "[^/]+\\.(?:automount|mount|path|service|slice|socket|swap|target|timer)";
const UNIT_PATH = new RegExp(`/(?:(${UNIT_NAME})|(${UNIT_NAME})\\.d/([^/]+\\.conf))$`);

function unitOfPath(
  path: string,
): { readonly name: string; readonly dropIn: string | null } | null {
  const [, unit, extended, dropIn = null] = UNIT_PATH.exec(path) ?? [];
  const name = unit ?? extended;
  return name === undefined ? null : { name, dropIn };
}

/** A parsed cloud-config: its nodes, and its values, which are null if they cannot be decoded. */
interface Reading {
  readonly root: Node;
  readonly config: CloudConfig | null;
}

const NOTHING_READ: Reading = { root: NOTHING, config: null };

/** Returns null if the text is not a cloud-config or not YAML. */
function readOnce(text: string): Reading | null {
  if (classifyUserData(text) !== "cloud-config") return null;
  return orNull(() => {
    const tree = readYaml(text);
    const root = configNodes(text, tree);
    const config = text.length > CLOUD_CONFIG_MAX_CHARS ? null : orNull(() => cloudConfigOf(tree));
    return { root, config };
  });
}

function orNull<T>(read: () => T): T | null {
  try {
    return read();
  } catch (error) {
    if (error instanceof YamlError) return null;
    throw error;
  }
}

/** Returns the line of the file where a block of text begins. Null if its lines are not there. */
function lineOfBlock(lines: readonly string[], content: string, from: number): number | null {
  const block = content.trimEnd().split("\n");
  const first = block.findIndex((line) => line.trim() !== "");
  const start = block[first]?.trim() ?? "";
  for (let at = from - 1; at < lines.length; at++) {
    if (lines[at] !== start) continue;
    const second = block[first + 1];
    if (second === undefined || lines[at + 1] === second.trim()) return at - first + 1;
  }
  return null;
}

/** Finds the line of a failure by the text that `applySteps` quotes in its errors. */
function lineOfFailure(text: string, error: string): number {
  const quoted =
    /"([^"]+)"/.exec(error)?.[1] ??
    /decode (\S+)/.exec(error)?.[1] ??
    (error.includes("manage_etc_hosts") ? "etc" : "strategy");
  const line = text.split("\n").findIndex((one) => one.includes(quoted));
  return Math.max(0, line) + 1;
}

const NAMES = VARIABLES.join("|");
const ADJACENT = new RegExp(`(?<!\\\\)\\$(${NAMES})\\$\\1`);
const PREFIX = new RegExp(`(?<!\\\\)\\$(${NAMES})([A-Za-z0-9_]+)`);
const BRACED = new RegExp(`\\$\\{(${NAMES})\\}`);

function variableTraps(text: string, findings: TrapFinding[]): void {
  for (const [index, content] of text.split("\n").entries()) {
    if (!content.includes("$") || content.trimStart().startsWith("#")) continue;
    const report = (trap: Trap, pattern: RegExp, advice: string): void => {
      const found = pattern.exec(content)?.[0];
      if (found === undefined) return;
      findings.push({ trap, line: index + 1, severity: "warning", found, advice });
    };
    report(
      "variable-adjacent",
      ADJACENT,
      "Only the first is replaced. Put another character between them.",
    );
    report("variable-prefix", PREFIX, "The variable is replaced and the characters after it stay.");
    report("variable-braced", BRACED, "It is not replaced. Write it without the braces.");
  }
}

function unitTraps(units: readonly Unit[], list: Node, findings: TrapFinding[]): void {
  for (const [index, unit] of units.entries()) {
    const node = list.children[index];
    const add = (trap: Trap, at: string, found: string, advice: string): void => {
      const line = Math.max(1, (node && (child(node, at).line || node.line)) ?? 1);
      findings.push({ trap, line, severity: "warning", found, advice });
    };
    const { name, command, enable, mask, content, dropIns } = unit;
    if (name === "") {
      add("unit-without-name", "name", "no name", "The entry is skipped. Give it a name.");
    } else if (isNetwork(name)) {
      if (command !== "") {
        const found = `command ${JSON.stringify(command)} for ${name}`;
        add(
          "network-command",
          "command",
          found,
          "It is ignored. systemd-networkd is restarted instead.",
        );
      }
      if (enable) {
        add("network-enable", "enable", `enable for ${name}`, "It is ignored. Remove it.");
      }
    } else if (enable && content !== "" && !/^\s*\[Install\]/m.test(content)) {
      const advice = "systemd has nothing to link. Add an [Install] section with WantedBy=.";
      add("enable-without-install", "enable", `enable for ${name}`, advice);
    } else if (command === "" && !enable && !mask && !unit.runtime && content === "") {
      if (dropIns.some((dropIn) => dropIn.name !== "" && dropIn.content !== "")) continue;
      const advice = "The entry does nothing. Add a command, such as `command: start`.";
      add("unit-without-effect", "name", `${name} alone`, advice);
    }
  }
}

/** The blocks with options, and the services that read them. */
const SERVICES = [
  ["etcd", "etcd.service"],
  ["etcd2", "etcd2.service"],
  ["fleet", "fleet.service"],
  ["flannel", "flanneld.service"],
] as const;

const STARTING: readonly string[] = ["start", "restart", "reload-or-restart"];

function serviceTraps(units: readonly Unit[], coreos: Node, findings: TrapFinding[]): void {
  for (const [block, service] of SERVICES) {
    const node = child(coreos, block);
    if (node.children.length === 0) continue;
    const starts = ({ name, command, enable }: Unit) =>
      name === service && (enable || STARTING.includes(command));
    if (units.some(starts)) continue;
    findings.push({
      trap: "configured-not-started",
      line: Math.max(1, node.line),
      severity: "warning",
      found: `options of ${block}, but no unit that starts ${service}`,
      advice: `Options do not start the service. Add { name: ${service}, command: start } to the units.`,
    });
  }
}

function discoveryTraps(block: Node, findings: TrapFinding[]): void {
  const node = child(block, "discovery");
  if (node.leaf?.kind !== "string" || node.leaf.value === "") return;
  const { value } = node.leaf;
  // The lines in a flow mapping are unknown.
  const line = Math.max(1, node.line === 0 ? block.line : node.line);
  const problem = problemOfToken(value);
  if (problem !== null) {
    const found = JSON.stringify(value);
    const advice = `${problem} Get one from https://discovery.etcd.io/new?size=N, one for each cluster.`;
    findings.push({ trap: "discovery-url", line, severity: "error", found, advice });
  }
  const cluster = child(block, "initial_cluster");
  if (cluster.leaf?.kind === "string" && cluster.leaf.value !== "") {
    const advice = "etcd does not start with both. Remove one of them.";
    const found = "discovery and initial-cluster";
    findings.push({ trap: "discovery-and-cluster", line, severity: "error", found, advice });
  }
}

function problemOfToken(text: string): string | null {
  const url = text.replace(new RegExp(`(?<!\\\\)\\$(?:${NAMES})`, "g"), "10.0.0.1");
  if (/[<>{}]|\$[a-z]/i.test(url)) return "It still contains a placeholder.";
  const parts = /^https?:\/\/([^/?#\s]+)\/*([^?#\s]*)$/.exec(url);
  if (parts === null) return "It is not a URL, so etcd cannot start.";
  const [, host = "", path = ""] = parts;
  if (path === "") return "It contains no token.";
  // Other discovery services may use tokens of another form.
  const wrong = host === "discovery.etcd.io" && !/^[0-9a-f]{32}\/?$/.test(path);
  return wrong ? "A token is 32 hexadecimal digits." : null;
}
