import type { Observable } from "rxjs";
import type { Micros } from "../../core/kernel/index.js";
import type { ZoneTable } from "../../core/models/update/index.js";
import type {
  Answer,
  Exchanges,
  Question,
  ServerFact,
  ServerState,
} from "../../core/operate/update-server/index.js";
import { HttpProblem } from "../protocols/web/index.js";

/** A running update service, as its routes see it. */
export interface ServicePort {
  /** Only for reading. Don't keep it, because a failed write replaces it with what is on disk. */
  readonly state: ServerState;
  /** The machine's clock. UTC is `state.service.config.epoch` later. */
  now(): Micros;
  /**
   * Steps the machine at once, and resolves when the answer may be sent. Adds the `zone` of a change.
   *
   * @throws Unavailable
   */
  ask<Kind extends keyof Exchanges>(
    question: Question<Kind> & { kind: Kind },
  ): Promise<Answer<Kind>>;
  /** The machine's facts. Each comes after the answer of its step may be sent. */
  readonly facts: Observable<ServerFact>;
  /** Why grants and changes are refused, in a sentence; null if they are not. */
  readonly problem: string | null;
  /** Resolves with whether this process still serves. If not, another may have changed the state, and nothing of it may be shown. */
  confirm(): Promise<boolean>;
}

/** The part of a service that operators read and change. */
export type OperatorPort = Pick<ServicePort, "state" | "now" | "ask">;

/**
 * The log cannot be written, or this process is a standby. Routes reply with status 503. Nothing was granted or changed, unless
 * the connection to a database was lost during the commit.
 */
export class Unavailable extends HttpProblem {
  constructor(message: string) {
    super(503, message);
  }
}

/** Returns the offsets of a time zone for the years from `start` (UTC); null if there is no such zone. */
export type ZoneLookup = (name: string, start: Micros) => ZoneTable | null;

/** Adds the offsets of the time zone that a group's office hours need, because the machine has no such data. */
export function withZone(question: Question, zones: ZoneLookup, utc: Micros): Question {
  if (question.kind !== "change" || question.change.kind !== "put-group") return question;
  const { officeHours, timezone } = question.change.group.policy;
  const zone = officeHours ? zones(timezone, utc) : null;
  return zone === null ? question : { ...question, zone };
}
