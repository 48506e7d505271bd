/** Many programs report a change of state once, and without a level. A bad state then lasts, although no further line says so. */

const BAD = "fault|faulted|failed|degraded|down|dead|unhealthy|offline|emergency";

/** Such as `Entering FAULT STATE`, `web-1 is DOWN` or `state changed from ok to degraded`. */
const ENTERS_BAD_STATE = new RegExp(
  [
    String.raw`\b(?:enter(?:s|ed|ing)|in(?:to)?|to) (?:the |an? )?(?:(?:${BAD}) (?:state|mode)|(?:state|mode) (?:${BAD}))\b`,
    String.raw`\b(?:is now|became|went|marked(?: \S+)? as) (?:${BAD})\b`,
    String.raw`\b(?:state|status|transition\w*)\b.{0,60}(?:\bto|->|=>) ?['"]?(?:${BAD})\b`,
  ].join("|"),
  "i",
);

/** Without capitals, this is mostly a remark, as in `retrying while the peer is down`. */
const IS_DOWN = /\bis (?:DOWN|DEAD|OFFLINE)\b/;

const BAD_WORD = new RegExp(`^(?:${BAD})$`);

export const entersBadState = (message: string): boolean =>
  ENTERS_BAD_STATE.test(message) || IS_DOWN.test(message);

/** Words by which a program says that something works again. */
const RECOVERS = /\b(?:recovered|restored|resumed|up|online|healthy|leaving|left)\b/i;

/** A program reports all its states in nearly the same words, and the first words say whose state it is. */
const FIRST_WORDS = 6;

const firstWords = (words: readonly string[]): Set<string> =>
  new Set(
    words
      .join(" ")
      .toLowerCase()
      .match(/[a-z]{2,}/g)
      ?.slice(0, FIRST_WORDS),
  );

/** Whether a later line of the same program ends a bad state. Both are given by the words of their templates. */
export function endsState(bad: readonly string[], later: readonly string[]): boolean {
  if (entersBadState(later.join(" "))) return false;
  const own = new Set([...firstWords(bad)].filter((word) => !BAD_WORD.test(word)));
  const shared = own.intersection(firstWords(later)).size;
  return shared > own.size / 2 || (shared > 0 && RECOVERS.test(later.join(" ")));
}
