import {
  createGenerator,
  type Generator,
  type Machine,
  MINUTE,
  type Micros,
  nextBelow,
  type Out,
  SECOND,
  unreachable,
} from "../../../kernel/index.js";
import type { UpdateStatus } from "../engine-state.js";
import type { GraphReply } from "../fcos-graph/index.js";
import { copySlots, installedSlots, otherSlot, type SlotName, viewSlots } from "../slots.js";
import type {
  AgentDenial,
  AgentPhase,
  ZincatiConfig,
  ZincatiEffect,
  ZincatiFact,
  ZincatiState,
  ZincatiStimulus,
} from "./agent-state.js";
import { chooseRelease, deadEndReason } from "./choose.js";
import { finalizeDeployment, localReleases, releaseOf } from "./deployments.js";
import { graphQuery } from "./identity.js";
import { isOpen, nextTime } from "./weekly.js";

/** Constants of update_agent/mod.rs, and the HTTP clients' timeout. */
const REFRESH_PERIOD: Micros = 5 * MINUTE;
const POSTPONEMENT: Micros = MINUTE;
const MAX_DEPLOY_ATTEMPTS = 12;
const MAX_POSTPONEMENTS = 10;
const HTTP_TIMEOUT: Micros = 30 * MINUTE;

type AgentOut = Out<ZincatiFact, ZincatiEffect>;
type Staged = Extract<AgentPhase, { readonly name: "UpdateStaged" }>;

/**
 * Zincati, the update agent of Fedora CoreOS. It checks for updates every five minutes, has one
 * deployed beside the running release, and finalizes it, which reboots the host, when its strategy
 * and logged-in users allow that.
 *
 * It does one thing at a time: a tick starts it, and its end schedules the next tick. A lock from a
 * FleetLock server is released after the reboot, before the first check. A staged deployment is
 * lost if the host reboots for another reason.
 *
 * Not modelled: registration with rpm-ostree, deployments of another stream, messages to users.
 *
 * Source: coreos/zincati, be76c4aa, src/update_agent.
 */
export const zincati: Machine<
  ZincatiConfig,
  ZincatiState,
  ZincatiStimulus,
  ZincatiFact,
  ZincatiEffect
> = {
  name: "zincati",

  create(config) {
    return {
      config,
      running: null,
      slots: installedSlots("0.0.0"),
      booted: releaseOf("0.0.0"),
      bootId: "",
      phase: { name: "StartState" },
      denylist: [],
      sessions: 0,
      staged: null,
      download: null,
      awaiting: 0,
      nextId: 1,
      denial: null,
      generator: createGenerator(config.seed, `zincati/${config.identity.nodeUuid}`),
    };
  },

  step(state, stimulus, now, out) {
    if (stimulus.kind === "start") {
      start(state, stimulus, out);
      return;
    }
    if (stimulus.kind === "sessions") {
      state.sessions = stimulus.count;
      return;
    }
    if (state.running === null) return;
    switch (stimulus.kind) {
      case "timer":
        if (stimulus.timer === "tick" && state.awaiting === 0) {
          tick(state, state.running, now, out);
        }
        return;
      case "graph-reply":
        if (take(state, stimulus.id)) checked(state, stimulus.reply, now, out);
        return;
      case "fleet-lock-answer": {
        const status = stimulus.answer?.status ?? 0;
        const ok = status >= 200 && status < 300;
        if (take(state, stimulus.id)) lockAnswered(state, state.running, ok, now, out);
        return;
      }
      case "download-progress":
        if (stimulus.id !== state.awaiting || state.download === null) return;
        state.download.receivedBytes = Math.max(
          state.download.receivedBytes,
          stimulus.receivedBytes,
        );
        return;
      case "download-done":
        if (!take(state, stimulus.id)) return;
        state.download = null;
        deployed(state, stimulus.verdict === "good", now, out);
        return;
      case "download-failed":
        if (take(state, stimulus.id)) deployed(state, false, now, out);
        return;
      case "finalized":
        if (take(state, stimulus.id)) finalized(state, state.running, stimulus.ok, now, out);
        return;
      default:
        unreachable(stimulus);
    }
  },
};

function start(
  state: ZincatiState,
  { running, slots, bootId }: Extract<ZincatiStimulus, { readonly kind: "start" }>,
  out: AgentOut,
): void {
  if (bootId !== state.bootId) {
    state.staged = null;
    state.sessions = 0;
  }
  state.running = running;
  state.slots = copySlots(slots);
  state.bootId = bootId;
  state.booted = releaseOf(slots[running].version ?? "");
  // If somebody has rolled a release back, the host doesn't return to it by itself.
  state.denylist = localReleases(slots).map(({ payload }) => payload);
  state.awaiting = 0;
  state.denial = null;
  state.phase = { name: "StartState" };
  out.facts.push({ kind: "update.slots", running, slots: viewSlots(slots) });
  out.facts.push({ kind: "update.status", status: "IDLE", version: state.booted.version });
  arm(0, out);
}

function tick(state: ZincatiState, running: SlotName, now: Micros, out: AgentOut): void {
  const { config, phase } = state;
  switch (phase.name) {
    case "StartState":
      if (config.enabled) enter(state, { name: "Initialized" }, out);
      else {
        deny(state, "disabled", null, out);
        enter(state, { name: "EndState" }, out);
      }
      return;
    case "Initialized":
      if (config.strategy.kind === "fleet_lock") askLock(state, "steady-state", out);
      else enter(state, { name: "ReportedSteady" }, out);
      return;
    case "ReportedSteady":
    case "NoNewUpdate": {
      const query = graphQuery(config.identity, state.booted);
      const id = awaitAnswer(state);
      out.effects.push({ kind: "graph-request", id, query, timeout: HTTP_TIMEOUT });
      return;
    }
    case "UpdateAvailable":
      deploy(state, phase.release.payload, now, out);
      return;
    case "UpdateStaged":
      if (config.strategy.kind === "fleet_lock") askLock(state, "pre-reboot", out);
      else finalizeIfOpen(state, phase, running, now, out);
      return;
    case "UpdateFinalized":
      enter(state, { name: "EndState" }, out);
      return;
    case "EndState":
      return;
    default:
      unreachable(phase);
  }
}

function checked(state: ZincatiState, reply: GraphReply, now: Micros, out: AgentOut): void {
  const { allowDowngrade } = state.config;
  const choice = reply.ok
    ? chooseRelease(reply.graph, state.booted.payload, state.denylist, allowDowngrade)
    : null;
  if (choice?.ok && choice.update !== null) {
    enter(state, { name: "UpdateAvailable", release: choice.update, failedDeploys: 0 }, out);
    return;
  }
  const delay = enter(state, { name: "NoNewUpdate" }, out);
  const deadEnd = reply.ok ? deadEndReason(reply.graph, state.booted.payload) : null;
  deny(state, "no-update", reply.ok ? null : now + delay, out, deadEnd);
}

/** Downloads a release, unless it is staged already because only the agent was restarted. */
function deploy(state: ZincatiState, payload: string, now: Micros, out: AgentOut): void {
  if (state.staged?.payload === payload) {
    deployed(state, true, now, out);
    return;
  }
  state.staged = null;
  if (state.download?.payload !== payload) state.download = { payload, receivedBytes: 0 };
  const { sizeBytes } = state.config;
  const offsetBytes = state.download.receivedBytes;
  const id = awaitAnswer(state);
  out.effects.push({ kind: "download", id, url: payload, sizeBytes, offsetBytes });
}

function deployed(state: ZincatiState, ok: boolean, now: Micros, out: AgentOut): void {
  const { phase } = state;
  if (phase.name !== "UpdateAvailable") return;
  const { release } = phase;
  if (ok) {
    state.staged = release;
    enter(state, { name: "UpdateStaged", release, postponements: MAX_POSTPONEMENTS }, out);
    return;
  }
  const failedDeploys = phase.failedDeploys + 1;
  if (failedDeploys < MAX_DEPLOY_ATTEMPTS) {
    const delay = enter(state, { ...phase, failedDeploys }, out);
    deny(state, "deploy", now + delay, out);
    return;
  }
  // The real agent finds the same release again at once.
  if (state.config.profile === "fixed") state.denylist.push(release.payload);
  out.facts.push({ kind: "zincati.abandoned", version: release.version });
  enter(state, { name: "NoNewUpdate" }, out);
}

function lockAnswered(
  state: ZincatiState,
  running: SlotName,
  ok: boolean,
  now: Micros,
  out: AgentOut,
): void {
  const { phase } = state;
  if (phase.name === "Initialized") {
    enter(state, ok ? { name: "ReportedSteady" } : phase, out);
    if (!ok) deny(state, "lock-release", null, out);
  } else if (phase.name === "UpdateStaged") {
    if (ok) finalizeUnlessUsed(state, phase, running, now, out);
    else {
      restorePostponements(state, phase, out);
      deny(state, "fleet-lock", null, out);
    }
  }
}

function finalizeIfOpen(
  state: ZincatiState,
  phase: Staged,
  running: SlotName,
  now: Micros,
  out: AgentOut,
): void {
  const { epoch, strategy } = state.config;
  const seconds = Math.floor((epoch + now) / SECOND);
  if (strategy.kind !== "periodic" || isOpen(strategy.schedule, seconds)) {
    finalizeUnlessUsed(state, phase, running, now, out);
    return;
  }
  restorePostponements(state, phase, out);
  const opens = nextTime(strategy.schedule, true, seconds);
  deny(state, "window", opens === null ? null : opens * SECOND - epoch, out);
}

/**
 * Whenever the strategy refuses, users get all their postponements back. A window that is shorter
 * than these therefore never leads to a reboot while a user stays logged in, except in profile
 * `fixed`.
 */
function restorePostponements(state: ZincatiState, phase: Staged, out: AgentOut): void {
  const isFixed = state.config.profile === "fixed";
  enter(state, isFixed ? phase : { ...phase, postponements: MAX_POSTPONEMENTS }, out);
}

/** Logged-in users delay the reboot by up to ten minutes. A lock is held in the meantime. */
function finalizeUnlessUsed(
  state: ZincatiState,
  phase: Staged,
  running: SlotName,
  now: Micros,
  out: AgentOut,
): void {
  if (state.sessions > 0 && phase.postponements > 0) {
    const delay = enter(state, { ...phase, postponements: phase.postponements - 1 }, out);
    deny(state, "sessions", now + delay, out);
    return;
  }
  const id = awaitAnswer(state);
  const { version } = phase.release;
  out.effects.push({ kind: "finalize", id, slot: otherSlot(running), version });
}

function finalized(
  state: ZincatiState,
  running: SlotName,
  ok: boolean,
  now: Micros,
  out: AgentOut,
): void {
  const { phase } = state;
  if (phase.name !== "UpdateStaged") return;
  if (!ok) {
    deny(state, "finalize", now + enter(state, phase, out), out);
    return;
  }
  finalizeDeployment(state.slots, running, phase.release.version);
  out.facts.push({ kind: "update.slots", running, slots: viewSlots(state.slots) });
  enter(state, { name: "UpdateFinalized", release: phase.release }, out);
}

/**
 * Ends a tick: enters a state, or stays in it, and schedules the next tick. Returns the time until
 * then.
 */
function enter(state: ZincatiState, phase: AgentPhase, out: AgentOut): Micros {
  const before = state.phase.name;
  const status = statusOf(state.phase);
  state.phase = phase;
  if (before !== phase.name) {
    const { version } = "release" in phase ? phase.release : state.booted;
    out.facts.push({ kind: "zincati.state", state: phase.name, version });
    if (statusOf(phase) !== status && phase.name !== "EndState") {
      out.facts.push({ kind: "update.status", status: statusOf(phase), version });
    }
    if (phase.name !== "NoNewUpdate" && phase.name !== "EndState") state.denial = null;
    // After a check without a result, the agent waits as it does after all later ones.
    if (before !== "ReportedSteady" || phase.name !== "NoNewUpdate") return arm(0, out);
  }
  // Ticks of the last state do nothing.
  if (phase.name === "EndState") return 0;
  const isPostponed = phase.name === "UpdateStaged" && phase.postponements < MAX_POSTPONEMENTS;
  if (isPostponed) return arm(POSTPONEMENT, out);
  const period = phase.name === "NoNewUpdate" ? state.config.steadyInterval : REFRESH_PERIOD;
  return arm(pauseOf(period, state.generator), out);
}

/** Returns the time until the next tick: up to 10 % longer than the period. */
export function pauseOf(period: Micros, generator: Generator): Micros {
  const unit = Math.max(Math.floor(period / SECOND / 100), 1) * SECOND;
  return period + nextBelow(generator, 11) * unit;
}

/** Returns update_engine's name for what the agent does, so that all hosts can be shown alike. */
function statusOf({ name }: AgentPhase): UpdateStatus {
  if (name === "UpdateAvailable") return "DOWNLOADING";
  return name === "UpdateStaged" || name === "UpdateFinalized" ? "UPDATED_NEED_REBOOT" : "IDLE";
}

function deny(
  state: ZincatiState,
  rule: AgentDenial["rule"],
  earliest: Micros | null,
  out: AgentOut,
  deadEnd: string | null = null,
): void {
  // A graph server that can't be reached is another reason than one that offers nothing.
  const before = state.denial;
  const isNew = before?.rule !== rule || (before.earliest === null) !== (earliest === null);
  const denial = { rule, earliest, ...(deadEnd === null ? {} : { deadEnd }) };
  state.denial = { allowed: false, ...denial };
  if (isNew || before.deadEnd !== denial.deadEnd)
    out.facts.push({ kind: "zincati.waiting", ...denial });
}

function askLock(state: ZincatiState, purpose: "pre-reboot" | "steady-state", out: AgentOut) {
  const { nodeUuid, group } = state.config.identity;
  const body = JSON.stringify({ client_params: { id: nodeUuid, group } }, null, 2);
  const request = { path: `/v1/${purpose}`, protocol: "true", body };
  const id = awaitAnswer(state);
  out.effects.push({ kind: "fleet-lock-request", id, request, timeout: HTTP_TIMEOUT });
}

function awaitAnswer(state: ZincatiState): number {
  const id = state.nextId;
  state.nextId = id + 1;
  state.awaiting = id;
  return id;
}

/** Whether a reply is the one that the agent waits for. */
function take(state: ZincatiState, id: number): boolean {
  if (id !== state.awaiting) return false;
  state.awaiting = 0;
  return true;
}

function arm(delay: Micros, out: AgentOut): Micros {
  out.effects.push({ kind: "arm-timer", timer: "tick", delay });
  return delay;
}
