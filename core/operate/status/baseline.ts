/** The picture of a host that a rollout compares before and after an update. Each thing in it is a name, which notes on hosts store. */

/**
 * The names are `shop.service`, `backup.timer`, `shop.socket`, `program worker in shop.service`, `port 443/tcp on 0.0.0.0`,
 * `address 10.0.0.2/24`, `route 10.1.0.0/16 via 10.0.0.1` and `mount /srv`. Older notes have `port 443`, which is of TCP.
 */
export interface Baseline {
  /** These must be there after an update. */
  readonly required: readonly string[];
  /** These may be gone. The units among them must neither fail nor crash. */
  readonly optional: readonly string[];
  /** The lowest port that Linux may choose at random. Absent unless a required port may be such a one. */
  readonly ephemeralFrom?: number;
}

/** Something that works only because its host has not restarted. */
export interface BootRisk {
  /** As in a baseline, or such as `program node`, `kernel 6.1.0-9-amd64` and `/boot`. */
  readonly name: string;
  /** The rest of a sentence that begins with the name. */
  readonly reason: string;
}

/** The parts that a host may have no means to list, and their names in messages. */
const BASELINE_PARTS = {
  package: "packages",
  program: "the programs of services",
  tcp: "TCP ports",
  udp: "UDP ports",
  address: "addresses",
  route: "routes",
} as const;

export type BaselinePart = keyof typeof BASELINE_PARTS;

/** The reason for each part that a host has no means to list. */
export type Unlisted = Readonly<Partial<Record<BaselinePart, string>>>;

/** What dpkg or rpm has installed. */
export interface Packages {
  /** Changes with each boot, and with each write to the database of packages. */
  readonly stamp: string;
  /** Sorted lines `NAME VERSION ARCHITECTURE`. A look leaves them out if the look before it had the same stamp. */
  readonly installed?: readonly string[];
}

/** A socket that accepts connections or datagrams. */
export interface Listener {
  readonly port: number;
  readonly protocol: "tcp" | "udp";
  /** Undefined if any address will do. */
  readonly address: string | undefined;
}

/** Its name in a baseline. */
export const listenerName = ({ port, protocol, address }: Listener): string =>
  `port ${port}/${protocol}${address === undefined ? "" : ` on ${address}`}`;

/** Null for the name of anything else. */
export function parseListener(name: string): Listener | null {
  const [, port, protocol, address] = /^port (\d+)(?:\/(tcp|udp))?(?: on (.+))?$/.exec(name) ?? [];
  if (port === undefined) return null;
  return { port: Number(port), protocol: protocol === "udp" ? "udp" : "tcp", address };
}

/** Lines such as `routes: the host has no program ip`, for the parts that have one of these names, or for all. */
export function describeUnlisted(unlisted: Unlisted = {}, names?: readonly string[]): string[] {
  const asked = names?.map((name) => parseListener(name)?.protocol ?? name.split(" ")[0]);
  return (Object.keys(unlisted) as BaselinePart[])
    .filter((part) => asked?.includes(part) ?? true)
    .map((part) => `${BASELINE_PARTS[part]}: ${unlisted[part]}`);
}
