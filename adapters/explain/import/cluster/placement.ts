import { isIP } from "node:net";
import { type Fields, groupBy, textOf } from "../../../../core/view/index.js";
import type { Finding, Findings } from "../program.js";
import { mapTexts } from "../secrets.js";
import type { Listing } from "./listing.js";

/** Whose lines a file has under one label. */
interface Owner {
  /** "" if the lists don't tell. */
  readonly host: string;
  readonly program?: string;
  readonly pod?: string;
}

const isOfEtcd = ({ kind }: Finding): boolean => /^(?:etcd|raft)\./.test(kind);
const logOf = ({ entry }: Finding): string => `${entry.file}\n${entry.host}`;

/** Moves the logs of pods and addresses to their nodes. Beside a list of nodes, any other name in a path is a program's. */
export function placeLogs(findings: Findings, listing: Listing): Findings {
  const ofHosts = findings.facts.filter(
    ({ kind, entry }) => entry.hostFrom === "line" || !kind.startsWith("log."),
  );
  const shown = new Set(ofHosts.map(({ host }) => host));
  const members = new Set(ofHosts.filter(isOfEtcd).map(({ host }) => host));

  const ownerOf = ({ entry: { file, host, hostFrom } }: Finding): Owner => {
    const named = listing.nodeOf(host);
    if (named !== undefined) return { host: named };
    // Members of etcd that share a node must stay apart.
    if (members.has(host)) return { host };
    const parts = file.split(/[/_]/).map((part) => part.replace(/\.(?:log|txt|zip)$/, ""));
    const pod = listing.podAmong([...parts, host]);
    if (pod !== undefined)
      return { host: pod.node, program: pod.program, pod: `${pod.namespace}/${pod.name}` };
    if (hostFrom === "line" || isIP(host) !== 0) return { host };
    const node = parts.map((part) => listing.nodeOf(part)).findLast(Boolean);
    if (node !== undefined) return { host: node, program: host };
    // A host may have failed to join, or run something beside the cluster.
    return shown.has(host) || listing.nodes.length === 0 ? { host } : { host: "", program: host };
  };

  const owners = new Map(
    [...groupBy(findings.facts, logOf)].map(([log, [first]]) => [log, ownerOf(first)]),
  );
  const facts = findings.facts.map((fact): Finding => {
    const { kind, host, data, entry } = fact;
    const owner = owners.get(logOf(fact)) ?? { host };
    const isPlaced = entry.hostFrom === "none" && owner.host !== entry.host;
    return {
      ...fact,
      host: host === entry.host ? owner.host : (listing.nodeOf(host) ?? host),
      data: kind === "log.complaint" ? withWriter(data, owner) : data,
      entry: { ...entry, host: owner.host, hostFrom: isPlaced ? "path" : entry.hostFrom },
    };
  });
  const hosts = [
    ...[...owners.values()].flatMap(({ host }) => host || []),
    ...findings.hosts.flatMap((host) => listing.nodeOf(host) ?? []),
  ];
  return { ...findings, facts, hosts: [...new Set(hosts)] };
}

function withWriter(data: Fields, { program, pod }: Owner): Fields {
  const isUnnamed = program !== undefined && textOf(data, "program") === "";
  return { ...data, ...(isUnnamed && { program, isOfContainer: true }), ...(pod && { pod }) };
}

/** Gives its node to each member of etcd that has no log, and is known only by its address. */
export function placePeers(findings: Findings, listing: Listing): Findings {
  const named = (text: string): string => (isIP(text) ? (listing.nodeOf(text) ?? text) : text);
  const facts = findings.facts.map((fact) => ({
    ...fact,
    host: named(fact.host),
    data: fact.kind.startsWith("log.") ? fact.data : mapTexts(fact.data, named),
  }));
  return { ...findings, facts };
}
