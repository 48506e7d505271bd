import { SECOND } from "../../../core/kernel/index.js";
import { type Fields, textOf } from "../../../core/view/index.js";
import type { Entry } from "../entry.js";
import { parseCutObject, parseObject, unescaped } from "./collected.js";
import { isoStamp, localStamp, type Stamp, unixStamp } from "./stamp.js";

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

const LOGGERS: readonly Logger[] = [
  {
    // zap, with its keys in the usual order.
    first: /\{/,
    pattern:
      /^\{"level":"(\w+)","ts":"([^"]+)",(?:"logger":"[^"]*",)?"caller":"[^"]*","msg":"([^"\\]*)"/,
    read: ([, level, time = "", message = ""], _, text) =>
      logged(isoStamp(time), level, message, () => objectOf(text)),
  },
  {
    // Any other JSON: zap, logrus and slog.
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
    // zap's console format.
    first: /\d/,
    pattern:
      /^(\d{4}-\d\d-\d\dT[\d:.+Z-]{8,30})\t([a-zA-Z]{4,6})\t(?:[\w.-]{1,64}\t)?(?:\S{1,200}\.go:\d+\t)?([^\t]*)\t?/,
    read: ([, time = "", level, message = ""], rest) =>
      logged(isoStamp(time), level, message, () => objectOf(rest)),
  },
  {
    // Go's log, also as raft and gRPC use it.
    first: /[\drIWE]/,
    pattern: new RegExp(
      String.raw`^(?:raft|(INFO|WARNING|ERROR): )?(\d{4}/\d\d/\d\d ${TIME}(?:\.\d{1,9})?) (?:(DEBUG|INFO|WARN|ERROR|FATAL|PANIC): |raft: )?`,
    ),
    read: ([, before, time = "", after], rest) => logged(isoStamp(time), before ?? after, rest),
  },
  {
    // klog and glog.
    first: /[IWEF]/,
    pattern: new RegExp(
      String.raw`^([IWEF])(\d{4})?(\d\d)(\d\d) (${TIME})\.(\d{1,9}) {1,9}\d{1,20} ([^\s\]]{1,200})\] ?`,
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
    read: ([, time = "", level, message = ""], _, text) =>
      logged(isoStamp(time), level, unescaped(message), () => pairsOf(text)),
  },
  {
    // Any other logfmt.
    first: /[tl]/,
    pattern: /^(?:time|ts|level)=/,
    read: (_, __, text) => structured(pairsOf(text)),
  },
  {
    // Rust's env_logger.
    first: /\[/,
    pattern:
      /^\[(?:(\d{4}-[\dT:.Z+-]{15,32}) )?(TRACE|DEBUG|INFO|WARN|ERROR) {0,2}([\w:]{0,200})\] /,
    read: ([, time = "", level, module], rest) =>
      logged(isoStamp(time), level, rest, () => ({ module })),
  },
  {
    // fleet.
    first: /[DIWEF]/,
    pattern: /^(DEBUG|INFO|WARN|WARNING|ERROR|FATAL) (\w{1,64}\.go:\d{1,6}): /,
    read: ([, level, caller], rest) => logged(null, level, rest, () => ({ caller })),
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
  return null;
}

/** By the first letter. */
const LEVELS: Entry["level"][] = Array.from({ length: 128 }, () => "");
for (const [letters, level] of [
  ["td", "debug"],
  ["in", "info"],
  ["w", "warning"],
  ["e", "error"],
  ["cfp", "fatal"],
] as const) {
  for (const letter of letters + letters.toUpperCase()) LEVELS[letter.charCodeAt(0)] = level;
}

function logged(
  stamp: Stamp | null,
  level: string | undefined,
  message: string,
  fields: Logged["fields"] = null,
): Logged {
  return { stamp, level: LEVELS[level?.charCodeAt(0) || 0] ?? "", message, fields };
}

const objectOf = (text: string): Fields => parseObject(text) ?? parseCutObject(text);

function structured(fields: Fields): Logged | null {
  const message = fields.msg ?? fields.message;
  if (typeof message !== "string") return null;
  const time = fields.ts ?? fields.time ?? fields.timestamp;
  // zap counts seconds, and klog milliseconds.
  const stamp =
    typeof time === "number"
      ? unixStamp(time * (time > 1e11 ? 1_000 : SECOND))
      : isoStamp(typeof time === "string" ? time : "");
  return logged(stamp, textOf(fields, "level"), message, () => fields);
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
