import { join } from "node:path";
import { place, run } from "../../property-tests/lab/index.js";
import { askMongo, askText, getJson } from "./clients.js";

export interface ClusterNode {
  /** Names the log file, which may differ from the host name. */
  readonly name: string;
  readonly host: string;
  readonly address: string;
  /** Its network namespace. */
  readonly namespace: string;
  /** Its working directory, which outlasts a restart. */
  readonly folder: string;
}

export type Role = "leader" | "follower" | "joining";

export interface Program {
  /** A file that shows that the program is installed: a command, or an absolute path. */
  readonly needs: string;
  /** Writes a node's configuration, and returns the commands of its processes. They log to standard output or error. */
  configure(node: ClusterNode, nodes: readonly ClusterNode[]): readonly string[];
  /** Asks a node for its role. Rejects while the node does not listen. */
  role(node: ClusterNode, nodes: readonly ClusterNode[]): Promise<Role>;
}

const ZOOKEEPER_JARS = ["zookeeper", "slf4j-log4j12", "log4j-1.2"];
const VIRTUAL_ADDRESS = "192.0.2.1/32";

/** One row for each program. Log settings are the defaults, except for the destination. */
export const PROGRAMS: Readonly<Record<string, Program>> = {
  // Each node runs a server and a sentinel, which share a log.
  "redis-sentinel": {
    needs: "redis-server",
    configure(node, nodes) {
      const primary = firstOf(nodes);
      const replicaOf = node === primary ? [] : [`replicaof ${primary.address} 6379`];
      write(node, "redis.conf", ["protected-mode no", ...replicaOf]);
      write(node, "sentinel.conf", [
        `sentinel monitor mymaster ${primary.address} 6379 2`,
        // The values of the manual's tutorial. The default of 30 s would outlast the faults.
        "sentinel down-after-milliseconds mymaster 5000",
        "sentinel failover-timeout mymaster 60000",
      ]);
      return ["redis-server ./redis.conf", "redis-server ./sentinel.conf --sentinel"];
    },
    async role({ address }) {
      const sentinel = await askText(address, 26379, "INFO sentinel\r\n");
      if (!/status=ok.*slaves=2,sentinels=3/.test(sentinel)) return "joining";
      const replication = await askText(address, 6379, "INFO replication\r\n");
      return roleIn(replication, /role:master/, /master_link_status:up/);
    },
  },
  nats: {
    needs: "nats-server",
    configure(node, nodes) {
      const routes = nodes
        .filter((peer) => peer !== node)
        .map((peer) => `nats://${peer.address}:6222`);
      const cluster = `--cluster_name main --cluster nats://${node.address}:6222 --routes ${routes.join(",")}`;
      return [
        `nats-server --name ${node.host} --jetstream --store_dir . --http_port 8222 ${cluster}`,
      ];
    },
    async role({ address, host }) {
      const status = await getJson<{ meta_cluster?: { leader?: string } }>(address, 8222, "jsz");
      const leader = status.meta_cluster?.leader;
      if (!leader) return "joining";
      return leader === host ? "leader" : "follower";
    },
  },
  mongodb: {
    needs: "mongod",
    configure: () => [
      "mongod --replSet rs0 --bind_ip_all --nounixsocket --dbpath . --wiredTigerCacheSizeGB 0.25",
    ],
    async role(node, nodes) {
      const hello = await askMongo(node.address, { hello: 1 });
      if (!hello.includes("setName") && node === firstOf(nodes)) {
        const members = nodes.map(({ host }, _id) => ({ _id, host: `${host}:27017` }));
        await askMongo(node.address, { replSetInitiate: { _id: "rs0", members } });
      }
      if (hello.includes("isWritablePrimary\0\x01")) return "leader";
      return hello.includes("secondary\0\x01") ? "follower" : "joining";
    },
  },
  zookeeper: {
    needs: "/usr/share/java/zookeeper.jar",
    configure(node, nodes) {
      write(node, "myid", [String(nodes.indexOf(node) + 1)]);
      write(node, "zoo.cfg", [
        "tickTime=2000",
        "initLimit=10",
        "syncLimit=5",
        "clientPort=2181",
        `dataDir=${node.folder}`,
        ...nodes.map(({ host }, index) => `server.${index + 1}=${host}:2888:3888`),
      ]);
      const jars = ZOOKEEPER_JARS.map((jar) => `/usr/share/java/${jar}.jar`);
      const java = `java -Xmx64m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp /etc/zookeeper/conf:${jars.join(":")}`;
      return [
        `${java} -Dzookeeper.root.logger=INFO,CONSOLE org.apache.zookeeper.server.quorum.QuorumPeerMain ./zoo.cfg`,
      ];
    },
    role: async ({ address }) =>
      roleIn(await askText(address, 2181, "srvr"), /Mode: leader/, /Mode: follower/),
  },
  seaweedfs: {
    needs: "weed",
    configure(node, nodes) {
      const peers = nodes.map(({ address }) => `${address}:9333`);
      return [`weed master -ip=${node.address} -mdir=. -peers=${peers.join(",")}`];
    },
    async role({ address }) {
      const status = await getJson<{ IsLeader?: boolean; Leader?: string }>(
        address,
        9333,
        "cluster/status",
      );
      if (!status.Leader) return "joining";
      return status.IsLeader ? "leader" : "follower";
    },
  },
  keepalived: {
    needs: "keepalived",
    configure(node, nodes) {
      write(node, "keepalived.conf", [
        "vrrp_instance VI_1 {",
        "  state BACKUP",
        "  interface eth0",
        "  virtual_router_id 51",
        `  priority ${150 - 25 * nodes.indexOf(node)}`,
        "  virtual_ipaddress {",
        `    ${VIRTUAL_ADDRESS}`,
        "  }",
        "}",
      ]);
      return [
        `keepalived --dont-fork --log-console --no-syslog -f ${join(node.folder, "keepalived.conf")}`,
      ];
    },
    // It has no client. The leader is the node that has the virtual address.
    async role({ namespace }) {
      if (run("ip", "netns", "pids", namespace) === "") return "joining";
      return run("ip", "-n", namespace, "address").includes(VIRTUAL_ADDRESS)
        ? "leader"
        : "follower";
    },
  },
};

function firstOf([first]: readonly ClusterNode[]): ClusterNode {
  if (first === undefined) throw new Error("a cluster has no nodes");
  return first;
}

function write({ folder }: ClusterNode, file: string, lines: readonly string[]): void {
  place(folder, file, `${lines.join("\n")}\n`);
}

function roleIn(reply: string, leader: RegExp, follower: RegExp): Role {
  if (leader.test(reply)) return "leader";
  return follower.test(reply) ? "follower" : "joining";
}
