/** The faults that are aimed at steps. `sim/daemons` carries them out for daemons alone, and `StepFaults` the nemesis for hosts. */
import * as z from "zod";
import { countSpan } from "../schema/fields.js";
import { defineFault } from "./define.js";
import { amount, choice, flag } from "./parameters.js";
import { CLUSTER, HOST } from "./targets.js";

/** What a fault at a step can do. */
export const DEEDS = [
  "drop",
  "delay",
  "repeat",
  "block",
  "slow",
  "isolate",
  "cut",
  "split",
  "pause",
  "stall",
  "stall-and-crash",
  "crash",
  "kill",
] as const;

export type Deed = (typeof DEEDS)[number];

const count = (key: string, about: string) =>
  amount(
    key,
    z.int().min(0).default(0).describe(about),
    countSpan.prefault("0..999999").describe(about),
    String,
  );

function refuse({ kind }: { readonly kind: string }): never {
  throw new RangeError(
    `the fault ${kind} needs daemons alone: no etcd, no OS, and only requests in the timeline`,
  );
}

/** Jepsen's name for the part of a test that makes faults. A check records those, and shrinks and reports them in its place. */
export const nemesis = defineFault({
  kind: "nemesis",
  about: "Short faults that are aimed at each kind of step of hosts or daemons",
  on: CLUSTER,
  parameters: { draw: count("draw", "Number from which it draws its faults") },
  shrinks: [],
  begin: refuse,
});

export const atStep = defineFault({
  kind: "at-step",
  about: "A fault that begins at a daemon's next step of one kind",
  on: HOST,
  parameters: {
    step: count("step", "The kind of step, as a check prints it"),
    does: choice("does", DEEDS, "What it does"),
    draw: count("draw", "Number from which it draws its messages or links"),
    anyHost: flag(
      "any_host",
      "Whether a step on another host counts too",
      "Probability that a step on another host counts too",
    ),
  },
  shrinks: [],
  begin: refuse,
});
