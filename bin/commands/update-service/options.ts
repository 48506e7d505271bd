import { join } from "node:path";
import { Networks, type TrustedProxy } from "../../../adapters/protocols/web/index.js";
import { DAY, HOUR, MILLISECOND, type Micros, SECOND } from "../../../core/kernel/index.js";
import { readSize } from "../../../sim/scenario/index.js";
import { readPlace } from "../../flags/listen.js";
import { readCountFlag, readDurationFlag, readTls, readUrl, refuse } from "../../flags/live.js";
import { type ClusterFlags, readCluster, readReadyTimeout } from "./cluster.js";
import { readStorage } from "./storage.js";

export interface ServiceFlags extends ClusterFlags {
  readonly data?: string;
  readonly payloads?: string;
  readonly restored?: true;
  readonly listen: string;
  readonly url?: string;
  readonly apiEndpointSuffix?: string;
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly proxy: readonly string[];
  readonly proxyUserHeader?: string;
  readonly proxyAdmin: readonly string[];
  readonly upstream?: string;
  readonly upstreamEvery: string;
  readonly upstreamReleases: "wait" | "approve" | "publish";
  readonly upstreamMirror?: true;
  readonly upstreamExtra: readonly string[];
  readonly webhook?: string;
  readonly etcdCacert?: string;
  readonly etcdCert?: string;
  readonly etcdKey?: string;
  readonly expireAfter: string;
  readonly maxHosts: string;
  readonly maxRate: string;
  readonly keep: string;
  readonly speed: string;
  readonly snapshotAfter?: string;
}

export type ServiceOptions = Readonly<ReturnType<typeof readOptions>>;

const ETCD_FLAGS = { cacert: "--etcd-cacert", cert: "--etcd-cert", key: "--etcd-key" };

/** Checks all options before anything is created. @throws FlagError */
export function readOptions(flags: ServiceFlags) {
  const { etcdCacert: cacert = "", etcdCert: cert = "", etcdKey: key = "", snapshotAfter } = flags;
  const speed = readCountFlag("--speed", flags.speed, 1, 10_000);
  const upstream = readUrl("--upstream", flags.upstream);
  const every = readSpan("--upstream-every", flags.upstreamEvery, [SECOND, 7 * DAY], "1s to 7d");
  const storage = readStorage("--data", flags.data);
  if (flags.payloads === "")
    refuse("E_FLAG", "--payloads", "no folder", "a folder", "Name one, or omit the option");
  const payloads =
    flags.payloads ?? (storage.isShared ? undefined : join(storage.name, "payloads"));
  return {
    storage,
    payloads,
    place: readPlace({
      listen: { flag: "--listen", value: flags.listen },
      cert: { flag: "--tls-cert", value: flags.tlsCert },
      key: { flag: "--tls-key", value: flags.tlsKey },
    }),
    publicUrl: readPublicUrl(flags.url),
    suffix: readSuffix(flags.apiEndpointSuffix),
    proxy: readProxy(flags),
    upstream: upstream && {
      url: upstream,
      intervalMs: every / MILLISECOND,
      mode: flags.upstreamReleases,
    },
    mirror: readMirror(flags, payloads),
    webhook: readUrl("--webhook", flags.webhook),
    etcdTls: readTls({ cacert, cert, key }, ETCD_FLAGS),
    cluster: readCluster(flags),
    readyTimeout: readReadyTimeout(flags),
    rate: readCountFlag("--max-rate", flags.maxRate, 0, 1_000_000) * speed || undefined,
    settings: {
      // A host would expire between two of its checks, and lose its place.
      expireAfter: readSpan(
        "--expire-after",
        flags.expireAfter,
        [2 * HOUR, 3_650 * DAY],
        "2h to 3650d",
      ),
      hostsMax: readCountFlag("--max-hosts", flags.maxHosts, 1, 1_000_000),
    },
    store: {
      speed,
      ...(flags.restored && { isRestored: true }),
      keepBytes:
        readSize(flags.keep) ??
        refuse("E_FLAG", "--keep", JSON.stringify(flags.keep), "a size", "Write 500MB or 2GB"),
      ...(snapshotAfter !== undefined && {
        snapshotAfter: readCountFlag("--snapshot-after", snapshotAfter, 1, 1_000_000),
      }),
    },
  };
}

function readSpan(
  flag: string,
  text: string,
  [low, high]: readonly [Micros, Micros],
  range: string,
): Micros {
  const duration = readDurationFlag(flag, text);
  if (duration >= low && duration <= high) return duration;
  return refuse(
    "E_FLAG",
    flag,
    JSON.stringify(text),
    `a duration from ${range}`,
    "Omit it for the default",
  );
}

function readPublicUrl(text: string | undefined): URL | undefined {
  const url = readUrl("--url", text);
  if (url === undefined || url.href === url.origin + url.pathname) return url;
  return refuse(
    "E_FLAG",
    "--url",
    "a user, a query or a fragment",
    "an address such as https://updates.example.com",
    "Remove it",
  );
}

/** As in Nebraska, slashes at its ends don't count, and an empty one is none. No message shows it. */
function readSuffix(text = ""): string | undefined {
  const suffix = text.replace(/^\/|\/$/g, "");
  if (!/[\s?#%]/.test(suffix)) return suffix || undefined;
  return refuse(
    "E_FLAG",
    "--api-endpoint-suffix",
    "a space, ?, # or %",
    "a part of a URL's path",
    "Choose another secret",
  );
}

function readMirror(
  { upstream, upstreamMirror, upstreamExtra: extras }: ServiceFlags,
  payloads: string | undefined,
) {
  if (upstreamMirror && payloads === undefined)
    refuse("E_FLAG", "--upstream-mirror", "no --payloads", "a folder for the copies", "Add it");
  if (upstreamMirror && !upstream)
    refuse("E_FLAG", "--upstream-mirror", "no --upstream", "the server to mirror", "Add it");
  if (!upstreamMirror && extras.length > 0)
    refuse(
      "E_FLAG",
      "--upstream-extra",
      "no --upstream-mirror",
      "a service that copies files",
      "Add it",
    );
  const wrong = extras.find((name) => !/^\w[\w.-]*\.gz$/.test(name));
  if (wrong !== undefined)
    refuse(
      "E_FLAG",
      "--upstream-extra",
      JSON.stringify(wrong),
      "the name of a file",
      "Write oem-qemu.gz or flatcar-zfs.gz",
    );
  return upstreamMirror && { extras: [...new Set(extras)] };
}

function readProxy({
  proxy,
  proxyUserHeader: header,
  proxyAdmin: admins,
}: ServiceFlags): TrustedProxy | undefined {
  if (header === undefined && admins.length > 0) {
    refuse(
      "E_FLAG",
      "--proxy-admin",
      "no --proxy-user-header",
      "the header that names users",
      "Add it, such as X-Forwarded-User",
    );
  }
  if (header !== undefined && proxy.length === 0) {
    refuse(
      "E_FLAG",
      "--proxy-user-header",
      "no --proxy",
      "the address that may send this header",
      "Add it, such as --proxy 127.0.0.1",
    );
  }
  if (header !== undefined && !/^[\w-]+$/.test(header)) {
    refuse(
      "E_FLAG",
      "--proxy-user-header",
      JSON.stringify(header),
      "the name of a header",
      "Write X-Forwarded-User",
    );
  }
  const from = new Networks();
  for (const network of proxy) {
    if (from.add(network)) continue;
    refuse(
      "E_FLAG",
      "--proxy",
      JSON.stringify(network),
      "an IP address or a network",
      "Write 127.0.0.1 or 10.0.0.0/24",
    );
  }
  const login = header === undefined ? null : { header: header.toLowerCase(), admins };
  return proxy.length === 0 ? undefined : { from, login };
}
