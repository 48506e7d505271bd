import { posix } from "node:path";
import { ANONYMOUS_VOLUME } from "../../sim/runs/index.js";
import type { ContainerSpec } from "../../sim/scenario/index.js";
import type { ComposeFile } from "./file.js";
import type { ProjectKeys, ServiceKeys } from "./keys.js";

export type Mount = NonNullable<ContainerSpec["volumes"]>[number];

const OF_MACHINE = /^\/(?:$|(?:proc|sys|dev)(?:\/|$))|\.sock$/;

/** The `volumes` of a service in their order, and then its `tmpfs`. */
export function mountsOf(
  file: ComposeFile,
  project: ProjectKeys,
  name: string,
  keys: ServiceKeys,
): Mount[] {
  const volumes = (keys.volumes ?? []).map((mount, i): Mount => {
    const { source, target, read_only } = mount;
    // Compose has merged the files before it knew that a variable is a path.
    const type = file.isMerged && /^[./~]/.test(source ?? "") ? "bind" : mount.type;
    const path = ["services", name, "volumes", i];
    const place = { target: posix.resolve(target), ...(read_only && { read_only }) };
    if (type === "tmpfs") return { type, ...place };
    if (type === "bind") {
      if (!source || (OF_MACHINE.test(source) && source !== "/dev/null"))
        file.refuseUnsupported(
          path,
          `a mount of ${source || "nothing"}`,
          "an ordinary file or folder",
        );
      return { type, source: file.pathOf(source ?? ""), ...place };
    }
    const volume = { type, ...place, ...(mount.volume?.nocopy && { nocopy: true }) };
    if (!source) return { ...volume, source: ANONYMOUS_VOLUME + i };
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
    return { ...volume, source };
  });
  const memory = (keys.tmpfs ?? []).map(
    (entry): Mount => ({ type: "tmpfs", target: entry.replace(/:.*/, "") }),
  );
  return [...volumes, ...memory];
}
