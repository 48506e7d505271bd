/** Does what `kubectl apply` and `helm upgrade` do. It has a client of its own, because a webhook that is not up holds up the queue. */

import { isDeepStrictEqual } from "node:util";
import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import { type ApiManifest, secretsOf } from "../../../scenario/index.js";
import type { ProgramRun } from "../../runtime/index.js";
import type { ApiClient, ApiRequest } from "./client.js";
import type { ApiReply } from "./kinds.js";
import { keyOfManifest, patchBetween, timeOf } from "./objects.js";

/** The server needs a moment until it calls a new webhook, and until it serves a new definition. */
const BEFORE_CUSTOM: Micros = 2 * SECOND;

/** A cluster keeps these when a release no longer has them. */
const STAYS = /^(?:Node|Namespace|CustomResourceDefinition|StorageClass)$/;

const titleOf = (object: ApiManifest): string => `${object.body.kind} ${keyOfManifest(object)}`;
const pathOf = ({ path, body }: ApiManifest): string => `${path}/${Object(body.metadata).name}`;

export class Applier {
  /** Why the API does not take the object whose turn it is. */
  obstacle: string | undefined;
  /** The first object that the API has refused for good, with its reason. */
  refusal: string | undefined;
  /** By title, what the API was given last. */
  readonly #applied = new Map<string, ApiManifest>();
  /** The requests and pauses that are not over. */
  #open = 0;

  constructor(
    private readonly run: ProgramRun,
    private readonly client: ApiClient,
  ) {}

  get isDone(): boolean {
    return this.#open === 0;
  }

  /** Whether applying this object would change nothing. */
  has(object: ApiManifest): boolean {
    const former = this.#applied.get(titleOf(object));
    return former !== undefined && this.areEqual(former, object);
  }

  /** Secrets are compared by their values. */
  areEqual(one: ApiManifest, other: ApiManifest): boolean {
    return (
      titleOf(one) === titleOf(other) && isDeepStrictEqual(this.#bodyOf(one), this.#bodyOf(other))
    );
  }

  /** Creates the objects that are new, and patches those that have changed. */
  apply(objects: readonly ApiManifest[]): void {
    const custom = objects.filter(({ isCustom }) => isCustom);
    for (const object of objects) if (!object.isCustom) this.#put(object);
    if (custom.length === 0) return;
    this.#open++;
    const onReply = (): undefined =>
      void this.run.schedule(this.run.at + BEFORE_CUSTOM, () => {
        for (const object of custom) this.#put(object);
        this.#open--;
      });
    this.client.send({ method: "GET", path: "/api", onReply });
  }

  /** The objects that were applied, and that these lack. */
  without(objects: readonly ApiManifest[]): ApiManifest[] {
    const titles = new Set(objects.map(titleOf));
    return [...this.#applied.values()].filter(
      (each) => !titles.has(titleOf(each)) && !STAYS.test(`${each.body.kind}`),
    );
  }

  remove(object: ApiManifest): void {
    if (!this.#applied.delete(titleOf(object))) return;
    const body = { propagationPolicy: "Background" };
    this.#send(object, { method: "DELETE", path: pathOf(object), body });
  }

  /** As `kubectl rollout restart`. */
  restart(object: ApiManifest): void {
    const annotations = { "kubectl.kubernetes.io/restartedAt": timeOf(this.run) };
    const body = { spec: { template: { metadata: { annotations } } } };
    this.#send(object, { method: "PATCH", path: pathOf(object), body });
  }

  #put(object: ApiManifest): void {
    const former = this.#applied.get(titleOf(object));
    // The server would drop an unknown field in silence. The other kinds have been checked by their reader.
    const query = object.isCustom ? "?fieldValidation=Strict" : "";
    const body = this.#bodyOf(object);
    if (former === undefined)
      this.#send(object, { method: "POST", path: object.path + query, body });
    else if (!this.has(object))
      this.#send(object, {
        method: "PATCH",
        path: pathOf(object) + query,
        body: patchBetween(this.#bodyOf(former), body),
      });
    this.#applied.set(titleOf(object), object);
  }

  #bodyOf({ body }: ApiManifest): ApiManifest["body"] {
    if (body.kind !== "Secret") return body;
    const { reveal } = secretsOf(this.run.simulation.scenario);
    const { stringData, data, ...rest } = body;
    const revealed = (values: unknown, encode: (text: string) => string): [string, string][] =>
      Object.entries(Object(values)).map(([key, text]) => [key, encode(reveal(`${text}`))]);
    const encoded = revealed(stringData, (text) => Buffer.from(text).toString("base64"));
    return { ...rest, data: Object.fromEntries([...revealed(data, String), ...encoded]) };
  }

  #send({ body, place, isCustom }: ApiManifest, request: ApiRequest): void {
    const { mask } = secretsOf(this.run.simulation.scenario);
    const what = `the ${body.kind} ${Object(body.metadata).name}${place ? ` (${place})` : ""}`;
    this.#open++;
    const onReply = (status: number, reply: ApiReply): boolean => {
      const why = mask(`${reply.message ?? status}`);
      const isPassing =
        status >= 500 || (status === 404 && isCustom === true && request.method === "POST");
      this.obstacle = isPassing ? `the API does not take ${what}: ${why}` : undefined;
      if (isPassing) return true;
      // After a restart of the server, a request may have been served before.
      const isDone = status < 300 || status === (request.method === "DELETE" ? 404 : 409);
      if (!isDone) this.refusal ??= `the API refused ${what}: ${why}`;
      this.#open--;
      return false;
    };
    this.client.send({ ...request, onReply });
  }
}
