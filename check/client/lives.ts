/** Follows the processes of the servers, for a client that must say why nobody answers it. */
import { stripVTControlCharacters } from "node:util";
import { type LogRecord, type Micros, SECOND } from "../../core/kernel/index.js";
import { type FactFields, typedFact } from "../../core/view/index.js";
import { LastWords, type OutageCause } from "../../sim/runs/index.js";
import {
  dependenciesOf,
  type Fault,
  hasTrials,
  type Scenario,
  startTimeOf,
} from "../../sim/scenario/index.js";
import type { Client } from "./client.js";
import { Complaints } from "./complaints.js";

/** A process has started once it is this old. */
export const SETTLED: Micros = 4 * SECOND;
/** If a start has failed so often, it waits for nobody. A start of a large program takes a second of CPU. */
const FAILURES_MAX = 3;
/** A database of the user's own may have its port open, and still refuse clients for a while. */
const WARM_UP: Micros = 8 * SECOND;

const ERROR = /(?:error|exception|fatal|panic)\b/i;
/** How PostgreSQL and MySQL refuse a client whose user or database they lack. */
const UNKNOWN_ACCOUNT = /FATAL: +(?:role|database) "[^"]*" does not exist|Unknown database '/;

/** The latest process of a host. */
interface Life {
  readonly module: string;
  readonly startedAt: Micros;
  isRunning: boolean;
  /** Of the processes that have failed in a row. */
  failures: number;
  /** Those of them that have failed like the last one, while the dependencies were up. */
  equalFailures: number;
  ending: string;
  /** The command before the server that runs or has failed; "" once the server has started. */
  step: string;
  /** The first line that looks like an error. */
  error: string;
  readonly words: LastWords;
  /** What the last process that has ended printed before its last line. */
  beforeEnding: readonly string[];
  /** Of this process and the earlier ones, since the first fault. */
  readonly complaints: Complaints;
  /** Why the first process that no fault struck has failed; "" if none has. */
  exit: string;
}

/** These stop a process in order, whatever status it then has. */
const STOPS: readonly Fault["kind"][] = ["stop-unit", "recreate-container", "restart-engine"];

function whyLeftDown(
  host: string,
  ending: string,
  fields: FactFields<"program.left-down">,
): OutageCause {
  const policy = fields.policy === "no" ? "no restart policy" : `restart: ${fields.policy}`;
  const event = fields.after === "reboot" ? "is not started after a reboot" : "is not restarted";
  const exit = fields.after === "reboot" ? "" : `exited with ${ending}, and `;
  return {
    kind: "left-down",
    text: `${host} ${exit}${event}, because it has ${policy}`,
    remedy: "add restart: unless-stopped",
  };
}

export class Lives {
  /** The first line in which a database has refused an account. */
  refusal = "";
  readonly #lives = new Map<string, Life>();
  /** By host, why a container has not begun, and why one is unhealthy. */
  readonly #held = new Map<string, string>();
  readonly #unhealthy = new Map<string, string>();
  /** The hosts whose process a fault has told to stop. */
  readonly #stopping = new Set<string>();
  /** The hosts with a process that has completed before the first fault, as a job that is repeated does. */
  readonly #repeating = new Set<string>();
  /** By host, why Docker does not start its container. */
  readonly #leftDown = new Map<string, OutageCause>();
  #hasMetFault = false;
  readonly #scenario: Scenario;

  constructor(private readonly client: Client) {
    this.#scenario = client.process.run.simulation.scenario;
  }

  fact(record: LogRecord): void {
    // A node has many containers, and their kubelet follows them.
    if (this.client.pods !== undefined) return;
    const { host, at, data } = record;
    const { kind, fields } = typedFact(record);
    const life = this.#lives.get(host);
    // Only the simulator records this kind.
    if (kind === "fault.begin") this.#faultBegan((data as { readonly fault: Fault }).fault);
    if (kind === "program.replaced")
      for (const known of [this.#lives, this.#held, this.#unhealthy, this.#leftDown])
        known.delete(host);
    if (kind === "program.started") {
      this.#stopping.delete(host);
      this.#leftDown.delete(host);
      const earlier = life ?? {
        failures: 0,
        equalFailures: 0,
        ending: "",
        beforeEnding: [],
        complaints: new Complaints(),
        exit: "",
      };
      const own = { step: "", error: "", words: new LastWords(), startedAt: at, isRunning: true };
      this.#lives.set(host, { ...earlier, ...own, module: fields.module });
    }
    if (life === undefined) return;
    if (kind === "program.held")
      this.#held.set(
        host,
        `${host} cannot start, because ${fields.dependency} has not ${fields.goal}`,
      );
    if (kind === "program.released") {
      this.#held.delete(host);
      this.#lives.set(host, { ...life, startedAt: at });
    }
    if (kind === "program.health") {
      if (fields.status === "unhealthy")
        this.#unhealthy.set(
          host,
          `${host} is unhealthy: ${fields.text || "its test printed nothing"}`,
        );
      else this.#unhealthy.delete(host);
    }
    if (kind === "program.step") life.step = fields.isLast ? "" : fields.module;
    if (kind === "program.printed") {
      const printed = fields.text;
      // Many loggers print colours without a terminal too.
      const text = printed.includes("\x1b") ? stripVTControlCharacters(printed) : printed;
      life.words.add(text);
      life.complaints.add(text);
      if (ERROR.test(text)) life.error ||= life.words.last;
      if (UNKNOWN_ACCOUNT.test(text) && !this.refusal.includes("@")) this.refusal = text;
    }
    if (kind === "program.ended") this.#ended(host, life, fields);
    if (kind === "program.left-down")
      this.#leftDown.set(host, whyLeftDown(host, life.ending, fields));
  }

  #faultBegan(fault: Fault): void {
    this.#hasMetFault = true;
    for (const [name, each] of this.#lives)
      this.#lives.set(name, { ...each, complaints: new Complaints(), exit: "" });
    if (STOPS.includes(fault.kind) && "host" in fault)
      this.#stopping.add(this.client.process.run.simulation.name(fault.host));
  }

  #ended(host: string, life: Life, fields: FactFields<"program.ended">): void {
    const { error } = fields;
    const status = `status ${fields.code ?? (fields.signal || fields.reason)}`;
    const last = life.words.last && `"${life.words.last}"`;
    const cause = life.complaints.latest || last;
    const ending = error || `${status}${cause && ` after ${cause}`}`;
    const isEqual = ending.replace(/\d+/g, "") === life.ending.replace(/\d+/g, "");
    life.isRunning = false;
    // A kill by a trial does not show that the next start will fail.
    if (hasTrials(this.#scenario) && fields.signal === "SIGKILL")
      [life.failures, life.equalFailures] = [0, 0];
    life.failures = fields.code === 0 ? 0 : life.failures + 1;
    life.equalFailures =
      fields.code === 0 || !this.#areDependenciesUp ? 0 : isEqual ? life.equalFailures + 1 : 1;
    life.beforeEnding = error === "" ? life.words.before : [];
    life.ending = ending;
    if (fields.code === 0 && !this.#hasMetFault) this.#repeating.add(host);
    if (this.#isOwnExit(host, fields)) life.exit ||= ending;
  }

  #isOwnExit(host: string, { reason, code }: FactFields<"program.ended">): boolean {
    if (reason !== "error" && reason !== "exit") return false;
    // A server may give up with the status 0 too.
    return !this.#stopping.has(host) && (code !== 0 || !this.#repeating.has(host));
  }

  get #areDependenciesUp(): boolean {
    const { network, now } = this.client;
    const supplied = this.#scenario.procfile?.supplied ?? [];
    return dependenciesOf(this.#scenario).every(
      (host) =>
        network.openedPorts.some((each) => each.host === host) &&
        (supplied.includes(host) || now >= Math.max(WARM_UP, startTimeOf(this.#scenario))),
    );
  }

  get #own(): [string, Life][] {
    return [...this.#lives].filter(([host]) => !dependenciesOf(this.#scenario).includes(host));
  }

  isRunning(host: string): boolean {
    return this.#lives.get(host)?.isRunning === true;
  }

  /** How the process with this start has failed; null if it runs, has completed, or may crash. */
  crashSince(host: string, startedAt: Micros | undefined): string | null {
    const { allowUntested = [] } = this.#scenario;
    const life = this.#lives.get(host);
    if (life === undefined || (life.isRunning && life.startedAt === startedAt)) return null;
    const mayCrash = allowUntested.includes(host) || allowUntested.includes(life.module);
    return mayCrash || life.failures === 0 ? null : life.ending;
  }

  /** Whether its last process has completed, and none has followed. */
  isDone(host: string): boolean {
    const life = this.#lives.get(host);
    return life !== undefined && !life.isRunning && life.failures === 0;
  }

  /** Whether its last process that has ended had the status 0. It may have been started again. */
  hasCompleted(host: string): boolean {
    const life = this.#lives.get(host);
    return life !== undefined && life.ending !== "" && life.failures === 0;
  }

  /** Of its latest process. */
  startOf(host: string): Micros | undefined {
    return this.#lives.get(host)?.startedAt;
  }

  /** When a server has last started. Jobs that are repeated do not count. */
  get latestStart(): Micros {
    const servers = [...this.#lives].filter(([host]) => !this.#repeating.has(host));
    return Math.max(0, ...servers.map(([, { startedAt }]) => startedAt));
  }

  /** Why Docker has left a container down; undefined if it has left none. */
  get leftDown(): OutageCause | undefined {
    return [...this.#leftDown.values()][0];
  }

  /** Why the first of these hosts that has no steady process is down; undefined if all are up. */
  whyDown(hosts: readonly string[]): OutageCause | undefined {
    const [left] = hosts.flatMap((host) => this.#leftDown.get(host) ?? []);
    if (left !== undefined) return left;
    const [host, life] =
      this.#own.find(
        ([name, each]) => hosts.includes(name) && each.exit && !this.#isSettled(each),
      ) ?? [];
    return (
      life && {
        kind: "exited",
        text: `${host} does not stay up, and last ended with ${life.ending}`,
        remedy: "handle that error",
      }
    );
  }

  /** Whether its server has run for a while, or its job has ended for good. */
  hasStarted(host: string): boolean {
    const life = this.#lives.get(host);
    if (life === undefined || this.#held.has(host) || this.#leftDown.has(host)) return false;
    return this.isDone(host) || (this.#isSettled(life) && life.step === "");
  }

  /** The first of these hosts that will not start, once the others have had their time. */
  stuckAmong(hosts: readonly string[]): string | undefined {
    const isStuck = (host: string): boolean =>
      this.#leftDown.has(host) ||
      (!this.hasStarted(host) && (this.#lives.get(host)?.equalFailures ?? 0) >= FAILURES_MAX);
    const isWarm = (host: string): boolean =>
      !dependenciesOf(this.#scenario).includes(host) ||
      this.client.now - (this.startOf(host) ?? 0) >= WARM_UP;
    const isOver = (host: string): boolean =>
      isStuck(host) || this.#held.has(host) || (this.hasStarted(host) && isWarm(host));
    // A server fails because its database does, and not the other way round.
    const ordered = [
      ...dependenciesOf(this.#scenario).filter((host) => hosts.includes(host)),
      ...hosts,
    ];
    return hosts.every(isOver) ? ordered.find(isStuck) : undefined;
  }

  whyNotStarted(host: string): { readonly obstacle: string; readonly isOfStep: boolean } {
    const { ending = "", step = "" } = this.#lives.get(host) ?? {};
    const place = step === "" ? "does not stay up" : `does not get past ${step}`;
    const own = `${host} ${place}${ending && `, and last ended with ${ending}`}`;
    const [unhealthy] = this.#unhealthy.values();
    const held = this.#held.has(host)
      ? [this.#held.get(host), unhealthy].filter(Boolean).join(": ")
      : undefined;
    const obstacle = this.#leftDown.get(host)?.text ?? (ending === "" ? held : undefined) ?? own;
    return { obstacle, isOfStep: step !== "" };
  }

  /** Its latest error, or else its last line. */
  lastWordsOf(host: string): string {
    const life = this.#lives.get(host);
    return life?.complaints.latest || `"${life?.words.last ?? ""}"`;
  }

  /** The module, executable or image that a host has last started. */
  programOf(host: string): string | undefined {
    return this.#lives.get(host)?.module;
  }

  #isSettled({ isRunning, startedAt }: Life): boolean {
    return isRunning && this.client.now - startedAt >= SETTLED;
  }

  /** A line of the Procfile that still sleeps. */
  get #unstarted(): string | undefined {
    const { procfile, allowUntested = [] } = this.#scenario;
    return procfile?.hosts.find((host) => !this.#lives.has(host) && !allowUntested.includes(host));
  }

  /** Whether more time could not get the servers up. */
  get isHopeless(): boolean {
    const all = [...this.#lives.values()];
    if (all.length === 0 || this.#unstarted !== undefined) return false;
    if (this.client.servers.length === 0 && all.every(({ failures }) => failures >= FAILURES_MAX))
      return true;
    const own = this.#own.filter(([host]) => !this.isDone(host)).map(([, life]) => life);
    const stuck = own.filter(
      (life) => life.equalFailures >= FAILURES_MAX && !this.#isSettled(life),
    );
    // A member of a cluster may fail until its peers have a leader, but a migration does not wait for them.
    return (
      stuck.length > 0 && (stuck.length === own.length || stuck.some(({ step }) => step !== ""))
    );
  }

  /** What keeps a server from being up; null if all are. */
  get problem(): string | null {
    const { allowUntested = [] } = this.#scenario;
    if (this.#unstarted !== undefined) return `${this.#unstarted} has not started`;
    for (const [host, why] of this.#held) if (!allowUntested.includes(host)) return why;
    for (const [host, life] of this.#lives) {
      if (
        this.hasCompleted(host) ||
        allowUntested.includes(host) ||
        allowUntested.includes(life.module)
      )
        continue;
      if (life.step !== "" && this.client.network.openedPorts.every((each) => each.host !== host))
        return `${host} does not get past ${life.step}, which must succeed and end before its server starts`;
      if (!this.#isSettled(life))
        return `${host} does not stay up; check its arguments and variables`;
    }
    return null;
  }

  /** The ports that servers have dialled, and that nobody has opened. */
  get vainPorts(): number[] {
    return [
      ...new Set([...this.#lives.keys()].flatMap((host) => this.client.network.vainPortsOf(host))),
    ];
  }

  /** Whether a line that has only just started, or a database of the user's own, may still open a port that another one has dialled. */
  get mayOpenPort(): boolean {
    const { network, now } = this.client;
    const isSilent = (host: string): boolean =>
      network.openedPorts.every((each) => each.host !== host);
    if (this.#unstarted !== undefined) return true;
    return [...this.#lives].some(
      ([host, { isRunning, startedAt }]) =>
        isRunning &&
        isSilent(host) &&
        network.vainPortsOf(host).length === 0 &&
        now - startedAt < (dependenciesOf(this.#scenario).includes(host) ? WARM_UP : SECOND),
    );
  }

  /** Says so if a dependency fails at each start. */
  get stuckDependency(): string | undefined {
    const [host, life] =
      [...this.#lives].find(
        ([name, each]) =>
          dependenciesOf(this.#scenario).includes(name) &&
          each.failures >= FAILURES_MAX &&
          !this.#isSettled(each),
      ) ?? [];
    return (
      life &&
      `the dependency ${host} did not start again after a fault: it ended with ${life.ending}`
    );
  }

  /** What the user's own servers have shown since the latest fault began. */
  get aftermath(): { readonly complaint?: string; readonly exit?: string } {
    const [complaint] = this.#own.flatMap(
      ([host, { complaints }]) =>
        (complaints.latest && `${host} printed ${complaints.latest}`) || [],
    );
    const [exit] = this.#own.flatMap(
      ([host, life]) => (life.exit && `${host} ended by itself, with ${life.exit}`) || [],
    );
    return { ...(complaint && { complaint }), ...(exit && { exit }) };
  }

  get evidence(): string[] {
    return this.#evidenceWithout([]);
  }

  /** The same without the output of the dependencies that are up, which would bury the cause. */
  get evidenceOfCause(): string[] {
    const healthy = [...this.#lives].filter(
      ([host, life]) =>
        dependenciesOf(this.#scenario).includes(host) &&
        life.isRunning &&
        life.failures === 0 &&
        !this.#unhealthy.has(host) &&
        this.client.network.openedPorts.some((each) => each.host === host),
    );
    return this.#evidenceWithout(healthy.map(([host]) => host));
  }

  /** Whether one of the user's servers fails at its start. */
  get hasFailingServer(): boolean {
    return this.#own.some(([, life]) => life.failures > 1 && !this.#isSettled(life));
  }

  #evidenceWithout(silenced: readonly string[]): string[] {
    const { network, pods, now } = this.client;
    if (pods !== undefined) return pods.evidenceSince(now - SETTLED);
    const lives = [...this.#lives].sort(([a], [b]) => (a < b ? -1 : 1));
    const ports = network.openedPorts.map(({ host, port }) => `${host}:${port}`).sort();
    return [
      `open ports: ${ports.join(", ") || "none"}`,
      ...this.#unhealthy.values(),
      ...lives.flatMap(([host, life]) => [
        ...(silenced.includes(host) ? [] : this.#wordsOf(host, life)),
        ...network
          .vainPortsOf(host)
          .map((port) => `${host} dialled port ${port}, which no server has opened`),
      ]),
    ];
  }

  /** How the user's own servers have ended, or what they have printed last. */
  get ownEvidence(): string[] {
    return this.#own
      .flatMap(([host, life]) => this.#wordsOf(host, life))
      .filter((line) => !line.endsWith(" printed nothing"));
  }

  #wordsOf(host: string, life: Life): string[] {
    const { ending, words, error, beforeEnding, complaints } = life;
    const isDown = ending !== "" && !this.#isSettled(life);
    const state = isDown
      ? `${host} ended with ${ending}`
      : `${host} ${words.last === "" ? "printed nothing" : `last printed "${words.last}"`}`;
    const isNew = !["", words.last, ...beforeEnding].includes(error);
    const complaint = !isDown && !complaints.latest.includes(words.last) && complaints.latest;
    return [
      state,
      ...(complaint ? [`  its error: ${complaint}`] : isNew ? [`  its first error: ${error}`] : []),
      ...(this.#isSettled(life) ? [] : beforeEnding).map((line) => `  earlier: ${line}`),
    ];
  }
}
