/** What an etcd process serves: its peers at the URL that it advertises, and the v2 API. */
import type { ClientReply, ClientRequest } from "../models/etcd/index.js";
import { baseName } from "../text/words/index.js";
import type { HostStep } from "./context.js";
import { isOn } from "./etcdsettings.js";
import { familyOf } from "./family.js";
import type { Packet } from "./packet.js";
import type { Daemon, EtcdProcess, HostState } from "./state.js";

type Environment = EtcdProcess["environment"];

/** The program `etcd2` is exempt from the rules of later releases, whichever of them models it. */
const isEtcd2 = (argv: readonly string[]): boolean => baseName(argv[0] ?? "") === "etcd2";

const urlsOf = (list = ""): string[] => list.split(",").flatMap((url) => url.trim() || []);

function partsOf(url: string) {
  const [, scheme = "", host = "", port = ""] = /^(\w+):\/\/(.*?)(?::(\d+))?\/?$/.exec(url) ?? [];
  return { scheme, host, port };
}

const isIp = (host: string): boolean => /^(?:[\d.]+|\[.*\])$/.test(host);
const isLoopback = (host: string): boolean => /^(?:localhost$|127\.|\[::1\]$)/.test(host);

/** A host is empty, or begins with `$` or `{`, if it comes from a metadata service that is not modelled. */
const isAnyAddress = (host: string): boolean => /^(?:0\.0\.0\.0|\[::\]|[${].*|)$/.test(host);

/** Returns the message with which etcd 3 exits because of its listen URLs, or null if it accepts them. */
export function listenRefusal(environment: Environment, argv: readonly string[]): string | null {
  if (isEtcd2(argv)) return null;
  const peers = urlsOf(environment.ETCD_LISTEN_PEER_URLS);
  const clients = urlsOf(environment.ETCD_LISTEN_CLIENT_URLS);
  const named = [...peers, ...clients].find((url) => {
    const { scheme, host } = partsOf(url);
    return scheme.startsWith("http") && !isIp(host) && host !== "localhost" && !isAnyAddress(host);
  });
  if (named !== undefined) return `expected IP in URL for binding (${named})`;
  const { ETCD_PROXY: proxy, ETCD_DISCOVERY: discovery, ETCD_CONFIG_FILE: file } = environment;
  const mayBeProxy = (proxy || "off") !== "off" || Boolean(discovery);
  if (clients.length > 0 && !environment.ETCD_ADVERTISE_CLIENT_URLS && !mayBeProxy && !file) {
    return "--advertise-client-urls is required when --listen-client-urls is set explicitly";
  }
  const secure = peers.find((url) => url.startsWith("https:"));
  const hasKey = Boolean(environment.ETCD_PEER_CERT_FILE && environment.ETCD_PEER_KEY_FILE);
  if (secure === undefined || hasKey || isOn(environment.ETCD_PEER_AUTO_TLS)) return null;
  return `cannot listen on TLS for ${secure.slice("https://".length)}: KeyFile and CertFile are not presented`;
}

/** Notes in a process that starts what it doesn't serve. */
export function openListeners(
  host: HostState,
  daemon: Daemon,
  argv: readonly string[],
  advertised: readonly string[],
): void {
  const { etcd } = host;
  if (etcd === null) return;
  if (!hasV2(host, daemon, argv)) etcd.withoutV2 = { isReported: false };
  const given = urlsOf(etcd.environment.ETCD_LISTEN_PEER_URLS);
  // Cloud-configs of scenarios often leave the setting out.
  if (given.length === 0 && isEtcd2(argv)) return;
  const listens = given.length > 0 ? given : ["http://localhost:2380"];
  if (advertised.some((url) => listens.some((listener) => accepts(host, listener, url)))) return;
  etcd.notListening = { advertised, listens, isReported: false };
}

function accepts({ config, etcdContainer }: HostState, listener: string, url: string): boolean {
  const [own, dialed] = [partsOf(listener), partsOf(url.trim())];
  if (own.scheme !== dialed.scheme) return false;
  if (isLoopback(own.host) && !isLoopback(dialed.host)) return false;
  if (etcdContainer?.publishesPorts === true) return true;
  if (own.port !== dialed.port) return false;
  // A name may resolve to any address, and NAT may lead a public address to the host's own.
  return (
    isAnyAddress(own.host) || !isIp(dialed.host) || [dialed.host, config.address].includes(own.host)
  );
}

/** The v2 API is always there before 3.4, needs `--enable-v2` in 3.4 and 3.5, and is gone in 3.6. */
function hasV2(host: HostState, daemon: Daemon, argv: readonly string[]): boolean {
  if (isEtcd2(argv)) return true;
  const isOldImage = argv[0]?.endsWith("etcd-wrapper") && familyOf(host.config) === "coreos";
  const version =
    host.etcdSetup?.version ?? daemon.version ?? (isOldImage ? "3.3" : host.config.etcd.version);
  const [major = 3, minor = 4] = version.split(".").map(Number);
  const flag = host.etcd?.environment.ETCD_ENABLE_V2;
  return major < 3 || (minor < 6 && (flag ? isOn(flag) : minor < 4));
}

/** Records, once for each process, that peers cannot connect to it. Returns whether that is so. */
export function noteNotListening({ host, out }: HostStep): boolean {
  const gap = host.etcd?.notListening;
  if (gap === undefined) return false;
  const { advertised, listens, isReported } = gap;
  if (!isReported) out.facts.push({ kind: "etcd.not-listening", advertised, listens });
  gap.isReported = true;
  return true;
}

/** Returns the packet in which a host's member sends a message. */
export function peerPacket(
  { etcd }: HostState,
  from: PeerPacket["from"],
  message: PeerPacket["message"],
): PeerPacket {
  if (etcd?.notListening === undefined) return { kind: "peer", from, message };
  return { kind: "peer", from, message, isSenderClosed: true };
}

type PeerPacket = Packet & { readonly kind: "peer" };

/**
 * Whether a message has no connection to travel on. Each member dials the other, and either connection carries messages
 * both ways (rafthttp's streams and pipelines). Only a snapshot needs a connection to its receiver.
 */
export function refusesPeer({ etcd }: HostState, packet: PeerPacket): boolean {
  if (etcd?.notListening === undefined) return false;
  return packet.isSenderClosed === true || packet.message.type === "MsgSnap";
}

const V2_OPERATIONS: ReadonlySet<string> = new Set(["get", "put", "post", "delete", "watch"]);

/** Returns the 404 for a v2 request to a member without that API, and records the first one. Null for all other requests. */
export function v2Refusal({ host, out }: HostStep, { op }: ClientRequest): ClientReply | null {
  const gap = host.etcd?.withoutV2;
  if (gap === undefined || !V2_OPERATIONS.has(op)) return null;
  if (!gap.isReported) out.facts.push({ kind: "etcd.v2-refused" });
  gap.isReported = true;
  return {
    ok: false,
    status: 404,
    errorCode: 0,
    message: "404 page not found",
    cause: "",
    index: 0,
  };
}
