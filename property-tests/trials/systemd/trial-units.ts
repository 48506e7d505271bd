import {
  chance,
  type Generator,
  type Micros,
  nextBelow,
  pick,
  SECOND,
} from "../../../core/kernel/index.js";

/** How the programs of a unit behave. */
export interface Program {
  /** Time until its main program is ready; null if never. */
  readonly readyAfter: Micros | null;
  /** Longest time until its main program exits by itself; null if it doesn't. */
  readonly lasts: Micros | null;
  /** How it may exit. Null: a signal. */
  readonly codes: readonly (number | null)[];
  /** Time from SIGTERM to its exit; null if it ignores SIGTERM. */
  readonly stopTakes: Micros | null;
  /** Longest time that its other commands take. */
  readonly commandTakes: Micros;
  /** How often they fail, in millionths. */
  readonly commandFails: number;
}

export interface DrawnUnit {
  readonly name: string;
  readonly text: string;
  readonly program: Program;
}

const NAMES = "abcdefg";
const HALF = 500_000;
const RARELY = 100_000;

/** Draws services, timers and a target with random dependencies on each other. */
export function drawUnits(g: Generator): DrawnUnit[] {
  const units: DrawnUnit[] = [];
  const count = 3 + nextBelow(g, 5);
  const kinds = pick(g, KINDS);
  for (const letter of NAMES.slice(0, count)) {
    const earlier = units.map(({ name }) => name);
    const name = `${letter}.${chance(g, RARELY) ? "target" : "service"}`;
    const lines = ["[Unit]", ...drawDependencies(g, name, kinds, earlier)];
    if (name.endsWith(".service")) lines.push(...drawStartLimit(g), "[Service]", ...drawService(g));
    units.push({ name, text: `${lines.join("\n")}\n`, program: drawProgram(g) });
  }
  if (chance(g, HALF)) units.push(drawTimer(g, pick(g, units)));
  return units;
}

/** Draws a timer that starts a unit. Its text has the settings that count from an event. */
function drawTimer(g: Generator, { name, program }: DrawnUnit): DrawnUnit {
  const lines = ["[Timer]", `Unit=${name}`, `OnActiveSec=${1 + nextBelow(g, 20)}`];
  for (const key of ["OnBootSec", "OnUnitActiveSec", "OnUnitInactiveSec"]) {
    if (chance(g, HALF)) lines.push(`${key}=${5 + nextBelow(g, 20)}`);
  }
  return { name: "t.timer", text: `${lines.join("\n")}\n`, program };
}

/** Other dependencies can start a unit in spite of Conflicts=, so these are not drawn together. */
const KINDS = [
  ["Conflicts"],
  ["Requires", "BindsTo", "Wants", "PartOf", "Requisite", "PropagatesStopTo"],
  ["Requires", "Wants", "Upholds", "PartOf"],
] as const;

/** Some units come after all others, so that Before= makes no cycles. Targets come after what they need anyway. */
const isLate = (name: string): boolean => /^[bdf]|target$/.test(name);

function drawDependencies(
  g: Generator,
  name: string,
  kinds: (typeof KINDS)[number],
  earlier: readonly string[],
): string[] {
  const lines: string[] = [];
  if (earlier.length > 0 && kinds !== KINDS[0] && chance(g, HALF / 2)) {
    lines.push(`${pick(g, ["OnFailure", "OnSuccess"])}=${pick(g, earlier)}`);
  }
  if (earlier.length > 0 && chance(g, RARELY)) lines.push(`PropagatesReloadTo=${pick(g, earlier)}`);
  if (name.endsWith(".target")) lines.push(`JobTimeoutSec=${2 + nextBelow(g, 10)}`);
  for (const other of earlier) {
    if (chance(g, HALF)) continue;
    lines.push(`${pick<string>(g, kinds)}=${other}`);
    const order = isLate(other) && !isLate(name) ? "Before" : "After";
    if (chance(g, HALF)) lines.push(`${order}=${other}`);
  }
  return lines;
}

function drawStartLimit(g: Generator): string[] {
  if (chance(g, HALF)) return ["StartLimitIntervalSec=0"];
  return [
    `StartLimitIntervalSec=${5 + nextBelow(g, 20)}`,
    `StartLimitBurst=${2 + nextBelow(g, 4)}`,
  ];
}

function drawService(g: Generator): string[] {
  const type = pick(g, ["simple", "simple", "notify", "notify", "forking", "exec", "oneshot"]);
  const lines = [`Type=${type}`, "ExecStart=/bin/main"];
  const restarts = ["no", "always", "on-failure", "on-success", "on-abnormal", "on-abort"];
  if (type === "oneshot") {
    if (chance(g, HALF)) lines.push("RemainAfterExit=yes");
  } else {
    lines.push(`Restart=${pick(g, restarts)}`, `RestartSec=${1 + nextBelow(g, 5)}`);
  }
  for (const key of ["ExecStartPre", "ExecStartPost", "ExecReload", "ExecStop", "ExecStopPost"]) {
    if (chance(g, 3 * RARELY)) lines.push(`${key}=/bin/other`);
    if (chance(g, RARELY / 2)) lines.push(`${key}=/bin/other`);
  }
  if (chance(g, RARELY)) lines.push(`RuntimeMaxSec=${5 + nextBelow(g, 15)}`);
  if (chance(g, HALF)) lines.push(`TimeoutStopSec=${2 + nextBelow(g, 8)}`);
  if (chance(g, HALF)) lines.push(`TimeoutStartSec=${3 + nextBelow(g, 8)}`);
  return lines;
}

function drawProgram(g: Generator): Program {
  return {
    readyAfter: chance(g, RARELY) ? null : nextBelow(g, 4 * SECOND),
    lasts: chance(g, HALF) ? null : (2 + nextBelow(g, 20)) * SECOND,
    codes: pick(g, [[0], [1], [0, 1, null]]),
    stopTakes: chance(g, 2 * RARELY) ? null : nextBelow(g, 3 * SECOND),
    commandTakes: pick(g, [SECOND / 10, SECOND / 10, 3 * SECOND, 3 * SECOND, 60 * SECOND]),
    commandFails: pick(g, [0, RARELY, 3 * RARELY]),
  };
}
