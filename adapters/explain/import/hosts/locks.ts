import { textOf, textsOf, UNNAMED_HOST } from "../../../../core/view/index.js";
import { isNameOfContent } from "../containers/index.js";
import type { Finding, Pass } from "../program.js";
import { amended, type HostPass } from "./by-host.js";

/** The log of a pod of kured has the name of its node only in a few messages. */
export const nameKuredNodes: Pass = (findings) => {
  const keyOf = ({ entry }: Finding) => `${entry.file}\n${entry.host}`;
  const nodes = new Map<string, Set<string>>();
  for (const fact of findings.facts) {
    if (fact.kind !== "kured.started" && fact.kind !== "drain.started") continue;
    nodes.set(keyOf(fact), (nodes.get(keyOf(fact)) ?? new Set()).add(textOf(fact.data, "node")));
  }
  if (nodes.size === 0) return findings;
  // `kubectl logs` prints one pod after the other.
  const current = new Map<string, string>();
  const facts = findings.facts.flatMap((fact) => {
    const key = keyOf(fact);
    const [first] = nodes.get(key) ?? [];
    if (fact.kind === "kured.started") current.set(key, textOf(fact.data, "node"));
    if (fact.kind === "kured.started") return [];
    return first === undefined ? [fact] : [{ ...fact, host: current.get(key) ?? first }];
  });
  return { ...findings, facts };
};

/** Neither its lines nor its path name the host of `dmesg.txt`, and "dmesg ran out of memory" would be nonsense. */
export const dropFileNames: Pass = (findings) => {
  const isLone = findings.facts.every(({ host }, _, [first]) => host === first?.host);
  const labels = new Set(findings.hosts.filter((host) => isLone || isNameOfContent(host)));
  // A member of etcd may yet tell its name.
  for (const { kind, entry } of findings.facts)
    if (entry.hostFrom !== "none" || /^(?:etcd|raft)\./.test(kind)) labels.delete(entry.host);
  const named = (host: string): string => (labels.has(host) ? UNNAMED_HOST : host);
  const facts = findings.facts.map((fact) => ({ ...fact, host: named(fact.host) }));
  return { ...findings, hosts: [...new Set(findings.hosts.map(named))], facts };
};

/**
 * Adds who takes and releases the reboot lock. locksmithd and kured from 1.17 on write no line for it, but reboot or drain
 * only while they hold it.
 */
export const followLock: HostPass = (facts) => {
  const out: Finding[] = [];
  let usesLock = false;
  let holds = false;
  for (const fact of facts) {
    const { kind, data, host } = fact;
    if (kind === "locksmith.state" && "strategy" in data) usesLock = data.strategy === "etcd-lock";
    if (kind === "lock.waiting" && data.reason !== "window") usesLock = true;
    const isLeaving =
      data.state === "login-delay" ||
      (kind === "host.rebooting" && textOf(data, "reason").startsWith("update"));
    const takes = kind === "lock.acquired" || kind === "drain.started" || (usesLock && isLeaving);
    const releases: boolean =
      kind === "lock.released" ||
      (holds && (kind === "drain.undone" || data.state === "ReportedSteady"));
    if (takes && !holds) out.push({ ...fact, kind: "lock.acquired", data: { holder: host } });
    if (releases) out.push({ ...fact, kind: "lock.released", data: { holder: host } });
    holds = takes || (holds && !releases);
    const last = out.at(-1);
    if (kind === "lock.holder" && last?.kind === "lock.semaphore") {
      const holders = [...textsOf(last.data, "holders"), textOf(data, "machine")];
      out[out.length - 1] = amended(last, { holders });
    }
    if (!["lock.acquired", "lock.released", "lock.holder"].includes(kind)) out.push(fact);
  }
  return out;
};

/** Replaces machine IDs with the hosts whose journals have them, and names the machine in fleetd's facts about itself. */
export const nameMachines: Pass = (findings) => {
  const hosts = new Map<string, string>();
  for (const { entry } of findings.facts) {
    const id = textOf(entry.fields, "_MACHINE_ID");
    if (id !== "") hosts.set(id, entry.host);
  }
  const named = (id: string) => hosts.get(id) ?? id;
  const facts = findings.facts.map((fact) => {
    const { kind, data, host } = fact;
    if (kind === "lock.semaphore")
      return amended(fact, { holders: textsOf(data, "holders").map(named) });
    return kind.startsWith("fleet.")
      ? amended(fact, { machine: named(textOf(data, "machine")) || host })
      : fact;
  });
  return { ...findings, facts };
};
