import { formatCount, numberOf, subjectOf } from "../../../../core/view/index.js";
import type { StoryLine } from "../problems/problem.js";
import type { Complaint } from "./complaints.js";

/** How often a quoted line came, and how often others of its template did. */
type Repeats = Pick<StoryLine, "count" | "similar" | "isLowerBound">;

/** Counts the lines of complaints that are alike, for a quote of one of them. */
export function countRepeats(quoted: Complaint, all: readonly Complaint[]): Repeats {
  const subject = subjectOf(quoted.fact.fields.message);
  let count = 0;
  let similar = 0;
  let isLowerBound = false;
  for (const { fact } of all) {
    const { data, fields } = fact;
    // Only the first line of a mixed burst is known to have the template.
    const lines = data.isMixed === true ? 1 : fields.count;
    const varied = data.isMixed === true ? 0 : numberOf(data, "varied");
    const isSame = subjectOf(fields.message) === subject;
    count += lines;
    similar += isSame ? varied : lines;
    // A burst that begins with another subject may have this one further on.
    isLowerBound ||= data.isPartial === true || (!isSame && varied > 0);
  }
  return { count, ...(similar > 0 && { similar }), ...(isLowerBound && { isLowerBound }) };
}

/** `10 times, and 14 similar lines`; "" for a single line. */
export function repeatsText({ count, similar = 0, isLowerBound }: Repeats): string {
  if (count === 1) return "";
  const same = count - similar;
  if (same === 1) return `one of ${formatCount(count)} similar lines`;
  const times = `${isLowerBound ? "at least " : ""}${formatCount(same)} times`;
  if (similar === 0) return times;
  return `${times}, and ${formatCount(similar)} similar ${similar === 1 ? "line" : "lines"}`;
}
