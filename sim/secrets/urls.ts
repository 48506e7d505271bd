/** Leaves out the login and the query of each URL. A signed URL has secrets under any name. */
export const withoutUrlSecrets = (text: string): string =>
  text.replace(/(:\/\/)[^/\s]*@/g, "$1").replace(/(:\/\/[^\s?]*)\?[^\s"`]*/g, "$1");
