import { parseJson } from "../../../core/kernel/index.js";
import {
  type ApiMachine,
  type ApiUnit,
  type FleetHttpRequest,
  type FleetHttpResponse,
  type JobState,
  type RegisteredState,
  textsOf,
  type UnitFile,
  type UnitOption,
  unitFromOptions,
} from "../../../core/models/fleet/index.js";
import { type FleetTransport, Unreachable } from "./transport.js";

/** An error reply of fleet's API. The message is the one of fleet's own client. */
export class FleetApiError extends Error {
  readonly status: number;

  constructor(status: number, body: string) {
    super(errorText(status, body));
    this.status = status;
  }
}

/** systemd's status of a unit on a machine of a simulated fleet. */
export interface HostUnitStatus {
  readonly unit: string;
  readonly description: string;
  readonly loadState: string;
  readonly activeState: string;
  readonly subState: string;
  /** Path of the unit file; "" if there is none. */
  readonly fragment: string;
}

/** A journal entry of a unit on a machine of a simulated fleet. */
export interface UnitMessage {
  /** Sequence number over the journals of all machines. */
  readonly cursor: number;
  /** The machine's clock, µs since 1970. */
  readonly at: number;
  readonly host: string;
  readonly unit: string;
  /** Number of boots of the machine so far. */
  readonly boot: number;
  readonly message: string;
}

/** Path of the extension of a simulated fleet's API: machines, unit status and journals. */
export const MACHINES_PATH = "/orrery/v1/machines";

const API = "/fleet/v1";

/**
 * A client of fleet's API. Methods reject with a `FleetApiError` for an error reply and with `Unreachable`
 * without a reply.
 */
export class FleetClient {
  readonly transport: FleetTransport;

  constructor(transport: FleetTransport) {
    this.transport = transport;
  }

  machines(): Promise<ApiMachine[]> {
    return this.#pages("/machines", "machines", (item) => ({
      id: text(item, "id"),
      publicIp: text(item, "primaryIP"),
      metadata: textsOf(field(item, "metadata")),
    }));
  }

  units(): Promise<ApiUnit[]> {
    return this.#pages("/units", "units", readUnit);
  }

  /** One unit; null if it does not exist. */
  async unit(name: string): Promise<ApiUnit | null> {
    const json = await this.#get(`/units/${encodeURIComponent(name)}`);
    return json === null ? null : readUnit(json);
  }

  unitStates(): Promise<RegisteredState[]> {
    return this.#pages("/state", "states", (item) => ({
      unit: text(item, "name"),
      reporter: text(item, "machineID"),
      machine: text(item, "machineID"),
      load: text(item, "systemdLoadState"),
      active: text(item, "systemdActiveState"),
      sub: text(item, "systemdSubState"),
      hash: text(item, "hash"),
    }));
  }

  async createUnit(name: string, { options }: UnitFile): Promise<void> {
    const listed = options.map((option) => ({
      section: decoded(option.section),
      name: decoded(option.name),
      value: decoded(option.value),
    }));
    await this.#put(name, { name, options: listed });
  }

  async setTargetState(name: string, desiredState: JobState): Promise<void> {
    await this.#put(name, { name, desiredState });
  }

  /** Destroys a unit; false if it did not exist. */
  async destroyUnit(name: string): Promise<boolean> {
    const target = `${API}/units/${encodeURIComponent(name)}`;
    const { status, body } = await this.#ask({ method: "DELETE", target });
    if (status === 404) return false;
    if (status >= 300) throw new FleetApiError(status, body);
    return true;
  }

  /** systemd's status of a unit on a machine; null from a real fleet, which doesn't offer it. */
  async hostStatus(machine: string, unit: string): Promise<HostUnitStatus | null> {
    const json = await this.#extension(`/${machine}/units/${encodeURIComponent(unit)}`);
    if (json === null) return null;
    return {
      unit: text(json, "unit"),
      description: text(json, "description"),
      loadState: text(json, "loadState"),
      activeState: text(json, "activeState"),
      subState: text(json, "subState"),
      fragment: text(json, "fragment"),
    };
  }

  /** True for a simulated fleet, whose machines have no SSH. */
  async isSimulated(): Promise<boolean> {
    return (await this.#extension("")) !== null;
  }

  /** The last journal entries of a unit on a simulated machine, oldest first. */
  async messages(machine: string, unit: string, lines: number): Promise<readonly UnitMessage[]> {
    const path = `/${machine}/units/${encodeURIComponent(unit)}/journal?lines=${lines}`;
    const json = await this.#extension(path);
    if (!Array.isArray(json)) return [];
    return json.map((item) => ({
      cursor: integer(item, "cursor"),
      at: integer(item, "at"),
      host: text(item, "host"),
      unit: text(item, "unit"),
      boot: integer(item, "boot"),
      message: text(item, "message"),
    }));
  }

  /** Requests a path of the extension; null from a real fleet, and for an unknown machine or unit. */
  async #extension(path: string): Promise<unknown> {
    const target = `${MACHINES_PATH}${path}`;
    const { status, headers, body } = await this.#ask({ method: "GET", target });
    if (status !== 200 || !(headers["Content-Type"] ?? "").startsWith("application/json"))
      return null;
    return parseJson(body) ?? null;
  }

  async #pages<Item>(
    path: string,
    collection: string,
    read: (item: unknown) => Item,
  ): Promise<Item[]> {
    const items: Item[] = [];
    for (let token = ""; ;) {
      const query = token === "" ? "" : `?nextPageToken=${encodeURIComponent(token)}`;
      const page = await this.#get(`${path}${query}`);
      const listed = field(page, collection);
      if (Array.isArray(listed)) items.push(...listed.map(read));
      token = text(page, "nextPageToken");
      if (token === "") return items;
    }
  }

  /** Requests a path of the API and parses the reply; null for 404. */
  async #get(path: string): Promise<unknown> {
    const { status, body } = await this.#ask({ method: "GET", target: `${API}${path}` });
    if (status === 404) return null;
    if (status !== 200) throw new FleetApiError(status, body);
    const json = parseJson(body);
    if (json !== undefined) return json;
    throw new Unreachable(`${this.transport.name}: the server there does not speak fleet's API`);
  }

  async #put(name: string, json: unknown): Promise<void> {
    const { status, body } = await this.#ask({
      method: "PUT",
      target: `${API}/units/${encodeURIComponent(name)}`,
      contentTypes: ["application/json"],
      body: Buffer.from(JSON.stringify(json)).toString("latin1"),
    });
    if (status >= 300) throw new FleetApiError(status, body);
  }

  async #ask(
    request: Pick<FleetHttpRequest, "method" | "target"> & Partial<FleetHttpRequest>,
  ): Promise<FleetHttpResponse & { readonly kind: "answer" }> {
    const whole = { contentTypes: [], body: "", ...request };
    const response = await this.transport.exchange(whole);
    if (response.kind === "answer") return response;
    const { name } = this.transport;
    const why =
      response.kind === "refused"
        ? "fleetd is not running there"
        : "the connection closed without a reply";
    throw new Unreachable(`${name}: ${why}`);
  }
}

function readUnit(json: unknown): ApiUnit {
  const listed = field(json, "options");
  const options = Array.isArray(listed) ? listed.map(readOption) : [];
  const currentState = text(json, "currentState");
  return {
    name: text(json, "name"),
    file: unitFromOptions(options),
    desiredState: text(json, "desiredState"),
    currentState: JOB_STATES.find((state) => state === currentState) ?? "",
    machine: text(json, "machineID"),
  };
}

const JOB_STATES: readonly JobState[] = ["inactive", "loaded", "launched"];

function readOption(json: unknown): UnitOption {
  const bytes = (name: string) => Buffer.from(text(json, name)).toString("latin1");
  return { section: bytes("section"), name: bytes("name"), value: bytes("value") };
}

function decoded(bytes: string): string {
  return Buffer.from(bytes, "latin1").toString("utf8");
}

function field(json: unknown, name: string): unknown {
  if (json === null || typeof json !== "object") return undefined;
  return Object.entries(json).find(([key]) => key === name)?.[1];
}

function text(json: unknown, name: string): string {
  const value = field(json, name);
  return typeof value === "string" ? value : "";
}

function integer(json: unknown, name: string): number {
  const value = field(json, name);
  return typeof value === "number" ? value : 0;
}

function errorText(status: number, body: string): string {
  const message = text(field(parseJson(body), "error"), "message");
  if (message !== "") return `googleapi: Error ${status}: ${message}`;
  return `googleapi: got HTTP response code ${status} with body: ${body}`;
}
