import type { Micros, NodeIndex } from "../../core/kernel/index.js";
import { formatDuration, type Now } from "../../core/view/index.js";
import {
  CallLost,
  evaluate,
  type Predicate,
  PropertyMistake,
  property,
  type TestRun,
  WaitTimeout,
} from "../../sim/runs/index.js";
import { type Action, type FaultKind, readDuration } from "../../sim/scenario/index.js";
import { refuseUnknownOptions } from "./unknown-options.js";
import type { TimelineAction } from "./words.js";

/** What a world needs to know of its cluster. */
export interface WorldSetup {
  /** @throws TypeError if the cluster cannot perform it */
  resolve(action: string | TimelineAction): Action;
  /** The user's code on the hosts of a group. `program` is that of a daemon. */
  codeOn(group: string): { unit: string; program?: string; isNative?: boolean } | undefined;
}

/** As long as `until` waits by default. */
const CALL_WITHIN = "5m";

/** A longer text is cut in a story. */
const SHOWN_MAX = 120;

function shown(text: string): string {
  const line = text.replace(/\s+/g, " ");
  return line.length > SHOWN_MAX ? `${line.slice(0, SHOWN_MAX)}…` : line;
}

function durationOf(call: string, time: string): Micros {
  const micros = typeof time === "string" ? readDuration(time) : null;
  if (micros !== null && micros > 0) return micros;
  throw new PropertyMistake(`world.${call}: found ${time}, expected a time such as "2s"`);
}

/** Without a stack, because that would only show Orrery's own code. */
const errorOfProgram = (message: string): Error => Object.assign(new Error(message), { stack: "" });

/**
 * What the body of `during()` can do in one run. Simulated time passes only while the body awaits `call`, `until` or `sleep`. The other
 * methods return at once, and `now` shows their effect after the next wait.
 */
export class World {
  readonly #run: TestRun;
  readonly #setup: WorldSetup;

  /** @internal */
  constructor(run: TestRun, setup: WorldSetup) {
    this.#run = run;
    this.#setup = setup;
  }

  /** The cluster at this time, as a property sees it. */
  get now(): Now {
    return this.#run.now;
  }

  /** Lets simulated time pass, such as `2s`. */
  sleep(time: string): Promise<void> {
    return this.#run.wait({
      text: `sleep("${time}")`,
      deadline: this.#run.at + durationOf("sleep", time),
      isWatching: false,
      poll: (isOverdue) => (isOverdue ? { value: undefined } : null),
    });
  }

  /** Waits until a condition is true. After `within`, by default `5m`, it rejects with an error named `WaitTimeout`. */
  until(holds: Predicate, options: { readonly within?: string } = {}): Promise<void> {
    if (typeof holds !== "function")
      throw new PropertyMistake("world.until needs a function, such as (now) => now.quorum()");
    refuseOptions("until", options, { within: true });
    const text = `until(${shown(String(holds))})`;
    const condition = property("eventually", text, holds, options);
    return this.#run.wait({
      text,
      deadline: this.#run.at + condition.within,
      isWatching: true,
      poll: (isOverdue) => {
        const answer = evaluate(condition, this.now, true);
        if (answer === true) return { value: undefined };
        if (!isOverdue) return null;
        const why = answer === false ? "" : `; it threw ${answer}`;
        const limit = formatDuration(condition.within);
        throw new WaitTimeout(`${text} did not come true within ${limit}${why}`);
      },
    });
  }

  /**
   * Calls an export of the Node program on a host, as soon as that runs. Arguments and result pass as JSON.
   *
   * It rejects if the export throws. If the process ends during the call, the error has the name `CallLost`; a body that does not
   * catch that one ends its run without a failure.
   */
  call<Result = unknown>(host: string, name: string, ...args: unknown[]): Promise<Result> {
    const run = this.#run;
    const node = this.#nodeOf("call", host);
    if (run.scenario.programs === undefined || this.#codeOn(node)?.isNative)
      throw new PropertyMistake(`world.call: ${host} runs no program for Node`);
    const json = JSON.stringify(args);
    const called = `${name}(${shown(json.slice(1, -1))}) on ${host}`;
    const step = run.act(`called ${called}`, { kind: "call", host: node, name, args: json });
    return run.wait({
      text: `call("${host}", "${name}")`,
      deadline: run.at + durationOf("call", CALL_WITHIN),
      isWatching: true,
      poll(isOverdue) {
        const { outcome, value } = run.answerTo(step) ?? {};
        if (outcome === "returned") return { value: value ? JSON.parse(value) : undefined };
        if (outcome === "threw") throw errorOfProgram(`${called} threw ${value}`);
        if (outcome === "lost") throw new CallLost(`the process ended during ${called}`);
        if (outcome === "missing")
          throw new PropertyMistake(
            `world.call: ${host} exports no function ${name}; it exports ${value || "none"}`,
          );
        if (isOverdue) throw new WaitTimeout(`${called} did not return within ${CALL_WITHIN}`);
        return null;
      },
    });
  }

  /** Gives the stimulus `request` to the daemon on a host, as soon as that runs. */
  request(host: string, request: unknown): void {
    const node = this.#nodeOf("request", host);
    const { program } = this.#codeOn(node) ?? {};
    if (program === undefined) throw new PropertyMistake(`world.request: ${host} runs no daemon()`);
    const json: string | undefined = JSON.stringify(request);
    if (json === undefined) throw new PropertyMistake("world.request: expected plain data");
    const action = { kind: "request", host: node, program, request: JSON.parse(json) } as const;
    this.#run.act(`gave ${host} the request ${shown(json)}`, { kind: "operate", action });
  }

  /** Sends SIGKILL to a unit, by default to the host's program or daemon. It cannot start again during `for`, by default `1ms`. */
  kill(host: string, options: { readonly unit?: string; readonly for?: string } = {}): void {
    refuseOptions("kill", options, { unit: true, for: true });
    const node = this.#nodeOf("kill", host);
    const own = this.#codeOn(node)?.unit;
    const { unit = own, for: time = "1ms" } = options;
    if (unit === undefined)
      throw new PropertyMistake(`world.kill: ${host} runs no program or daemon; give it a unit`);
    const text = `killed ${unit === own ? "" : `${unit} on `}${host}`;
    const fault = { kind: "kill-process", host: node, unit } as const;
    this.#strike(options.for ? `${text} for ${time}` : text, fault, durationOf("kill", time));
  }

  /** Cuts the power of a host, which boots again after `for`, by default `1s`. */
  crash(host: string, options: { readonly for?: string } = {}): void {
    refuseOptions("crash", options, { for: true });
    const { for: time = "1s" } = options;
    const fault = { kind: "crash", host: this.#nodeOf("crash", host), loseDisk: false } as const;
    this.#strike(`cut the power of ${host} for ${time}`, fault, durationOf("crash", time));
  }

  /** Stops the execution of a host during `for`, by default `1s`. Its clock goes on. */
  pause(host: string, options: { readonly for?: string } = {}): void {
    refuseOptions("pause", options, { for: true });
    const { for: time = "1s" } = options;
    const fault = { kind: "pause", host: this.#nodeOf("pause", host) } as const;
    this.#strike(`paused ${host} for ${time}`, fault, durationOf("pause", time));
  }

  /** Cuts hosts off from those of `from`, by default from all others, until `heal`. */
  partition(hosts: string | readonly string[], from: string | readonly string[] = []): void {
    const [one, other] = [hosts, from].map((side) => [side].flat().join(", "));
    this.do(`partition ${one}${other && ` from ${other}`}`);
  }

  /** Restores the links that `partition` has cut. */
  heal(): void {
    this.do("heal");
  }

  /** Performs any action that `at()` takes, such as `start web.service` or `reboot host-1`. */
  do(action: string | TimelineAction): void {
    const resolved = asMistake(() => this.#setup.resolve(action));
    const words = typeof action === "string" ? action : JSON.stringify(action);
    this.#run.act(`did: ${shown(words)}`, { kind: "operate", action: resolved });
  }

  #strike(text: string, fault: FaultKind, duration: Micros): void {
    this.#run.act(text, { kind: "fault", fault, duration });
  }

  #codeOn(node: NodeIndex): ReturnType<WorldSetup["codeOn"]> {
    const host = this.#run.scenario.hosts[node];
    return host && (this.#setup.codeOn(host.group) ?? this.#setup.codeOn(host.name));
  }

  #nodeOf(call: string, host: string): NodeIndex {
    const names = this.#run.scenario.hosts.map(({ name }) => name);
    if (names.includes(host)) return names.indexOf(host);
    throw new PropertyMistake(`world.${call}: found ${host}, expected one of ${names.join(", ")}`);
  }
}

/** A wrong call of the world is no failure of a run, so there is nothing to shrink. */
function asMistake<Result>(attempt: () => Result): Result {
  try {
    return attempt();
  } catch (cause) {
    throw cause instanceof TypeError ? new PropertyMistake(cause.message, { cause }) : cause;
  }
}

const refuseOptions = (call: string, options: object, known: Record<string, true>): void =>
  asMistake(() => refuseUnknownOptions(`world.${call}`, options, known));
