import { globMatches, type Micros, nextBetween } from "../kernel/index.js";
import type { ExecProcess } from "../models/systemd/index.js";
import { otherSlot } from "../models/update/index.js";
import { armTimer, type HostStep } from "./context.js";
import type { DaemonName, HostDefect } from "./state.js";

/** Returns the defects of the running release. */
export function currentDefects(step: HostStep): readonly HostDefect[] {
  const { running, slots, config } = step.host;
  const version = running === null ? null : slots[running].version;
  if (running === null || version === null) return [];
  const before = slots[otherSlot(running)].version ?? "";
  const defects = config.defects[version] ?? [];
  return defects.filter(({ comingFrom }) => comingFrom?.includes(before) ?? true);
}

/** Arms a timer for each defect of the running release that affects this process. */
export function armDefects(step: HostStep, child: ExecProcess, name: DaemonName | undefined): void {
  if (child.role !== "main") return;
  for (const [index, defect] of currentDefects(step).entries()) {
    if (defect.kind === "panic-on-boot" || !strikes(defect.target, child.unit, name)) continue;
    const delay = strikesAfter(step, defect);
    const timer = `defect:${index}:${child.pid}:${child.unit}`;
    armTimer(step, "host", { kind: "arm-timer", timer, delay });
  }
}

/** Draws the time until a defect shows, for a process or boot that begins now. */
export function strikesAfter(step: HostStep, { after, from = 0 }: HostDefect): Micros {
  return Math.max(drawRange(step, after), from - step.now);
}

function drawRange(step: HostStep, range: readonly [Micros, Micros]): Micros {
  const [low, high] = range;
  return low >= high ? low : nextBetween(step.host.generator, low, high);
}

/** Whether a defect's target names a unit or its daemon. */
export function strikes(target: string, unit: string, name: DaemonName | undefined): boolean {
  const bare = unit.replace(/\.[a-z]+$/, "");
  return [unit, bare, name ?? ""].some((candidate) => globMatches(target, candidate));
}
