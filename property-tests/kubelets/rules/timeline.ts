/** What happened to the pods, in a form that is the same for real and for simulated kubelets. */
import { AGENT } from "./pods.js";

/** What the API shows of a pod counts as the events of a container with this name. */
export const API = "api";
const TOLERANCE_SECONDS = 2;
const FIRST_BACK_OFF_SECONDS = 10;

export interface Observation {
  /** In seconds, on any clock that all observations share. */
  readonly at: number;
  readonly pod: string;
  readonly container: string;
  /** Those of the API are `created`, `ready`, `unready`, `deleted` and `gone`. */
  readonly event: string;
}

/** By `POD/CONTAINER`, its events as `SECONDS EVENT`. The seconds count from the pod's creation, its deletion, or the end of a back-off. */
export type Timelines = Record<string, string[]>;

/** Reads the file of a node. The agent runs on all nodes, so only that of the first one counts. */
export function notesIn(lines: readonly string[], node: string): Observation[] {
  return lines.flatMap((line) => {
    const [at, name = "", container = "", ...words] = line.split(" ");
    const pod = name.startsWith(AGENT) ? AGENT : name;
    if (line === "" || (pod === AGENT && node !== "node-1")) return [];
    return { at: Number(at), pod, container, event: words.join(" ") };
  });
}

/**
 * A kubelet looks at a container in its back-off only every 10 to 15 s, at random, so two real runs differ by more than the tolerance.
 * Such a start is therefore named by the back-off that it fits, which is 10 s for a wait of 10 to 18 s, and 20 s for one of 20 to 33 s.
 */
function restartAfter(seconds: number): string {
  const backOff =
    FIRST_BACK_OFF_SECONDS * 2 ** Math.floor(Math.log2(seconds / FIRST_BACK_OFF_SECONDS));
  const fits = seconds <= 1.5 * backOff + 3;
  return fits ? `start after a back-off of ${backOff} s` : `start after ${seconds.toFixed(1)} s`;
}

export function timelinesOf(observations: readonly Observation[]): Timelines {
  const timelines = new Map<string, string[]>();
  const origins = new Map<string, Observation>();
  const exitedAt = new Map<string, number>();
  for (const each of [...observations].sort((a, b) => a.at - b.at)) {
    const { at, pod, container, event } = each;
    const name = `${pod}/${container}`;
    if (event.startsWith("exit")) exitedAt.set(name, at);
    const wait = event === "start" ? at - (exitedAt.get(name) ?? at) : 0;
    const isLate = wait >= FIRST_BACK_OFF_SECONDS;
    if (event === "created" || event === "deleted" || isLate || !origins.has(pod))
      origins.set(pod, each);
    const origin = origins.get(pod) ?? each;
    // The status of a pod that is being deleted races with its removal.
    if (event === "created" || (origin.event === "deleted" && event.endsWith("ready"))) continue;
    const lines = timelines.get(name) ?? [];
    timelines.set(name, lines);
    if (event === "alive" && lines.at(-1)?.endsWith("SIGKILL")) lines.pop();
    const words = isLate ? restartAfter(wait) : event === "alive" ? "SIGKILL" : event;
    lines.push(`${(at - origin.at).toFixed(1)} ${words}`);
  }
  return Object.fromEntries([...timelines].sort(([a], [b]) => (a < b ? -1 : 1)));
}

const eventsOf = (lines: readonly string[]): string =>
  lines.map((line) => line.replace(/^\S+ /, "")).join();

/** The greatest difference of times, or Infinity if the events or their order differ. */
function distance(name: string, real: readonly string[], simulated: readonly string[]): number {
  if (eventsOf(real) !== eventsOf(simulated)) return Infinity;
  // Its second start follows a reboot, which the two worlds do at different times.
  if (name.startsWith(`${AGENT}/`)) return 0;
  return Math.max(
    ...real.map((line, i) => Math.abs(parseFloat(line) - parseFloat(simulated[i] ?? ""))),
  );
}

/** One text for each container whose events differ in their order, or by more than the tolerance. */
export function differences(real: Timelines, simulated: Timelines): string[] {
  return Object.keys({ ...real, ...simulated }).flatMap((name) => {
    const [theirs, ours] = [real[name] ?? [], simulated[name] ?? []];
    if (distance(name, theirs, ours) <= TOLERANCE_SECONDS) return [];
    return `${name}\n  real:      ${theirs.join(", ")}\n  simulated: ${ours.join(", ")}`;
  });
}
