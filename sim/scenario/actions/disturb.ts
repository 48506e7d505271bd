import * as z from "zod";
import { duration, hosts, positiveCount, positiveDuration, text } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import { DISTURBANCES, DRIVER_COMMANDS, defineAction } from "./define.js";

/** A fault at a fixed time seldom falls between a driver's look and its step, so this one waits for a command. */
export const disturbRollout = defineAction({
  kinds: ["disturb-rollout"],
  about: "Begin a fault at the moment when a command of a rollout's driver reaches a host",
  keys: {
    command: z.enum(DRIVER_COMMANDS).describe("Step, hook or gate that the fault waits for"),
    nth: positiveCount.prefault(1).describe("Which of these commands, counted from now"),
    hosts: hosts.default(["*"]).describe("Hosts whose commands count. Default: all"),
    fault: z.enum(DISTURBANCES).describe("What happens"),
    lasts: positiveDuration.prefault("1m").describe("How long the fault lasts"),
    unit: text.optional().describe("Unit that stop-peer stops on the next of the hosts"),
    delay: duration.prefault("0s").describe("Time by which the reply to that command is late"),
  },
  fields: {
    command: z.enum(DRIVER_COMMANDS),
    nth: z.int().min(1),
    hosts: json.nodes,
    fault: z.enum(DISTURBANCES),
    lasts: json.duration,
    unit: json.text.optional(),
    delay: json.micros,
  },
  resolve({ fault, unit }, { source, path }) {
    if ((fault === "stop-peer") !== (unit !== undefined)) {
      source.report(
        [...path, "fault"],
        "E_SCENARIO_VALUE",
        `${fault} ${unit === undefined ? "without" : "with"} a unit`,
        "a unit for stop-peer, and for no other fault",
        unit === undefined ? "Add the key unit." : "Remove the key unit.",
      );
    }
    return {};
  },
  perform: (action, _, { drivers }) => drivers.disturb(action),
});
