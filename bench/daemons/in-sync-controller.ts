/** The controller of the brokers in in-sync.ts. It owns the set of in-sync replicas (ISR), and picks the leader from it. Its arguments are the brokers. */
import type { DaemonDefinition } from "../../check/index.js";
import * as io from "./outbox.js";

export interface Assignment {
  /** Rises with every change. */
  readonly version: number;
  /** Rises with every new leader. */
  readonly epoch: number;
  readonly leader: string;
  readonly isr: readonly string[];
}

export type ControlMessage =
  | { kind: "heartbeat" }
  | { kind: "alter-isr"; version: number; isr: readonly string[] }
  | { kind: "assignment"; assignment: Assignment };

interface Controller {
  readonly brokers: readonly string[];
  readonly alive: Set<string>;
  readonly outbox: io.Outbox<ControlMessage>;
  assignment: Assignment;
}

type Out = io.Out<ControlMessage, io.Numbered<{ assignment: Assignment }>>;

const SESSION_MS = 2000;

function assign(s: Controller, out: Out, isr: readonly string[]): void {
  const { version, epoch, leader } = s.assignment;
  const assignment = isr.includes(leader)
    ? { version: version + 1, epoch, leader, isr }
    : { version: version + 1, epoch: epoch + 1, leader: isr[0] as string, isr };
  s.assignment = assignment;
  io.store(s.outbox, out, { assignment });
  for (const to of s.brokers) io.sendSynced(s.outbox, out, to, { kind: "assignment", assignment });
}

export const controller: DaemonDefinition<
  Controller,
  ControlMessage,
  io.Numbered<{ assignment: Assignment }>
> = {
  program: "controller",
  create({ stored, argv }) {
    const brokers = argv.slice(1);
    const first = { version: 1, epoch: 1, leader: brokers[0] as string, isr: brokers };
    return {
      brokers,
      alive: new Set(brokers),
      outbox: io.emptyOutbox(),
      assignment: stored?.assignment ?? first,
    };
  },
  step(s, stimulus, _now, out) {
    if (stimulus.kind === "start") {
      for (const broker of s.brokers) io.after(out, SESSION_MS, broker);
    } else if (stimulus.kind === "timer") s.alive.delete(stimulus.timer);
    else if (stimulus.kind === "stored") io.release(s.outbox, out, stimulus.value.write);
    else if (stimulus.kind === "message") {
      const { from, message } = stimulus;
      s.alive.add(from);
      io.after(out, SESSION_MS, from);
      if (message.kind === "alter-isr" && message.version === s.assignment.version)
        assign(s, out, message.isr);
      else io.sendSynced(s.outbox, out, from, { kind: "assignment", assignment: s.assignment });
    }
    // The ISR never becomes empty, because only its members are known to have all committed records.
    const living = s.assignment.isr.filter((broker) => s.alive.has(broker));
    if (living.length > 0 && living.length < s.assignment.isr.length) assign(s, out, living);
  },
};
