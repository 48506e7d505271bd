import { basename, dirname } from "node:path";
import { FLATCAR_UPDATE_CONF, type UnseenUnits, unseenUnits } from "../../core/host/index.js";
import { translateButane } from "../../core/models/butane/index.js";
import { formerFormat } from "../../core/models/cloudconfig/index.js";
import {
  bootDoubts,
  follow,
  formatPath,
  type IgnitionConfig,
  isRefusal,
  isVolatile,
  type KeyPath,
  parseIgnition,
  type ReadConfig,
  UNITS,
  UNKNOWN_CONTENTS,
} from "../../core/models/ignition/index.js";
import { printable } from "../../core/view/index.js";
import {
  describeTemplate,
  filesDirOf,
  missingUnits,
  type Placeholder,
  provisionHost,
  quadletAt,
  RENDER_FIRST,
  readIn,
  readQuadlets,
  templateIn,
  withQuadlets,
} from "../scenario/index.js";
import type { LintOptions } from "./comments.js";
import { GUESS, type LintCode, type LintFinding, type Places } from "./finding.js";
import { unitOfDropIn } from "./kind.js";
import { placeholdersIn, placeholdersInValue } from "./placeholders.js";
import { lintQuadlet } from "./quadlet.js";
import { unrunnableScripts } from "./scripts.js";
import { lintUnit } from "./unit.js";
import { type InFile, updateConfProblems, zincatiProblems } from "./update-settings.js";

/** A mistake at a value of the translated config. */
interface Mistake {
  readonly at: KeyPath;
  readonly severity: LintFinding["severity"];
  readonly code: string;
  readonly message: string;
  readonly isGuess?: true;
  /** The text at `at`, and the line in it. */
  readonly within?: { readonly text: string; readonly line: number };
}

/** A file of the host, and the value of the config that it comes from. */
interface Written {
  readonly at: KeyPath;
  readonly path: string;
  readonly text: string;
}

/** Checks a Butane or Ignition config as these tools do, and then what it does to a host. */
export function lintIgnition(
  file: string,
  text: string,
  kind: "butane" | "ignition",
  places: Places,
  { os, filesDir = dirname(file) }: LintOptions,
): LintFinding[] {
  const read =
    kind === "butane"
      ? translateButane(text, filesDirOf(readIn(filesDir)))
      : { ...parseIgnition(text), variant: variantShownBy(text) };
  const code: LintCode = kind === "butane" ? "BUTANE_CONFIG" : "IGNITION_CONFIG";
  const verdicts = read.messages.map((message): LintFinding => {
    const { line = 1, column, path } = message;
    const where = path === null ? "" : `${formatPath(path)}: `;
    return {
      position: column === undefined ? places.at(line) : { file, line, column },
      severity: isRefusal(message) ? "error" : "warning",
      code,
      message: printable(where + message.text.replace(/\s*\n\s*/g, " ")),
    };
  });
  if (read.config === null) return causeOfRefusal(text, places) ?? verdicts;
  const isFedora = read.variant === null ? FEDORA_HINTS.test(text) : read.variant === "fcos";
  const family = isFedora ? "fedora-coreos" : "flatcar";
  const { failures, left, isWhole } = firstBoot(read.config, { family, version: os });
  const onOther =
    read.variant === null
      ? firstBoot(read.config, { family: isFedora ? "flatcar" : "fedora-coreos", version: os })
          .failures
      : failures;
  const condition = `if this is for ${isFedora ? "Fedora CoreOS" : "Flatcar"}`;
  const { files } = left;
  const written = writtenBy(read.config, files);
  const mistakes = [
    ...failures.map((failure) =>
      onOther.some(({ message }) => message === failure.message)
        ? failure
        : { ...failure, ...GUESS, message: `${condition}, ${failure.message}` },
    ),
    ...unrunnableScripts(read.config, files).map((each) => ({
      ...each,
      ...GUESS,
      code: "ORRERY_UNIT" satisfies LintCode,
    })),
    ...traps(read.config, family === "flatcar"),
    ...written.flatMap(unitMistakes),
    ...(isWhole
      ? missingMistakes(read.config, written, unseenUnits(withQuadlets(left), family))
      : []),
    ...quadletMistakes(written, files),
    ...settingsMistakes(written, family === "flatcar", read.variant !== null),
  ];
  const findings = [...verdicts, ...mistakes.map((mistake) => placed(mistake, read, places))];
  const unfilled = [...inValues(read.config, []), ...written.flatMap(inContents)];
  const placeholders = unfilled
    .map((each) => ({ line: placed(each, read, places).position.line, found: each.message }))
    .sort((left, right) => left.line - right.line);
  if (placeholders.length === 0) return findings;
  const severity = unfilled.some((each) => each.severity === "error") ? "error" : "warning";
  const lines = new Set(severity === "error" ? placeholders.map(({ line }) => line) : []);
  const template = templateFinding(placeholders, severity, places);
  // A condition or a loop changes the lines around it too.
  if (severity === "error" && placeholders.some(({ found }) => CONTROL.test(found)))
    return [template];
  return [template, ...findings.filter(({ position }) => !lines.has(position.line))];
}

/** An Ignition config doesn't name its OS. Returns Butane's variant if the config uses the updater of only one. */
function variantShownBy(text: string): "fcos" | "flatcar" | null {
  const isFedora = /zincati|rpm-ostree/.test(text);
  if (isFedora === /\/etc\/flatcar\/|locksmithd|update-engine/.test(text)) return null;
  return isFedora ? "fcos" : "flatcar";
}

const FEDORA_HINTS = /zincati|ostree|\/usr\/local\/|\/var\/home\/|coreos-boot-disk|label\/root"/;

/** One finding in place of the tool's messages, if the text is a template or has a former format. */
function causeOfRefusal(text: string, places: Places): LintFinding[] | null {
  const former = formerFormat(text);
  if (former !== null) {
    const message = `found ${former.found}. ${former.advice}`;
    return [{ position: places.at(1), severity: "error", code: "ORRERY_FORMAT", message }];
  }
  const placeholders = templateIn(text);
  return placeholders.length === 0 ? null : [templateFinding(placeholders, "error", places)];
}

function templateFinding(
  placeholders: readonly Placeholder[],
  severity: LintFinding["severity"],
  places: Places,
): LintFinding {
  const message = printable(`found ${describeTemplate(placeholders)}. ${RENDER_FIRST}`);
  return { position: places.at(placeholders[0]?.line ?? 1), severity, code: PLACEHOLDER, message };
}

/** A condition or a loop of Terraform or Jinja. */
const CONTROL = /^(?:%\{|\{%)/;

const PLACEHOLDER: LintCode = "ORRERY_PLACEHOLDER";

/** Finds placeholders in all values but the contents of files and units. Each message is the placeholder itself. */
function inValues(value: unknown, at: KeyPath): Mistake[] {
  if (typeof value === "string") {
    const found =
      at.at(-1) === "contents" || value.startsWith("data:") ? [] : placeholdersInValue(value);
    return found.map((message) => ({ at, severity: "error", code: PLACEHOLDER, message }));
  }
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) =>
    inValues(inner, [...at, Array.isArray(value) ? Number(key) : key]),
  );
}

/** Files that have neither variables nor markup. */
const PLAIN_FILE = /^\/etc\/(?:hostname|hosts)$|^\/etc\/zincati\/|\.nmconnection$/;

function inContents({ at, path, text }: Written): Mistake[] {
  const isPlain = PLAIN_FILE.test(path);
  const isUnit = path.startsWith(`${UNITS}/`) || quadletAt(path) !== null;
  const found = isPlain
    ? text.split("\n").flatMap((content, index) =>
        placeholdersInValue(content.replace(/#.*/, "")).map((found) => ({
          line: index + 1,
          found,
        })),
      )
    : placeholdersIn(text, !isUnit);
  // The host may render a file itself, and programs such as Consul expand their arguments.
  const isSure = isPlain || (isUnit && found.some((each) => CONTROL.test(each.found)));
  const severity = isSure ? "error" : "warning";
  return found.map(({ line, found: message }) => ({
    at,
    severity,
    code: PLACEHOLDER,
    message,
    within: { text, line },
  }));
}

function placed(
  { at, within, ...mistake }: Mistake,
  { root, origin }: ReadConfig,
  places: Places,
): LintFinding {
  const finding = { ...mistake, message: printable(mistake.message) };
  const node = root === null ? null : follow(root, origin(at)).node;
  const line = node?.line ?? 1;
  // Only a literal block has the lines of its text.
  const isBlock =
    node?.kind === "scalar" &&
    node.text === within?.text &&
    places.line(line)[node.column - 1] === "|";
  if (isBlock) return { ...finding, position: places.at(line + within.line) };
  const inner = (within?.line ?? 1) > 1 ? ` (line ${within?.line} of its contents)` : "";
  return { ...finding, message: finding.message + inner, position: places.at(line) };
}

const LISTS = ["filesystems", "files", "directories", "links"] as const;

function nodesOf({ storage = {} }: IgnitionConfig): { at: KeyPath; path: string }[] {
  return LISTS.flatMap((list) =>
    (storage[list] ?? []).flatMap(({ path }, i) =>
      path === undefined ? [] : [{ at: ["storage", list, i, "path"], path }],
    ),
  );
}

/** What to do, by the words of a failure. */
const ADVICE = [
  ["A file exists there", "The image has this file. Add overwrite: true."],
  ["read-only file system", "Use a path in /etc, /opt or /var."],
  ["is a link to", "Use the path in /var."],
  ["the root directory", "Use a path in /var."],
] as const;

/** How often Ignition is run again behind a failure. */
const FAILURES_MAX = 20;

/** Runs Ignition. It stops at the first failure, so that entry is corrected or left out, and the rest is run again. */
function firstBoot(config: IgnitionConfig, os: Parameters<typeof provisionHost>[1]) {
  const failures: Mistake[] = [];
  for (let rest = config; ;) {
    const { firstBoot: left, failedAt, unknown, whole, image } = provisionHost(rest, os);
    const { stop } = left;
    // A remote config may have any unit.
    const result = { failures, left, isWhole: !unknown.some(({ isConfig }) => isConfig) };
    for (const { at, found, advice } of whole === null ? [] : bootDoubts(config, whole, image)) {
      const message = `the host may not boot: found ${found}. ${advice}`;
      failures.push({ at, ...GUESS, code: "ORRERY_IMAGE" satisfies LintCode, message });
    }
    if (stop === undefined) return result;
    const exists = stop.detail.includes("A file exists there");
    const advice = ADVICE.find(([cause]) => stop.detail.includes(cause))?.[1] ?? "";
    failures.push({
      at: nodesOf(config).find(({ path }) => path === failedAt)?.at ?? ["ignition", "config"],
      severity: "error",
      code: "IGNITION_BOOT" satisfies LintCode,
      message: `the host doesn't boot: ${stop.detail}. ${advice}`.trimEnd(),
    });
    const isOwn = nodesOf(rest).some(({ path }) => path === failedAt);
    if (!isOwn || failures.length === FAILURES_MAX) return result;
    const lists = LISTS.map((list) => [
      list,
      (rest.storage?.[list] ?? []).flatMap((node: { path?: string; overwrite?: boolean }) =>
        node.path !== failedAt
          ? [node]
          : exists && !node.overwrite
            ? [{ ...node, overwrite: true }]
            : [],
      ),
    ]);
    rest = { ...rest, storage: { ...rest.storage, ...Object.fromEntries(lists) } };
  }
}

function writtenBy(
  { storage, systemd }: IgnitionConfig,
  files: Readonly<Record<string, string>>,
): Written[] {
  const plain = (storage?.files ?? []).flatMap(({ path, contents }, i) => {
    const text = files[path] ?? files[path.replace("/etc/coreos/", "/etc/flatcar/")];
    const part = contents?.source === undefined ? ["append", 0] : ["contents"];
    if (text === undefined || text.includes(UNKNOWN_CONTENTS)) return [];
    return [{ at: ["storage", "files", i, ...part, "source"], path, text }];
  });
  const units = (systemd?.units ?? []).flatMap(({ name, contents = "", dropins = [] }, i) => [
    { at: ["systemd", "units", i, "contents"], path: `${UNITS}/${name}`, text: contents },
    ...dropins.map((dropIn, j) => ({
      at: ["systemd", "units", i, "dropins", j, "contents"],
      path: `${UNITS}/${name}.d/${dropIn.name}`,
      text: dropIn.contents ?? "",
    })),
  ]);
  return [...plain, ...units].filter(({ text }) => text !== "");
}

/** Services of users, which have the same syntax as those of the system. */
const USER_SERVICE = /(?:^\/etc|\/\.config)\/systemd\/user\/([^/]+\.service)$/;

function unitMistakes({ at, path, text }: Written): Mistake[] {
  const name = path.startsWith(`${UNITS}/`)
    ? path.slice(UNITS.length + 1)
    : USER_SERVICE.exec(path)?.[1];
  if (name === undefined) return [];
  const dropInOf = unitOfDropIn(name);
  if (dropInOf === null && name.includes("/")) return [];
  const item = { unit: dropInOf ?? name, text, isDropIn: dropInOf !== null, forFleet: false };
  return lintUnit(path, item).map((finding) => inFile({ at, path, text }, name, finding));
}

/** One warning for each unit that seems not to exist, at its first use. */
function missingMistakes(
  config: IgnitionConfig,
  written: readonly Written[],
  unseen: UnseenUnits,
): Mistake[] {
  const code: LintCode = "ORRERY_IMAGE";
  return missingUnits(unseen)
    .filter(
      ({ name, isSuspect }, i, all) =>
        isSuspect && all.findIndex((each) => each.name === name) === i,
    )
    .map(({ name, path, found, advice }): Mistake => {
      const mistake = { severity: "warning", code, message: `found ${found}. ${advice}` } as const;
      const file = written.find((each) => each.path === path);
      if (file === undefined) {
        const i =
          config.systemd?.units?.findIndex((unit) => unit.name.replace(/@.*\./, "@.") === name) ??
          -1;
        const link = nodesOf(config).find((node) => node.path === path);
        return { ...mistake, at: link?.at ?? (i < 0 ? [] : ["systemd", "units", i, "name"]) };
      }
      const { at, text } = file;
      const stem = name.replace(/\.\w+$/, "");
      const index = text
        .split("\n")
        .findIndex((line) => line.includes(stem) && !/^\s*(?:#|Description=)/.test(line));
      return { ...mistake, at, within: { text, line: Math.max(1, index + 1) } };
    });
}

function quadletMistakes(
  written: readonly Written[],
  files: Readonly<Record<string, string>>,
): Mistake[] {
  const faults = readQuadlets(files).flatMap((quadlet) => quadlet.faults);
  return written
    .filter(({ path }) => quadletAt(path) !== null)
    .flatMap((file) =>
      lintQuadlet(file.path, file.text, faults).map((finding) =>
        inFile(file, basename(file.path), finding),
      ),
    );
}

function inFile({ at, text }: Written, name: string, finding: LintFinding): Mistake {
  const { position, message, ...rest } = finding;
  return {
    at,
    ...rest,
    message: `${name}: ${message}`,
    within: { text, line: position.line },
  };
}

function settingsMistakes(
  written: readonly Written[],
  isFlatcar: boolean,
  isOsKnown: boolean,
): Mistake[] {
  const updateConfs = written.filter(({ path }) =>
    [FLATCAR_UPDATE_CONF, "/etc/coreos/update.conf"].includes(path),
  );
  const problems: InFile[] = [
    ...updateConfs.flatMap(updateConfProblems),
    ...zincatiProblems(written),
  ];
  const unread = isFlatcar
    ? written.filter(({ path }) => path.startsWith("/etc/zincati/"))
    : updateConfs;
  const agent = isFlatcar
    ? "Flatcar has no Zincati"
    : "Fedora CoreOS has no update_engine or locksmith";
  for (const { path } of unread) {
    problems.push({
      path,
      line: 1,
      severity: "warning",
      message: `${agent}, so nothing reads it.`,
      ...(isOsKnown ? {} : GUESS),
    });
  }
  return problems.map(({ path, line, message, code = "ORRERY_UPDATE", ...rest }) => {
    const { at = [], text = "" } = written.find((each) => each.path === path) ?? {};
    return { at, ...rest, code, message: `${path}: ${message}`, within: { text, line } };
  });
}

/** Entries that are accepted, but have no effect. */
function traps(config: IgnitionConfig, isFlatcar: boolean): Mistake[] {
  const found: [KeyPath, string][] = [];
  const units = config.systemd?.units ?? [];
  for (const { at, path } of nodesOf(config)) {
    if (isVolatile(path) && at[1] !== "filesystems")
      found.push([
        at,
        `${path}, which is gone when the host has booted. Write it to /etc or /var.`,
      ]);
  }
  for (const [i, { name, enabled, mask }] of units.entries()) {
    const at = ["systemd", "units", i, "enabled"];
    if (enabled && mask)
      found.push([at, `${name} both enabled and masked. It never starts. Remove one of them.`]);
    if (
      isFlatcar &&
      enabled === false &&
      !mask &&
      /^(?:locksmithd|update-engine)\.service$/.test(name)
    ) {
      found.push([at, `${name} disabled, but links in /usr still start it. Write mask: true.`]);
    }
  }
  if (
    config.ignition?.config?.replace?.source !== undefined &&
    units.length + nodesOf(config).length > 0
  ) {
    found.push([
      ["ignition", "config", "replace"],
      "replace, which discards the files and units of this config. Use merge.",
    ]);
  }
  const code: LintCode = "ORRERY_TRAP";
  return found.map(([at, text]) => ({ at, severity: "warning", code, message: `found ${text}` }));
}
