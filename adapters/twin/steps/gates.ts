import { type Micros, SECOND, unreachable } from "../../../core/kernel/index.js";
import type { Gate, GateResult } from "../../../core/operate/rollout/index.js";
import { listNames } from "../../../core/text/words/index.js";
import { shellWord } from "../../clients/ssh/index.js";
import { quotableMessage } from "../status/index.js";
import { hasTimedOut, limitedScript } from "./limited.js";

/** Names a gate as a policy does. */
export function gateName({ kind, ...gate }: Gate): string {
  const values: Partial<Record<Gate["kind"], string | number>> = gate;
  return quotableMessage(`${kind} ${values[kind]}`);
}

/** A script that fails unless the gate passes, and the words for that. */
function testOf(gate: Gate): { readonly script: string; readonly problem: string } {
  switch (gate.kind) {
    case "unit": {
      const unit = shellWord(gate.unit);
      const script = `systemctl is-active -- ${unit}
systemctl show --all -p Id -p LoadState -p ActiveState -p NRestarts -p ExecMainStartTimestampMonotonic -- ${unit}; echo "Uptime=$(cat /proc/uptime)"`;
      return { script, problem: `${gate.unit} is not active` };
    }
    case "port": {
      // 0A is the state LISTEN.
      const port = gate.port.toString(16).toUpperCase().padStart(4, "0");
      const script = `grep -qsE ':${port} [0:]+ 0A ' /proc/net/tcp /proc/net/tcp6`;
      return { script, problem: `nothing listens on port ${gate.port}` };
    }
    case "url": {
      const url = shellWord(gate.url);
      const script = `if command -v curl >/dev/null; then curl -fsS -m 10 -o /dev/null ${url}; else wget -q -T 10 -O /dev/null ${url}; fi`;
      return { script, problem: `${gate.url} fails` };
    }
    case "command":
      return { script: gate.command, problem: `the command \`${gate.command}\` fails` };
    default:
      return unreachable(gate);
  }
}

const STARTED = "ExecMainStartTimestampMonotonic";

const numberOf = (text: string, key: string): number =>
  Number(new RegExp(`^${key}=([\\d.]+)`, "m").exec(text)?.[1] ?? 0);

/** Reads the restarts from the output of a unit's gate. A glob may match several units. */
export function restartsIn(output: string): Pick<GateResult, "restarts"> {
  const units = output.split("\n\n").filter((unit) => numberOf(unit, "NRestarts") > 0);
  if (units.length === 0) return {};
  const count = units.reduce((sum, unit) => sum + numberOf(unit, "NRestarts"), 0);
  return { restarts: { count, ago: sinceLastStart(output, units) } };
}

/** A start by hand sets `NRestarts` to 0, so only its time shows it. Units without a process have none. */
function startIn(output: string): Pick<GateResult, "startedAgo"> {
  const units = output.split("\n\n").filter((unit) => numberOf(unit, STARTED) > 0);
  return units.length === 0 ? {} : { startedAgo: sinceLastStart(output, units) };
}

function sinceLastStart(output: string, units: readonly string[]): Micros {
  const last = Math.max(...units.map((unit) => numberOf(unit, STARTED)));
  return Math.max(0, Math.round(numberOf(output, "Uptime") * SECOND) - last);
}

/** A script that asks a gate. One that runs out of time has failed. */
export function gateScript(gate: Gate, timeoutMs: number): string {
  return `${limitedScript(testOf(gate).script, timeoutMs)}\nprintf '%s\\n' "$out"; exit $code`;
}

/** Reads the exit code and the output of `gateScript`. */
export function gateResult(gate: Gate, code: number, output: string): GateResult {
  const failed = (reason: string): GateResult => ({
    problem: gateProblem(gate, reason),
    ...(hasTimedOut(reason) && { isTimedOut: true }),
  });
  if (code !== 0) return failed(output.trim().split("\n").at(-1) ?? "");
  if (gate.kind !== "unit") return { problem: "" };
  const down = inactiveIn(output);
  return down.length > 0
    ? failed(listNames(down))
    : { problem: "", ...restartsIn(output), ...startIn(output) };
}

export function gateProblem(gate: Gate, reason: string): string {
  return quotableMessage(testOf(gate).problem) + (reason && `: ${quotableMessage(reason)}`);
}

/** `is-active` succeeds if any unit of a pattern is active, so each one's state is read too. */
function inactiveIn(output: string): string[] {
  const down = output.split("\n\n").flatMap((unit) => {
    const [id, load, state = "active"] = ["Id", "LoadState", "ActiveState"].map(
      (key) => new RegExp(`^${key}=(.*)`, "m").exec(unit)?.[1],
    );
    // systemd also lists units that others only mention, and those that are switched off for good.
    const isAbsent = state === "inactive" && (load === "not-found" || load === "masked");
    return isAbsent || ["active", "reloading", "refreshing"].includes(state)
      ? []
      : `${id} (${state})`;
  });
  return down.sort();
}
