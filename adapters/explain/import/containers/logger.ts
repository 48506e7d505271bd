import { SECOND } from "../../../../core/kernel/index.js";
import { type Fields, fieldsOf, textOf } from "../../../../core/view/index.js";
import type { Entry } from "../entry.js";
import { parseCutObject, parseObject, unescaped } from "./collected.js";
import { readHead } from "./head.js";
import { LEVEL_WORD, levelNamed } from "./level.js";
import { inZone, isoStamp, localStamp, type Stamp, unixStamp } from "./stamp.js";

/** A message without the layer of its logger. */
export interface Logged {
  /** When it was written. */
  readonly stamp: Stamp | null;
  readonly level: Entry["level"];
  readonly message: string;
  /** Parses the fields. Most messages are routine, and nobody asks for them. */
  readonly fields: (() => Fields) | null;
}

interface Logger {
  /** Matches the first character of its lines. */
  readonly first: RegExp;
  readonly pattern: RegExp;
  readonly read: (found: RegExpExecArray, rest: string, text: string) => Logged | null;
}

const TIME = String.raw`\d\d:\d\d:\d\d`;
const DATE_TIME = String.raw`\d{4}[-/]\d\d[-/]\d\d[T ]${TIME}(?:[.,]\d{1,9})?(?:Z| ?[+-]\d\d(?::?\d\d)?)?`;
const CAPITALS = LEVEL_WORD.toUpperCase();

/** zap's tabs become spaces when its lines are copied from a terminal. */
const TAB = String.raw`(?:\t| {2,8})`;

/** PostgreSQL's `FATAL` ends one session, and its `ERROR` one statement. Only `PANIC` ends the server. */
const POSTGRES: Readonly<Record<string, string>> = {
  PANIC: "fatal",
  FATAL: "error",
  ERROR: "warning",
  WARNING: "warning",
};

/** The first whose pattern matches reads the line. */
export const LOGGERS: readonly Logger[] = [
  {
    // zap, with its keys in the usual order.
    first: /\{/,
    pattern:
      /^\{"level":"(\w+)","ts":"([^"]+)",(?:"logger":"[^"]*",)?"caller":"[^"]*","msg":"([^"\\]*)"/,
    read: ([, level, time = "", message = ""], _, text) =>
      logged(isoStamp(time), level, message, () => objectOf(text)),
  },
  {
    // Any other JSON: zap, logrus, slog, klog, pino and others.
    first: /\{/,
    pattern: /^\{ ?"/,
    read: (_, __, text) => structured(objectOf(text)),
  },
  {
    // capnslog.
    first: /\d/,
    pattern: new RegExp(
      String.raw`^(\d{4}-\d\d-\d\d ${TIME}(?:\.\d{1,9})?) ([CEWNIDT]) \| (?:([\w/.-]{1,64}): )?`,
    ),
    read: ([, time = "", level, name], rest) =>
      // Under systemd this name is part of the message, and tables expect it there.
      logged(isoStamp(time), level, name === "raft.node" ? `${name}: ${rest}` : rest, () => ({
        pkg: name ?? "",
      })),
  },
  {
    // zap's console format. Before spaces, its time was taken for that of a collector.
    first: /[\d ]/,
    pattern: new RegExp(
      String.raw`^(?:(${DATE_TIME}|\d[\d.e+]{9,24})${TAB}| {1,7})(${LEVEL_WORD}|${CAPITALS})${TAB}(?:[\w./-]{1,64}${TAB}(?!\{))?(?:\S{1,200}\.go:\d+${TAB})?`,
    ),
    read: ([, time = "", level], rest) => {
      const [message = ""] = rest.split(/\t| {2}(?=\{")/, 1);
      const fields = () => objectOf(rest.slice(message.length).trim());
      return logged(stampOf(Number(time) || time), level, message.trimEnd(), fields);
    },
  },
  {
    // Go's log as raft and gRPC use it.
    first: /[\drIWE]/,
    pattern: new RegExp(
      String.raw`^(?:raft|(INFO|WARNING|ERROR): |(?=.{19,29} raft: ))(\d{4}/\d\d/\d\d ${TIME}(?:\.\d{1,9})?) (?:(${CAPITALS}): |raft: )?`,
    ),
    read: ([, before, time = "", after], rest) => logged(isoStamp(time), before ?? after, rest),
  },
  {
    // klog and glog. Some forks leave out the thread and the bracket.
    first: /[IWEF]/,
    pattern: new RegExp(
      String.raw`^([IWEF])(\d{4})?(\d\d)(\d\d) (${TIME})\.(\d{1,9}) {1,9}(?:\d{1,20} )?([^\s\]]{1,200})(?:\] ?|(?<=:\d+) )`,
    ),
    read: ([, level, year, month = "", day = "", time = "", fraction, caller], rest) => {
      const stamp = localStamp(year, month, day, time, fraction);
      const quoted = rest.startsWith('"') ? QUOTED_MESSAGE.exec(rest) : null;
      if (quoted === null) return logged(stamp, level, rest, () => ({ caller }));
      const fields = () => pairsOf(rest.slice(quoted[0].length), { caller });
      return logged(stamp, level, unescaped(quoted[1] ?? ""), fields);
    },
  },
  {
    // Chromium's, which update_engine used.
    first: /\[/,
    pattern:
      /^\[(\d\d)(\d\d)\/(\d\d)(\d\d)(\d\d)(?:\.(\d{1,6}))?:([A-Z]{4,8})\d?:([^\s\]]{1,200})\] ?/,
    read: ([, month = "", day = "", h, m, s, fraction, level, caller], rest) =>
      logged(localStamp(undefined, month, day, `${h}:${m}:${s}`, fraction), level, rest, () => ({
        caller,
      })),
  },
  {
    // logrus, with its keys in the usual order.
    first: /t/,
    pattern: /^time="([^"]+)" level=(\w+) msg="([^"\\]*(?:\\.[^"\\]*){0,999})"/,
    read: ([, time = "", level, message = ""], _, text) => {
      // k0s passes on each line of the programs that it runs as a message at level info.
      const inner = /stream=std(?:out|err)$/.test(text) ? readLogger(unescaped(message)) : null;
      return inner ?? logged(isoStamp(time), level, unescaped(message), () => pairsOf(text));
    },
  },
  {
    // Any other logfmt.
    first: /[tlmc]/,
    pattern: /^(?:t|ts|time|timestamp|level|lvl|msg|caller|component)=/,
    read: (_, __, text) => structured(pairsOf(text)),
  },
  {
    // logrus on a terminal, with a time or the seconds since its start. At least two spaces precede the fields.
    first: /[TDIWEFP]/,
    pattern: /^(TRAC|DEBU|INFO|WARN|ERRO|FATA|PANI)\[([^\]]{4,40})\] ?/,
    read: ([, level, time = ""], rest) => {
      const [message = ""] = rest.split(/ {2}(?=[\w.-]{1,64}=)/, 1);
      const fields = () => pairsOf(rest.slice(message.length));
      return logged(isoStamp(time), level, message.trimEnd(), fields);
    },
  },
  {
    // Rust's env_logger.
    first: /\[/,
    pattern:
      /^\[(?:(\d{4}-[\dT:.Z+-]{15,32}) )?(TRACE|DEBUG|INFO|WARN|ERROR) {0,2}([\w:]{0,200})\] +/,
    read: ([, time = "", level, module], rest) =>
      logged(isoStamp(time), level, rest, () => ({ module })),
  },
  {
    // fleet.
    first: /[DIWEF]/,
    pattern: /^(DEBUG|INFO|WARN|WARNING|ERROR|FATAL) (\w{1,64}\.go:\d{1,6}): /,
    read: ([, level, caller], rest) => logged(null, level, rest, () => ({ caller })),
  },
  {
    // PostgreSQL, with any `log_line_prefix` that begins with the time or the process. Two spaces follow its levels.
    first: /[\d[LFEWPDHSC]/,
    pattern: new RegExp(
      String.raw`^(?:(${DATE_TIME})(?: ([A-Z]{3,5}))?[ :].{0,200}?|\[[\d-]{1,20}\].{0,200}?)??\b(LOG|FATAL|ERROR|WARNING|PANIC|DETAIL|HINT|STATEMENT|CONTEXT): {2}(?! )`,
    ),
    read: ([, time = "", zone = "", level = ""], rest) =>
      logged(inZone(isoStamp(time), zone), POSTGRES[level] ?? "info", rest),
  },
  {
    // Redis and Valkey.
    first: /\d/,
    pattern: new RegExp(
      String.raw`^\d{1,10}:[MSCX] (\d\d) (\w{3}) (\d{4}) (${TIME})\.(\d{3}) ([.*#-]) `,
    ),
    read: ([, day = "", month = "", year, time = "", fraction, mark], rest) =>
      logged(localStamp(year, month, day, time, fraction), mark === "#" ? "warning" : "info", rest),
  },
  {
    // Go's runtime. Its words stay in the message, because they say how the process ended.
    first: /[pf]/,
    pattern: /^(?:panic|fatal error): /,
    read: (_, __, text) => logged(null, "fatal", text),
  },
  {
    // The kernel's `INFO` is about hung tasks and stalled processors, and no level.
    first: /I/,
    pattern: /^INFO: (?:task |rcu_)/,
    read: () => null,
  },
  {
    // Python's default.
    first: /[DIWEC]/,
    pattern: /^(DEBUG|INFO|WARNING|ERROR|CRITICAL):([\w.-]{1,200}):/,
    read: ([, level, logger], rest) => logged(null, level, rest, () => ({ logger })),
  },
  {
    // A level, perhaps after a time, a thread and a name: Python and Patroni, tracing, slog, hclog, log4j, nginx, MySQL.
    first: /[\d[ TDINWESCAFP]/,
    pattern: new RegExp(
      String.raw`^(?:\[?(${DATE_TIME})(?: ([A-Z]{3,4})(?= [[\d]))?\]?(?: - [\w.-]{1,200} -| [\w.-]{1,200}(?= (?:${CAPITALS})\b))?)?(?:[ |-]{0,4}(?:\[[^\]]{1,100}\]|\d{1,10}(?= ))){0,3}?[ |-]{0,4}(?:\[(${CAPITALS}|${LEVEL_WORD}|Warning|Note) {0,4}\]:?|(${CAPITALS})(?::|(?= )))(?: {1,8}[|-](?= ))? *`,
    ),
    read: ([, time = "", zone = "", bracketed, level], rest, text) => {
      const head = time === "" ? readHead(text) : null;
      const stamp = head?.stamp ?? inZone(isoStamp(time), zone);
      const message = head?.stamp ? head.message : rest;
      return logged(stamp, bracketed ?? level, message, () => pairsOf(message));
    },
  },
  {
    // A warning after the name of a library or module. The name stays in the message, since the tag may not have it.
    first: /[A-Za-z]/,
    pattern: /^[^\s:]{1,64}: \[WARN(?:ING)?\] /,
    read: (_, __, text) => logged(null, "warning", text),
  },
];

const BY_FIRST = Array.from({ length: 128 }, (_, code) =>
  LOGGERS.filter(({ first }) => first.test(String.fromCharCode(code))),
);

/** Takes the time, the level and the fields out of a message; null if it has the form of no known logger. */
export function readLogger(text: string): Logged | null {
  for (const { pattern, read } of BY_FIRST[text.charCodeAt(0) || 0] ?? []) {
    const found = pattern.exec(text);
    if (found !== null) return read(found, text.slice(found[0].length), text);
  }
  const head = readHead(text);
  return head && logged(head.stamp, head.level, head.message);
}

function logged(
  stamp: Stamp | null,
  level: string | undefined,
  message: string,
  fields: Logged["fields"] = null,
): Logged {
  return { stamp, level: levelNamed(level ?? ""), message, fields };
}

const objectOf = (text: string): Fields => parseObject(text) ?? parseCutObject(text);

/** The names that structured loggers have for each part of a line. */
const KEYS = {
  message: ["msg", "message", "@message", "event", "log"],
  level: ["level", "lvl", "severity", "levelname", "log.level", "@level", "s"],
  time: ["ts", "time", "timestamp", "@timestamp", "t", "asctime"],
  error: ["error", "err", "error.message", "exception", "exc_info"],
} as const;

/** pino and bunyan count their levels in tens. */
const TENS = ["", "trace", "debug", "info", "warn", "error", "fatal"];

function structured(line: Fields): Logged | null {
  // tracing has the message and the error one level deeper.
  const fields = line.fields === undefined ? line : { ...line, ...fieldsOf(line.fields) };
  const part = (name: keyof typeof KEYS): unknown =>
    fields[KEYS[name].find((key) => fields[key] !== undefined) ?? ""];
  const [level, thrown] = [part("level"), part("error")];
  const error = typeof thrown === "string" ? thrown : textOf(fieldsOf(thrown), "message");
  const message = part("message") ?? (level === undefined || error === "" ? null : error);
  if (typeof message !== "string") return null;
  // klog's JSON has no level. Its errors are the lines without a verbosity.
  const isError = fields.caller !== undefined && fields.v === undefined && error !== "";
  const word = typeof level === "number" ? TENS[level / 10] : (level ?? (isError ? "error" : ""));
  return logged(stampOf(part("time")), String(word), message, () =>
    error === "" || (fields.err ?? fields.error) === error ? fields : { ...fields, err: error },
  );
}

/** zap counts seconds, and klog milliseconds. */
function stampOf(time: unknown): Stamp | null {
  if (typeof time === "number") return unixStamp(time * (time > 1e11 ? 1_000 : SECOND));
  // Extended JSON wraps a time in an object.
  const text = typeof time === "object" ? Object.values(fieldsOf(time))[0] : time;
  return typeof text === "string" ? (isoStamp(text) ?? readHead(text)?.stamp ?? null) : null;
}

const QUOTED_MESSAGE = /^"([^"\\]*(?:\\.[^"\\]*){0,999})"(?= [\w/.-]{1,64}=|$)/;

/** The closing quote is missing where a pager cut the line. */
const PAIR =
  /(?:^| )([\w/.-]{1,64})=(?:"([^"\\]*(?:\\.[^"\\]*){0,999})"?|<\n([\s\S]{0,8000}?)(?:\n ?>|$)|(\S*))/g;

/** Reads `key=value key="a value"`, and klog's `key=<` with further lines. */
function pairsOf(text: string, fields: Record<string, unknown> = {}): Fields {
  PAIR.lastIndex = 0;
  for (let found = PAIR.exec(text); found !== null; found = PAIR.exec(text)) {
    const quoted = found[2];
    fields[found[1] ?? ""] =
      quoted === undefined ? (found[3]?.trim() ?? found[4]) : unescaped(quoted);
  }
  return fields;
}
