import type {
  ChangeResult,
  Gate,
  GateResult,
  HostEffect,
  HostLook,
  RolloutStimulus,
} from "../../core/rollout/index.js";
import type { AgentStatus, HostStatus } from "../../core/status/index.js";
import { type RemoteShell, SshError } from "../ssh/index.js";
import { parseClaim, parseNote, preamble, readStatus, withoutSecrets } from "../status/index.js";
import type { Image } from "./backends.js";
import { runLocally } from "./hooks.js";
import {
  changeScript,
  claimScript,
  gateScript,
  hookScript,
  lookScript,
  MARK,
  renewScript,
  restartsIn,
} from "./scripts.js";

const LOOK_MS = 15_000;
const COMMAND_MS = 60_000;
const GATE_MS = 30_000;

const RESULTS: readonly ChangeResult[] = ["ok", "failed", "fenced", "stale"];

type Changed = RolloutStimulus & { kind: "changed" };

interface Options {
  readonly image: Image | null;
  /** The folder for claim and note; null to find one. */
  readonly stateDir: string | null;
  /** The limit for an installation. */
  readonly stepTimeoutMs: number;
  /** Agents that the host itself doesn't show, such as an operator of Kubernetes. */
  readonly agents?: readonly AgentStatus[];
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
  #seen: { readonly status: HostStatus; readonly note: string } | null = null;
  #isRenewing = false;

  constructor(name: string, shell: RemoteShell, options: Options) {
    this.name = name;
    this.#shell = shell;
    this.#options = options;
  }

  /** Carries out an effect, and returns its reply if it has one. A host that can't be reached is no error. */
  async perform(effect: HostEffect): Promise<RolloutStimulus | null> {
    const { image, stepTimeoutMs } = this.#options;
    switch (effect.kind) {
      case "look":
        return { kind: "looked", ...(await this.look()) };
      case "check":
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
      case "change": {
        if (this.#seen === null) throw new Error(`a change of ${this.name} before a look at it`);
        const script = changeScript(effect, this.#seen, image);
        if (effect.step.kind !== "install") return this.#write(script);
        return this.#write(script, stepTimeoutMs, image?.kind === "file" ? image.path : undefined);
      }
    }
  }

  /** Reads status, claim and note. It writes nothing on the host. */
  async look(attempts = 3): Promise<HostLook> {
    const { name } = this;
    let output = "";
    const run: RemoteShell["run"] = async (script, options) => {
      const result = await this.#run(lookScript(script), options);
      output = result.stdout;
      return result;
    };
    const options = {
      timeoutMs: LOOK_MS,
      sudo: false,
      last: this.#seen?.status,
      root: this.#options.root,
    };
    const reading = await inTurn(() => readStatus({ run }, name, options));
    const unread = (error: string): HostLook => ({
      reading: { name, status: null, error },
      claim: null,
      note: null,
    });
    if (reading.status === null) return unread(reading.error);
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
    const status = { ...reading.status, agents };
    this.#seen = { status, note: noteText };
    return { reading: { name, status }, claim: claim ?? null, note: note ?? null };
  }

  close(): Promise<void> {
    return this.#shell.close();
  }

  #run(script: string, options: Parameters<RemoteShell["run"]>[1]) {
    const { stateDir, root = "" } = this.#options;
    return this.#shell.run(preamble(stateDir, root) + script, { ...options, root: true });
  }

  async #write(script: string, timeoutMs = COMMAND_MS, input?: string): Promise<Changed> {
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
        error: errorIn(said) || (result === "failed" ? "no reason given" : ""),
      };
    } catch (error) {
      if (!(error instanceof SshError)) throw error;
      return { ...reply, result: "unknown", error: error.message };
    }
  }

  async #hook(effect: HostEffect & { kind: "hook" }): Promise<Pick<Changed, "result" | "error">> {
    const { stepTimeoutMs } = this.#options;
    if (effect.hook.where === "local") {
      const error = await runLocally(effect, stepTimeoutMs);
      return { result: error === "" ? "ok" : "failed", error };
    }
    const { result, error } = await this.#write(hookScript(effect), stepTimeoutMs);
    return { result, error };
  }

  async #check(gate: Gate): Promise<GateResult> {
    const { script, problem } = gateScript(gate);
    try {
      const { code, stdout, stderr } = await this.#shell.run(script, {
        timeoutMs: GATE_MS,
        root: true,
      });
      if (code === 0) return { problem: "", ...(gate.kind === "unit" && restartsIn(stdout)) };
      const said = errorIn(stderr) || errorIn(stdout);
      return { problem: `${withoutSecrets(problem)}${said && `: ${said}`}` };
    } catch (error) {
      if (!(error instanceof SshError)) throw error;
      return { problem: `${withoutSecrets(problem)}: ${error.message}`, isUnknown: true };
    }
  }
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
  return withoutSecrets(own ?? lines.at(-1) ?? "");
}
