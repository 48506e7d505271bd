import { type Machine, type Micros, SECOND, unreachable } from "../../../kernel/index.js";
import { isUpdating, nextNode, retryAt } from "./operator-decision.js";
import type {
  Node,
  NodeAction,
  OperatorConfig,
  OperatorEffect,
  OperatorFact,
  OperatorOut,
  OperatorState,
  OperatorStimulus,
} from "./operator-state.js";

/** Pauses of brupop's controller and of its agent on each node. */
const CONTROLLER_PAUSE = 2 * SECOND;
const AGENT_PAUSE = 5 * SECOND;

/**
 * The operator that updates the nodes of a cluster (bottlerocket-update-operator 1.x, "brupop").
 * For one node after the other it writes the update, drains the node, reboots it, and lets work
 * return.
 *
 * Nothing has a deadline. A node whose work cannot be moved, or that never comes back, stops the
 * rollout. After a rollback the node is drained once more, because the operator finds the old
 * version and tries to reboot again. Only then does it count as failed, and the same version is
 * tried again later.
 *
 * The agents on the nodes are part of this machine. Sources:
 * controller/src/{controller,statemachine}.rs and agent/src/agentclient.rs at 2fcbeb1.
 */
export const updateOperator: Machine<
  OperatorConfig,
  OperatorState,
  OperatorStimulus,
  OperatorFact,
  OperatorEffect
> = {
  name: "brupop",

  create: (config) => ({
    config,
    nodes: new Map(),
    actAt: null,
    nextId: 1,
  }),

  step(state, stimulus, now, out) {
    switch (stimulus.kind) {
      case "report":
        reported(state, stimulus, now, out);
        return;
      case "result": {
        const node = state.nodes.get(stimulus.node);
        if (node?.action == null || node.awaiting !== stimulus.id) return;
        finished(state, node, node.action, stimulus.error, now, out);
        return;
      }
      case "timer": {
        if (stimulus.timer === "act") {
          state.actAt = null;
          act(state, now, out);
          return;
        }
        const node = state.nodes.get(stimulus.timer.slice(AGENT_TIMER.length));
        if (node !== undefined && node.action === null) work(state, node, now, out);
        return;
      }
      default:
        unreachable(stimulus);
    }
  },
};

const AGENT_TIMER = "agent/";

function reported(
  state: OperatorState,
  report: Extract<OperatorStimulus, { kind: "report" }>,
  now: Micros,
  out: OperatorOut,
): void {
  const { node: name, running } = report;
  let node = state.nodes.get(name);
  if (node === undefined) {
    node = {
      name,
      version: running,
      target: running,
      step: "idle",
      goal: "idle",
      goalVersion: running,
      action: null,
      awaiting: 0,
      failures: 0,
      failedAt: 0,
    };
    state.nodes.set(name, node);
  }
  node.version = running;
  node.target = report.status === "IDLE" ? running : report.version;
  if (report.started) {
    // The agent has started again, and looks at what it has to do.
    node.action = null;
    if (node.step !== node.goal) wakeAgent(node, out);
  }
  if (!isUpdating(node) && node.target !== running) actAt(state, now + CONTROLLER_PAUSE, now, out);
}

/** Sets the timer of the controller, unless it fires earlier anyway. */
function actAt(state: OperatorState, at: Micros, now: Micros, out: OperatorOut): void {
  if (state.actAt !== null && state.actAt <= at) return;
  state.actAt = at;
  out.effects.push({ kind: "arm-timer", timer: "act", delay: at - now });
}

function wakeAgent(node: Node, out: OperatorOut): void {
  const timer = `${AGENT_TIMER}${node.name}`;
  out.effects.push({ kind: "arm-timer", timer, delay: AGENT_PAUSE });
}

/**
 * The controller: gives the nodes that have reached their goal the next one, then begins with
 * another node.
 */
function act(state: OperatorState, now: Micros, out: OperatorOut): void {
  for (const node of state.nodes.values()) {
    if (node.step === "failed" && node.goal !== "idle") setGoal(node, "idle", out);
    else if (isUpdating(node) && node.step === node.goal) setGoal(node, FOLLOWING[node.step], out);
  }
  const next = nextNode(state, now);
  if (next !== null) {
    next.goalVersion = next.target;
    setGoal(next, "staged", out);
    actAt(state, now + CONTROLLER_PAUSE, now, out);
    return;
  }
  const retries = [...state.nodes.values()]
    .filter((node) => !isUpdating(node) && node.failures > 0 && node.target !== node.version)
    .map(retryAt)
    .filter((at) => at > now);
  if (retries.length > 0) actAt(state, Math.min(...retries), now, out);
}

const FOLLOWING = {
  idle: "staged",
  staged: "rebooted",
  rebooted: "monitored",
  monitored: "idle",
} as const;

function setGoal(node: Node, goal: Node["goal"], out: OperatorOut): void {
  node.goal = goal;
  wakeAgent(node, out);
}

/** The agent: begins what leads to the node's goal. */
function work(state: OperatorState, node: Node, now: Micros, out: OperatorOut): void {
  if (node.step === node.goal) return;
  switch (node.goal) {
    case "staged":
      begin(state, node, "prepare", out);
      return;
    case "rebooted":
      begin(state, node, node.version === node.goalVersion ? "uncordon" : "drain", out);
      return;
    case "monitored":
      begin(state, node, "uncordon", out);
      return;
    case "idle":
      if (node.step === "failed") begin(state, node, "uncordon", out);
      else reached(state, node, now, out);
      return;
    default:
      unreachable(node.goal);
  }
}

function begin(state: OperatorState, node: Node, action: NodeAction, out: OperatorOut): void {
  const id = state.nextId;
  state.nextId = id + 1;
  node.action = action;
  node.awaiting = id;
  const { name } = node;
  if (action === "drain" || action === "uncordon")
    out.effects.push({ kind: action, node: name, id });
  else out.effects.push({ kind: "command", node: name, id, command: action });
}

function finished(
  state: OperatorState,
  node: Node,
  action: NodeAction,
  error: string | null,
  now: Micros,
  out: OperatorOut,
): void {
  if (error === "busy") {
    node.action = null;
    wakeAgent(node, out);
    return;
  }
  if (error !== null) {
    failed(state, node, action, error, now, out);
    return;
  }
  switch (action) {
    case "prepare":
      begin(state, node, "activate", out);
      return;
    case "drain":
      begin(state, node, "reboot", out);
      return;
    case "reboot":
      // The node's next report continues.
      return;
    case "uncordon":
    case "activate":
      reached(state, node, now, out);
      return;
    default:
      unreachable(action);
  }
}

function reached(state: OperatorState, node: Node, now: Micros, out: OperatorOut): void {
  if (node.step === "monitored") node.failures = 0;
  node.action = null;
  node.step = node.goal;
  const { name, step, version } = node;
  out.facts.push({ kind: "brupop.step", node: name, step, version });
  actAt(state, now + CONTROLLER_PAUSE, now, out);
}

function failed(
  state: OperatorState,
  node: Node,
  action: NodeAction,
  error: string,
  now: Micros,
  out: OperatorOut,
): void {
  node.action = null;
  node.step = "failed";
  node.failures += 1;
  node.failedAt = now;
  out.facts.push({
    kind: "brupop.failed",
    node: node.name,
    action,
    error,
    retryAt: retryAt(node),
  });
  if (node.goal === "idle") wakeAgent(node, out);
  actAt(state, now + CONTROLLER_PAUSE, now, out);
}
