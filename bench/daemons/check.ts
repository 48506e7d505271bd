/**
 * `check.ts PROTOCOL [MISTAKE]` checks a protocol with the built package and no options, as a user's test does. It prints an `Outcome`
 * as JSON. A mistake with a slash in its name is one of plant.ts. `FROM`, `SEEDS` and `FAULTS=none` in the environment replace the defaults.
 */
import type * as Orrery from "../../check/index.js";
import { client } from "./client.js";
import { controller } from "./in-sync-controller.js";
import { importPlanted } from "./plant.js";

export type Outcome =
  { readonly kind: "passed" } | { readonly kind: "found"; readonly how: string };

const { cluster, linearizable, PropertyViolation, unique }: typeof Orrery = await import(
  new URL("../../dist/check/cluster/index.js", import.meta.url).href
);

const [protocol = "", ...args] = process.argv.slice(2);
const { FROM, SEEDS, FAULTS } = process.env;
const alone = cluster({ etcd: false, ...(FAULTS === "none" && { faults: FAULTS }) });

function importServers<Module>(file: string): Promise<Module> {
  const [mistake = ""] = args;
  return mistake.includes("/")
    ? importPlanted(protocol, mistake)
    : import(new URL(file, import.meta.url).href);
}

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

async function raftOf(servers: number): Promise<Orrery.Cluster> {
  const { raft, agree } = await importServers<{
    raft: Orrery.DaemonDefinition;
    agree(states: readonly unknown[]): boolean;
  }>("raft.mjs");
  return alone
    .daemon(raft, { copies: servers + 2, args: [String(servers), ...args] })
    .always("one leader in a term", unique("leads"))
    .always("committed entries agree", (now) => agree(now.states(raft)))
    .always("linearizable", linearizable("call", "return"))
    .eventually("clients are served", (now) =>
      now.said("return").some((said) => isRecent(now, said)),
    );
}

const CLUSTERS: Readonly<Record<string, () => Promise<Orrery.Cluster>>> = {
  async viewstamped() {
    const { replica } = await importServers<typeof import("./viewstamped.js")>("viewstamped.ts");
    return withClients(alone.daemon(replica, { args }), "replica").always(
      "committed records agree",
      (now) => logsAgree(now.states(replica), ({ log }, offset) => log[offset]),
    );
  },
  async "in-sync"() {
    const { broker } = await importServers<typeof import("./in-sync.js")>("in-sync.ts");
    return withClients(alone.daemon(broker, { args }), "broker")
      .daemon(controller, { copies: 1, args: hostsOf("broker") })
      .always("committed records agree", (now) =>
        logsAgree(now.states(broker), ({ log }, offset) => log[offset]?.record),
      );
  },
  "raft-3": () => raftOf(3),
  "raft-5": () => raftOf(5),
};

async function outcomeOf(subject: Orrery.Cluster): Promise<Outcome> {
  try {
    await subject.check({
      ...(FROM && { from: Number(FROM) }),
      ...(SEEDS && { seeds: Number(SEEDS) }),
    });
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
console.log(JSON.stringify(await outcomeOf(await clusterOf())));
