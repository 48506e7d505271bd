/** Whether a text is meant as a Butane config. */
export function isButane(text: string): boolean {
  if (/^\uFEFF?\s*(?:#cloud-config|#!)/.test(text)) return false;
  const has = (key: string) => new RegExp(`^\uFEFF?["']?${key}`, "m").test(text);
  return has(`variant["']?\\s*:\\s*["']?(?:fcos|flatcar|openshift|rhcos|r4e|fiot)\\b`);
}
