import { sep } from "node:path";
import { isUsers } from "../../runtime/index.js";

/**
 * The clients of etcd take longer to load than most runs last, and the network patches grpc-js as it loads. Programs
 * exchange objects of long and cockatiel with them, so these must have the same classes on both sides.
 */
const SHARED_PACKAGES: ReadonlySet<string> = new Set([
  "@grpc",
  "@protobufjs",
  "cockatiel",
  "etcd3",
  "long",
  "orrery",
  "protobufjs",
]);

/** Whether all processes use one instance of a file, whatever its format. Most native addons cannot be loaded twice. */
export function isShared(path: string): boolean {
  if (path.endsWith(".node")) return true;
  if (isUsers(path)) return false;
  const folders = path.split(sep);
  const last = folders.lastIndexOf("node_modules");
  return last < 0 || SHARED_PACKAGES.has(folders[last + 1] ?? "");
}
