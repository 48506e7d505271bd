import {
  accessChangeFor,
  emptyV3,
  loginRefusal,
  performV3,
  sameResult,
  type V3State,
} from "../../../../clients/workload/index.js";
import {
  type Bugs,
  createGenerator,
  type Generator,
  MILLISECOND,
  MINUTE,
  type Micros,
  nextBelow,
  pick,
  SECOND,
} from "../../../../kernel/index.js";
import {
  type ClientRequest,
  type EtcdBug,
  type EtcdEffect,
  type EtcdState,
  type EtcdStimulus,
  etcd,
  type LeaseId,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
  type V3Response,
  type V3Write,
} from "../../../../models/etcd/index.js";
import { Difference, differenceIn } from "../difference.js";

/** Number of trials. All of them hold with an etcd without mistakes. */
export const ACCESS_TRIALS = 100;

const REQUESTS = 400;

/** How long a token lasts after its last use. */
const TOKEN_TTL: Micros = 5 * MINUTE;

/** Pauses. No sum of them is close to the life of a token. */
const PAUSES: readonly Micros[] = [70 * SECOND, 130 * SECOND, 290 * SECOND];

const USERS = ["root", "ann", "bob", "cat"] as const;
const KEYS = ["a", "aa", "ab", "b", "c", "d/1"] as const;
const ENDS = ["", "", "", "ac", "b", "c", "d", "\0"] as const;
const LEASES: readonly LeaseId[] = ["0000000000000001", "0000000000000002"];
const INVALID = "etcdserver: invalid auth token";

/**
 * Runs trial `seed`, from 0 to `ACCESS_TRIALS - 1`: gives one member random requests of several users, one after the other, while root changes their permissions and
 * minutes pass in between. Each reply must be that of the model of the v3 API. Returns the first difference, or null.
 */
export function tryAccess(seed: number, plantedBugs?: Bugs<EtcdBug>): string | null {
  return differenceIn(() =>
    new AccessTrial(createGenerator(seed, "etcd-access"), plantedBugs).run(),
  );
}

type Write = Exclude<V3Write, { readonly op: "lease-checkpoint" | "authenticate" }>;

interface Login {
  readonly user: string;
  readonly token: string;
  until: Micros;
}

class AccessTrial {
  readonly #g: Generator;
  readonly #member: EtcdState;
  readonly #logins = new Map<string, Login>();
  #model: V3State = emptyV3(2);
  #now: Micros = 0;
  #calls = 0;
  #reply: V3Response | null = null;

  constructor(g: Generator, plantedBugs?: Bugs<EtcdBug>) {
    this.#g = g;
    this.#member = etcd.create({
      name: "etcd",
      seed: 1,
      clusterState: "new",
      initialCluster: [{ name: "etcd", peerUrls: ["http://etcd:2380"] }],
      version: "3.6.16",
      ...(plantedBugs && { plantedBugs }),
    });
  }

  run(): void {
    this.#tell({ kind: "start" });
    while (this.#member.run?.ready !== true) this.#tick();
    this.#prepare();
    for (let i = 0; i < REQUESTS; i++) {
      if (nextBelow(this.#g, 25) === 0) this.#pause();
      this.#turn();
    }
  }

  /** Creates users, roles and leases, and enables authentication. */
  #prepare(): void {
    for (const name of USERS) this.#write({ op: "auth-user-add", name, password: name }, null);
    for (const name of ["first", "second"]) this.#write({ op: "auth-role-add", name }, null);
    for (const id of LEASES) this.#write({ op: "lease-grant", id, ttl: 1_000_000 }, null);
    this.#write({ op: "auth-user-grant-role", user: "root", role: "root" }, null);
    this.#write({ op: "auth-user-grant-role", user: "ann", role: "first" }, null);
    this.#write({ op: "auth-user-grant-role", user: "bob", role: "second" }, null);
    this.#write({ op: "auth-enable" }, null);
  }

  #pause(): void {
    this.#now += pick(this.#g, PAUSES);
    this.#tick();
  }

  #turn(): void {
    const g = this.#g;
    const user = pick(g, USERS);
    const login = this.#logins.get(user);
    if (login === undefined) {
      this.#logIn(user);
      return;
    }
    const request = user === "root" && nextBelow(g, 4) > 0 ? this.#change() : this.#draw();
    const isValid = this.#now < login.until;
    if (this.#model.auth.enabled && !isValid) {
      this.#logins.delete(user);
      const message = messageOf(this.#ask(request, login.token));
      if (message !== INVALID) throw new Difference(`${user} can still use an old login`);
      return;
    }
    this.#write(request, login);
    this.#endLogins(request);
  }

  #logIn(name: string): void {
    const isWrong = nextBelow(this.#g, 8) === 0;
    const known = this.#model.auth.passwords.get(name) ?? name;
    const password = isWrong ? "wrong" : known;
    const expected = loginRefusal(this.#model.auth, name, password);
    const reply = this.#ask({ op: "authenticate", name, password }, "");
    const message = messageOf(reply);
    if (message !== expected) {
      throw new Difference(`login of ${name}: got ${message} instead of ${expected}`);
    }
    if (reply.ok && reply.result.op === "authenticate") {
      const { token } = reply.result;
      this.#logins.set(name, { user: name, token, until: this.#now + TOKEN_TTL });
    } else if (!this.#model.auth.enabled) {
      this.#write({ op: "auth-enable" }, null);
    }
  }

  /** Logins end with authentication, and with a user or password. */
  #endLogins(request: Write): void {
    const isOfUser =
      request.op === "auth-user-delete" || request.op === "auth-user-change-password";
    for (const login of this.#logins.values()) {
      const isOver = request.op === "auth-disable" || (isOfUser && login.user === request.name);
      if (isOver && this.#reply?.ok === true) login.until = 0;
    }
  }

  #change(): Write {
    const choices = Array.from({ length: 6 }, () => nextBelow(this.#g, 5040));
    return accessChangeFor(choices);
  }

  #draw(): Write {
    const g = this.#g;
    if (nextBelow(g, 12) === 0) return { op: "lease-revoke", id: pick(g, LEASES) };
    if (nextBelow(g, 8) > 0) return this.#op();
    const target = { field: "mod", operand: 0 } as const;
    return {
      op: "kv-txn",
      compare: [{ key: pick(g, KEYS), result: "greater", target }],
      success: [this.#op()],
      failure: [this.#op()],
    };
  }

  #op(): Exclude<RequestOp, RangeRequest> {
    const g = this.#g;
    const key = pick(g, KEYS);
    const prevKv = nextBelow(g, 2) === 0;
    if (nextBelow(g, 3) === 0) {
      const rangeEnd = pick(g, ENDS);
      return { op: "kv-delete-range", key, prevKv, ...(rangeEnd > key && { rangeEnd }) };
    }
    const lease = nextBelow(g, 2) === 0 ? { lease: pick(g, LEASES) } : {};
    const put: PutRequest = { op: "kv-put", key, value: String(this.#calls), prevKv, ...lease };
    return put;
  }

  /** Makes a request that goes through the log, and compares the reply. */
  #write(write: Write, login: Login | null): void {
    const { auth } = this.#model;
    const isKnown = login !== null && auth.enabled;
    if (isKnown) login.until = this.#now + TOKEN_TTL;
    const header = isKnown ? { user: login.user, revision: auth.revision } : null;
    const expected = performV3(this.#model, write, header);
    if (expected === null) return;
    const reply = this.#ask(write, login?.token ?? "");
    this.#model = expected.state;
    const wanted = expected.reply;
    if (typeof wanted === "string" ? messageOf(reply) === wanted : isSame(reply, wanted)) {
      // Leases are needed again.
      if (write.op === "lease-revoke" && reply.ok) this.#renew(write.id);
      return;
    }
    const found = JSON.stringify(reply.ok ? reply.result : reply.message);
    const who = login?.user ?? "nobody";
    throw new Difference(
      `${who}, ${JSON.stringify(write)}: got ${found} instead of ${JSON.stringify(wanted)}`,
    );
  }

  #renew(id: LeaseId): void {
    const root = this.#logins.get("root") ?? null;
    const isValid = root !== null && this.#now < root.until;
    if (!this.#model.auth.enabled) this.#write({ op: "lease-grant", id, ttl: 1_000_000 }, null);
    else if (isValid) this.#write({ op: "lease-grant", id, ttl: 1_000_000 }, root);
  }

  #ask(request: ClientRequest, token: string): V3Response {
    this.#now += MILLISECOND;
    this.#reply = null;
    const id = ++this.#calls;
    this.#tell({ kind: "client-request", id, from: "", request, token });
    if (this.#reply === null) throw new Difference(`no reply to ${request.op}`);
    return this.#reply;
  }

  #tick(): void {
    this.#now += 100 * MILLISECOND;
    this.#tell({ kind: "timer", timer: "etcd-tick" });
  }

  /** The disk needs no time. */
  #tell(stimulus: EtcdStimulus): void {
    const effects: EtcdEffect[] = [];
    etcd.step(this.#member, stimulus, this.#now, { facts: [], effects });
    for (const effect of effects) {
      if (effect.kind === "fsync") this.#tell({ kind: "disk-synced", token: effect.token });
      if (effect.kind === "client-reply" && effect.id === this.#calls) {
        const { reply } = effect;
        if (!("status" in reply) && !("unreachable" in reply)) this.#reply = reply;
      }
    }
  }
}

const messageOf = (reply: V3Response): string | null => (reply.ok ? null : reply.message);

function isSame(reply: V3Response, wanted: Extract<V3Response, { ok: true }>["result"]): boolean {
  if (!reply.ok) return false;
  const isAuth = wanted.op.startsWith("auth-") || wanted.op === "lease-grant";
  if (isAuth) return JSON.stringify(reply.result) === JSON.stringify(wanted);
  return sameResult(reply.result, wanted);
}
