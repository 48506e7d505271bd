/** `check.ts PROTOCOL [MISTAKE]` checks a protocol with the built package and no options, as a user's test does. It prints an `Outcome` as JSON. */
import type * as Orrery from "../../check/index.js";
import { client } from "./client.js";
import { broker } from "./in-sync.js";
import { controller } from "./in-sync-controller.js";
import { replica } from "./viewstamped.js";

export type Outcome =
  { readonly kind: "passed" } | { readonly kind: "found"; readonly how: string };

const { cluster, linearizable, PropertyViolation, unique }: typeof Orrery = await import(
  new URL("../../dist/check/cluster/index.js", import.meta.url).href
);
const {
  raft,
  agree,
}: { raft: Orrery.DaemonDefinition; agree(states: readonly unknown[]): boolean } = await import(
  new URL("raft.mjs", import.meta.url).href
);

const [protocol = "", ...args] = process.argv.slice(2);
const hostsOf = (program: string): string[] => [1, 2, 3].map((copy) => `${program}-${copy}`);
const isRecent = (now: Orrery.Now, { seconds }: Orrery.Said): boolean => seconds > now.seconds - 10;

/** Compares the last record that two servers have both committed. Earlier ones were compared when they were the last. */
function logsAgree<Server extends { commit: number }>(
  servers: readonly Server[],
  recordAt: (server: Server, offset: number) => string | undefined,
): boolean {
  return servers.every((a) =>
    servers.every(
      (b) => a.commit > b.commit || recordAt(a, a.commit - 1) === recordAt(b, a.commit - 1),
    ),
  );
}

function withClients(servers: Orrery.Cluster, program: string): Orrery.Cluster {
  return servers
    .daemon(client, { copies: 2, args: hostsOf(program) })
    .always("no offset is given twice", unique("appended"))
    .eventually("both clients are served", (now) => {
      const recent = now.said("appended").filter((said) => isRecent(now, said));
      return new Set(recent.map(({ who }) => who)).size === 2;
    });
}

function raftOf(servers: number): Orrery.Cluster {
  return cluster({ etcd: false })
    .daemon(raft, { copies: servers + 2, args: [String(servers), ...args] })
    .always("one leader in a term", unique("leads"))
    .always("committed entries agree", (now) => agree(now.states(raft)))
    .always("linearizable", linearizable("call", "return"))
    .eventually("clients are served", (now) =>
      now.said("return").some((said) => isRecent(now, said)),
    );
}

const CLUSTERS: Readonly<Record<string, () => Orrery.Cluster>> = {
  viewstamped: () =>
    withClients(cluster({ etcd: false }).daemon(replica, { args }), "replica").always(
      "committed records agree",
      (now) => logsAgree(now.states(replica), ({ log }, offset) => log[offset]),
    ),
  "in-sync": () =>
    withClients(cluster({ etcd: false }).daemon(broker, { args }), "broker")
      .daemon(controller, { copies: 1, args: hostsOf("broker") })
      .always("committed records agree", (now) =>
        logsAgree(now.states(broker), ({ log }, offset) => log[offset]?.record),
      ),
  "raft-3": () => raftOf(3),
  "raft-5": () => raftOf(5),
};

async function outcomeOf(subject: Orrery.Cluster): Promise<Outcome> {
  try {
    await subject.check();
    return { kind: "passed" };
  } catch (error) {
    if (!(error instanceof PropertyViolation) || error.report.failure === null) throw error;
    console.error(error.message);
    const { seed, broken, plan } = error.report.failure;
    return {
      kind: "found",
      how: `seed ${seed} violates "${broken.name}" with ${plan.faults.length} faults`,
    };
  }
}

const clusterOf = CLUSTERS[protocol];
if (clusterOf === undefined) throw new Error(`no protocol ${protocol}`);
console.log(JSON.stringify(await outcomeOf(clusterOf())));
