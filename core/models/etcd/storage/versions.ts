import type { Durable } from "./disk.js";
import type { Membership } from "./membership.js";

/** A release without its patch level, as cluster versions are written: `3.5.0` for `3.5.16`. */
export function minorOf(version: string): string {
  const [major = "3", minor = "4"] = version.split(".");
  return `${major}.${minor}.0`;
}

/** Whether a release belongs to an earlier minor release than another. */
export function isOlderMinor(left: string, right: string): boolean {
  const [leftMajor = 0, leftMinor = 0] = left.split(".").map(Number);
  const [rightMajor = 0, rightMinor = 0] = right.split(".").map(Number);
  return (leftMajor - rightMajor || leftMinor - rightMinor) < 0;
}

/** The oldest version of all members; null while one of them has published none. */
export function oldestVersion({ members }: Membership): string | null {
  let oldest: string | null = null;
  for (const { version } of members.values()) {
    if (version === undefined) return null;
    if (oldest === null || isOlderMinor(version, oldest)) oldest = version;
  }
  return oldest;
}

/**
 * The error with which a release refuses the data of a newer cluster; null if it accepts it.
 * Source: etcd 3.4 etcdserver/api/membership/cluster.go, mustDetectDowngrade.
 */
export function downgradeRefusal(durable: Durable, version: string): string | null {
  let cluster = durable.snapshot?.data?.clusterVersion ?? "";
  for (const entry of durable.entries) {
    if (entry.type === "EntryNormal" && entry.data?.kind === "cluster-version") {
      cluster = entry.data.version;
    }
  }
  if (cluster === "" || !isOlderMinor(version, cluster)) return null;
  const determined = cluster.replace(/\.0$/, "");
  return `cluster cannot be downgraded (current version: ${version} is lower than determined cluster version: ${determined})`;
}
