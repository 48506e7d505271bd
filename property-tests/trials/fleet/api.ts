import {
  applyV2Command,
  createV2Store,
  type EtcdReply,
  parseV2Request,
  type V2Request,
} from "../../../core/etcd/index.js";
import {
  beginRequest,
  FLEET_DEFAULTS,
  type FleetHttpRequest,
  heartbeat,
  nextStep,
  saveUnitState,
  schedule,
  unschedule,
  writeMachine,
} from "../../../core/fleet/index.js";
import { createGenerator, type Generator, nextBelow, pick } from "../../../core/kernel/index.js";
import { Difference, differenceIn } from "../../../core/selfcheck/trials/index.js";

const REQUESTS = 50;
const PREFIX = FLEET_DEFAULTS.keyPrefix;
const NAMES = ["a.service", "b.service", "b@.service", "b@1.service", "c.timer"];
const STATES = ["inactive", "loaded", "launched"];
/** Of a page. */
const ITEMS_MAX = 100;

interface Option {
  readonly section: string;
  readonly name: string;
  readonly value: string;
}

interface Unit {
  options: readonly Option[];
  desiredState: string;
  machine: string | null;
  /** The machine with the last heartbeat. */
  beats: string | null;
}

interface Answer {
  readonly status: number;
  readonly body: Readonly<Record<string, unknown>>;
}

/**
 * Sends requests to fleet's API and compares each answer with what fleet documents. Returns the first difference; null if
 * there is none.
 */
export function tryApi(seed: number): string | null {
  return differenceIn(() => {
    const trial = new Trial(createGenerator(seed, "fleet-api"));
    for (let i = 0; i < REQUESTS; i++) trial.act();
    trial.compareLists();
  });
}

class Trial {
  readonly #g: Generator;
  readonly #profile: "faithful" | "fixed";
  readonly #store = createV2Store();
  readonly #units = new Map<string, Unit>();
  /** The active state by unit and machine. It outlives the unit. */
  readonly #reports = new Map<string, Map<string, string>>(NAMES.map((name) => [name, new Map()]));
  /** The metadata by machine. */
  readonly #machines = new Map<string, Record<string, string>>();

  constructor(g: Generator) {
    this.#g = g;
    this.#profile = pick(g, ["faithful", "fixed"] as const);
    const count = pick(g, [2, 2, 2, ITEMS_MAX, ITEMS_MAX + 1, 2 * ITEMS_MAX + 3]);
    for (let i = 0; i < count; i++) {
      const id = String(i).padStart(32, "0");
      const metadata = { disk: pick(g, ["ssd", "hdd"]) };
      this.#machines.set(id, metadata);
      this.#etcd(writeMachine(PREFIX, { id, publicIp: "10.0.0.1", metadata }, 1000, false));
    }
  }

  act(): void {
    const g = this.#g;
    const name = pick(g, NAMES);
    const unit = this.#units.get(name);
    switch (nextBelow(g, 10)) {
      case 0:
        this.#expect("DELETE", name, null, unit === undefined ? 404 : 204);
        this.#units.delete(name);
        return;
      case 1:
      case 2:
        this.#compareUnit(name, unit);
        return;
      case 3:
        this.#changeMetadata();
        return;
      case 4:
        this.#sendNonsense(name);
        return;
      case 5:
      case 6:
        if (unit !== undefined) this.#work(name, unit);
        return;
      case 7:
      case 8:
        this.#setState(name, unit);
        return;
      default:
        this.#setFile(name, unit);
    }
  }

  #setFile(name: string, unit: Unit | undefined): void {
    const g = this.#g;
    const options = [
      { section: "Service", name: "ExecStart", value: `/opt/${nextBelow(g, 3)}` },
      { section: "X-Fleet", name: "Conflicts", value: pick(g, ["x*", "y.service"]) },
    ];
    const desiredState = pick(g, STATES);
    const body = { name, desiredState, options };
    const isNew = unit === undefined || JSON.stringify(unit.options) !== JSON.stringify(options);
    const isWrong = !isNew && isTemplate(name) && desiredState !== "inactive";
    this.#expect("PUT", name, body, isNew ? 201 : isWrong ? 400 : 204);
    if (isWrong) return;
    if (unit !== undefined) Object.assign(unit, { options, desiredState });
    else {
      this.#units.set(name, { options, desiredState, machine: null, beats: null });
    }
  }

  #setState(name: string, unit: Unit | undefined): void {
    const desiredState = pick(this.#g, STATES);
    const isWrong = isTemplate(name) && desiredState !== "inactive";
    const status = unit === undefined ? 409 : isWrong ? 400 : 204;
    this.#expect("PUT", name, { desiredState }, status);
    if (unit !== undefined && status === 204) unit.desiredState = desiredState;
  }

  /** What engines and agents write. */
  #work(name: string, unit: Unit): void {
    const g = this.#g;
    const machine = pick(g, [...this.#machines.keys()].slice(0, 2));
    switch (nextBelow(g, 3)) {
      case 0:
        if (unit.machine === null) {
          unit.machine = machine;
          this.#etcd(schedule(PREFIX, name, machine));
        } else {
          this.#etcd(unschedule(PREFIX, name, unit.machine));
          unit.machine = null;
        }
        return;
      case 1:
        unit.beats = machine;
        this.#etcd(heartbeat(PREFIX, name, machine, 1000));
        return;
      default: {
        const active = pick(g, ["active", "inactive", "failed"]);
        this.#reports.get(name)?.set(machine, active);
        const report = { load: "loaded", active, sub: `sub-${active}`, hash: "1".repeat(40) };
        for (const request of saveUnitState(PREFIX, name, machine, report, 1000)) {
          this.#etcd(request);
        }
      }
    }
  }

  #changeMetadata(): void {
    const g = this.#g;
    const [id, metadata] = pick(g, [...this.#machines]);
    const key = pick(g, ["disk", "zone"]);
    const op = pick(g, ["add", "replace", "remove"]);
    const value = pick(g, ["ssd", "a"]);
    const operation = { op, path: `/${id}/metadata/${key}`, value: { value } };
    this.#same("a change of metadata", this.#send("PATCH", "/machines", [operation]).status, 204);
    if (op === "remove") delete metadata[key];
    else metadata[key] = value;
  }

  /** Requests that fleet must refuse, without any effect. */
  #sendNonsense(name: string): void {
    const g = this.#g;
    const options = [{ section: "Service", name: "ExecStart", value: "/opt/nonsense" }];
    const [method, path, body, status] = pick(g, [
      ["PUT", `/units/${name}`, { name: "other.service", desiredState: "loaded", options }, 400],
      ["PUT", `/units/${name}`, [], 400],
      ["PUT", "/units/nonsense", { desiredState: "loaded", options }, 400],
      ["PUT", "/units/unknown.service", { desiredState: "loaded" }, 409],
      ["POST", `/units/${name}`, {}, 405],
      ["GET", "/nonsense", null, 404],
      ["GET", "/units/unknown.service", null, 404],
      ["GET", "/units?nextPageToken=nonsense", null, 400],
      ["PATCH", "/machines", [{ op: "add", path: "/x/metadata/y", value: { value: "" } }], 400],
      ["PATCH", "/machines", [{ op: "move", path: "/x/metadata/y", value: { value: "z" } }], 400],
    ] as const);
    this.#same(`${method} ${path}`, this.#send(method, path, body).status, status);
  }

  #compareUnit(name: string, unit: Unit | undefined): void {
    const { status, body } = this.#send("GET", `/units/${name}`, null);
    this.#same(`GET of ${name}`, status, unit === undefined ? 404 : 200);
    if (unit !== undefined) this.#same(name, sorted(body), sorted(this.#shown(name, unit)));
  }

  compareLists(): void {
    const units = [...this.#units].sort(([one], [other]) => (one < other ? -1 : 1));
    this.#compareList(
      "units",
      units.map(([name, unit]) => this.#shown(name, unit)),
    );
    this.#compareList(
      "machines",
      [...this.#machines].map(([id, metadata]) => {
        const hasSome = Object.keys(metadata).length > 0;
        return { id, primaryIP: "10.0.0.1", ...(hasSome ? { metadata } : {}) };
      }),
    );
    const states = [...this.#reports].sort().flatMap(([name, reports]) =>
      [...reports].sort().map(([machineID, active]) => ({
        name,
        machineID,
        hash: "1".repeat(40),
        systemdLoadState: "loaded",
        systemdActiveState: active,
        systemdSubState: `sub-${active}`,
      })),
    );
    this.#compareList("state", states);
    const [first] = states;
    if (first === undefined) return;
    const { name, machineID } = first;
    const chosen = states.filter((state) => state.name === name && state.machineID === machineID);
    this.#compareList("state", chosen, `unitName=${name}&machineID=${machineID}`);
  }

  #shown(name: string, { options, desiredState, machine, beats }: Unit): object {
    const isReported = machine !== null && this.#reports.get(name)?.has(machine) === true;
    const active = beats === machine ? "launched" : "loaded";
    const currentState = isReported ? active : "inactive";
    const place = machine === null ? {} : { machineID: machine };
    return { name, options, desiredState, currentState, ...place };
  }

  #compareList(resource: string, expected: readonly object[], query = ""): void {
    const found: unknown[] = [];
    let token = "";
    do {
      const { status, body } = this.#send("GET", `/${resource}?${query}${token}`, null);
      this.#same(`the list of ${resource}`, status, 200);
      const items = body[resource === "state" ? "states" : resource] ?? [];
      if (!Array.isArray(items) || items.length > ITEMS_MAX)
        throw new Difference("a page is too long");
      found.push(...items);
      token = typeof body.nextPageToken === "string" ? `&nextPageToken=${body.nextPageToken}` : "";
    } while (token !== "" && found.length <= expected.length);
    this.#same(`the list of ${resource}`, found.map(sorted), expected.map(sorted));
  }

  #expect(method: string, unit: string, body: unknown, status: number): void {
    this.#same(`${method} of ${unit}`, this.#send(method, `/units/${unit}`, body).status, status);
  }

  #same(what: string, found: unknown, expected: unknown): void {
    const [one, other] = [JSON.stringify(found), JSON.stringify(expected)];
    if (one === other) return;
    throw new Difference(
      `fleet's API: ${what} is ${one?.slice(0, 300)} instead of ${other?.slice(0, 300)}`,
    );
  }

  #send(method: string, path: string, body: unknown): Answer {
    const request: FleetHttpRequest = {
      method,
      target: `${pick(this.#g, ["/fleet/v1", "/v1-alpha"])}${path}`,
      contentTypes: body === null ? [] : ["application/json"],
      body: body === null ? "" : JSON.stringify(body),
    };
    let { run, response } = beginRequest(request, true);
    while (run !== null && response === null) {
      const step = nextStep({ keyPrefix: PREFIX, profile: this.#profile }, run);
      if (step.call === null) response = step.response;
      else run.replies.push(this.#etcd(step.call));
    }
    if (response?.kind !== "answer")
      throw new Difference(`fleet's API doesn't answer ${method} ${path}`);
    const text = response.body;
    return { status: response.status, body: text === "" ? {} : JSON.parse(text) };
  }

  #etcd(request: V2Request): EtcdReply {
    const parsed = parseV2Request(request, 0);
    if (!parsed.ok) return parsed.failure;
    if (parsed.command.op === "watch") throw new Error("fleet's API watches nothing");
    return applyV2Command(this.#store, parsed.command, 0, []);
  }
}

const isTemplate = (name: string): boolean => name.includes("@.");

/** With the keys of all objects in order. */
function sorted(json: unknown): unknown {
  if (Array.isArray(json)) return json.map(sorted);
  if (json === null || typeof json !== "object") return json;
  const entries = Object.entries(json).sort(([one], [other]) => (one < other ? -1 : 1));
  return Object.fromEntries(entries.map(([key, value]) => [key, sorted(value)]));
}
