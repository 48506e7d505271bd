import type { Micros } from "../../kernel/index.js";
import type { Dialect, ExtraFile, NebraskaPolicy } from "../../models/update/index.js";

/** Processors, by Nebraska's names and in the order of its numbers. `all` matches every host. */
export const ARCHES = ["all", "amd64", "aarch64", "x86", "ppc64le", "s390x"] as const;

export type Arch = (typeof ARCHES)[number];

/** A product with its own releases, such as Flatcar. */
export interface AppSpec {
  /** What hosts send as `appid`: in lower case, without braces. */
  readonly id: string;
  readonly name: string;
  readonly description: string;
  /** A second name that hosts and scripts may use, such as `io.example.app`. */
  readonly productId: string | null;
  readonly dialect: Dialect;
}

/** A release; Nebraska's package. */
export interface ReleaseSpec {
  readonly id: string;
  readonly version: string;
  readonly arch: Arch;
  readonly description: string;
  /** The folder of the payload. If it is a path and no URL, the service serves the payload itself. */
  readonly url: string;
  readonly filename: string;
  readonly sizeBytes: number;
  /** Both in base64 or in hex; "" if unknown. */
  readonly sha1: string;
  readonly sha256: string;
  /** The hashes that somebody typed in hex, and reads in hex again. The page stores base64, which is what scripts expect. */
  readonly typedInHex?: readonly HashName[];
  readonly extraFiles: readonly ExtraFile[];
  /** Ids of channels that must not offer it. */
  readonly channelsBlacklist: readonly string[];
  /** Nebraska's number for the kind of package: 1 Flatcar, 2 Docker, 3 rkt, 4 other. */
  readonly type: number;
  /** For Zincati: the checksum of the OSTree commit, and the image as `NAME@sha256:…`. */
  readonly commit?: string;
  readonly image?: string;
  /** The track of the upstream server on which it was found. */
  readonly foundOn?: string;
  /** The server from which it was imported had offered it to hosts, so groups share no canary until it fails. */
  readonly wasOffered?: true;
}

type HashName = "sha1" | "sha256";

/** A hash of a release's payload, in the encoding in which it was entered. */
export function hashAsTyped(
  release: Pick<ReleaseSpec, HashName | "typedInHex">,
  name: HashName,
): string {
  const hash = release[name];
  const isBase64 = /^(?:[a-z\d+/]{27}|[a-z\d+/]{43})=$/i.test(hash);
  if (!isBase64 || !release.typedInHex?.includes(name)) return hash;
  return Array.from(atob(hash), (byte) => byte.charCodeAt(0).toString(16).padStart(2, "0")).join(
    "",
  );
}

/** Whether two states of a release agree in all by which hosts download it and verify it. */
export const hasSameDownloads = (a: ReleaseSpec, b: ReleaseSpec): boolean =>
  downloadsOf(a) === downloadsOf(b);

function downloadsOf(spec: ReleaseSpec): string {
  const { url, filename, commit = "", image = "", extraFiles } = spec;
  const files = [{ ...spec, name: filename }, ...extraFiles].map(
    ({ name, sizeBytes, sha1, sha256 }) => [name, sizeBytes, sha1, sha256],
  );
  return JSON.stringify([url, commit, image, files]);
}

export interface ChannelSpec {
  readonly id: string;
  readonly name: string;
  readonly color: string;
  readonly arch: Arch;
}

export interface GroupSpec {
  readonly id: string;
  readonly name: string;
  readonly description: string;
  /** What its hosts send as `GROUP`. They may also send the id. Groups for other processors may have the same track. */
  readonly track: string;
  readonly channelId: string | null;
  readonly policy: NebraskaPolicy;
  /** The policy's period and timeout as a script has written them. They are stale if they mean other durations. */
  readonly intervals?: Readonly<Record<"period" | "timeout", string>>;
}

/** Hosts that share slots for their reboots (FleetLock). */
export interface RebootGroupSpec {
  readonly name: string;
  readonly slots: number;
  /** Health gates: each must reply with status 2xx before a host gets a slot. */
  readonly gates: readonly string[];
  /** Client URLs of an etcd cluster whose quorum must hold. Every host of the group counts as one of its members. */
  readonly etcd: readonly string[];
}

export interface ServerSettings {
  /** A host that has been silent for this long is forgotten. */
  readonly expireAfter: Micros;
  /** Further hosts are not registered, and get no update. */
  readonly hostsMax: number;
}
