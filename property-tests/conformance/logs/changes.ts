import { placeOf } from "../../../adapters/explain/import/testing/reading.js";

/** Logs by their paths. */
export type Files = Readonly<Record<string, string>>;

/** Returns other files that say the same. */
type Change = (files: Files) => Files;

const HARMLESS = "refreshed the cache";

/** More than fit on a screen, or into a short excerpt. */
const HARMLESS_LINES = 70;

/** For each form of a line, a harmless line with the same host and time. No table knows its message. The first that fits is used. */
const TWINS: readonly (readonly [line: RegExp, twin: string])[] = [
  [
    /^(?=\{.*"__REALTIME_TIMESTAMP" ?: ?("\d+"))(?=.*"_HOSTNAME" ?: ?("[^"]*"))(?=.*"_BOOT_ID" ?: ?("\w*")).*/,
    `{"__REALTIME_TIMESTAMP":$1,"_HOSTNAME":$2,"_BOOT_ID":$3,"SYSLOG_IDENTIFIER":"cached","MESSAGE":"${HARMLESS}"}`,
  ],
  [/^\{"log":".*\\n"(,"stream":.*)/, `{"log":"${HARMLESS}\\n"$1`],
  [
    /^([^{"]{0,20}\d\d:\d\d:\d\d\S* (?:[A-Z]{3,4} )?(?:[\w.-]+ )?)(?:[\w.@()-]+\[\d+\]|kernel): \S.*/,
    `$1cached[4242]: ${HARMLESS}`,
  ],
  [/^(\[ *\d+\.\d+\] ).*/, `$1cached[4242]: ${HARMLESS}`],
  [/^([^{]*)\{"level":"\w+",("ts":"[^"]+").*/, `$1{"level":"info",$2,"msg":"${HARMLESS}"}`],
  [/^(.*\d\d:\d\d:\d\d\.\d+) [CEWNID] \| .*/, `$1 I | cache: ${HARMLESS}`],
  [/^[IWEF](\d{4} [\d:.]+ +\d+) .*/, `I$1 cache.go:1] ${HARMLESS}`],
  [/^(time="[^"]+") level=.*/, `$1 level=info msg="${HARMLESS}"`],
  [/^[A-Z]{4}(\[\d{4}-[^\]]+\]) .*/, `INFO$1 ${HARMLESS}`],
  [/^(\d{4}-\d\d-\d\d [\d:,]+) [A-Z]+: .*/, `$1 INFO: ${HARMLESS}`],
];

/** A process writes nothing after these, so only another one can add lines. */
const LAST_WORDS = /"level":"(?:fatal|panic)"| C \| |^F\d{4} |level=fatal|^FATA|^\{"log"/;

function twinOf(line: string): string | null {
  const [pattern, twin = ""] = TWINS.find(([each]) => each.test(line)) ?? [];
  return pattern === undefined ? null : line.replace(pattern, twin);
}

const eachFile =
  (change: (lines: string[], path: string) => string[]): Change =>
  (files) =>
    Object.fromEntries(
      Object.entries(files).map(([path, text]) => {
        return [path, change(text.trimEnd().split("\n"), path).join("\n")];
      }),
    );

const copies = (line: string, count: number): string[] => {
  const twin = twinOf(line);
  return twin === null ? [] : Array.from({ length: count }, () => twin);
};

const before = eachFile((lines) => {
  const first = lines.findIndex((line) => twinOf(line) !== null);
  return lines.flatMap((line, i) => [...(i === first ? copies(line, HARMLESS_LINES) : []), line]);
});

const between = eachFile((lines) => {
  const count = Math.ceil(HARMLESS_LINES / lines.length);
  // The line after a part continues it.
  const isRest = (i: number): boolean => / std(?:out|err) P |: {2}|=<$/.test(lines[i - 1] ?? "");
  return lines.flatMap((line, i) => [...(isRest(i) ? [] : copies(line, count)), line]);
});

const after = eachFile((lines) => {
  const last = lines.at(-1) ?? "";
  const isOwn = twinOf(last)?.includes("cached") === false;
  return isOwn && LAST_WORDS.test(last) ? lines : [...lines, ...copies(last, HARMLESS_LINES)];
});

/** Forms in which a message has several lines, and files whose lines have a label or a heading already. */
const UNFIT = /^(?:__CURSOR=|[[{]$|\[pod\/|==> |```|\S+ +\| |[\d.]{7,15}: )/m;

/** Puts a label before each line of the files that are named after their host, and have at least two lines that `fit`. */
const labelled = (
  label: (host: string, path: string) => string,
  fit?: (line: string) => boolean,
): Change =>
  eachFile((lines, path) => {
    const { host, hostFrom } = placeOf(path);
    if (hostFrom !== "path" || UNFIT.test(lines.join("\n"))) return lines;
    if (fit !== undefined && lines.filter(fit).length < 2) return lines;
    return lines.map((line) => label(host, path) + line);
  });

/** stern names the container, so its prefix says the same only before the lines of that program. */
const OF_ETCD = /"caller":"(?:etcd|raft)| \| (?:etcd|raft)/;

const compose = labelled((host) => `\x1b[36m${host.padEnd(14)} |\x1b[0m `);

/** One file for all hosts, as docker compose writes it, if each has a single file. */
function merged(files: Files): Files {
  const texts = Object.values(compose(files));
  const hosts = new Set(Object.keys(files).map((path) => placeOf(path).host));
  const fits = hosts.size === texts.length && texts.every((text) => text.startsWith("\x1b"));
  return fits ? { "compose.log": texts.join("\n") } : files;
}

const reordered =
  (order: (entries: [string, string][]) => [string, string][]): Change =>
  (files) =>
    Object.fromEntries(order(Object.entries(files)));

/** Changes that must not change an answer. One that does not fit a file leaves it as it is. */
export const CHANGES: Readonly<Record<string, Change>> = {
  "harmless lines before": before,
  "harmless lines between": between,
  "harmless lines after": after,
  "the prefix of docker compose": compose,
  "the prefix of grep -H": labelled((_, path) => `${path}:`),
  // Messages have these shapes too, so they count as a prefix only if they repeat before a time.
  "the prefix of stern": labelled(
    (host) => `etcd-${host} etcd `,
    (line) => OF_ETCD.test(line),
  ),
  "the prefix of pdsh": labelled(
    (host) => `${host}: `,
    (line) => twinOf(line) !== null,
  ),
  "one file of docker compose": merged,
  "the files in reverse": reordered((entries) => entries.reverse()),
  "the first file last": reordered((entries) => [...entries.slice(1), ...entries.slice(0, 1)]),
};

/** By second, what a node writes as it starts well. Some of it names causes, and repeats. */
const HEALTHY_START: readonly (readonly [seconds: readonly number[], text: string])[] = [
  [[0], "systemd[1]: Started kubelet.service - The Kubernetes Node Agent."],
  [
    [1, 9, 17],
    'kubelet[90]: level=error msg="dial tcp 192.0.2.99:6443: connect: connection refused"',
  ],
  [[18, 28, 38], 'kubelet[90]: level=error msg="cannot list nodes: permission denied"'],
  [[40], 'containerd[80]: level=error msg="failed to load cni config: no network config found"'],
  [[45], 'containerd[80]: level=info msg="StartContainer returns successfully"'],
  [[46], 'kubelet[90]: level=info msg="Successfully registered node"'],
  [[3_600], `cached[4242]: ${HARMLESS}`],
];

/** The journal of hosts that start well at a time. */
export function healthyStart(hosts: readonly string[], atMs: number): string {
  const time = (second: number): string =>
    new Date(atMs + second * 1_000).toISOString().slice(0, 19);
  return HEALTHY_START.flatMap(([seconds, text]) =>
    seconds.flatMap((second) => hosts.map((host) => `${time(second)}+0000 ${host} ${text}`)),
  ).join("\n");
}
