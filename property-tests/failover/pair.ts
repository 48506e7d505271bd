import { type Reply, type Sent, send } from "../../adapters/protocols/web/testing/client.js";
import {
  type StartedService,
  startUpdateService,
} from "../../adapters/update-service/testing/process.js";
import { type Relay, startRelay } from "../live/postgres-front.js";
import { until } from "../live/until.js";

/** Files end and are deleted often, so that faults also strike there. */
const FLAGS = ["--max-rate", "0", "--snapshot-after", "1000", "--keep", "2MB"];

/** One process, with its own way to the database. */
export interface Member extends StartedService {
  readonly relay: Relay;
  /** It must refuse each request that is sent from this time on. Infinity while it may serve. */
  deposedMs: number;
}

/** Two processes on one database. It sees all their answers, and notes those of a process that must not serve. */
export class Pair {
  readonly members: Member[] = [];
  /** With the number of times. */
  readonly violations = new Map<string, number>();
  /** Requests that a deposed process has refused. */
  refusals = 0;
  token = "";
  readonly #program: readonly string[];
  readonly #url: string;

  constructor(program: readonly string[], url: string) {
    this.#program = program;
    this.#url = url;
  }

  violate(what: string): void {
    this.violations.set(what, (this.violations.get(what) ?? 0) + 1);
  }

  /** Starts a process. Any but the first is a standby. */
  async add(): Promise<Member> {
    const relay = await startRelay(this.#url);
    const service = await startUpdateService(this.#program, relay.url, ...FLAGS);
    const member = { ...service, relay, deposedMs: this.token === "" ? Infinity : 0 };
    this.token ||= service.token;
    this.members.push(member);
    return member;
  }

  async kill(member: Member): Promise<void> {
    this.members.splice(this.members.indexOf(member), 1);
    await member.stop("SIGKILL");
    await member.relay.close();
  }

  /** Returns null if the process refuses or is gone. The request may have taken effect all the same. */
  async ask(member: Member, line: string, sent: Sent = {}): Promise<Reply | null> {
    const sentMs = performance.now();
    const wasDeposed = sentMs >= member.deposedMs;
    const reply = await send(member.url, line, { token: this.token, ...sent }).catch((error) => {
      if (/^(ECONN|EPIPE)/.test(error.code)) return null;
      throw error;
    });
    if (reply === null) return null;
    if (wasDeposed && sentMs >= member.deposedMs) {
      if (reply.status === 503) this.refusals++;
      else this.violate(`two serve: a deposed process answered ${line}`);
    }
    return reply.status === 503 ? null : reply;
  }

  /** Waits until one of some processes serves, and returns it. All others are deposed from then on. */
  async nextLeader(candidates: readonly Member[]): Promise<Member> {
    const serving: Member[] = [];
    await until(6, "a process that serves", async () => {
      for (const member of candidates)
        if (await this.ask(member, "GET /health")) serving.push(member);
      return serving.length > 0;
    });
    const [leader] = serving;
    if (leader === undefined) throw new Error("no process serves");
    for (const member of this.members)
      if (member !== leader) member.deposedMs = Math.min(member.deposedMs, performance.now());
    return leader;
  }
}
