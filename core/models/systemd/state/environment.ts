import type { EnvironmentConfig } from "../config/index.js";
import { parseEnvironmentFile } from "../unitfile/index.js";
import type { SystemdState } from "./state.js";

export const PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/**
 * The environment variables of a unit's processes. Null if a required EnvironmentFile= is missing.
 */
export function environmentOf(
  state: SystemdState,
  { environment: own, environmentFiles }: EnvironmentConfig,
): Record<string, string> | null {
  const environment: Record<string, string> = { PATH };
  for (const [name, value] of own) environment[name] = value;
  for (const { path, optional } of environmentFiles) {
    const text = state.files.get(path);
    if (text === undefined && !optional) return null;
    for (const [name, value] of parseEnvironmentFile(text ?? "")) environment[name] = value;
  }
  return environment;
}
