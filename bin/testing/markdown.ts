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

/** Returns the page with this text between the marks of the block `name`. @throws Error if the page lacks them */
export function withBlock(page: string, name: string, text: string): string {
  const mark = `<!-- npm run docs:cli writes ${name} -->`;
  const start = page.indexOf(mark);
  const end = page.indexOf("<!-- end -->", start);
  if (start < 0 || end < 0) throw new Error(`the page lacks ${mark}, or its end`);
  return `${page.slice(0, start)}${mark}\n\n${text}\n\n${page.slice(end)}`;
}
