import { parseEnvironmentFile } from "../../core/models/systemd/index.js";
import { parseWindow, zincati } from "../../core/models/update/index.js";
import { nearest, splitStart, zoneTable } from "../scenario/index.js";
import { GUESS, type LintCode, type LintFinding, Places } from "./finding.js";

/** A file of a host. */
interface HostFile {
  readonly path: string;
  readonly text: string;
}

/** A problem in a file of a host. */
export interface InFile {
  readonly path: string;
  readonly line: number;
  readonly severity: LintFinding["severity"];
  readonly message: string;
  /** The default is ORRERY_UPDATE. */
  readonly code?: LintCode;
  readonly isGuess?: true;
}

const STRATEGIES = ["reboot", "etcd-lock", "off"];

/** Variables whose misspelling changes when a host reboots. update.conf can have others. */
const VARIABLES = [
  "REBOOT_STRATEGY",
  "LOCKSMITHD_GROUP",
  "LOCKSMITHD_ENDPOINT",
  ...["START", "LENGTH"].flatMap((part) => [
    `REBOOT_WINDOW_${part}`,
    `LOCKSMITHD_REBOOT_WINDOW_${part}`,
  ]),
];

/** Checks update.conf as locksmithd reads it. */
export function updateConfProblems({ path, text }: HostFile): InFile[] {
  const variables = new Map(parseEnvironmentFile(text));
  const problems: InFile[] = [];
  const add = (
    name: string,
    severity: InFile["severity"],
    message: string,
    more: Partial<InFile> = {},
  ): void => {
    const line = text.split("\n").findLastIndex((each) => each.trimStart().startsWith(name)) + 1;
    problems.push({
      path,
      line: Math.max(1, line),
      severity,
      message: `found ${message}`,
      ...more,
    });
  };
  const strategy = variables.get("REBOOT_STRATEGY") ?? "";
  if (!["", "best-effort", ...STRATEGIES].includes(strategy)) {
    const effect = "locksmithd exits, and the host never reboots for an update.";
    add(
      "REBOOT_STRATEGY",
      "error",
      `REBOOT_STRATEGY=${JSON.stringify(strategy)}; expected one of ${STRATEGIES.join(", ")}. ${effect}`,
    );
  }
  if (strategy === "best-effort") {
    const advice = "There the host never reboots for an update. Write etcd-lock or reboot.";
    add(
      "REBOOT_STRATEGY",
      "warning",
      `best-effort, a strategy that Flatcar's locksmithd doesn't have. ${advice}`,
      { code: "ORRERY_IMAGE" },
    );
  }
  const [start = "", length = ""] = ["START", "LENGTH"].map(
    (part) =>
      variables.get(`LOCKSMITHD_REBOOT_WINDOW_${part}`) || variables.get(`REBOOT_WINDOW_${part}`),
  );
  const first = variables.keys().find((name) => name.includes("REBOOT_WINDOW_"));
  if (first !== undefined && start + length !== "" && !parseWindow(start, length).ok) {
    const found = `a reboot window with START=${JSON.stringify(start)} and LENGTH=${JSON.stringify(length)}`;
    // With `off`, locksmithd exits before it reads the window.
    add(
      first,
      strategy === "off" ? "warning" : "error",
      `${found}; expected both, such as "Thu 04:00" and "1h". locksmithd exits.`,
    );
  }
  const { read, ignored } = splitStart(start);
  if (!["", ":00"].includes(ignored) && parseWindow(start, length).ok) {
    const name = `${variables.get("LOCKSMITHD_REBOOT_WINDOW_START") ? "LOCKSMITHD_" : ""}REBOOT_WINDOW_START`;
    const effect = `locksmithd ignores ${JSON.stringify(ignored)}, so the window opens at ${read}.`;
    add(
      name,
      "warning",
      `${name}=${JSON.stringify(start)}; expected a 24-hour time such as 22:00. ${effect}`,
    );
  }
  for (const name of variables.keys()) {
    const meant = VARIABLES.includes(name) ? null : nearest(name.toUpperCase(), VARIABLES);
    if (meant === null || Math.abs(meant.length - name.length) > 2 || name.includes("_ETCD_"))
      continue;
    add(name, "warning", `${name}, which nothing reads. Did you mean ${meant}?`, GUESS);
  }
  return problems;
}

const ANY_HOST = {
  basearch: "x86_64",
  stream: "stable",
  platform: "metal",
  nodeUuid: "0".repeat(32),
};

/** Checks the files for Zincati among those of a host. */
export function zincatiProblems(files: readonly HostFile[]): InFile[] {
  const own = files.filter(({ path }) => path.startsWith("/etc/zincati/"));
  const at = (path: string, pattern: RegExp) => ({
    path,
    line: new Places(path, own.find((file) => file.path === path)?.text ?? "").lineOf(pattern),
  });
  const exits = "Zincati exits, and the host gets no updates.";
  const problems = own.flatMap(({ path }): InFile[] => {
    const message = "Zincati ignores this file. It reads only /etc/zincati/config.d/*.toml.";
    return zincati.isFragment(path) ? [] : [{ path, line: 1, severity: "warning", message }];
  });
  const read = zincati.readFragments(own.map(({ path, text }) => [path, text]));
  if (!read.ok) {
    const [, line = "1", error] = /: (?:line (\d+): )?(.*)/.exec(read.error) ?? [];
    return [
      ...problems,
      { path: read.path, line: Number(line), severity: "error", message: `${error}. ${exits}` },
    ];
  }
  for (const { path, key } of read.ignored) {
    const message = `found ${JSON.stringify(key)}, an unknown key. Zincati ignores it.`;
    problems.push({
      ...at(path, new RegExp(`\\b${/\w*$/.exec(key)?.[0]}\\b`)),
      severity: "warning",
      message,
    });
  }
  const name = read.settings.updates?.periodic?.time_zone ?? "UTC";
  const table = zoneTable(name, 0, 0);
  const zones = table === null ? [] : [{ name, table }];
  const settings = zincati.readSettings(read.settings, ANY_HOST, zones, "faithful");
  const fragments = own.filter(({ path }) => zincati.isFragment(path));
  const last = fragments.findLast(({ text }) => /^\s*strategy\b/m.test(text)) ?? fragments.at(-1);
  if (settings.ok || last === undefined) return problems;
  return [
    ...problems,
    {
      ...at(last.path, /^\s*strategy\b/),
      severity: "error",
      message: `${settings.error}. ${exits}`,
    },
  ];
}
