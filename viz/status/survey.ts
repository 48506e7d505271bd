import type {
  HostState,
  HostStatus,
  LockStatus,
  Survey,
  SurveyedCluster,
  SurveyedHost,
} from "../../core/operate/status/index.js";
import { fallbackSlot } from "../../core/operate/status/index.js";
import { counted, groupBy, listNames } from "../../core/view/index.js";
import { joinBlocks, paragraph, sentence, table } from "./layout.js";

/** With more hosts, equal ones share a row. */
const ROWS_MAX = 20;

/** Most names in a list, most warnings of a kind, and most versions in the first line. */
const [NAMES_MAX, WARNINGS_MAX, VERSIONS_MAX] = [12, 5, 4];

/** @param isWhole - whether to leave nothing out, and give each host its own row */
export function formatSurvey(survey: Survey, isWhole = false): string {
  const { hosts, clusters, locks } = survey;
  const names = (list: readonly string[]) => nameRanges(list, isWhole ? Infinity : NAMES_MAX);
  const silent = [
    ...groupBy(
      hosts.filter(({ state }) => state === "silent"),
      ({ why }) => why,
    ),
  ];
  return joinBlocks([
    [
      answer(survey),
      ...clusters.map(clusterText),
      ...locks.map(lockText),
      ...driverTexts(hosts),
    ].flatMap((text) => paragraph(text, "", "  ")),
    headed(
      "Silent",
      capped(
        silent.map(([why, same]) => `${names(same.map(({ name }) => name))}: ${why}`),
        isWhole ? Infinity : NAMES_MAX,
      ),
    ),
    headed(
      "Warnings",
      [...groupBy(survey.warnings, ({ kind }) => kind)].flatMap(([, same]) =>
        capped(
          same.map(({ hosts, text }) => (hosts.length === 0 ? text : `${names(hosts)}: ${text}`)),
          isWhole ? Infinity : WARNINGS_MAX,
        ),
      ),
    ),
    rows(
      hosts.filter(({ status }) => status !== null),
      isWhole,
    ),
  ]);
}

const headed = (heading: string, items: readonly string[]): string[] =>
  items.length === 0 ? [] : [heading, ...items.flatMap((item) => paragraph(sentence(item), "- "))];

const capped = (items: readonly string[], max: number): readonly string[] =>
  items.length <= max
    ? items
    : [...items.slice(0, max), `${items.length - max} more like these; --all shows them`];

/** The states that the answer counts, for one host and for several. */
const STATES: readonly (readonly [HostState, one: string, many: string])[] = [
  ["silent", "is silent", "are silent"],
  ["unknown", "could not be read", "could not be read"],
  ["failed", "failed to update", "failed to update"],
  ["interrupted", "has an interrupted update", "have interrupted updates"],
  ["installing", "installs", "install"],
  ["updating", "is being updated", "are being updated"],
  ["waiting", "waits for a reboot", "wait for a reboot"],
  ["stopping", "shuts down", "shut down"],
];

function answer({ hosts, warnings, verdict }: Survey): string {
  const versions = [
    ...groupBy(
      hosts.flatMap(({ status }) => status ?? []),
      releaseOf,
    ),
  ]
    .map(([release, { length }]) => ({ release, length }))
    .sort((a, b) => b.length - a.length);
  const [only] = versions;
  const rest = versions.slice(VERSIONS_MAX).reduce((sum, { length }) => sum + length, 0);
  const shares = [
    ...versions.slice(0, VERSIONS_MAX).map(({ release, length }) => `${length} on ${release}`),
    ...(rest > 0 ? [`${rest} on others`] : []),
  ];
  const all = counted(hosts.length, "host");
  const running =
    only?.length === hosts.length
      ? `${all} on ${only.release}`
      : [all, shares.join(", ")].filter(Boolean).join(": ");
  const states = STATES.flatMap(([state, one, many]) => {
    const { length } = hosts.filter((host) => host.state === state);
    return length === 0 ? [] : `${length} ${length === 1 ? one : many}`;
  });
  const warned =
    warnings.length > 0
      ? counted(warnings.length, "warning")
      : verdict === "ok"
        ? "No warnings"
        : "";
  return [running, states.join(", ") || "Nothing waits", warned]
    .filter(Boolean)
    .map(sentence)
    .join(" ");
}

const releaseOf = ({ os, version }: HostStatus): string => `${os} ${version || "?"}`.trim();

function clusterText(cluster: SurveyedCluster): string {
  const { voters, answering, troubled = [], alarms = [], leader, margin } = cluster;
  const count =
    voters === null
      ? `${counted(answering.length, "member answers", "members answer")}`
      : `${answering.length} of ${counted(voters, "member answers", "members answer")}`;
  const led = leader === null ? "no leader" : `${leader} leads`;
  const spare =
    margin === null
      ? "it is unknown how many the quorum can spare"
      : `quorum can spare ${margin > 0 ? margin : "none"}`;
  const parts = [
    count,
    troubled.length > 0 && `${listNames(troubled)} cannot read`,
    led,
    alarms.length > 0 && `alarm ${listNames(alarms)}`,
    leader !== null && spare,
  ];
  return `etcd: ${parts.filter(Boolean).join(", ")}.`;
}

function driverTexts(hosts: readonly SurveyedHost[]): string[] {
  const claims = hosts.flatMap(({ status }) => status?.rollout?.claim ?? []);
  return [
    ...groupBy(
      claims.filter(({ isAlive }) => isAlive),
      ({ driver }) => driver,
    ),
  ].map(
    ([driver, { length }]) =>
      `A rollout is running: ${driver} has claimed ${counted(length, "host")}.`,
  );
}

function lockText({ kind, group, holders, max }: LockStatus): string {
  const held = holders.length === 0 ? "free" : `held by ${listNames(holders)}`;
  return `${kind}'s lock${group && ` (${group})`}: ${held}; room for ${max}.`;
}

const HEADINGS = ["HOST", "VERSION", "OTHER SLOT", "AGENT", "ETCD", "NODE", "DRAIN", "STATE"];

function rows(hosts: readonly SurveyedHost[], isWhole: boolean): string[] {
  if (hosts.length === 0) return [];
  const isGrouped = !isWhole && hosts.length > ROWS_MAX;
  const groups = [
    ...groupBy(hosts, (host) =>
      isGrouped ? JSON.stringify([cellsOf(host), host.why]) : host.name,
    ),
  ].map(([, same]) => same);
  // The hosts that need a look come first, and the large groups are last.
  if (isGrouped) groups.sort((a, b) => rankOf(a) - rankOf(b) || a.length - b.length);
  const shown = groups.length > 2 * ROWS_MAX && isGrouped ? groups.slice(0, 2 * ROWS_MAX) : groups;
  const cells = shown.flatMap(([first, ...others]) =>
    first === undefined
      ? []
      : [[others.length === 0 ? first.name : `${others.length + 1} hosts`, ...cellsOf(first)]],
  );
  const isUsed = (_: string, i: number) => cells.some((row) => row[i] !== "-");
  const [heading = "", ...lines] = table([HEADINGS, ...cells].map((row) => row.filter(isUsed)));
  const rest = groups.slice(shown.length).flat().length;
  return [
    heading,
    ...shown.flatMap((same, i) => {
      const list =
        same.length === 1
          ? ""
          : nameRanges(
              same.map(({ name }) => name),
              4,
            );
      const notes = [list, same[0]?.why ?? ""].filter(Boolean);
      return [lines[i] ?? "", ...notes.flatMap((note) => paragraph(note, "    "))];
    }),
    ...(rest > 0 ? [`${counted(rest, "more host")}; --all shows them`] : []),
  ];
}

const rankOf = ([host]: readonly SurveyedHost[]): number =>
  [...STATES.map(([state]) => state), "behind", "idle"].indexOf(host?.state ?? "idle");

function cellsOf({ status, state, kubernetes }: SurveyedHost): string[] {
  if (status === null) return [];
  const { version, agents, etcd } = status;
  const agent = agents.find(({ reboots }) => reboots) ?? agents[0];
  const own = [
    version || "?",
    otherSlot(status),
    agent?.name ?? "-",
    etcd?.trouble ?? etcd?.role ?? "-",
  ];
  return [...own, nodeText(kubernetes), kubernetes?.drain?.verdict ?? "-", state];
}

function nodeText(reading: SurveyedHost["kubernetes"]): string {
  if (reading === undefined) return "-";
  const { node, error } = reading;
  if (node === null) return error === "" ? "none" : "unknown";
  return `${node.isReady ? "ready" : "not ready"}${node.isCordoned ? ", cordoned" : ""}`;
}

function otherSlot({ slots, system }: HostStatus): string {
  if (slots.length === 0) return system === "packages" ? "-" : "?";
  const others = slots.filter(({ isBooted }) => !isBooted);
  const slot = others.find(({ isNext }) => isNext) ?? others[0];
  if (slot === undefined) return "none";
  // Boot loaders mark an empty slot like a failed one, so `bad` needs a sign of an installation.
  const isWritten =
    slot.version !== null || slot.checksums !== undefined || slot.isUntried || slot.hasFailed;
  if (slot.state === "bad" && !slot.isNext && !isWritten) return "unused";
  const next = slot === fallbackSlot({ slots }) ? "fallback" : "next";
  const state = slot.isNext ? next : slot.state === "trying" ? "staged" : slot.state;
  return slot.version === null ? state : `${slot.version} ${state}`;
}

/** `h1 to h40, h42, db and 7 more`: names that count up are joined. */
export function nameRanges(names: readonly string[], max: number): string {
  const runs: string[][] = [];
  for (const name of names) {
    const run = runs.at(-1);
    if (run !== undefined && isNext(run.at(-1) ?? "", name)) run.push(name);
    else runs.push([name]);
  }
  const items = runs.flatMap((run) => (run.length > 2 ? [run] : run.map((name) => [name])));
  const shown = items
    .slice(0, max)
    .map((run) => (run.length > 1 ? `${run[0]} to ${run.at(-1)}` : run[0]));
  const rest = items.slice(max).flat().length;
  return shown.join(", ") + (rest > 0 ? ` and ${rest} more` : "");
}

const NUMBERED = /^(.*?)(\d+)(\D*)$/;

function isNext(before: string, name: string): boolean {
  const [a, b] = [NUMBERED.exec(before), NUMBERED.exec(name)];
  return a !== null && a[1] === b?.[1] && a[3] === b?.[3] && Number(b?.[2]) === Number(a[2]) + 1;
}
