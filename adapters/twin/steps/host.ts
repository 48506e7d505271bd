import { setTimeout as sleep } from "node:timers/promises";
import type {
  Change,
  ChangeResult,
  Gate,
  GateResult,
  HostEffect,
  HostLook,
  RolloutStimulus,
} from "../../../core/operate/rollout/index.js";
import type { AgentStatus, HostStatus } from "../../../core/operate/status/index.js";
import { MaskedCommands } from "../../../sim/secrets/index.js";
import { type RemoteShell, SshError } from "../../clients/ssh/index.js";
import { parseClaim, parseNote, preamble, quotableMessage, readStatus } from "../status/index.js";
import { BACKENDS, type Backend } from "./backends.js";
import { type Commands, commandsBackend, commandsScript, withCommands } from "./commands.js";
import { inTermsOf, withDigests } from "./digests.js";
import { gateProblem, gateResult, gateScript } from "./gates.js";
import { runLocally } from "./hooks.js";
import { type Image, pinOf } from "./image.js";
import { patchErrorIn, patchLinesScript } from "./patch-output.js";
import {
  changeScript,
  claimScript,
  extensionScript,
  hookScript,
  lookScript,
  MARK,
  renewScript,
  type Seen,
} from "./scripts.js";

const LOOK_MS = 15_000;
const COMMAND_MS = 60_000;
const GATE_MS = 30_000;
const OUTPUT_MS = 1_000;

/** The driver waits longer than a host's own time limit, so that it can tell a hung command from a lost connection. */
const withMargin = (timeoutMs: number): number => Math.min(timeoutMs + 15_000, 2 ** 31 - 1);

const RESULTS: readonly ChangeResult[] = ["ok", "failed", "fenced", "stale"];

type Changed = RolloutStimulus & { kind: "changed" };

interface Options {
  readonly image: Image | null;
  /** They take the place of the host's own update system. */
  readonly commands?: Commands | null;
  /** Has the originals of the masked commands in effects. */
  readonly masked?: MaskedCommands;
  /** The folder for claim and note; null to find one. */
  readonly stateDir: string | null;
  /** The limit for an installation or a hook. */
  readonly stepTimeoutMs: number;
  /** The limit for a look. Default: 15 s. */
  readonly lookTimeoutMs?: number;
  /** Agents that the host itself doesn't show, such as an operator of Kubernetes. */
  readonly agents?: readonly AgentStatus[];
  /** Gets each line that the command of a patch prints. */
  readonly printed?: (host: string, line: string) => void;
  /** The folder that stands for `/`. */
  readonly root?: string;
}

/** One real host of a rollout. */
export class DrivenHost {
  readonly name: string;
  /** Why the host can't take part although it answers, as of the last look; "" if it can. */
  flaw = "";
  readonly #shell: RemoteShell;
  readonly #options: Options;
  readonly #masked: MaskedCommands;
  #seen: Seen | null = null;
  /** The last status as it was read, without digests and commands. */
  #last: HostStatus | null = null;
  #isDriven = false;
  #isRenewing = false;

  constructor(name: string, shell: RemoteShell, options: Options) {
    this.name = name;
    this.#shell = shell;
    this.#options = options;
    this.#masked = options.masked ?? new MaskedCommands();
  }

  /** Carries out an effect, and returns its reply if it has one. A host that can't be reached is no error. */
  async perform(effect: HostEffect): Promise<RolloutStimulus | null> {
    switch (effect.kind) {
      case "look":
        // A look leaves out the packages that the last one had, and the driver has not seen those before its start.
        if (!this.#isDriven && this.#last !== null) {
          const { packages: _, ...rest } = this.#last;
          this.#last = rest;
        }
        this.#isDriven = true;
        return { kind: "looked", ...(await this.look()) };
      case "check":
        if (effect.delay !== undefined) await sleep(effect.delay / 1_000);
        return { kind: "checked", host: this.name, ...(await this.#check(effect.gate)) };
      case "hook":
        return { kind: "hooked", host: this.name, ...(await this.#hook(effect)) };
      case "claim":
        return inTurn(() => this.#write(claimScript(effect.claim, effect.replaces)));
      case "release":
        return inTurn(() => this.#write(renewScript(effect.driver, null)));
      case "renew":
        if (this.#isRenewing) return null;
        this.#isRenewing = true;
        await this.#write(renewScript(effect.claim.driver, effect.claim));
        this.#isRenewing = false;
        return null;
      case "change":
        return this.#change(effect);
    }
  }

  /** How the host installs releases, as of the last look; undefined if it has no slots. */
  get backend(): Backend | undefined {
    return this.#seen?.backend;
  }

  /** Reads status, claim and note. It writes nothing on the host. */
  async look(attempts = 3): Promise<HostLook> {
    const { name } = this;
    const { commands = null, image } = this.#options;
    const more = commands === null ? "" : `\n${commandsScript(commands, MARK)}`;
    let output = "";
    const run: RemoteShell["run"] = async (script, options) => {
      const result = await this.#run(lookScript(script + more), options);
      output = result.stdout;
      return result;
    };
    const options = {
      timeoutMs: this.#options.lookTimeoutMs ?? LOOK_MS,
      sudo: false,
      baseline: true,
      // Only the checklist needs it.
      nextBoot: this.#last === null,
      last: this.#last,
      root: this.#options.root,
    };
    const reading = await inTurn(() => readStatus({ run }, name, options));
    const unread = (error: string): HostLook => ({
      reading: { name, status: null, error },
      claim: null,
      note: null,
    });
    if (reading.status === null) return { reading, claim: null, note: null };
    const [folder, first, noteText, claimText] = ["folder", "first", "note", "claim"].map((key) =>
      lineOf(output, key),
    );
    if (noteText === undefined || claimText === undefined) return unread("its output was cut off");
    if (first !== noteText)
      return attempts > 1 ? this.look(attempts - 1) : unread("it keeps changing");
    const [claim, note] = [parseClaim(claimText), parseNote(noteText)];
    this.flaw = "";
    if (folder === "")
      this.flaw = "no folder is known that all its slots share; name one with --state-dir";
    else if (claim === undefined || note === undefined) {
      this.flaw = `${folder}/${note === undefined ? "note" : "claim"} is damaged; check the host, then remove the file`;
    }
    if (this.flaw !== "") return unread(this.flaw);
    const agents = [...reading.status.agents, ...(this.#options.agents ?? [])];
    const read = { ...reading.status, agents };
    const status =
      commands === null
        ? withDigests(read, note ?? null, pinOf(image))
        : withCommands(read, note ?? null, (key) => lineOf(output, key));
    const backend = commands === null ? BACKENDS[status.system] : commandsBackend(commands);
    this.#last = reading.status;
    this.#seen = { status, note: noteText, backend };
    const understood = note ? inTermsOf(status, note, pinOf(image)) : null;
    return { reading: { name, status }, claim: claim ?? null, note: understood };
  }

  /** As the effect `check`, but it waits for its turn, so it can be called for all hosts at once. */
  tryGate(gate: Gate): Promise<GateResult> {
    return inTurn(() => this.#check(gate));
  }

  /** Runs a script that changes nothing, as root and in its turn. Returns its output, or why there is none. */
  async ask(script: string): Promise<string | SshError> {
    try {
      return (await inTurn(() => this.#run(script, { timeoutMs: COMMAND_MS }))).stdout;
    } catch (error) {
      if (error instanceof SshError) return error;
      throw error;
    }
  }

  close(): Promise<void> {
    return this.#shell.close();
  }

  #run(script: string, options: Parameters<RemoteShell["run"]>[1]) {
    const { stateDir, root = "" } = this.#options;
    return this.#shell.run(preamble(stateDir, root) + script, { ...options, root: true });
  }

  async #change(change: Change): Promise<Changed> {
    const { image, stepTimeoutMs } = this.#options;
    if (this.#seen === null) throw new Error(`a change of ${this.name} before a look at it`);
    const { kind } = change.step;
    // The controller waits once more for an installation that has given no reply in time.
    const limitMs = kind === "install" ? 2 * stepTimeoutMs : stepTimeoutMs;
    const script = changeScript(revealChange(change, this.#masked), this.#seen, image, limitMs);
    if (kind === "note" || kind === "reboot") return this.#write(script);
    if (kind !== "install") return this.#write(script, withMargin(limitMs));
    if (change.step.kind === "install" && change.step.command !== undefined)
      return this.#patch(script);
    if (image?.kind !== "file") return this.#write(script, stepTimeoutMs);
    for (const file of image.extensions ?? []) {
      const reply = await this.#write(
        extensionScript(change.driver, file),
        stepTimeoutMs,
        file.path,
      );
      if (reply.result !== "ok") return reply;
    }
    return this.#write(script, stepTimeoutMs, image.path);
  }

  /** Passes the output on while the command runs. That of a quick command is fetched only if it fails. */
  async #patch(script: string): Promise<Changed> {
    const { stepTimeoutMs, printed } = this.#options;
    const reply = this.#write(script, stepTimeoutMs, undefined, patchErrorIn);
    if (printed === undefined) return reply;
    for (let shown = 0; ;) {
      const ended = await Promise.race([reply, sleep(OUTPUT_MS, null, { ref: false })]);
      if (ended !== null && ended.result !== "failed" && (shown === 0 || ended.result !== "ok"))
        return ended;
      const text = await this.ask(patchLinesScript(shown));
      const lines = typeof text === "string" ? text.split("\n").slice(0, -1) : [];
      shown += lines.length;
      // A bar of progress overwrites its line.
      const last = lines
        .map((line) => line.trimEnd().replace(/.*\r/s, ""))
        .filter((line) => line !== "");
      for (const line of last) printed(this.name, this.quotable(line));
      if (ended !== null) return ended;
    }
  }

  /** A line of a program on the host, short, and without secrets. */
  quotable(line: string): string {
    return quotableMessage(this.#masked.maskOutput(line));
  }

  async #write(
    script: string,
    timeoutMs = COMMAND_MS,
    input?: string,
    reasonIn = errorIn,
  ): Promise<Changed> {
    const reply = { kind: "changed", host: this.name } as const;
    try {
      const { stdout, stderr } = await this.#run(script, {
        timeoutMs,
        ...(input !== undefined && { input }),
      });
      const result = RESULTS.find((each) => each === lineOf(stdout, "result")) ?? "unknown";
      const said = result === "unknown" ? stderr : stdout.slice(0, stdout.lastIndexOf(MARK));
      return {
        ...reply,
        result,
        error:
          reasonIn(this.#masked.maskOutput(said)) || (result === "failed" ? "no reason given" : ""),
      };
    } catch (error) {
      if (!(error instanceof SshError)) throw error;
      return { ...reply, result: "unknown", error: error.message };
    }
  }

  async #hook(shown: HostEffect & { kind: "hook" }): Promise<Pick<Changed, "result" | "error">> {
    const { stepTimeoutMs } = this.#options;
    const effect = {
      ...shown,
      hook: { ...shown.hook, command: this.#masked.reveal(shown.hook.command) },
    };
    if (effect.hook.where === "local") {
      const error = await runLocally(effect, stepTimeoutMs, this.#masked);
      return { result: error === "" ? "ok" : "failed", error };
    }
    const { result, error } = await this.#write(
      hookScript(effect, stepTimeoutMs),
      withMargin(stepTimeoutMs),
    );
    return { result, error };
  }

  async #check(gate: Gate): Promise<GateResult> {
    const script = gateScript(revealGate(gate, this.#masked), GATE_MS);
    try {
      const { code, stdout, stderr } = await this.#shell.run(script, {
        timeoutMs: withMargin(GATE_MS),
        root: true,
      });
      const output = stdout || stderr;
      return gateResult(gate, code, code === 0 ? output : this.#masked.maskOutput(output));
    } catch (error) {
      if (!(error instanceof SshError)) throw error;
      return { problem: gateProblem(gate, error.message), isUnknown: true };
    }
  }
}

function revealGate(gate: Gate, masked: MaskedCommands): Gate {
  if (gate.kind === "command") return { ...gate, command: masked.reveal(gate.command) };
  return gate.kind === "url" ? { ...gate, url: masked.reveal(gate.url) } : gate;
}

function revealChange(change: Change, masked: MaskedCommands): Change {
  const { step } = change;
  if (step.kind !== "install" || step.command === undefined) return change;
  return { ...change, step: { ...step, command: masked.reveal(step.command) } };
}

/** Limits the ssh processes of requests that go to all hosts at once. */
const AT_ONCE = 48;
const turns = { running: 0, waiting: [] as (() => void)[] };

async function inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
  if (turns.running < AT_ONCE) turns.running++;
  else await new Promise<void>((resolve) => turns.waiting.push(resolve));
  try {
    return await work();
  } finally {
    const next = turns.waiting.shift();
    if (next === undefined) turns.running--;
    else next();
  }
}

function lineOf(output: string, key: string): string | undefined {
  const start = `${MARK} ${key} `;
  return output
    .split("\n")
    .findLast((line) => line.startsWith(start))
    ?.slice(start.length);
}

/** The line of a program's output that says why it failed. RAUC's is not its last. */
function errorIn(output: string): string {
  const lines = output.trim().split("\n");
  const own = lines.find((line) => line.startsWith("LastError: "))?.slice("LastError: ".length);
  return quotableMessage(own ?? lines.at(-1) ?? "");
}
