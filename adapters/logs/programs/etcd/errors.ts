/** The error in a message of etcd says more than the message. These tables are the same for all versions and loggers. */

type Table<Word extends string> = readonly (readonly [RegExp, Word])[];

const firstOf = <Word extends string>(table: Table<Word>, error: string): Word | null =>
  table.find(([pattern]) => pattern.test(error))?.[1] ?? null;

/** How a connection to a peer failed. `core/view/facts/etcd-health.ts` says what each word means. */
const LINKS = [
  [/failed to find local node/, "leaving"],
  [/connection refused|failed to dial .*connection reset/, "refused"],
  [/unexpected EOF|read: connection reset/, "broken"],
  [/^EOF$/, "closed"],
  [/dial tcp.*(?:i\/o timeout|timed out)|no route to host|network is unreachable/, "no-route"],
  [/no such host|server misbehaving/, "no-route"],
  [/i\/o timeout|timed out|Client\.Timeout|deadline exceeded|handshake timeout/, "silent"],
] as const;

export const linkErrorOf = (error: string): string | null => firstOf(LINKS, error);

/** Go before 1.21 answers every certificate that it refuses with the alert "bad certificate". */
const CERTIFICATES = [
  [/not yet valid: current time \S+ is before/, "not-yet-valid"],
  [/certificate has expired|tls: expired certificate/, "expired"],
  [/unknown authority|unknown certificate authority/, "unknown-authority"],
  [/certificate is (?:not )?valid for|does not match any of|contain any IP SANs/, "wrong-name"],
  [/incompatible key usage/, "wrong-usage"],
  [/remote error: (?:tls: )?bad certificate/, "refused"],
] as const;

export const certificateErrorOf = (error: string): string | null => firstOf(CERTIFICATES, error);

/** Why a member cannot go on. A new member's log has one entry for each member, so a short log is an empty one. */
const FAILURES = [
  [/no space left on device|disk quota exceeded/, "disk-full"],
  [/input\/output error|read-only file system/, "disk-error"],
  [/permanently removed from the cluster/, "removed"],
  [/has already been bootstrapped/, "bootstrapped"],
  [/out of range \[lastIndex\(\d\)\]/, "log-empty"],
  [/is out of range \[|crc mismatch|wal: (?:file not found|max entry size|snapshot)/, "damaged"],
  [/backend from snapshot|snapshot file doesn't exist|of the backend is missing/, "damaged"],
  [
    /freepages: failed|invalid database|checksum error|already freed|Page expected|invalid (?:freelist )?page/,
    "damaged",
  ],
  [/read wal error|failed to read WAL|[Cc]heckInitialHashKV|data inconsistency/, "damaged"],
  [/address already in use/, "port-in-use"],
  [/not a member of the etcd cluster/, "address-changed"],
  [/error verifying flags|failed to verify flags|flag provided but not defined/, "settings"],
  [/couldn't find local name|--initial-cluster|error validating peerURLs/, "settings"],
  [/conflicting environment variable|multiple discovery or bootstrap flags/, "settings"],
  [/(?:pem|crt|key): (?:no such file|permission denied)|cannot access data directory/, "settings"],
  // The first is written after a failed bootstrap as after a loss of data, the second after any error.
  [/has previously registered with|was used, but failed to bootstrap/, ""],
  [/discovery: |discovery token|discovery service/, "discovery"],
] as const;

/**
 * @param hasData - whether the member found data as it started. If so, it once had the address at which it cannot listen; if not, that
 *   address is a mistake in its settings.
 */
export function failureOf(error: string, hasData: unknown): string {
  if (!error.includes("cannot assign requested address")) return firstOf(FAILURES, error) ?? "";
  return hasData === true ? "address-changed" : hasData === false ? "settings" : "";
}
