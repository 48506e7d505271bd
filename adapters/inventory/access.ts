import type { InventoryHost } from "../../core/operate/capacity/index.js";
import type { AgentStatus, LockStatus } from "../../core/operate/status/index.js";
import { readDestination, type SshRoute } from "../clients/ssh/index.js";
import { type Problems, quoted, type Spot } from "./problems.js";

/** A host and how SSH reaches it. What is absent is left to `~/.ssh/config`. */
export interface ListedHost {
  readonly name: string;
  /** A host name, an IP address without brackets, or an alias of `~/.ssh/config`. */
  readonly address: string;
  readonly user?: string;
  readonly port?: number;
  /** What an inventory of Ansible adds to the arguments of ssh. */
  readonly route?: SshRoute;
  /** Groups of an Ansible inventory, or the roles of a node, sorted. */
  readonly groups: readonly string[];
  /** Agents that a node's annotations show. */
  readonly agents?: readonly AgentStatus[];
  /** Whether the annotations say that it waits for a reboot. */
  readonly needsReboot?: boolean;
}

/** The content of a file of hosts. */
export interface HostList {
  readonly hosts: readonly ListedHost[];
  /** What the file says about the same hosts. `isMemberDown`: its node or its etcd pod is not ready. */
  readonly described: readonly (InventoryHost & { readonly isMemberDown?: true })[];
  /** kured's locks, if the file has its DaemonSet. */
  readonly locks: readonly LockStatus[];
  /** Present if the file has objects of Kubernetes. */
  readonly listsNodes?: true;
}

/** How a file says to reach a host, before that is checked. */
export interface Access extends Omit<ListedHost, "name" | "user" | "port"> {
  readonly user: string;
  readonly port: string;
  /** `ansible_connection` */
  readonly connection?: string;
  /** Present if Orrery cannot tell which machine Ansible reaches: what was found, such as "a template in ansible_host". */
  readonly obstacle?: string;
}

/** The access to a target such as `core@web-1:22`. @param group - "" for none */
export function accessOf(target: string, group: string): Access {
  return { ...splitTarget(target), groups: group === "" ? [] : [group] };
}

/** Splits `[user@]host[:port]`. An IPv6 address needs brackets only before a port. */
export function splitTarget(target: string): Pick<Access, "address" | "user" | "port"> {
  const plain = target.replace(/^ssh:\/\//, "");
  const at = plain.lastIndexOf("@");
  const rest = plain.slice(at + 1);
  const [, address = rest, port = ""] =
    /^\[(.*)\](?::(.*))?$/.exec(rest) ?? /^([^:]*):([^:]*)$/.exec(rest) ?? [];
  return { address, user: plain.slice(0, Math.max(at, 0)), port };
}

/** Checks a host; null if it is refused. */
export function checked(
  written: Access & { readonly name: string; readonly spot: Spot },
  problems: Problems,
): ListedHost | null {
  const { spot, user, port, obstacle, ...host } = written;
  if (obstacle !== undefined) {
    const advice =
      "Orrery could reach another machine than Ansible. Write the value itself, or move the setting to ~/.ssh/config.";
    const found = `${obstacle} of ${quoted(host.name)}`;
    problems.refuse(spot, "E_INVENTORY_VALUE", found, "a setting that ssh can be given", advice);
    return null;
  }
  const refuse = (found: string, expected: string): null => {
    const advice = found.includes("{{")
      ? "Templates are not rendered. Write the value itself."
      : "Write a host as [NAME] [USER@]HOST[:PORT].";
    problems.refuse(spot, "E_INVENTORY_VALUE", found, expected, advice);
    return null;
  };
  if (!/^[^\s\p{C}]+$/u.test(host.name)) return refuse(quoted(host.name), "a name without spaces");
  if (readDestination(`[${host.address}]`) === null)
    return refuse(quoted(host.address), "a host name or an address");
  // The text may be `user:password`.
  if (user !== "" && readDestination(`${user}@host`) === null)
    return refuse(quoted(user.replace(/:.*/, ":…")), "a user's name");
  if (port !== "" && !(/^\d+$/.test(port) && Number(port) >= 1 && Number(port) <= 65_535)) {
    return refuse(quoted(port), "a port from 1 to 65535");
  }
  return { ...host, ...(user !== "" && { user }), ...(port !== "" && { port: Number(port) }) };
}
