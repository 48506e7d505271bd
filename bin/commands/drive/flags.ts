import {
  type OpenSshOptions,
  readDestination,
  type SshDestination,
} from "../../../adapters/clients/ssh/index.js";
import type { OpenSshHost } from "../../../adapters/twin/fleet/index.js";
import { refuse } from "../../flags/live.js";

/** Reads hosts written as `[NAME=][ssh://][USER@]HOST[:PORT]`. @throws FlagError, also if a host is given twice */
export function readHosts(texts: readonly string[], openSsh: OpenSshOptions): OpenSshHost[] {
  const hosts = texts.map((text) => ({ ...readHost(text), openSsh }));
  for (const [index, host] of hosts.entries()) {
    const twin = hosts
      .slice(0, index)
      .find((one) => one.name === host.name || same(one.target, host.target));
    if (twin !== undefined) {
      const expected = "each host once";
      refuse("E_FLAG", "--host", `${host.name} and ${twin.name}`, expected, "Remove one of them");
    }
  }
  return hosts;
}

function same(one: SshDestination, other: SshDestination): boolean {
  return one.host === other.host && (one.port ?? 22) === (other.port ?? 22);
}

function readHost(text: string): { name: string; target: SshDestination } {
  const [, name, address = text] = /^([A-Za-z0-9][A-Za-z0-9._-]{0,62})=(.+)$/.exec(text) ?? [];
  const target = readDestination(address);
  if (target === null) {
    const expected = "[NAME=][ssh://][USER@]HOST[:PORT]";
    refuse("E_FLAG", "--host", JSON.stringify(text), expected, "Write it as h1=core@10.77.0.11");
  }
  return { name: name ?? target.host, target };
}

/** Reads `k=v[,k=v]…`, as fleet.conf has it. @throws FlagError */
export function readMetadata(texts: readonly string[]): Record<string, string> {
  const metadata: Record<string, string> = {};
  for (const pair of texts.flatMap((text) => text.split(","))) {
    const [key = "", value, more] = pair.split("=").map((part) => part.trim());
    if (key === "" || value === undefined || value === "" || more !== undefined) {
      refuse("E_FLAG", "--metadata", JSON.stringify(pair), "KEY=VALUE", "Write it as role=web");
    }
    metadata[key] = value;
  }
  return metadata;
}
