/** Splits `run.orlog#1426` or `run.orlog#@12.5s` into the path and the place to start. */
export function parseAddress(address: string): { readonly path: string; readonly start?: string } {
  const [, path, place] = /^(.+)#(\d+|@[\w.:,+ -]+|\d+%)$/.exec(address) ?? [];
  if (path === undefined || place === undefined) return { path: address };
  return { path, start: /^\d+$/.test(place) ? `#${place}` : place };
}
