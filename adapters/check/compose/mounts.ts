import { posix } from "node:path";
import { ANONYMOUS_VOLUME } from "../../../sim/campaign/index.js";
import type { ContainerSpec } from "../../../sim/scenario/index.js";
import type { ComposeFile } from "./file.js";
import { grantSchema, type ProjectKeys, type ServiceKeys } from "./keys.js";

type Mount = NonNullable<ContainerSpec["volumes"]>[number];

const OF_MACHINE = /^\/(?:$|(?:proc|sys|dev)(?:\/|$))|\.sock$/;
const GRANT_FOLDERS = { secrets: "/run/secrets", configs: "/" } as const;

/** The `volumes` of a service in their order, and then its `tmpfs`, `secrets` and `configs`. */
export function mountsOf(
  file: ComposeFile,
  project: ProjectKeys,
  name: string,
  keys: ServiceKeys,
): Mount[] {
  const volumes = (keys.volumes ?? []).map(({ type, source, target, read_only }, i): Mount => {
    const path = ["services", name, "volumes", i];
    const place = { target: posix.resolve(target), ...(read_only && { read_only }) };
    if (type === "tmpfs") return { type, ...place };
    if (type === "bind") {
      if (!source || OF_MACHINE.test(source))
        file.refuse(
          path,
          `a mount of ${source || "nothing"}`,
          "an ordinary file or folder",
          `Remove it, or leave the service out with --without ${name}.`,
        );
      return { type, source: file.pathOf(source ?? ""), ...place };
    }
    if (!source) return { type, source: ANONYMOUS_VOLUME + i, ...place };
    if (!/^\w[\w.-]{0,127}$/.test(source) || !Object.hasOwn(project.volumes ?? {}, source))
      file.refuse(
        path,
        `the volume ${source}`,
        "a name from the file's own volumes",
        "Declare it, or begin a path with ./",
      );
    for (const [key, value] of Object.entries(project.volumes?.[source] ?? {}))
      if (key !== "name" && key !== "labels" && value !== "local" && value !== "false")
        file.untested(["volumes", source, key]);
    return { type, source, ...place };
  });
  const memory = (keys.tmpfs ?? []).map(
    (entry): Mount => ({ type: "tmpfs", target: entry.replace(/:.*/, "") }),
  );
  const grants = (["secrets", "configs"] as const).flatMap((kind) =>
    (keys[kind] ?? []).flatMap(({ source, target = source }): Mount[] => {
      const path = [kind, source];
      const grant = file.parse(grantSchema, file.expand(project[kind]?.[source], path), path);
      if (grant === undefined) return [];
      if (!file.hasFile(grant.file))
        file.refuse(path, `no file ${grant.file}`, "one that exists", "Create it.");
      return [
        {
          type: "bind",
          source: file.pathOf(grant.file),
          target: posix.resolve(GRANT_FOLDERS[kind], target),
          read_only: true,
        },
      ];
    }),
  );
  return [...volumes, ...memory, ...grants];
}

/** Each container has a host of its own, so none sees what another writes. A shared bind mount is mostly source code or settings. */
export function checkSharing(
  file: ComposeFile,
  services: readonly { name: string; replicas: number; keys: ServiceKeys }[],
): void {
  const uses = services.flatMap(({ name, replicas, keys }) =>
    (keys.volumes ?? []).flatMap(({ source, ...mount }, i) =>
      source
        ? {
            ...mount,
            source: mount.type === "bind" ? file.pathOf(source) : source,
            name,
            replicas,
            i,
          }
        : [],
    ),
  );
  for (const { type, source, read_only, name, replicas, i } of uses) {
    const other = uses.find(
      (use) => use.type === type && use.source === source && use.name !== name,
    );
    if (read_only || (other === undefined && replicas === 1)) continue;
    const path = ["services", name, "volumes", i];
    if (type === "bind")
      file.warn(
        path,
        `several containers that mount ${source}`,
        "one, or :ro",
        "Each gets its own copy, so sharing is untested.",
      );
    else
      file.refuse(
        path,
        `the volume ${source}, which ${name} shares with ${other?.name ?? "its replicas"}`,
        "one container for each writable volume, because each has its own host",
        "Give each a volume, or leave one out with --without.",
      );
  }
}
