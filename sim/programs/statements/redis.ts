/** RESP2 and RESP3, the protocols of Redis and Valkey. */

import { createHash } from "node:crypto";
import { MASK } from "../../secrets/index.js";
import {
  type Decoder,
  enqueue,
  type Findings,
  type Mask,
  type Protocol,
  remember,
  type Statement,
} from "./protocol.js";
import { KEPT_BYTES, type Reading, type Stream } from "./stream.js";
import { counted, oneLine, READ_BYTES, shortened, valueText, withoutIds } from "./text.js";

const READS = new Set(
  `GET MGET GETRANGE STRLEN EXISTS TYPE TTL PTTL EXPIRETIME PEXPIRETIME KEYS SCAN RANDOMKEY DBSIZE DUMP OBJECT MEMORY GETBIT BITCOUNT BITPOS
  HGET HMGET HGETALL HKEYS HVALS HLEN HEXISTS HSTRLEN HSCAN HRANDFIELD HTTL LRANGE LINDEX LLEN LPOS
  SMEMBERS SISMEMBER SMISMEMBER SCARD SSCAN SRANDMEMBER SINTER SINTERCARD SUNION SDIFF
  ZRANGE ZREVRANGE ZRANGEBYSCORE ZREVRANGEBYSCORE ZRANGEBYLEX ZREVRANGEBYLEX ZSCORE ZMSCORE ZCARD ZCOUNT ZLEXCOUNT ZRANK ZREVRANK ZSCAN
  ZRANDMEMBER ZINTER ZUNION ZDIFF XRANGE XREVRANGE XLEN XREAD XINFO XPENDING PFCOUNT GEOPOS GEODIST GEOHASH GEOSEARCH JSON.GET JSON.MGET
  EVAL_RO EVALSHA_RO FCALL_RO SORT_RO MULTI DISCARD WATCH UNWATCH CLIENT HELLO INFO SELECT PING ECHO TIME ROLE COMMAND QUIT RESET READONLY
  SUBSCRIBE PSUBSCRIBE SSUBSCRIBE UNSUBSCRIBE PUNSUBSCRIBE SUNSUBSCRIBE PUBSUB`.split(/\s+/),
);
/** After these, replies no longer match requests. */
const ENDS_PAIRS = /^(?:MONITOR|P?SYNC|CLIENT REPLY)\b/;
/** What follows such a word in such a command may be a password. */
const PASSWORD_FOLLOWS =
  /^(?:CONFIG|ACL|MIGRATE|SENTINEL) (?:.*? )?(?:requirepass|masterauth|primaryauth|SETUSER \S+|AUTH2?|auth-pass)(?= )/is;
const SUBSCRIPTION = /^[ps]?(?:un)?subscribe$/;
const PUBLISHED = /^[ps]?message$/;
const ARGUMENTS_MAX = 64;
const SCRIPT_SHOWN = 40;
const DEPTH_MAX = 32;

/** The start of a reply. */
interface Value {
  readonly type: string;
  readonly text: string;
  /** The first three of an aggregate, which is all that a confirmation has. */
  readonly items: readonly Value[];
}

function lengthIn(line: string): number {
  if (!/^.(?:-1|\d{1,10})$/.test(line)) throw new Error("no length of RESP");
  return Number(line.slice(1));
}

function* readBulk(stream: Stream, size: number, kept: number): Reading<Buffer> {
  const bytes = Buffer.from(yield* stream.take(size, kept));
  if ((yield* stream.take(2)).toString() !== "\r\n") throw new Error("no end of a string");
  return bytes;
}

/** @param mask - null if the value is only skipped */
function* readValue(stream: Stream, mask: Mask | null, depth = 0): Reading<Value> {
  if (depth > DEPTH_MAX) throw new Error("nested too deeply");
  const line = yield* stream.line();
  const type = line[0] ?? "?";
  const scalar = (text: string): Value => ({
    type,
    text: "-!".includes(type) ? `ERROR: ${text}` : text,
    items: [],
  });
  if (type === "_") return scalar("nil");
  if ("+-:,(#".includes(type)) return scalar(mask?.(line.slice(1)) ?? "");
  if (!"$=!*~>%|".includes(type)) throw new Error("no type of RESP");
  const size = lengthIn(line);
  if (size < 0) return scalar("nil");
  if ("$=!".includes(type)) {
    const bytes = yield* readBulk(stream, size, mask ? READ_BYTES : 0);
    return scalar(mask ? valueText(bytes, mask) : "");
  }
  const items: Value[] = [];
  for (let left = "%|".includes(type) ? 2 * size : size; left > 0; left--) {
    const isKept = depth === 0 && items.length < 3;
    const item = yield* readValue(stream, isKept ? mask : null, depth + 1);
    if (isKept) items.push(item);
  }
  // An attribute only describes the value after it.
  if (type === "|") return yield* readValue(stream, mask, depth + 1);
  return { type, text: counted(size, "item"), items };
}

/** The first words of a command, and the count of all. */
function* readCommand(stream: Stream): Reading<{ words: Buffer[]; count: number }> {
  const line = yield* stream.line();
  if (line === "") return { words: [], count: 0 };
  if (/^[a-z]+(?: |$)/i.test(line)) {
    const words = line.trim().split(/ +/, ARGUMENTS_MAX);
    return { words: words.map((word) => Buffer.from(word, "latin1")), count: words.length };
  }
  if (line[0] !== "*") throw new Error("no command of Redis");
  const count = lengthIn(line);
  const words: Buffer[] = [];
  for (let at = 0; at < count; at++) {
    const size = lengthIn(yield* stream.line());
    // The second word may be a script, which is hashed.
    const kept = at === 1 ? KEPT_BYTES : at < ARGUMENTS_MAX ? READ_BYTES : 0;
    const word = yield* readBulk(stream, size, kept);
    if (kept > 0) words.push(word);
  }
  return { words, count };
}

/** Names a script by letters from its SHA-1, so that EVAL and EVALSHA of one script have one shape. */
const scriptName = (sha: string): string =>
  sha
    .slice(0, 6)
    .toLowerCase()
    .replace(/\d/g, (digit) => "ghijklmnop".charAt(Number(digit)));

/** @param scripts - by SHA-1, the beginning of each script that this connection has sent. A hash would tell a reader nothing */
function statementOf(
  name: string,
  rest: readonly Buffer[],
  mask: Mask,
  scripts: Map<string, string>,
): Statement {
  const words = rest.map((word) => valueText(word, mask) || '""');
  let pattern = withoutIds(words[0] ?? "");
  if (/^EVAL/.test(name)) {
    const [script = Buffer.alloc(0)] = rest;
    const hasSha = name.startsWith("EVALSHA");
    const sha = hasSha ? script.toString() : createHash("sha1").update(script).digest("hex");
    pattern = `${scriptName(sha)} ${words[1] === "0" ? "" : withoutIds(words[2] ?? "")}`;
    const start = oneLine(words[0] ?? "").replace(/^--(?:\[\[)? ?/, "");
    if (!hasSha) remember(scripts, sha, shortened(start, SCRIPT_SHOWN));
    words[0] = scripts.get(sha) ?? shortened(start, 9);
  }
  const text = [name, ...words].join(" ");
  const beforePassword = PASSWORD_FOLLOWS.exec(text)?.[0];
  return {
    text: beforePassword === undefined ? text : `${beforePassword} ${MASK}`,
    shape: `${name.replace("EVALSHA", "EVAL")} ${pattern}`.trimEnd(),
    mayWrite: !READS.has(name),
  };
}

class RedisDecoder implements Decoder {
  /** A login has no statement. */
  readonly #awaited: { name: string; count: number; statement: Statement | undefined }[] = [];
  readonly #scripts = new Map<string, string>();
  /** In RESP2, only this tells a published message from a reply. */
  #isSubscribed = false;
  /** A subscription is confirmed once for each channel, and the first confirmation answers it. */
  #confirmationsLeft = 0;

  constructor(private readonly findings: Findings) {}

  *readRequests(stream: Stream): Reading<never> {
    const { mask, ask } = this.findings;
    for (;;) {
      const { words, count } = yield* readCommand(stream);
      const [first, ...rest] = words;
      if (first === undefined) continue;
      const name = valueText(first, mask).toUpperCase();
      const isLogin =
        name === "AUTH" || (name === "HELLO" && rest.some((word) => /^auth$/i.test(`${word}`)));
      const statement = isLogin ? undefined : statementOf(name, rest, mask, this.#scripts);
      if (ENDS_PAIRS.test(statement?.shape.toUpperCase() ?? "")) throw new Error("no more pairs");
      enqueue(this.#awaited, { name, count, statement: statement && ask(statement) });
    }
  }

  *readReplies(stream: Stream): Reading<never> {
    for (;;) {
      const value = yield* readValue(stream, this.findings.mask);
      if (!this.#isAnswer(value)) continue;
      const next = this.#awaited.shift();
      if (next?.name === "RESET") this.#isSubscribed = false;
      this.findings.answer(next?.statement, value.text);
    }
  }

  #isAnswer({ type, items: [first, , channels] }: Value): boolean {
    const kind = first?.text ?? "";
    const [next] = this.#awaited;
    const isAwaited = next?.name === kind.toUpperCase();
    const isPush = type === ">" || this.#isSubscribed;
    if (!SUBSCRIPTION.test(kind) || !(isPush || isAwaited))
      return type !== ">" && !(this.#isSubscribed && PUBLISHED.test(kind));
    this.#isSubscribed = type !== ">" && channels?.text !== "0";
    if (this.#confirmationsLeft > 0) {
      this.#confirmationsLeft--;
      return false;
    }
    if (isAwaited) this.#confirmationsLeft = Math.max(next.count - 2, 0);
    return isAwaited;
  }
}

export const redis: Protocol = {
  speaksFirst: "client",
  recognizes: (start) => {
    const text = start.toString("latin1", 0, 16);
    if (/^\*\d+\r\n\$/.test(text)) return true;
    return /^\*(?:\d{1,9}(?:\r\n?)?)?$/.test(text) ? undefined : false;
  },
  decoder: (findings) => new RedisDecoder(findings),
};
