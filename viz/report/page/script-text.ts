/** The page's script as `bin/build/build.ts` bundles it. Sources that were not built lack it. */
declare const ORRERY_INCIDENT_SCRIPT: string | undefined;

/** Returns the script of an incident's page; null in sources that were not built, whose pages don't react. */
export function scriptText(): string | null {
  return typeof ORRERY_INCIDENT_SCRIPT === "undefined" ? null : ORRERY_INCIDENT_SCRIPT;
}
