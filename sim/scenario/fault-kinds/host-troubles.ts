import * as z from "zod";
import type { Trouble } from "../../../core/host/index.js";
import type { NodeIndex } from "../../../core/kernel/index.js";
import { oneOrMore, positiveDuration, positiveDurationSpan, unitGlob } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import type { Stage } from "../stage.js";
import { writeDuration } from "../values/quantity.js";
import { defineFault } from "./define.js";
import { hasProcess } from "./kill-process.js";
import { amount, flag, oneOf, type Parameter, writeUnit } from "./parameters.js";
import { HOST } from "./targets.js";

/** Gives a host a trouble, which its programs then run into. Returns the function that ends it. */
export function trouble(world: Stage, host: NodeIndex, trouble: Trouble): () => void {
  world.deliver(host, { kind: "begin-trouble", trouble }, -1);
  return () => world.deliver(host, { kind: "end-trouble", id: trouble.id }, -1);
}

/** A unit or a glob. One that is optional is "" if it is left out. */
function unit(about: string, isOptional = false): Parameter<string, readonly string[]> {
  const list = oneOrMore(unitGlob);
  return {
    ...oneOf("unit", json.text, writeUnit),
    budgetKey: "units",
    plan: (isOptional ? unitGlob.default("") : unitGlob).describe(about),
    budget: (isOptional ? list.default([""]) : list).describe(`${about}; each fault draws one`),
  };
}

const writer = unit("Units that exit if they cannot write, besides etcd", true);

/** Writes to the root file system fail with ENOSPC. */
export const diskFull = defineFault({
  kind: "disk-full",
  about: "The root file system is full: etcd exits at its next write, and updates may fail",
  on: HOST,
  parameters: { unit: writer },
  aims: true,
  halts: true,
  mayLast: true,
  silences: true,
  begin: ({ id, kind, host, unit }, world) => trouble(world, host, { id, kind, unit }),
});

/** Writes to the disk fail with EIO. What is on it stays intact. */
export const diskError = defineFault({
  kind: "disk-error",
  about: "Writes to the disk fail with I/O errors: etcd exits at its next write, and updates fail",
  on: HOST,
  parameters: { unit: writer },
  aims: true,
  halts: true,
  mayLast: true,
  silences: true,
  begin: ({ id, kind, host, unit }, world) => trouble(world, host, { id, kind, unit }),
});

/** The kernel of an update cannot be installed. */
export const bootFull = defineFault({
  kind: "boot-full",
  about: "/boot has no room for the kernel of an update",
  on: HOST,
  begin: ({ id, kind, host }, world) => trouble(world, host, { id, kind }),
});

/** The last step of an update fails: update_engine's postinst, or rpm-ostree's finalization. */
export const finalizeFails = defineFault({
  kind: "finalize-fails",
  about: "A downloaded update cannot be made the next to boot",
  on: HOST,
  parameters: {
    atShutdown: flag(
      "at_shutdown",
      "Fedora CoreOS: whether it fails only during the shutdown, so that the old release boots again",
      "Fedora CoreOS: probability that it fails only during the shutdown",
    ),
  },
  begin: ({ id, kind, host, atShutdown }, world) => trouble(world, host, { id, kind, atShutdown }),
});

const port = z.int().min(1).max(65_535);

/** Another program takes a port as soon as it is free. A process that listens on it keeps it until it ends. */
export const portInUse = defineFault({
  kind: "port-in-use",
  about: "Another program takes a port when it is free, so that its owner cannot start again",
  on: HOST,
  parameters: {
    port: {
      ...oneOf("port", port, String),
      budgetKey: "ports",
      plan: port.describe("The port, such as 2379"),
      budget: oneOrMore(port).describe("Ports, of which each fault draws one"),
    },
    unit: unit("Units that listen on it, besides etcd and containers", true),
  },
  downUntil: (_, __, end) => end,
  silences: true,
  begin: ({ id, kind, host, port, unit }, world) => trouble(world, host, { id, kind, port, unit }),
});

const AFTER = "Time from the start of each new process until it is killed too";

/** The kernel kills the main process of a unit, and while the fault lasts each new one. */
export const outOfMemory = defineFault({
  kind: "out-of-memory",
  about: "The kernel kills a unit's main process for memory, and each new one",
  on: HOST,
  parameters: {
    unit: unit("Unit whose process is killed, or a glob"),
    after: {
      ...amount(
        "after",
        positiveDuration.prefault("5s").describe(AFTER),
        positiveDurationSpan.prefault("5s").describe(AFTER),
        writeDuration,
      ),
      simpler: () => [],
    },
    limit: flag(
      "limit",
      "Whether the unit reaches its own limit, rather than the host running out of memory",
      "Probability that the unit reaches its own limit",
    ),
  },
  aims: true,
  halts: true,
  silences: true,
  hasTarget: hasProcess,
  begin: ({ id, kind, host, unit, after, limit }, world) =>
    trouble(world, host, { id, kind, unit, after, limit }),
});

/** A unit stays active, but its process does nothing. When the fault ends, an operator kills it and restarts the unit. */
export const hang = defineFault({
  kind: "hang",
  about: "A unit stays active, but its process does nothing until it is restarted",
  on: HOST,
  parameters: { unit: unit("Unit whose process hangs, or a glob") },
  hasTarget: hasProcess,
  aims: true,
  halts: true,
  mayLast: true,
  silences: true,
  begin: ({ id, kind, host, unit }, world) => trouble(world, host, { id, kind, unit }),
});
