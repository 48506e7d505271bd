import { isIP } from "node:net";
import { type Fields, textOf, UNNAMED_HOST } from "../../../../../core/view/index.js";
import { isNameOfContent } from "../../containers/index.js";
import type { Finding, Pass } from "../../program.js";
import { Directory, type Label, withoutSuffix } from "./directory.js";
import { IDENTITY, isOfEtcd } from "./row.js";

/** The field in which a kind of fact has its peer, if that is not `peer`. */
const PEER_FIELDS: Readonly<Record<string, string>> = {
  "etcd.role": "lead",
  "etcd.handover": "to",
  "etcd.member-added": "name",
  "etcd.member-removed": "name",
};

/** Says that a member exists: `host` has it, and `data.member` is its ID. `followMembers` consumes it. */
export const MEMBER = "etcd.member";

/** Replaces the IDs and addresses of members with the names of their hosts. */
export const nameMembers: Pass = (findings) => {
  const facts = withOwnHosts(findings.facts);
  const renamed = new Set(
    findings.facts.flatMap(({ host }, i) => (facts[i]?.host === host ? [] : host)),
  );
  const hosts = [
    ...findings.hosts.filter((host) => !renamed.has(host)),
    ...facts.map(({ host }) => host),
  ];
  const directory = new Directory(facts, [...new Set(hosts)]);
  const members = new Map<string, Finding>();
  const named: Finding[] = [];
  const learners = new Set<string>();
  for (const fact of facts) {
    if (!isOfEtcd(fact)) {
      named.push(fact);
      continue;
    }
    const note = (id: string, { name, isHost }: Label, more: Fields = {}): string => {
      const known = members.get(`${id} ${name}`) ?? { ...fact, kind: MEMBER, host: name, data: {} };
      members.set(`${id} ${name}`, {
        ...known,
        data: { ...known.data, member: id, isHost, ...more },
      });
      return name;
    };
    const { self: _, peer: __, url, ownAddress, ownName, isWhole, was, ...rest } = fact.data;
    const data: Record<string, unknown> = rest;
    const [self, id] = [textOf(fact.data, "self"), textOf(fact.data, "peer")];
    note(self, {
      name: fact.host,
      isHost: fact.entry.hostFrom !== "none" || !fact.host.startsWith("member "),
    });
    const field = PEER_FIELDS[fact.kind] ?? (fact.kind.startsWith("raft.") ? "from" : "peer");
    const isForeign =
      fact.kind === "etcd.cluster-mismatch" || fact.kind === "etcd.removed-member-refused";
    if (id !== "") {
      const label = directory.ofId(id);
      const more = {
        ...(isWhole === true && { isWhole }),
        ...(data.learner === true && { learner: true }),
      };
      data[field] = isForeign ? label.name : note(id, label, more);
    } else if ("peer" in fact.data) data[field] = "";
    else if (typeof url === "string") data.peer = directory.ofAddress(url)?.name ?? "";
    if (typeof was === "string") data.was = note(was, directory.ofId(was));
    if (field === "name") Object.assign(data, { member: id, isHost: directory.ofId(id).isHost });
    if (fact.kind === "etcd.started") data.member = self;
    if (fact.kind === "etcd.certificate-refused" && data.peer === "" && typeof url === "string") {
      data.address = url.replace(/:\d+$/, "");
    }
    // Before 3.6, only raft's list of voters says who is a learner, and no message says who was promoted.
    const view = `${fact.host} ${id}`;
    if (fact.kind === "etcd.member-added")
      data.learner = data.learner === true || learners.has(view);
    if (fact.kind !== IDENTITY) named.push({ ...fact, data });
    else if (data.learner === true) learners.add(view);
    else if (isWhole === true && learners.delete(view)) {
      named.push({ ...fact, kind: "etcd.member-promoted", data: { member: id, name: data.peer } });
    }
  }
  return { ...findings, facts: [...members.values(), ...named] };
};

/**
 * Gives each member a host of its own. Several members on one machine or in one file are told apart by their IDs, and a
 * file whose path names no host has that of its member.
 */
function withOwnHosts(facts: readonly Finding[]): readonly Finding[] {
  const shared = new Set<string>();
  const ids = new Map<string, Set<string>>();
  const processes = new Map<string, string>();
  const current = new Map<string, string>();
  const names = new Map<string, string>();
  const processOf = ({ host, entry }: Finding): string => `${host}\n${entry.file}\n${entry.pid}`;
  for (const fact of facts.filter(isOfEtcd)) {
    const [self, name] = [textOf(fact.data, "self"), textOf(fact.data, "ownName")];
    if (self !== "") {
      ids.set(fact.host, (ids.get(fact.host) ?? new Set()).add(self));
      if (!processes.has(processOf(fact))) processes.set(processOf(fact), self);
      current.set(processOf(fact), self);
    }
    if (name !== "") names.set(fact.host, name).set(current.get(processOf(fact)) ?? "", name);
  }
  for (const { kind, host, data } of facts) {
    const [self, peer] = [textOf(data, "self"), textOf(data, "peer")];
    // A host that has replaced its member has two IDs too, but they never speak to each other.
    const speaks = kind.startsWith("raft.") || kind === "etcd.peer-reached";
    if (speaks && peer !== self && ids.get(host)?.has(peer)) shared.add(host);
  }
  // Several such members must stay apart, so they keep the names of their files.
  const nameless = [...new Set(facts.filter(isOfEtcd).map(({ host }) => host))].filter(
    isNameOfContent,
  );
  return facts.map((fact) => {
    const { host, entry } = fact;
    if (shared.has(host) && isOfEtcd(fact)) {
      const id = textOf(fact.data, "self") || processes.get(processOf(fact)) || "";
      processes.set(processOf(fact), id);
      return id === "" ? fact : { ...fact, host: names.get(id) ?? `member ${id.slice(0, 6)}` };
    }
    const name = withoutSuffix(names.get(host) ?? "");
    const isLabel = entry.hostFrom === "none" || (isIP(host) !== 0 && !entry.file.includes(host));
    if (!isLabel || shared.has(host)) return fact;
    if (name !== "" && name !== "default") return { ...fact, host: name };
    return nameless.length === 1 && nameless[0] === host ? { ...fact, host: UNNAMED_HOST } : fact;
  });
}
