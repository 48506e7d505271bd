import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { inject } from "vitest";
import { OpenSshShell, shellWord } from "../../adapters/clients/ssh/index.js";
import { readStatus } from "../../adapters/twin/status/index.js";
import type { RolloutFact } from "../../core/operate/rollout/index.js";
import type { HostStatus } from "../../core/operate/status/index.js";
import type { Rehearsal } from "../../sim/twin/index.js";
import { type LabDefect, type LabHost, labImage, labPaths, testLabSettings } from "../lab/index.js";
import { LabClient } from "./lab-client.js";
import { Orrery, until } from "./program.js";

export const settings = testLabSettings(process.env);
export const paths = labPaths(settings);

const POLICY = `soak: 0s
reboot:
  lock_expires: 2s
  healthy:
    { unit: etcd.service, port: 2379, url: "http://localhost:2379/health", command: "true", within: 8s }
`;

type Line =
  (RolloutFact & { readonly time: string }) | (Rehearsal & { readonly kind: "rehearsal" });

/** `orrery rollout --json`. */
export class Driver extends Orrery {
  /** The whole lines of a kind that it has printed. */
  all<Kind extends Line["kind"]>(kind: Kind): Extract<Line, { kind: Kind }>[] {
    const lines = this.output.split("\n").slice(0, -1);
    return lines.map((line) => JSON.parse(line)).filter((line) => line.kind === kind);
  }

  /** Waits for its end. `took` is in µs. */
  async finish() {
    const code = await this.exit();
    await until(
      1,
      `the last line after ${this.errorOutput}`,
      () => this.all("rollout.ended").length > 0,
    );
    const [[started], [ended]] = [this.all("rollout.started"), this.all("rollout.ended")];
    const took = (Date.parse(ended?.time ?? "") - Date.parse(started?.time ?? "")) * 1_000;
    return { code, took, ...ended };
  }
}

/** Hosts of the lab with etcd, as an operator and a bystander see them. */
export class RolloutLab {
  readonly folder = mkdtempSync(join(tmpdir(), "orrery-rollout-"));
  readonly hosts: readonly LabHost[];
  readonly #certificates: string | null;

  constructor(hosts: readonly LabHost[], { policy = POLICY, k3s = false } = {}) {
    this.hosts = hosts;
    this.#certificates = k3s ? paths.etcdCertificates : null;
    writeFileSync(this.path("policy.yaml"), policy);
  }

  clientOf({ address }: LabHost): LabClient {
    return new LabClient(address, this.#certificates);
  }

  path(name: string): string {
    return join(this.folder, name);
  }

  /** Builds a release, and returns the options that name it. */
  release(version: string, defect: LabDefect = "none"): string[] {
    return ["--to", version, "--image", labImage(settings, version, defect).bundle];
  }

  rollout(...words: readonly string[]): Driver {
    return new Driver("rollout", "--json", ...this.#options(), ...words);
  }

  /** Starts a rollout in a terminal. Killing the returned process closes that terminal. */
  rolloutInTerminal(...words: readonly string[]): ChildProcess {
    const command = [process.execPath, inject("program"), "rollout", ...this.#options(), ...words];
    const line = `exec ${command.map((word) => shellWord(word)).join(" ")}`;
    return spawn("script", ["-qc", line, "/dev/null"], { stdio: ["pipe", "ignore", "inherit"] });
  }

  #options(): string[] {
    const hosts = ["--hosts", paths.hostList, "--ssh-config", paths.sshConfig];
    return [...hosts, "--policy", this.path("policy.yaml")];
  }

  shell(name: string): OpenSshShell {
    return new OpenSshShell({ host: name }, { config: paths.sshConfig });
  }

  async run(name: string, script: string): Promise<string> {
    return (await this.shell(name).run(script, { timeoutMs: 60_000 })).stdout;
  }

  onAll(script: string): Promise<string[]> {
    return Promise.all(this.hosts.map(({ name }) => this.run(name, script)));
  }

  /** The status of a host; null if it doesn't answer. */
  async status(name: string): Promise<HostStatus | null> {
    return (await readStatus(this.shell(name), name)).status;
  }

  /** The status of all hosts, once their members have a leader and can read. */
  async settled(): Promise<HostStatus[]> {
    let statuses: HostStatus[] = [];
    await until(30, "healthy hosts", async () => {
      const all = await Promise.all(this.hosts.map(({ name }) => this.status(name)));
      statuses = all.flatMap((status) =>
        /^(leader|follower)/.test(status?.etcd?.role ?? "") && status && !status.etcd?.trouble
          ? [status]
          : [],
      );
      return statuses.length === this.hosts.length;
    });
    return statuses;
  }

  /** When each host has booted, in ms, by its boot loader. */
  boots(): number[][] {
    return this.hosts.map(({ name }) => {
      const log = readFileSync(join(paths.host(name), "boot.log"), "utf8");
      return [...log.matchAll(/^(\S+) boot /gm)].map(([, time]) => Number(time) * 1_000);
    });
  }

  /** Returns a function that says how often each host has booted since. */
  countBoots(): () => number[] {
    const before = this.boots();
    return () => this.boots().map((times, index) => times.length - (before[index]?.length ?? 0));
  }

  /** Writes to all members until the returned function is called, which gives the longest time without a write in ms. */
  write(): () => Promise<number> {
    let [isOver, last, longest] = [false, performance.now(), 0];
    const wrote = (): void => {
      longest = Math.max(longest, performance.now() - last);
      last = performance.now();
    };
    const writers = this.hosts.map(async (host) => {
      const client = this.clientOf(host);
      while (!isOver) {
        if (await client.put("beat", 1, 300)) wrote();
        await sleep(100);
      }
      client.close();
    });
    return async () => {
      isOver = true;
      wrote();
      await Promise.all(writers);
      return longest;
    };
  }
}
