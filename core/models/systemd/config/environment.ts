import type { Assignment, Values } from "../unitfile/index.js";

/** The environment of a unit's processes, as its file sets it (systemd.exec(5)). */
export interface EnvironmentConfig {
  /** Environment= assignments. For repeated names the last one counts. */
  readonly environment: readonly (readonly [string, string])[];
  readonly environmentFiles: readonly { readonly path: string; readonly optional: boolean }[];
}

/** Settings while they are being read. The lists are appended to in place. */
export interface EnvironmentDraft {
  environment: (readonly [string, string])[];
  environmentFiles: { readonly path: string; readonly optional: boolean }[];
}

/** Reads Environment= or EnvironmentFile=. Returns false if the setting is something else. */
export function readEnvironment(draft: EnvironmentDraft, at: Assignment, values: Values): boolean {
  if (at.key === "Environment") {
    if (at.value === "") {
      draft.environment = [];
      return true;
    }
    for (const word of values.words(at) ?? []) {
      const match = /^([A-Za-z_][A-Za-z0-9_]*)=(.*)$/s.exec(word);
      if (match === null) values.ignore(at);
      else draft.environment.push([match[1] ?? "", match[2] ?? ""]);
    }
    return true;
  }
  if (at.key !== "EnvironmentFile") return false;
  if (at.value === "") {
    draft.environmentFiles = [];
    return true;
  }
  const text = values.text(at);
  const optional = text.startsWith("-");
  const path = optional ? text.slice(1) : text;
  if (!path.startsWith("/")) values.ignore(at);
  else draft.environmentFiles.push({ path, optional });
  return true;
}
