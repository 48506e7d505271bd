import { because, plain, type Rows } from "./row.js";

/** Facts of fleetd. */
export const FLEET: Rows<"fleet"> = {
  "fleet.engine-leader": {
    about: "A machine's engine took the lease and schedules units",
    line: ({ text }) => text("machine"),
  },
  "fleet.engine-lost": {
    about: "A machine's engine lost the lease",
    sentence: ({ host }) => `the engine of fleet on ${host} lost its lease`,
  },
  "fleet.exited": plain("fleetd exited"),
  "fleet.fenced": plain("An agent stopped its units before its presence expires (profile `fixed`)"),
  "fleet.grpc-serving": plain("An engine serves the registry from memory (`enable_grpc`)"),
  "fleet.presence-lost": {
    about: "fleetd could not renew its presence in etcd, and stops its components",
    sentence: ({ host }) => `fleet on ${host} could not renew its registration in etcd`,
  },
  "fleet.registered": plain("A machine wrote its presence to etcd"),
  "fleet.registry-engine": plain("Registry calls now go to the leading engine (`enable_grpc`)"),
  "fleet.registry-etcd": plain("Registry calls go to etcd again (`enable_grpc`)"),
  "fleet.reloaded": plain("fleetd read its configuration again"),
  "fleet.scheduled": {
    about: "The engine placed a unit on a machine",
    line: ({ text }) => `${text("unit")} to ${text("machine")}${because(text("reason"))}`,
    sentence: ({ text }) => `fleet placed ${text("unit")} on ${text("machine")}`,
  },
  "fleet.task": {
    about: "An agent completed a task, such as starting a unit",
    line: ({ text }) => `${text("task")} ${text("unit")}`.trimEnd() + because(text("reason")),
    sentence: ({ host, text }) =>
      `fleet on ${host}: ${text("task")} ${text("unit")} (${text("reason")})`,
  },
  "fleet.task-failed": {
    about: "A task of an agent failed",
    sentence: ({ host, text }) =>
      `fleet on ${host} could not start ${text("unit")}: ${text("error")}`,
  },
  "fleet.unit-state": {
    about: "An agent published the changed state of a unit",
    line: ({ text }) => `${text("unit")} ${text("active")} (${text("sub")})`,
  },
  "fleet.unloaded-all": {
    about: "An agent found its presence missing and unloads its units (profile `faithful`)",
    sentence: ({ host }) =>
      `fleet on ${host} found its registration in etcd gone, and stopped all its units`,
  },
  "fleet.unscheduled": {
    about: "The engine took a unit from a machine",
    line: ({ text }) => `${text("unit")} from ${text("machine")}${because(text("reason"))}`,
    sentence: ({ names, text }) =>
      isMachineGone(text("reason"))
        ? `fleet gave the units of ${text("machine")} to other machines, because it was gone`
        : `fleet took ${text("unit")} from ${text("machine")}: ${names.inText(text("reason"))}`,
  },
};

/** Whether the reason of `fleet.unscheduled` is that the machine's presence has ended. */
export const isMachineGone = (reason: string): boolean => /went away/.test(reason);

/** Whether the reason of `fleet.unscheduled` is that somebody has stopped or destroyed the unit. */
export const isDeliberate = (reason: string): boolean =>
  /target.?state|destroy|inactive|operator/i.test(reason);

/** Whether the reason of `fleet.task` is that somebody has stopped the unit through fleet's API. */
export const isStoppedOnRequest = (reason: string): boolean =>
  /desired state is (?:loaded|inactive)/.test(reason);

/** Whether the reason of `link.down` is that the agent of `orrery drive` has ended, and not the host. */
export const isAgentExit = (reason: string): boolean => reason.startsWith("fleetd exited");
