import type { IncomingMessage } from "node:http";
import { Agent, request } from "node:https";
import { createInterface } from "node:readline";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

export interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
  readonly message?: string;
}

/** An object of the API, with the fields that the lab reads. */
export interface Item {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly uid?: string;
    readonly generation?: number;
    readonly deletionTimestamp?: string;
    readonly deletionGracePeriodSeconds?: number;
    readonly finalizers?: readonly string[];
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly ownerReferences?: readonly object[];
  };
  readonly spec?: { readonly nodeName?: string; readonly [field: string]: unknown };
  readonly status?: {
    readonly phase?: string;
    readonly conditions?: readonly Condition[];
    readonly nominatedNodeName?: string;
    readonly [field: string]: unknown;
  };
}

const VERSIONS = {
  Node: "v1",
  Namespace: "v1",
  Pod: "v1",
  PersistentVolume: "v1",
  PersistentVolumeClaim: "v1",
  Service: "v1",
  ResourceQuota: "v1",
  LimitRange: "v1",
  PriorityClass: "scheduling.k8s.io/v1",
  MutatingWebhookConfiguration: "admissionregistration.k8s.io/v1",
  ValidatingWebhookConfiguration: "admissionregistration.k8s.io/v1",
  PodDisruptionBudget: "policy/v1",
  Job: "batch/v1",
  Deployment: "apps/v1",
  ReplicaSet: "apps/v1",
  StatefulSet: "apps/v1",
  DaemonSet: "apps/v1",
  CustomResourceDefinition: "apiextensions.k8s.io/v1",
  Scalable: "lab.example/v1",
  Unscalable: "lab.example/v1",
} as const;

export type Kind = keyof typeof VERSIONS;

/** Returns an object of a kind. */
export const item = (kind: Kind, metadata: Item["metadata"], rest: object = {}): Item => ({
  apiVersion: VERSIONS[kind],
  kind,
  metadata,
  ...rest,
});

function collection(kind: string, namespace?: string): string {
  const version = VERSIONS[kind as Kind];
  const scope = namespace === undefined ? "" : `/namespaces/${namespace}`;
  const plural = kind.toLowerCase() + (kind.endsWith("s") ? "es" : "s");
  return `/${version === "v1" ? "api" : "apis"}/${version}${scope}/${plural}`;
}

export const pathOf = ({ kind, metadata }: Item): string =>
  `${collection(kind, metadata.namespace)}/${metadata.name}`;

export const nameOf = ({ metadata }: Item): string => `${metadata.namespace}/${metadata.name}`;

export const conditionOf = (object: Item | undefined, type: string): Condition | undefined =>
  object?.status?.conditions?.find((each) => each.type === type);

export const isLive = (pod: Item): boolean => pod.metadata.deletionTimestamp === undefined;

export const isReady = (pod: Item): boolean =>
  isLive(pod) && conditionOf(pod, "Ready")?.status === "True";

/** The lab did not reach a state that it waited for. */
export class Timeout extends Error {}

/** Polls until there is a result. @throws Timeout after two minutes, which no busy machine needs */
export async function until<Result>(
  what: string,
  ask: () => Promise<Result | undefined | false> | Result | undefined | false,
  pauseMs = 5,
): Promise<Result> {
  for (const end = Date.now() + 120_000; Date.now() < end; await sleep(pauseMs)) {
    const result = await ask();
    if (result !== undefined && result !== false) return result;
  }
  throw new Timeout(`the lab waited in vain for ${what}`);
}

const AT_ONCE = { gracePeriodSeconds: 0 };

/** A client of the lab's API server. A process of kubectl would cost thirty times as much as a request. */
export class Api {
  readonly #port: number;
  readonly #token: string;
  readonly #agent: Agent;

  constructor(port: number, token: string, ca: Buffer) {
    this.#port = port;
    this.#token = token;
    this.#agent = new Agent({ keepAlive: true, maxSockets: 16, ca });
  }

  /** Returns the reply, whatever its code is. */
  async send(method: string, path: string, body?: object) {
    const response = await this.#open(method, path, body);
    return { code: response.statusCode ?? 0, body: await json(response) };
  }

  create(object: Item): Promise<Item> {
    return this.#demand("POST", collection(object.kind, object.metadata.namespace), object);
  }

  /** Returns null if admission refuses the object. A webhook that fails closed gives the code 500. */
  async submit(object: Item, query: "" | "?dryRun=All" = ""): Promise<Item | null> {
    const path = collection(object.kind, object.metadata.namespace) + query;
    const { code, body } = await this.send("POST", path, object);
    if (code < 300) return body as Item;
    const { message } = body as Error;
    if (code === 403 || message.includes("webhook")) return null;
    throw new Error(`POST ${path}: ${message}`);
  }

  get(object: Item): Promise<Item> {
    return this.#demand("GET", pathOf(object));
  }

  patch(object: Item, patch: object, subresource = ""): Promise<Item> {
    return this.#demand("PATCH", pathOf(object) + subresource, patch);
  }

  async list(kind: Kind, namespace?: string): Promise<Item[]> {
    const { items } = await this.#demand<{ items: Item[] }>("GET", collection(kind, namespace));
    return items.map((each) => item(kind, each.metadata, each));
  }

  /** Deletes an object without a grace period, if it still exists. */
  async remove(object: Item): Promise<void> {
    const preconditions = { uid: object.metadata.uid };
    await this.send("DELETE", pathOf(object), { ...AT_ONCE, preconditions });
  }

  /** Returns the code with which the API would answer an eviction. Nothing is evicted. */
  async tryEviction(pod: Item): Promise<number> {
    const { name, namespace } = pod.metadata;
    const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name, namespace } };
    return (await this.send("POST", `${pathOf(pod)}/eviction?dryRun=All`, eviction)).code;
  }

  /** Reports each change of the objects of a kind, until `close`. */
  async watch(kind: Kind, changed: (object: Item, isGone: boolean) => void): Promise<void> {
    const path = `${collection(kind)}?watch=1&resourceVersion=0&timeoutSeconds=86400`;
    createInterface({ input: await this.#open("GET", path) })
      .on("error", () => undefined)
      .on("line", (line) => {
        const { type, object } = JSON.parse(line) as { type: string; object: Item };
        changed(object, type === "DELETED");
      });
  }

  close(): void {
    this.#agent.destroy();
  }

  async #demand<Reply = Item>(method: string, path: string, body?: object): Promise<Reply> {
    const reply = await this.send(method, path, body);
    if (reply.code < 300) return reply.body as Reply;
    throw new Error(`${method} ${path}: ${(reply.body as Error).message}`);
  }

  #open(method: string, path: string, body?: object): Promise<IncomingMessage> {
    const text = body === undefined ? "" : JSON.stringify(body);
    const headers = {
      authorization: `Bearer ${this.#token}`,
      "content-type": method === "PATCH" ? "application/merge-patch+json" : "application/json",
      "content-length": Buffer.byteLength(text),
    };
    const to = { host: "127.0.0.1", port: this.#port, agent: this.#agent };
    return new Promise((resolve, reject) => {
      request({ ...to, method, path, headers }, resolve)
        .on("error", reject)
        .end(text);
    });
  }
}
