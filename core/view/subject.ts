/** What differs between two reports of the same trouble, and names nothing. */
const INCIDENTAL = new RegExp(
  [
    // A date, or a time of day. Part of an IPv6 address can look like the latter.
    /\b\d{4}[-/]\d\d[-/]\d\d(?:[T ]\d\d:\d\d:\d\d[\d.,]*)?/,
    /(?<![\w:])\d\d:\d\d:\d\d[\d.,]*(?![\w:])/,
    // A duration or an amount.
    /(?<![\w.:/-])(?:\d+(?:\.\d+)? ?(?:[nuµm]?s|[mh]|seconds?|[kKMGT]i?B|bytes|%))+(?![\w-])/,
    // The port of a client, as in Go's `10.0.0.1:43210->10.0.0.2:2380`.
    /:\d+(?=->)/,
    /(?<=\b(?:[Aa]ttempt|[Rr]etry|[Tt]ry)[ :=#]{1,2})\d+/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "g",
);

/** The rest of a longer message is not quoted. */
const LENGTH_MAX = 1_000;

/**
 * A message of a real log without its times, amounts and attempts. Two lines say the same if this is equal. Any other number may
 * name a host, a disk or a status, so it stays.
 */
export const subjectOf = (message: string): string =>
  message.slice(0, LENGTH_MAX).replace(INCIDENTAL, "#");
