/** The orders in which rpm and dpkg put versions. Each returns -1 if the first is older, 0 or 1. */

export type Order = (left: string, right: string) => number;

const compareValues = <Value>(left: Value, right: Value): number =>
  Number(left > right) - Number(left < right);

/** Compares the part before the last hyphen, and then the part after it. */
function withReleases(compare: Order): Order {
  const split = (text: string): [version: string, release: string] => {
    const at = text.lastIndexOf("-");
    return at < 0 ? [text, ""] : [text.slice(0, at), text.slice(at + 1)];
  };
  return (left, right) => {
    const [a, b] = [split(left), split(right)];
    return compare(a[0], b[0]) || compare(a[1], b[1]);
  };
}

/** From the oldest kind of segment to the newest. A version that has ended has the segment "". */
const RPM_KINDS: readonly RegExp[] = [/^~/, /^$/, /^\^/, /^[a-z]/i, /^\d/];

/** As rpm-version(7). A number is newer than letters, so `553.16.1.el8_10` follows `553.el8_10`. */
export const rpmOrder: Order = withReleases((left, right) => {
  const [a, b] = [left, right].map((text) => text.match(/\d+|[a-z]+|[~^]/gi) ?? []);
  const kindOf = (segment: string): number => RPM_KINDS.findIndex((kind) => kind.test(segment));
  for (let i = 0; ; i++) {
    const [x = "", y = ""] = [a?.[i], b?.[i]];
    const order =
      compareValues(kindOf(x), kindOf(y)) ||
      (/^\d/.test(x) ? compareValues(BigInt(x), BigInt(y)) : compareValues(x, y));
    if (order !== 0 || x === "") return order;
  }
});

/** A tilde comes before the end of a text, and letters come before other signs. */
function dpkgWeight(sign = ""): number {
  if (sign === "" || sign === "~") return -sign.length;
  return sign.charCodeAt(0) + (/[a-z]/i.test(sign) ? 0 : 256);
}

/** As deb-version(7): a text and a number in turns. */
export const dpkgOrder: Order = withReleases((left, right) => {
  const [a = [], b = []] = [left, right].map((text) => [...text.matchAll(/(\D*)(\d*)/g)]);
  for (let i = 0; i < Math.max(a.length, b.length); i++) {
    const [, textOfA = "", numberOfA = ""] = a[i] ?? [];
    const [, textOfB = "", numberOfB = ""] = b[i] ?? [];
    for (let at = 0; at < Math.max(textOfA.length, textOfB.length); at++) {
      const order = compareValues(dpkgWeight(textOfA[at]), dpkgWeight(textOfB[at]));
      if (order !== 0) return order;
    }
    const order = compareValues(BigInt(numberOfA), BigInt(numberOfB));
    if (order !== 0) return order;
  }
  return 0;
});
