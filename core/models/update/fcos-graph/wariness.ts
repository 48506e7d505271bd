import { toBytes } from "../../../text/go/index.js";

/** The parameters from which the server gets a client's wariness. */
export interface WarinessQuery {
  readonly rollout_wariness?: string | null;
  readonly node_uuid?: string | null;
}

/** The least wariness that does not see releases before their rollout starts. */
const DERIVED_MIN = 0.000_001;

/**
 * Returns a client's wariness, from 0 (gets releases first) to 1 (last). If the client sent no
 * readable number, it is derived from the host's id, and is therefore the same for each release.
 * All clients that send neither have the same wariness. `NaN` is a readable number, and sees
 * everything.
 */
export function clientWariness(query: WarinessQuery): number {
  const sent = parseFloat64(query.rollout_wariness ?? "");
  return sent === null ? derived(query.node_uuid ?? "") : clamp(sent, 0, 1);
}

/**
 * Returns a client's wariness about one release, for profile `fixed`. A derived wariness changes
 * with the release, so that not always the same hosts are first. The id may contain dashes or
 * capitals. Nobody sees a release before its rollout starts.
 */
export function releaseWariness(query: WarinessQuery, version: string): number {
  const sent = parseFloat64(query.rollout_wariness ?? "");
  if (sent !== null && !Number.isNaN(sent)) return clamp(sent, DERIVED_MIN, 1);
  const id = (query.node_uuid ?? "").toLowerCase().replaceAll("-", "");
  return derived(`${id}/${version}`);
}

function derived(text: string): number {
  return clamp(Number(sipHash13(`${toBytes(text)}\u00ff`)) / 2 ** 64, DERIVED_MIN, 1);
}

function clamp(value: number, low: number, high: number): number {
  return value < low ? low : Math.min(value, high);
}

const FLOAT = /^[+-]?(?:inf(?:inity)?|nan|(?:[0-9]+(?:\.[0-9]*)?|\.[0-9]+)(?:e[+-]?[0-9]+)?)$/i;

/** Parses a number as Rust's `f64::from_str` does, or returns null. */
export function parseFloat64(text: string): number | null {
  if (!FLOAT.test(text)) return null;
  if (/nan/i.test(text)) return Number.NaN;
  if (/inf/i.test(text)) return text.startsWith("-") ? -Infinity : Infinity;
  return Number(text);
}

const WORD = 0xffff_ffff_ffff_ffffn;

/** SipHash-1-3 with key 0, Rust's default hash. `bytes` has one byte per character. */
function sipHash13(bytes: string): bigint {
  let v0 = 0x736f_6d65_7073_6575n;
  let v1 = 0x646f_7261_6e64_6f6dn;
  let v2 = 0x6c79_6765_6e65_7261n;
  let v3 = 0x7465_6462_7974_6573n;
  const round = () => {
    v0 = (v0 + v1) & WORD;
    v1 = rotated(v1, 13n) ^ v0;
    v0 = rotated(v0, 32n);
    v2 = (v2 + v3) & WORD;
    v3 = rotated(v3, 16n) ^ v2;
    v0 = (v0 + v3) & WORD;
    v3 = rotated(v3, 21n) ^ v0;
    v2 = (v2 + v1) & WORD;
    v1 = rotated(v1, 17n) ^ v2;
    v2 = rotated(v2, 32n);
  };
  const add = (word: bigint) => {
    v3 ^= word;
    round();
    v0 ^= word;
  };
  const whole = bytes.length - (bytes.length % 8);
  for (let at = 0; at < whole; at += 8) add(littleEndian(bytes.slice(at, at + 8)));
  add(littleEndian(bytes.slice(whole)) | (BigInt(bytes.length & 0xff) << 56n));
  v2 ^= 0xffn;
  round();
  round();
  round();
  return v0 ^ v1 ^ v2 ^ v3;
}

function rotated(word: bigint, by: bigint): bigint {
  return ((word << by) | (word >> (64n - by))) & WORD;
}

function littleEndian(bytes: string): bigint {
  let word = 0n;
  for (let i = bytes.length - 1; i >= 0; i--) word = (word << 8n) | BigInt(bytes.charCodeAt(i));
  return word;
}
