import type { Entry } from "../entry.js";

type Level = Entry["level"];

/** `fatal` is for the levels after which a process ends. zap's `dpanic` and syslog's `crit` and `alert` don't end it. */
const WORDS: readonly (readonly [Level, string])[] = [
  ["debug", "t d trace trac trc debug debu dbug dbg"],
  ["info", "i n info inf information notice note"],
  ["warning", "w warning warn wrn"],
  ["error", "e error erro eror err severe dpanic crit alert"],
  ["fatal", "c f fatal fata ftl panic pani critical emerg emergency"],
];

const LEVELS = new Map(
  WORDS.flatMap(([level, words]) =>
    `${words} ${words.toUpperCase()}`.split(" ").map((word) => [word, level] as const),
  ),
);

/** The source of a pattern for the names of levels, in small letters. */
export const LEVEL_WORD = WORDS.flatMap(([, words]) => words.match(/\w{3,}/g) ?? []).join("|");

/** The level that a logger's word or letter stands for; "" if it is none. */
export const levelNamed = (word: string): Level =>
  LEVELS.get(word) ?? LEVELS.get(word.toLowerCase()) ?? "";

const PRIORITIES = ["emerg", "alert", "crit", "err", "warning", "notice", "info", "debug"];

/** The level of a priority of syslog, from 0 to 7. */
export const levelOfPriority = (priority: number): Level => levelNamed(PRIORITIES[priority] ?? "");
