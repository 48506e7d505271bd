import { textOf } from "../../../../../core/view/index.js";
import type { Finding } from "../../program.js";
import { zoneOf } from "./clocks.js";
import { isEtcdUnit, isOfEtcd } from "./row.js";

/** The host and port of a URL or an address. */
function endpointOf(url: string): { readonly address: string; readonly port: string } {
  const [, address = "", port = ""] =
    /^(?:\w+:\/\/)?(\[[^\]]*\]|[^:/]*)(?::(\d+))?/.exec(url) ?? [];
  return { address, port };
}

/** Values by URL. An address alone finds a value only if no other member has that address. */
class ByUrl {
  readonly #addresses = new Map<string, Map<string, string>>();

  set(url: string, value: string): void {
    const { address, port } = endpointOf(url);
    if (address === "" || address === "0.0.0.0" || value === "") return;
    this.#addresses.set(address, (this.#addresses.get(address) ?? new Map()).set(port, value));
  }

  get(url: string): string | undefined {
    const { address, port } = endpointOf(url);
    const ports = this.#addresses.get(address);
    const values = new Set(ports?.values());
    const isLoopback = /^(?:127\.0\.0\.1|localhost|\[::1\])$/.test(address);
    return ports?.get(port) ?? (values.size === 1 && !isLoopback ? [...values][0] : undefined);
  }
}

/** How a member is called. */
export interface Label {
  readonly name: string;
  /** False if the logs don't say on which host it runs, so that its name is that of the member or its address. */
  readonly isHost: boolean;
}

/** k3s and RKE2 append eight random digits to the name of the host. */
export const withoutSuffix = (name: string): string => name.replace(/-[0-9a-f]{8}$/, "");

/** Who is who, from all that members wrote about themselves and each other. */
export class Directory {
  readonly #hostOfId = new Map<string, string>();
  readonly #urlOfId = new Map<string, string>();
  readonly #hostOfUrl = new ByUrl();
  readonly #nameOfUrl = new ByUrl();
  readonly #idOfUrl = new ByUrl();
  /** Who wrote about a member, and so is not that member. */
  readonly #mentions = new Map<string, Set<string>>();
  readonly #hosts: readonly string[];
  /** Whether members are called as their hosts are, and whether hosts are called after their addresses. */
  readonly #isNamedAsHost: boolean;
  readonly #addressPrefix: string | null;

  /** @param hosts - those that have a file */
  constructor(facts: readonly Finding[], hosts: readonly string[]) {
    this.#hosts = hosts;
    const names = new Map<string, string>();
    let prefix: string | null = null;
    for (const { host, kind, data } of facts.filter(isOfEtcd)) {
      const [self, peer, url] = [textOf(data, "self"), textOf(data, "peer"), textOf(data, "url")];
      if (self !== "") this.#hostOfId.set(self, host);
      if (textOf(data, "ownName") !== "") names.set(host, textOf(data, "ownName"));
      const own = textOf(data, "ownAddress");
      this.#hostOfUrl.set(own, host);
      const dashed = endpointOf(own).address.replaceAll(".", "-");
      if (/^[\d-]{7,}$/.test(dashed) && host.endsWith(dashed))
        prefix = host.slice(0, -dashed.length);
      if (kind === "etcd.identity") this.#nameOfUrl.set(url, textOf(data, "name"));
      if (peer === "") continue;
      if (url !== "" && (kind === "etcd.member-added" || !this.#urlOfId.has(peer))) {
        this.#urlOfId.set(peer, url);
      }
      if (kind.startsWith("etcd.peer-")) {
        this.#mentions.set(peer, (this.#mentions.get(peer) ?? new Set()).add(host));
      }
    }
    for (const [id, url] of this.#urlOfId) {
      this.#idOfUrl.set(url, id);
      this.#hostOfUrl.set(url, this.#hostOfId.get(id) ?? "");
    }
    this.#isNamedAsHost =
      names.size > 0 && [...names].every(([host, name]) => withoutSuffix(name) === host);
    this.#addressPrefix = prefix;
    this.#nameTheRest(facts);
  }

  ofId(id: string): Label {
    const host = this.#hostOfId.get(id);
    if (host !== undefined) return { name: host, isHost: true };
    const url = this.#urlOfId.get(id);
    return url === undefined ? { name: `member ${id.slice(0, 6)}`, isHost: false } : this.#at(url);
  }

  /** Null if no member has this address. */
  ofAddress(url: string): Label | null {
    const id = this.#idOfUrl.get(url);
    if (id !== undefined) return this.ofId(id);
    const label = this.#at(url);
    return label.isHost || this.#nameOfUrl.get(url) !== undefined ? label : null;
  }

  #at(url: string): Label {
    const { address, port } = endpointOf(url);
    const name = withoutSuffix(this.#nameOfUrl.get(url) ?? "");
    const dashed = address.replaceAll(".", "-");
    const isNumeric = /^[\d-]+$/.test(dashed);
    const host =
      this.#hostOfUrl.get(url) ??
      this.#hosts.find((each) => {
        if (each === name || each === address) return true;
        return isNumeric ? each.endsWith(`-${dashed}`) : address.startsWith(`${each}.`);
      }) ??
      (this.#isNamedAsHost && name !== "" ? name : undefined) ??
      (this.#addressPrefix !== null && isNumeric ? this.#addressPrefix + dashed : undefined);
    if (host !== undefined) return { name: host, isHost: true };
    return {
      name: name || (port === "2380" || port === "" ? address : `${address}:${port}`),
      isHost: false,
    };
  }

  /**
   * An idle member writes nothing, so a log may lack its ID. It is then the member whose connections broke when its unit
   * failed, or the only one that is left.
   */
  #nameTheRest(facts: readonly Finding[]): void {
    const members = new Set(
      facts.filter((fact) => isOfEtcd(fact) || isEtcdUnit(fact)).map(({ host }) => host),
    );
    // Other hosts have facts of other programs, or lines that no table knows.
    const isOther = ({ kind, data }: Finding) =>
      kind === "log.ended" ? data.understood === 0 : !/^(?:log\.|host\.up)/.test(kind);
    const written = new Set(facts.filter(isOther).map(({ host }) => host));
    const named = new Set([...this.#hostOfId.values()]);
    const ids = new Set<string>();
    for (const id of this.#mentions.keys()) {
      const { name, isHost } = this.ofId(id);
      if (isHost) named.add(name);
      else ids.add(id);
    }
    for (const { kind, data } of facts) {
      const id = textOf(data, "was");
      if (kind === "etcd.role" && id !== "" && !this.ofId(id).isHost) ids.add(id);
    }
    const free = new Set(
      this.#hosts.filter((host) => !named.has(host) && (members.has(host) || !written.has(host))),
    );
    const take = (id: string, host: string): void => {
      this.#hostOfId.set(id, host);
      ids.delete(id);
      free.delete(host);
    };
    const choices = (id: string) => [...free].filter((host) => !this.#mentions.get(id)?.has(host));
    const exits = facts.filter((fact) => isEtcdUnit(fact) && free.has(fact.host));
    for (const { kind, data, at } of exits.length === 0 ? [] : facts) {
      const id = textOf(data, "peer");
      if (kind !== "etcd.peer-unreachable" || !ids.has(id)) continue;
      const distance = (exit: Finding) => Math.abs(exit.at - at - (zoneOf(exit.at - at) ?? 0));
      const near = exits.filter(
        (exit) => choices(id).includes(exit.host) && zoneOf(exit.at - at) !== null,
      );
      const [exit] = near.sort((a, b) => distance(a) - distance(b));
      if (exit !== undefined) take(id, exit.host);
    }
    for (let before = 0; before !== ids.size;) {
      before = ids.size;
      for (const id of [...ids]) {
        const [only, other] = choices(id);
        const isOnly = only !== undefined && other === undefined;
        if (isOnly && ids.size <= free.size) take(id, only);
      }
    }
  }
}
