import { formatDuration, ITS, type Predicate, says } from "../../text/words/index.js";
import { type Fields, numberOf } from "../fields.js";
import { lookUp, type Reader, type Row } from "./row.js";

/** The units in which an etcd member runs. */
export const ETCD_UNIT = /^(?:etcd[23]?|etcd-member|etcd@.*|k3s)(?:\.service)?$/;

/** A member measures the clock of a peer by a probe, so a slow probe looks like a difference of clocks. */
export const isClockDifference = (data: Fields): boolean =>
  numberOf(data, "by") > 10 * numberOf(data, "roundTrip");

const LINKS: Readonly<Record<string, (host: string, peer: string) => string>> = {
  broken: (host, peer) => `the connection of ${host} to ${peer} broke off`,
  closed: (host, peer) => `the stream from ${peer} to ${host} ended`,
  leaving: (host, peer) => `${peer} no longer knew ${host}, as in a shutdown`,
  refused: (host, peer) => `${peer} refused the connection of ${host}`,
  "no-route": (host, peer) => `${host} could not connect to ${peer}`,
  "no-such-host": (host, peer) => `${host} could not resolve the name of ${peer}`,
  silent: (host, peer) => `${host} got no reply from ${peer}`,
};

/** What keeps a member from running, as a predicate of its host. */
export const ETCD_FAILURES: Readonly<Record<string, Predicate>> = {
  "disk-full": "had a full disk",
  "disk-error": says`could not write to ${ITS} disk`,
  removed: "had been removed from the cluster",
  bootstrapped: says`started without ${ITS} data, as a new member that the cluster already has`,
  "log-empty": says`started without ${ITS} data, and lacked entries that it had confirmed`,
  damaged: says`found ${ITS} data damaged`,
  locked: says`found ${ITS} data locked by another process`,
  "port-in-use": says`found ${ITS} port in use`,
  "address-changed": says`did not have the address that ${ITS} member has`,
  settings: "had invalid settings",
  discovery: says`could not find ${ITS} cluster by discovery`,
};

/** What is wrong with a certificate. */
export const CERTIFICATE_PROBLEMS: Readonly<Record<string, string>> = {
  expired: "an expired certificate",
  "not-yet-valid": "a certificate that was not valid yet",
  "unknown-authority": "a certificate from an unknown authority",
  "wrong-name": "a certificate for another address",
  "no-certificate": "no certificate",
  "wrong-usage": "a certificate that is not for both client and server use",
};

function certificateSentence({ host, data, text }: Reader): string {
  const client = data.isClient === true ? `the client ${text("address")}`.trim() : "";
  const other = client || text("peer") || text("address") || "a peer";
  if (data.problem === "not-tls") return `only one of ${host} and ${other} used TLS`;
  if (data.problem === "other") return `a TLS handshake of ${host} with ${other} failed`;
  const [judge, owner] = data.isOwn === true ? [other, host] : [host, other];
  const what = lookUp(CERTIFICATE_PROBLEMS, text("problem")) ?? "its certificate";
  return `${judge} refused ${owner} for ${what}`;
}

/** What real members report about their peers, disks and clocks. Simulated ones report only failures and certificates. */
export const ETCD_HEALTH = {
  "etcd.alarm": {
    about: "An alarm of the cluster was raised or disarmed",
    sentence: ({ data, text }) =>
      `etcd's alarm ${text("alarm")} was ${data.raised === false ? "disarmed" : "raised"}${text("peer") && ` for ${text("peer")}`}`,
  },
  "etcd.certificate-refused": {
    about:
      "A connection to a member failed because of a certificate, or because only one side used TLS",
    sentence: certificateSentence,
  },
  "etcd.clock-ahead": {
    about: "A member found its clock more than a second ahead of that of a peer",
    sentence: ({ host, number, text }) =>
      `the clock of ${host} was ${formatDuration(number("by"))} ahead of that of ${text("peer")}`,
  },
  "etcd.failed": {
    about: "A member ended with an error, or could not start",
    sentence: ({ host, text }) => {
      const what = lookUp(ETCD_FAILURES, text("failure"));
      return what === null ? `etcd failed on ${host}: ${text("error")}` : `${host} ${what}`;
    },
  },
  "etcd.heartbeat-late": {
    about: "The leader sent a heartbeat late",
    sentence: ({ host, number }) => `${host} sent a heartbeat ${formatDuration(number("by"))} late`,
  },
  "etcd.listening": {
    about: "A member opened its port for peers",
    sentence: ({ host, text }) => `${host} listened for peers on ${text("address")}`,
    isMinor: () => true,
  },
  "etcd.peer-reached": {
    about: "A member connected to a peer",
    sentence: ({ host, text }) => `${host} reached ${text("peer")}`,
    isMinor: () => true,
  },
  "etcd.peer-unreachable": {
    about: "A member's connection to a peer ended, was refused or timed out",
    sentence: ({ host, text }) =>
      lookUp(LINKS, text("how"))?.(host, text("peer")) ?? `${host} did not reach ${text("peer")}`,
  },
  "etcd.removed-member-refused": {
    about: "A member refused the messages of a member that has been removed",
    sentence: ({ host, text }) => `${host} refused ${text("peer")}, which had been removed`,
  },
  "etcd.request-stuck": {
    about: "A request to a member waited long, or timed out",
    sentence: ({ host }) => `requests to ${host} got stuck`,
    isMinor: () => true,
  },
  "etcd.slow-sync": {
    about: "A member's disk took more than a second to sync its log",
    sentence: ({ host, number }) =>
      `the disk of ${host} took ${formatDuration(number("took"))} for one sync`,
  },
  "etcd.write-refused": {
    about: "A member refused a write, because the database has reached its quota or is corrupt",
    sentence: ({ host, data }) =>
      `${host} refused a write, as the database ${data.reason === "corrupt" ? "was corrupt" : "had reached its quota"}`,
  },
} satisfies Readonly<Record<string, Row>>;
