import type { LinkFact } from "../../../adapters/live/index.js";
import type { HeldUnit } from "../../../adapters/twin/fleet/index.js";
import { unreachable } from "../../../core/kernel/index.js";
import type { V2Request } from "../../../core/models/etcd/index.js";
import type { FleetFact } from "../../../core/models/fleet/index.js";
import type { SystemdRequest } from "../../../core/models/systemd/index.js";
import { printable } from "../../../core/view/index.js";

/** A change of etcd or of a host, made or only planned. */
interface Change {
  readonly host: string;
  readonly target: "etcd" | "systemd";
  readonly what: string;
  readonly why: string;
}

function showV2(request: V2Request): string {
  switch (request.op) {
    case "get":
    case "watch":
      return `${request.op} ${request.key}`;
    case "post":
      return `post ${request.key} ${shorten(request.value)}`;
    case "put": {
      const conditions = [
        request.prevExist === undefined ? "" : request.prevExist ? "if it exists" : "if absent",
        request.prevIndex === undefined ? "" : `if at index ${request.prevIndex}`,
        request.prevValue === undefined ? "" : `if ${shorten(request.prevValue)}`,
        request.ttl === undefined || request.ttl === "" ? "" : `for ${request.ttl} s`,
      ];
      const value = request.value === undefined ? "" : shorten(request.value);
      return ["put", request.key, value, ...conditions].filter((word) => word !== "").join(" ");
    }
    case "delete": {
      const condition = request.prevValue === undefined ? "" : ` if ${shorten(request.prevValue)}`;
      return `delete ${request.key}${request.recursive === true ? " and below" : ""}${condition}`;
    }
  }
}

function showSystemd(request: SystemdRequest): string {
  if (request.call === "write-unit") {
    const bytes = Buffer.byteLength(request.text);
    const folder = request.directory ?? "/run/systemd/system";
    return `write-unit ${folder}/${request.unit} (${bytes} bytes)${request.link === true ? " and link it" : ""}`;
  }
  return "unit" in request ? `${request.call} ${request.unit}` : request.call;
}

function shorten(text: string): string {
  return JSON.stringify(text.length > 60 ? `${text.slice(0, 57)}…` : text);
}

/** The line to print for a fact; null if it is not worth one. */
function newsOf(host: string, fact: FleetFact | LinkFact): string | null {
  switch (fact.kind) {
    case "link.up":
      return `${host}: connected, machine ${fact.machine}${fact.rebooted ? ", rebooted since" : ""}`;
    case "link.down":
      return `${host}: lost (${fact.reason}); its presence in etcd expires unless it reconnects`;
    case "link.replaced":
      return `${host}: is now machine ${fact.machine}; before it was ${fact.was}`;
    case "link.unit-failed":
      return fact.what === "run"
        ? `${host}: ${fact.unit} failed (${fact.result})`
        : `${host}: the job to ${fact.what} ${fact.unit} ended with "${fact.result}"`;
    case "fleet.registered":
      return `${host}: registered`;
    case "fleet.presence-lost":
      return `${host}: cannot write its presence to etcd; fleetd stops its components`;
    case "fleet.engine-leader":
      return `${host}: leads the engine`;
    case "fleet.engine-lost":
      return `${host}: no longer leads the engine`;
    case "fleet.scheduled":
      return `${host}: schedules ${fact.unit} on ${fact.machine} (${fact.reason})`;
    case "fleet.unscheduled":
      return `${host}: removes ${fact.unit} from ${fact.machine} (${fact.reason})`;
    case "fleet.task":
      return `${host}: ${fact.task} ${fact.unit} (${fact.reason})`;
    case "fleet.task-failed":
      return `${host}: ${fact.task} ${fact.unit} failed: ${fact.message ?? fact.error}`;
    case "fleet.unit-state":
      return `${host}: ${fact.unit} is ${fact.active} (${fact.sub})`;
    case "fleet.unloaded-all":
      return `${host}: its presence in etcd is missing; unloads ${fact.units} units`;
    case "fleet.fenced":
      return `${host}: stops ${fact.units} units before its presence expires`;
    case "fleet.grpc-serving":
      return `${host}: serves the registry over gRPC: ${fact.units} units, ${fact.scheduled} scheduled`;
    case "fleet.registry-engine":
      return `${host}: reads the registry from the engine on machine ${fact.engine}`;
    case "fleet.registry-etcd":
      return `${host}: reads the registry from etcd`;
    case "fleet.reloaded":
      return `${host}: reloaded its configuration`;
    case "fleet.exited":
      return fact.code === 0 ? null : `${host}: fleetd exited with ${fact.code}`;
    default:
      return unreachable(fact);
  }
}

/** Prints changes to standard output, and what happens on the hosts to standard error. */
export class DrivePrinter {
  readonly #apply: boolean;
  readonly #json: boolean;
  readonly #seen = new Set<string>();
  readonly #reached = new Set<string>();
  /** Changes by host and unit that still lack a reason. fleetd reports it once the change is made. */
  readonly #unexplained = new Map<string, Change[]>();
  #repeats = 0;

  constructor({ apply, json }: { readonly apply: boolean; readonly json: boolean }) {
    this.#apply = apply;
    this.#json = json;
  }

  /** Prints a fact, and the changes that it explains. */
  fact(host: string, fact: FleetFact | LinkFact): void {
    if (fact.kind === "link.up") this.#reached.add(host);
    const reason = "reason" in fact ? fact.reason : "error" in fact ? fact.error : null;
    if ("unit" in fact && reason !== null) this.#explain(`${host}/${fact.unit}`, reason);
    const away = fact.kind === "link.down" && !this.#reached.has(host);
    const news = away ? `${host}: not reached (${fact.reason}); retrying` : newsOf(host, fact);
    if (news !== null) console.error(printable(news));
  }

  /** Prints a change of etcd. */
  etcd(host: string, request: V2Request): void {
    const unit = /\/job\/([^/]+)\/target$/.exec(request.key)?.[1] ?? null;
    this.#change({ host, target: "etcd", what: showV2(request), why: "fleet's records" }, unit);
  }

  /** Prints a change of a host. */
  systemd(host: string, request: SystemdRequest): void {
    const unit = "unit" in request ? request.unit : "";
    this.#change({ host, target: "systemd", what: showSystemd(request), why: "" }, unit);
  }

  /** Says why a unit does not move. */
  held({ unit, machine, host, forMs }: HeldUnit): void {
    const place = host ?? `machine ${machine}, perhaps a host that was not reached`;
    const until =
      forMs === null
        ? "It may still run there; if the host is off, start drive without it"
        : `It moves in ${Math.ceil(forMs / 1000)} s, when the host's fence has stopped it`;
    console.error(printable(`${unit} stays on ${place}. ${until}`));
  }

  /** Repetitions, such as those of a task that fails, are only counted. @param unit - null if no fact will explain it */
  #change(change: Change, unit: string | null): void {
    const key = `${change.host} ${change.what.replace(/ if at index \d+/, "")}`;
    if (this.#seen.has(key)) {
      this.#repeats++;
      return;
    }
    this.#seen.add(key);
    if (unit === null) {
      this.#print(change);
      return;
    }
    const waiting = `${change.host}/${unit}`;
    this.#unexplained.set(waiting, [...(this.#unexplained.get(waiting) ?? []), change]);
  }

  /** Prints what went wrong, and how many changes there were. */
  summary(problems: readonly string[]): void {
    for (const line of problems) console.error(printable(line));
    for (const key of [...this.#unexplained.keys()]) this.#explain(key, "in progress at the end");
    const count = `${this.#seen.size} changes`;
    const again = this.#repeats === 0 ? "" : `, repeated ${this.#repeats} times`;
    console.error(
      this.#apply ? `${count}${again}` : `${count} would be made${again}; nothing was changed`,
    );
  }

  #explain(key: string, why: string): void {
    for (const change of this.#unexplained.get(key) ?? []) this.#print({ ...change, why });
    this.#unexplained.delete(key);
  }

  #print(change: Change): void {
    const { host, target, what, why } = change;
    const text = this.#json
      ? JSON.stringify({ ...change, applied: this.#apply })
      : `${this.#apply ? "" : "would: "}${host} ${target} ${what}  # ${why}`;
    console.log(printable(text));
  }
}
