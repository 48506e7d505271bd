import type { Diagnostic } from "../../core/kernel/index.js";

/**
 * How the files of each kind begin, in this release and in earlier ones. A new output replaces such a file without being
 * asked. Null for files that users edit or keep as evidence.
 */
export const BEGINNINGS = {
  page: /^<!doctype html>\n<html lang="en">\n<head><meta charset="utf-8">\n<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'">\n/,
  picture:
    /^<svg xmlns="[^"]+" width="[\d.]+" height="[\d.]+" viewBox="[\d. ]+" role="img">(?:<defs>)?<style>text\{font-family:ui-sans-serif,system-ui,'DejaVu Sans',/,
  asciicast: /^\{"version":2,"width":100,"height":\d+,"title":"(?:[^"\\]|\\.)*"\}\n/,
  trace: /^\{"level":"debug","ts":1000000000,"tag":"trace",/,
  "copy of a log": /^\{"orrery":\d+,"kind":"run","origin":\{"program":"serve",/,
  rehearsal: /^\{\n {2}"orrery": "rehearsal",\n/,
  "imported log": /^\{"orrery":\d+,"kind":"recording","origin":\{"program":"import",/,
  "JUnit report": /^<\?xml [^\n]+\n<testsuites name="orrery">/,
  visit: /^\{\n "log": \{\n {2}"version": "1\.2",\n {2}"creator": \{\n {3}"name": "orrery",/,
  file: null,
} as const satisfies Readonly<Record<string, RegExp | null>>;

export type OutputKind = keyof typeof BEGINNINGS;

/** A file that a command writes as a whole. */
export interface Output {
  readonly path: string;
  readonly kind: OutputKind;
  /** Whether only its owner may read a new file. */
  readonly isPrivate?: boolean;
  /** The bytes, or a function that writes them piece by piece and returns why it gave up, or null. */
  readonly content: Chunk | ((write: (chunk: Chunk) => void) => Diagnostic | null);
}

export type Chunk = string | Uint8Array;
