/** Writes a word so that a POSIX shell reads it back unchanged. Words without special characters stay as they are. */
export function quoteWord(word: string): string {
  if (/^[\w@%+=:,./-][\w@%+=:,./#-]*$/.test(word)) return word;
  return `'${word.replaceAll("'", "'\\''")}'`;
}
