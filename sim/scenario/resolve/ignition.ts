import { posix } from "node:path";
import { FLATCAR_UPDATE_CONF, unseenUnits } from "../../../core/host/index.js";
import type { Diagnostic, Position } from "../../../core/kernel/index.js";
import { translateButane } from "../../../core/models/butane/index.js";
import { formerFormat, utf8 } from "../../../core/models/cloudconfig/index.js";
import {
  bootDoubts,
  type FirstBoot,
  formatPath,
  type IgnitionConfig,
  isIgnition,
  isRefusal,
  parseIgnition,
} from "../../../core/models/ignition/index.js";
import { zincati } from "../../../core/models/update/index.js";
import type { RawHostGroup, RawScenario } from "../schema/schema.js";
import type { HostSpec } from "../spec/host.js";
import { excerpt, type Path, type SourceDocument } from "../yaml/document.js";
import type { Includes } from "../yaml/include.js";
import { filesDirOf, provisionHost, type Sources } from "./first-boot.js";
import { type Format, ignitionFormat } from "./ignition-format.js";
import { withQuadlets } from "./quadlet.js";
import { describeTemplate, RENDER_FIRST, templateIn } from "./template.js";
import { missingUnits, withAssumedUnits } from "./unseen-units.js";
import { HINDRANCES, hindranceOf } from "./user-services.js";

/** The keys with which a group can give a config. Each also exists with `_file`. */
const KEYS = ["butane", "ignition", "cloud_config"] as const;

/** Returns the key under which a group has its user data, for positions. */
export function userDataKey(group: RawHostGroup): string {
  const all = ["butane", "butane_file", "ignition", "ignition_file"] as const;
  return all.find((key) => group[key] !== undefined) ?? "cloud_config";
}

/** A text in a scenario, or in a file that it includes. */
interface Written {
  readonly text: string;
  readonly path: Path;
  readonly file: string | null;
}

/** The config of a group, before the scenario's additions. */
interface GroupConfig {
  readonly group: RawHostGroup;
  readonly path: Path;
  readonly config: IgnitionConfig;
  readonly family: NonNullable<HostSpec["osFamily"]>;
  readonly sources: Sources;
}

/** Reads the Butane and Ignition configs of a scenario, and runs Ignition for its hosts. */
export class IgnitionConfigs {
  readonly #source: SourceDocument;
  readonly #raw: RawScenario;
  readonly #includes: Includes;
  readonly #warnings: Diagnostic[];
  readonly #groups = new Map<string, GroupConfig>();
  /** By host: indexes of `#additions`. */
  readonly #added = new Map<number, number[]>();
  readonly #additions: IgnitionConfig[] = [];
  readonly #results = new Map<string, FirstBoot>();

  constructor(
    source: SourceDocument,
    raw: RawScenario,
    includes: Includes,
    warnings: Diagnostic[],
  ) {
    this.#source = source;
    this.#raw = raw;
    this.#includes = includes;
    this.#warnings = warnings;
  }

  /** Reads the config of a group. Returns whether it has one, and so has no cloud-config. */
  addGroup(at: Path, name: string, group: RawHostGroup): boolean {
    const [first, second] = KEYS.filter(
      (key) => (group[key] ?? group[`${key}_file`]) !== undefined,
    );
    if (first === undefined) return false;
    const keyOf = (key: (typeof KEYS)[number]) => (group[key] === undefined ? `${key}_file` : key);
    if (second !== undefined) {
      const found = `both ${keyOf(first)} and ${keyOf(second)}`;
      const advice =
        "A host has one user data. Add to it with the scenario's butane or cloud_config.";
      this.#source.report(
        [...at, keyOf(second)],
        "E_SCENARIO_DUPLICATE",
        found,
        "one of them",
        advice,
        "key",
      );
      return true;
    }
    const file = group[`${first}_file`];
    const text = this.#includes.text(at, group[first], first, file, `${first}_file`);
    if (text === null) return true;
    const format = first === "cloud_config" ? ignitionFormat(text) : first;
    if (format === null) return false;
    const path = [...at, keyOf(first)];
    const read = this.#read({ text, path, file: file ?? null }, format, group.files_dir);
    if (read === null) return true;
    // Container Linux never read these configs, so a host without a family gets the one that the config is for.
    const implied = read.variant === "fcos" ? "fedora-coreos" : "flatcar";
    const family = group.os.family === "coreos" ? implied : group.os.family;
    if (family === "bottlerocket") {
      const advice = "Bottlerocket has no Ignition. Remove the config.";
      this.#source.report(
        path,
        "E_IGNITION",
        "a config for Bottlerocket",
        "another os.family",
        advice,
      );
    }
    const sources = this.#sources([...at, "sources"], group.sources);
    this.#groups.set(name, { group, path, config: read.config, family, sources });
    return true;
  }

  /** Merges a config into those of some hosts. */
  addTo(hosts: readonly HostSpec[], path: Path, text: string): void {
    const read = this.#read({ text, path, file: null }, isIgnition(text) ? "ignition" : "butane");
    const other = hosts.find(({ group }) => !this.#groups.has(group));
    if (other !== undefined && this.#source.problems.length === 0) {
      const found = `an addition for ${other.name}, which has no Butane or Ignition config`;
      this.#source.report(
        path,
        "E_IGNITION",
        found,
        "hosts with one",
        "Give its group a butane.",
        "key",
      );
    }
    if (read === null) return;
    const number = this.#additions.push(read.config) - 1;
    for (const { index } of hosts)
      this.#added.set(index, [...(this.#added.get(index) ?? []), number]);
  }

  /** Returns a host with what Ignition does at its first boot. */
  provision(host: HostSpec): HostSpec {
    const own = this.#groups.get(host.group);
    if (own === undefined) return host;
    const added = this.#added.get(host.index) ?? [];
    const key = `${host.group} ${added}`;
    const ignition = this.#results.getOrInsertComputed(key, () => this.#run(own, added));
    return { ...host, osFamily: own.family, ignition };
  }

  #run({ group, path, config, family, sources }: GroupConfig, added: readonly number[]): FirstBoot {
    const additions = added.flatMap((number) => this.#additions[number] ?? []);
    const os = { family, version: group.os.version };
    const { unknown, devices, whole, image, ...ignited } = provisionHost(
      config,
      os,
      sources,
      additions,
    );
    const realImages = Object.entries(this.#raw.containers?.images ?? {}).flatMap(
      ([name, { file }]) => (file === undefined ? [] : name),
    );
    const { quadlets, ...firstBoot } = withQuadlets(ignited.firstBoot, realImages);
    const position = this.#source.position(path);
    const warn = (found: string, expected: string, advice: string) =>
      this.#tell({ severity: "warning", position, found, expected, advice });
    for (const { url, isConfig } of unknown) {
      const how = `sources: { ${JSON.stringify(url)}: { file: NAME } }`;
      const effect = isConfig
        ? "Without it, what the host runs is unknown."
        : "Until then the file holds only a comment.";
      this.#tell({
        severity: isConfig ? "error" : "warning",
        position,
        found: `the remote ${isConfig ? "config" : "file"} ${url}`,
        expected: "its contents in the scenario",
        advice: `Add them to the group: ${how}. ${effect}`,
      });
    }
    const isImageKnown = family === "flatcar" || family === "fedora-coreos";
    const doubts = whole !== null && isImageKnown ? bootDoubts(whole, whole, image) : [];
    for (const { found, advice } of doubts) {
      warn(
        found,
        "a config that fits the image",
        `A real host may not boot, but the run assumes that it does. ${advice}`,
      );
    }
    if (devices.length > 0) {
      const advice = "The run assumes that they exist, and that Ignition can set them up.";
      warn(
        `the devices ${devices.join(", ")}`,
        "no disks of its own, because they are not modelled",
        advice,
      );
    }
    for (const quadlet of quadlets) {
      const { path: file, isRootless, faults } = quadlet;
      const hindrance = isRootless ? hindranceOf(quadlet, firstBoot) : null;
      if (faults.length > 0) {
        const advice = "It gets no service. orrery lint on the config says why.";
        warn(`the quadlet ${file}`, "one that podman accepts", advice);
      } else if (hindrance !== null) warn(`the rootless quadlet ${file}`, ...HINDRANCES[hindrance]);
    }
    const fragments = zincati.readFragments(Object.entries(firstBoot.files));
    const { update } = this.#raw;
    const asksForLock = fragments.ok && fragments.settings.updates?.strategy === "fleet_lock";
    if (asksForLock && update !== undefined && update.fleet_lock === undefined) {
      const advice = "Add update.fleet_lock. Without it the hosts never reboot for an update.";
      warn("Zincati's strategy fleet_lock", "a scenario with a FleetLock server", advice);
    }
    const unseen = unseenUnits(firstBoot, family);
    for (const { isSuspect, isNeeded, found, advice } of missingUnits(unseen)) {
      if (isSuspect || isNeeded) warn(found, "a unit that the host has", advice);
    }
    const booted: FirstBoot = doubts.length === 0 ? firstBoot : { ...firstBoot, isDoubtful: true };
    return withoutOverridden(withAssumedUnits(booted, unseen), [
      this.#raw.reboot,
      group.reboot ?? {},
    ]);
  }

  #read({ text, path, file }: Written, format: Format, filesDir?: string) {
    const folder = filesDir ?? posix.dirname(file ?? ".");
    const read =
      format === "butane"
        ? translateButane(text, filesDirOf(this.#includes.reader, folder))
        : { ...parseIgnition(text), variant: null };
    const tool = format === "butane" ? "Butane" : "Ignition";
    const at = (line: number, column: number): Position =>
      file === null ? this.#source.positionWithin(path, line, column) : { file, line, column };
    const other = (read.config === null ? formerFormat(text) : null) ?? asTemplate(text);
    if (other !== null) {
      const { found, line, advice } = other;
      const severity = read.config === null ? "error" : "warning";
      const expected = `a config that ${tool} can use as it is`;
      this.#tell({ severity, position: at(line, 1), found, expected, advice });
      // The tool's messages would only be consequences.
      if (read.config === null) return null;
    }
    for (const message of read.messages) {
      const position = at(message.line ?? 1, message.column ?? 1);
      const where = message.path === null ? "" : ` at ${formatPath(message.path)}`;
      const remedy = /^open .*does not exist/.test(message.text)
        ? "Create that file, with test values if it is private, or correct the folder of local files"
        : "Correct it";
      const refusal = `${remedy}. ${tool} refuses the config.`;
      this.#tell({
        severity: isRefusal(message) ? "error" : "warning",
        position,
        found: `${message.text.replace(/\s*\n\s*/g, " ")}${where}`,
        expected: `a config that ${tool} accepts without a message`,
        advice: isRefusal(message) ? refusal : `${tool} only warns, and so does the run.`,
      });
    }
    return read.config === null ? null : { config: read.config, variant: read.variant };
  }

  #sources(at: Path, sources: RawHostGroup["sources"] = {}): Sources {
    const files = filesDirOf(this.#includes.reader);
    return new Map(
      Object.entries(sources).map(([url, { text, file, status }]) => {
        const read = file === undefined ? { text } : files.read(file);
        if (typeof read !== "string") {
          return [url, read.text === undefined ? (status ?? "unreachable") : utf8(read.text)];
        }
        const advice = "Check the path. It is relative to the scenario's folder.";
        this.#source.report(
          [...at, url, "file"],
          "E_FILE_UNREADABLE",
          excerpt(read),
          "a readable file",
          advice,
        );
        return [url, "unreachable"];
      }),
    );
  }

  #tell(diagnostic: Omit<Diagnostic, "code">): void {
    const list = diagnostic.severity === "error" ? this.#source.problems : this.#warnings;
    const whole: Diagnostic = { code: "E_IGNITION", ...diagnostic };
    if (!list.some((each) => JSON.stringify(each) === JSON.stringify(whole))) list.push(whole);
  }
}

function asTemplate(text: string): ReturnType<typeof formerFormat> {
  const placeholders = templateIn(text);
  const line = placeholders[0]?.line;
  if (line === undefined) return null;
  return { found: describeTemplate(placeholders), line, advice: RENDER_FIRST };
}

/** The keys of `reboot` that become locksmithd's environment, with the variables of update.conf that would hide them. */
const OVERRIDDEN = {
  group: /^LOCKSMITHD_GROUP=.*\n?/gm,
  window_start: /^(?:LOCKSMITHD_)?REBOOT_WINDOW_(?:START|LENGTH)=.*\n?/gm,
} as const;

/**
 * Rewrites update.conf to the plain form that hosts read. update_engine takes the last assignment and strips single quotes too
 * (simple_key_value_store.cc), and locksmithd skips an empty window. Hosts don't do this themselves, so that stored logs repeat.
 */
function plainUpdateConf(text: string): string {
  return text
    .replace(/^(GROUP|SERVER|LOCKSMITHD_REBOOT_WINDOW_\w+)=.*\n(?=[\s\S]*^\1=)/gm, "")
    .replace(/^(GROUP|SERVER)='(.*)'$/gm, '$1="$2"')
    .replace(/^LOCKSMITHD_(REBOOT_WINDOW_\w+)=(?:""|'')?$/gm, (line, older: string) =>
      `\n${text}`.includes(`\n${older}=`) ? "" : line,
    );
}

/** The scenario's `reboot` takes precedence over update.conf, as it does over a cloud-config. */
function withoutOverridden(
  firstBoot: FirstBoot,
  reboots: readonly { readonly group?: unknown; readonly window_start?: unknown }[],
): FirstBoot {
  let text = firstBoot.files[FLATCAR_UPDATE_CONF];
  if (text === undefined) return firstBoot;
  for (const key of ["group", "window_start"] as const) {
    if (reboots.some((reboot) => reboot[key] !== undefined))
      text = text.replace(OVERRIDDEN[key], "");
  }
  return {
    ...firstBoot,
    files: { ...firstBoot.files, [FLATCAR_UPDATE_CONF]: plainUpdateConf(text) },
  };
}
