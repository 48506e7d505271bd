import { posix } from "node:path";
import type { ContainerSpec } from "../../sim/scenario/index.js";
import type { ComposeFile } from "./file.js";
import { attributesSchema, grantSchema, type ProjectKeys, type ServiceKeys } from "./keys.js";
import type { Mount } from "./mounts.js";

type TextFile = NonNullable<ContainerSpec["files"]>[number];

const FOLDERS = { secrets: "/run/secrets", configs: "/" } as const;

/** The `secrets` and `configs` of a service. Real files are mounted, and the other kinds are texts with references in place of secrets. */
export function grantsOf(
  file: ComposeFile,
  project: ProjectKeys,
  service: string,
  keys: ServiceKeys,
): { readonly mounts: Mount[]; readonly files: TextFile[] } {
  const mounts: Mount[] = [];
  const files: TextFile[] = [];
  for (const kind of ["secrets", "configs"] as const)
    for (const { source, target: given = source, ...others } of keys[kind] ?? []) {
      const path = [kind, source];
      const grant = file.parse(grantSchema, file.expand(project[kind]?.[source], path), path);
      if (grant === undefined) continue;
      const target = posix.resolve(FOLDERS[kind], given);
      if (grant.file !== undefined) {
        if (!file.hasFile(grant.file))
          file.refuse(path, `no file ${grant.file}`, "one that exists", "Create it.");
        mounts.push({ type: "bind", source: file.pathOf(grant.file), target, read_only: true });
        continue;
      }
      const { environment: name = "" } = grant;
      file.noteUse(name, path);
      const attributes = file.parse(attributesSchema, others, ["services", service, kind]);
      const content = grant.content ?? file.referencesAt(path)[name];
      if (typeof content === "string") files.push({ target, content, ...attributes });
      else
        file.refuse(path, `the unset variable ${name}`, "a value", "Set it in .env or with --env.");
    }
  return { mounts, files };
}
