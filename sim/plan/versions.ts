import { needsUpdate } from "../../core/policy/index.js";

/** Whether each host needs the release. Clusters have few versions, so each is compared once. */
export function needsOf(
  hosts: readonly { readonly version: string | null }[],
  release: string,
): boolean[] {
  const known = new Map<string | null, boolean>();
  return hosts.map(({ version }) => {
    const needs = known.get(version) ?? needsUpdate(version, release);
    known.set(version, needs);
    return needs;
  });
}
