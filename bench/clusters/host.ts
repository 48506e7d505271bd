import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync } from "node:fs";
import { place, run, shell } from "../../property-tests/lab/index.js";
import type { ClusterNode } from "./programs.js";

export type Fault = "killed" | "stopped" | "frozen" | "cut-off";

/**
 * Limits the data segment, because Go and Java reserve far more address space than they use. The stacks of threads
 * count in full, so MongoDB aborts at 1 GiB although it uses 300 MB.
 */
const MEMORY_BYTES_MAX = 4 * 2 ** 30;

/** Gives a process its own host name, `/etc/hosts` and `/run`. */
const ENTER = `hostname "$1"; mount --bind hosts /etc/hosts; mount -t tmpfs tmpfs /run; shift
exec prlimit --data=${MEMORY_BYTES_MAX} "$@"`;

/** The processes of one node, in a network namespace on its cluster's bridge. */
export class Host {
  readonly node: ClusterNode;
  readonly #bridge: string;
  readonly #commands: readonly string[];
  readonly #log: string;
  #children: readonly ChildProcess[] = [];

  constructor(node: ClusterNode, bridge: string, commands: readonly string[], log: string) {
    this.node = node;
    this.#bridge = bridge;
    this.#commands = commands;
    this.#log = log;
  }

  /** Creates the namespace, and its link to the bridge. The link has the namespace's name. */
  connect(nodes: readonly ClusterNode[]): void {
    const names = nodes.map(({ address, host }) => `${address} ${host}\n`);
    place(this.node.folder, "hosts", `127.0.0.1 localhost\n${names.join("")}`);
    const script = `ip netns add "$1"
      ip link add name "$1" master "$2" up type veth peer name eth0 netns "$1"
      ip -n "$1" address add "$3/24" dev eth0
      ip -n "$1" link set eth0 up
      ip -n "$1" link set lo up`;
    shell(script, this.node.namespace, this.#bridge, this.node.address);
  }

  start(): void {
    const { namespace, host, folder } = this.node;
    const enter = ["netns", "exec", namespace, "unshare", "--uts", "sh", "-ec", ENTER, "sh", host];
    // Some programs log their environment, so it has no more than they need.
    const env = { PATH: process.env.PATH, TZ: "UTC", HOME: folder, TMPDIR: folder };
    const log = openSync(this.#log, "a");
    this.#children = this.#commands.map((command) =>
      spawn("ip", [...enter, ...command.split(" ")], {
        cwd: folder,
        env,
        detached: true,
        stdio: ["ignore", log, log],
      }),
    );
    closeSync(log);
  }

  strike(fault: Fault): void {
    // The link keeps its carrier, so the node sees only that packets are lost.
    if (fault === "cut-off") run("ip", "link", "set", this.node.namespace, "nomaster");
    else
      this.#signal(({ killed: "SIGKILL", stopped: "SIGTERM", frozen: "SIGSTOP" } as const)[fault]);
  }

  async repair(fault: Fault): Promise<void> {
    if (fault === "cut-off") run("ip", "link", "set", this.node.namespace, "master", this.#bridge);
    else if (fault === "frozen") this.#signal("SIGCONT");
    else {
      await this.kill();
      this.start();
    }
  }

  /** Kills the processes that still run, and waits for their end. */
  async kill(): Promise<void> {
    const exits = this.#children.filter(isAlive).map((child) => once(child, "exit"));
    this.#signal("SIGKILL");
    await Promise.all(exits);
  }

  isRunning(): boolean {
    return this.#children.every(isAlive);
  }

  countLines(): number {
    return readFileSync(this.#log, "latin1").split("\n").length - 1;
  }

  /** Signals whole process groups, because some programs fork. */
  #signal(signal: NodeJS.Signals): void {
    for (const { pid } of this.#children.filter(isAlive)) {
      if (pid !== undefined) process.kill(-pid, signal);
    }
  }
}

function isAlive(child: ChildProcess): boolean {
  return child.exitCode === null && child.signalCode === null;
}
