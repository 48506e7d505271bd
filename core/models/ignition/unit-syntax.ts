/** systemd's old limit for a line, which go-systemd still has. */
const LINE_MAX = 2048;

/**
 * Reads a unit file as go-systemd does, which checks very little: a section's name runs to the next `]` in any line.
 *
 * @returns the sections that have an option, or the error
 */
export function sectionsOf(text: string): ReadonlySet<string> | string {
  const sections = new Set<string>();
  let section: string | null = null;
  let at = 0;
  const restOfLine = (): string => {
    const found = text.indexOf("\n", at);
    const line = text.slice(at, found < 0 ? text.length : found);
    at = Math.min(text.length, at + line.length + 1);
    return line;
  };
  const isTooLong = () =>
    at + LINE_MAX <= text.length && !/[\r\n]/.test(text.slice(at, at + LINE_MAX));
  const TOO_LONG = `line too long (max ${LINE_MAX} bytes)`;
  while (at < text.length) {
    const character = text.charAt(at++);
    if (character === "[") {
      const end = text.indexOf("]", at);
      if (end < 0) return "unable to find end of section";
      section = text.slice(at, end);
      at = end + 1;
      const garbage = restOfLine().trim();
      if (garbage !== "") return `found garbage after section name : ${JSON.stringify(garbage)}`;
    } else if (character === "#" || character === ";") {
      while (/\\ ?$/.test(restOfLine()));
    } else if (section !== null && character.trim() !== "") {
      at--;
      if (isTooLong()) return TOO_LONG;
      while (at < text.length && !"=\r\n".includes(text.charAt(at))) at++;
      if (at === text.length) return "EOF";
      if (text[at++] !== "=") return "unexpected newline encountered while parsing option name";
      do {
        if (isTooLong()) return TOO_LONG;
      } while (restOfLine().endsWith("\\"));
      sections.add(section);
    }
  }
  return sections;
}
