import {
  type Bugs,
  createGenerator,
  type Generator,
  nextBelow,
  pick,
} from "../../../../kernel/index.js";
import { observingWithin, type RaftBug, RaftPanic } from "../../../../models/raft/index.js";
import { Echoes } from "./echoes.js";
import { happen, MODELLED, optionsOf } from "./events.js";
import { createGroup, type Group, violationsOf } from "./group.js";

/** Number of trials. All of them hold with a Raft without mistakes. */
export const RAFT_TRIALS = 250;

const EVENTS = 1500;

/**
 * Puts a Raft group without etcd through random messages, crashes and membership changes, and compares each call with the
 * model of the rules. Its appends and windows are tiny and its configurations may be joint, which etcd's never are.
 * Returns the first difference, or null.
 */
export function tryRaft(seed: number, plantedBugs?: Bugs<RaftBug>): string | null {
  return observingWithin(() => runTrial(seed, plantedBugs));
}

function runTrial(seed: number, plantedBugs: Bugs<RaftBug> | undefined): string | null {
  const generator = createGenerator(seed, "raft");
  const size = pick(generator, [3, 3, 4, 5]);
  const options = optionsOf(size, nextBelow(generator, 512) & MODELLED, "in-place", seed);
  const config = plantedBugs === undefined ? options.config : { ...options.config, plantedBugs };
  const kinds = drawKinds(generator);
  const draw = (): number => nextBelow(generator, 1000);
  const group = createGroup({ ...options, config });
  const echoes = new Echoes(group, generator);
  let panic: string | null = null;
  try {
    for (let i = 0; i < EVENTS; i++) {
      happen(group, [pick(generator, kinds), draw(), draw()]);
      echoes.listen();
      if (i % 8 === 0) echoes.repeat();
      else if (i % 8 === 4) echoes.shorten();
      else if (i % 32 === 2) echoes.sendSnapshot();
    }
  } catch (error) {
    if (!(error instanceof RaftPanic)) throw error;
    panic = `a member panicked: ${error.message}`;
  }
  const wrong = firstDifference(group) ?? panic ?? violationsOf(group)[0]?.detail;
  return wrong === undefined ? null : `in trial ${seed} of ${size} members, ${wrong}`;
}

/** The kinds of events of a trial. Each is left out, or up to five times as likely as usual (swarm testing). */
function drawKinds(generator: Generator): number[] {
  return Array.from({ length: 100 }, (_, kind) =>
    Array<number>(pick(generator, [0, 1, 1, 1, 5])).fill(kind),
  ).flat();
}

function firstDifference({ judges }: Group): string | null {
  return judges.find(({ difference }) => difference !== null)?.difference?.detail ?? null;
}
