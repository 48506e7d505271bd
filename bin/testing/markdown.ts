/** The first line of a page that `npm run docs:cli` writes as a whole. */
export const generatedFrom = (source: string): string =>
  `<!-- Generated from ${source} by \`npm run docs:cli\`. Don't edit it. -->`;

/** Text that Markdown shows as it is written. Spans in backticks stay code, and options become code. */
export function plain(text: string): string {
  const escaped = (part: string): string =>
    part
      .replace(/[\\*<[\]~$]|(?<!\w)_|_(?!\w)/g, "\\$&")
      .replace(/(?<![\w-])--[a-z][a-z0-9-]*/g, "`$&`")
      // Otherwise an example of an address would become a link.
      .replace(/[^\s(]*:\/\/[^\s,;)]*/g, (address) => `\`${address.replaceAll("\\", "")}\``);
  return text
    .replace(/\s+/g, " ")
    .split(/(`[^`]+`)/)
    .map((part, i) => (i % 2 === 0 ? escaped(part) : part))
    .join("");
}

export const page = (paragraphs: readonly string[]): string => `${paragraphs.join("\n\n")}\n`;
