/** Returns the page with this text between the marks of the block `name`. @throws Error if the page lacks them */
export function withBlock(page: string, name: string, text: string): string {
  const mark = `<!-- npm run docs:cli writes ${name} -->`;
  const start = page.indexOf(mark);
  const end = page.indexOf("<!-- end -->", start);
  if (start < 0 || end < 0) throw new Error(`the page lacks ${mark}, or its end`);
  return `${page.slice(0, start)}${mark}\n\n${text}\n\n${page.slice(end)}`;
}
