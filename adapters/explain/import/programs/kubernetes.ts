import { textOf } from "../../../../core/view/index.js";
import type { Entry } from "../entry.js";
import type { Message, Program, Said } from "../program.js";
import { cause, quoted, row, withError } from "./said.js";

/** A condition of a node begins or ends. */
function condition(match: Message["match"], name: string, holds = true): Message {
  const says = ({ node }: Readonly<Record<string, string>>, entry: Entry): Said => {
    const host = entry.hostFrom === "line" ? undefined : node;
    const data = { condition: name, holds, message: quoted(withError(entry)) };
    return { kind: "node.condition", data, ...(host && { host }) };
  };
  return { match, says };
}

const becomes = (reason: string): RegExp =>
  new RegExp(String.raw`Node (?<node>\S+) status is now: ${reason}\b`);

const UNITS: Readonly<Record<string, number>> = { h: 3600e6, m: 60e6, s: 1e6 };

/** The kubelet lists the runtime's containers every second, so the trouble began when it last could. */
function runtimeHung({ ago = "" }: Readonly<Record<string, string>>): Said | null {
  const parts = [...ago.matchAll(/([\d.]+)([hms])/g)];
  const stalled = parts.reduce((sum, [, n, unit = ""]) => sum + Number(n) * (UNITS[unit] ?? 0), 0);
  // Before its first listing, the kubelet counts from the year 1.
  if (!(stalled < 365 * 24 * 3600e6)) return null;
  const data = { condition: "RuntimeHung", holds: true, stalled: Math.round(stalled) };
  return { kind: "node.condition", data };
}

/** The kubelet's log, also inside k3s and RKE2, and the events of Kubernetes by their messages. */
export const KUBELET: Program = {
  name: "kubelet",
  tags: /^(?:kubelet|hyperkube|kubenswrapper|k3s|rke2|k0s|microk8s|origin-node|atomic-openshift-node|node-controller|kubernetes-event)/,
  messages: [
    // The kubelet then ends with a misleading error about its bootstrap kubeconfig.
    cause(
      /bootstrap client certificate (?:in \S+ )?is expired/,
      "tls-expired",
      (host) => `the client certificate of the kubelet on ${host} had expired`,
    ),
    {
      match: /PLEG is not healthy: pleg was last seen active (?<ago>[\d.hms]+) ago/,
      says: runtimeHung,
    },
    {
      // The kubelet has the reason in a field since version 1.21.
      match: /^"?Skipping pod synchronization|^"?Node became not ready/,
      says: (_, entry) => {
        const groups = /last seen active (?<ago>[\d.hms]+) ago/.exec(entry.original)?.groups;
        if (groups !== undefined) return runtimeHung(groups);
        const data = { condition: "NotReady", holds: true };
        return entry.message.includes("not ready") ? { kind: "node.condition", data } : null;
      },
    },
    condition(becomes("NodeHasDiskPressure"), "DiskPressure"),
    condition(becomes("NodeHasNoDiskPressure"), "DiskPressure", false),
    condition(becomes("NodeHasInsufficientMemory"), "MemoryPressure"),
    condition(becomes("NodeHasSufficientMemory"), "MemoryPressure", false),
    condition(becomes("NodeNotReady"), "NotReady"),
    condition(becomes("NodeReady"), "NotReady", false),
    {
      // The kubelet's own log has the event in other words, and since version 1.21 in a field.
      match:
        /^"?Recording (?:NodeReady )?event message for node|node status as it just became ready/,
      says: (_, { original }) =>
        /\bNodeReady\b|became ready/.test(original)
          ? { kind: "node.condition", data: { condition: "NotReady", holds: false } }
          : [],
    },
    condition(/Kubelet stopped posting node status/, "NotReady"),
    condition(
      /(?:[Aa]ttempting to reclaim|must evict pod\(s\) to reclaim|node was low on resource:)"? (?:resourceName=")?\[?(?:ephemeral-storage|nodefs|imagefs|inodes|DiskPressure)|node ha[ds] conditions?: \[DiskPressure|kubelet has disk pressure|[Ff]ailed to garbage collect required amount of images|garbage collection failed: wanted to free/,
      "DiskPressure",
    ),
    condition(
      /(?:[Aa]ttempting to reclaim|must evict pod\(s\) to reclaim|node was low on resource:)"? (?:resourceName=")?\[?memory/,
      "MemoryPressure",
    ),
    {
      match: /^Eviction manager: (?:attempting|must evict pod\(s\)) to reclaim/,
      says: (_, { fields, message }) => {
        const resource = textOf(fields, "resourceName");
        if (resource === "" || resource === "pids") return null;
        const name = resource === "memory" ? "MemoryPressure" : "DiskPressure";
        const data = { condition: name, holds: true, message: `${quoted(message)} ${resource}` };
        return { kind: "node.condition", data };
      },
    },
    row(
      /System OOM encountered(?:, victim process: (?<victim>[^,]+), pid: (?<pid>\d+))?/,
      "host.out-of-memory",
    ),
    {
      match: /Node (?<node>\S+) has been rebooted, boot id/,
      says: ({ node = "" }) => ({ kind: "node.rebooted", data: {}, host: node }),
    },
    condition(becomes("NodeNotSchedulable"), "Cordoned"),
    condition(becomes("NodeSchedulable"), "Cordoned", false),
    {
      match:
        /status is now: Node|^Starting kubelet|Shutdown manager detected|Updated Node Allocatable|Registered Node/,
    },
    // Every start has these, some of them at level error.
    {
      match:
        /^Started kubelet|^Flag --\S+ has been deprecated|Image garbage collection (?:failed once|succeeded)|unable to find data (?:for container|in memory cache)|invalid capacity 0 on image filesystem/,
    },
    // So has every pod that starts or ends.
    {
      match:
        /Nameserver limits|RemoveStaleState|DeleteContainer returned error|ContainerStatus.* from runtime service failed|container runtime status check may not have completed/,
    },
  ],
};
